package io.pika.node.wal.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalGroupStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The WAL's meters, summed over this node's groups. */
final class WalMetrics {
  private final LongAdder entries = new LongAdder();
  private final LongAdder commitNanos = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder streamed = new LongAdder();
  private volatile IntSupplier streams = () -> 0;

  void committed(List<WalCommand> entry, long nanos) {
    entries.increment();
    commitNanos.add(nanos);
    commands.add(entry.size());
    entry.forEach(command -> bytes.add(command.getSerializedSize()));
  }

  void rejected() {
    rejected.increment();
  }

  void streamed() {
    streamed.increment();
  }

  void countStreams(IntSupplier open) {
    streams = open;
  }

  void bindTo(MeterRegistry registry, Supplier<List<WalGroupStatus>> groups, Supplier<Number> stalled) {
    FunctionTimer
        .builder("pika.wal.commit", this, metrics -> metrics.entries.sum(),
            metrics -> (double) metrics.commitNanos.sum(), TimeUnit.NANOSECONDS)
        .description("Raft entries committed as leader, and the time they took").register(registry);
    FunctionCounter.builder("pika.wal.commands", commands, LongAdder::doubleValue)
        .description("Commands committed as leader").register(registry);
    FunctionCounter.builder("pika.wal.committed.bytes", bytes, LongAdder::doubleValue)
        .description("Bytes committed as leader").register(registry);
    FunctionCounter.builder("pika.wal.rejected", rejected, LongAdder::doubleValue)
        .description("Commands refused by a full commit queue").register(registry);
    FunctionCounter.builder("pika.wal.stream.commands", streamed, LongAdder::doubleValue)
        .description("Commands received on append streams instead of gRPC").register(registry);
    Gauge.builder("pika.wal.streams", () -> streams.getAsInt()).description("Open append streams")
        .register(registry);
    Gauge.builder("pika.wal.member.groups", () -> groups.get().size())
        .description("WAL groups with a member on this node").register(registry);
    Gauge
        .builder("pika.wal.member.leaders",
            () -> groups.get().stream().filter(WalGroupStatus::getLeader).count())
        .description("WAL groups that this node leads").register(registry);
    Gauge.builder("pika.wal.member.stalled", stalled)
        .description("WAL groups whose member on this node waits for a stalled disk").register(registry);
    Gauge
        .builder("pika.wal.member.retained.bytes",
            () -> groups.get().stream().mapToLong(WalGroupStatus::getRetainedBytes).sum())
        .description("Record bytes on this node that are not yet in the object store").register(registry);
  }
}
