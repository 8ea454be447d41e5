package io.pika.node.raft;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.node.raft.copy.SlotCopier;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The meters of raft tables, summed over this node's groups. */
final class RaftMetrics {
  private final LongAdder batches = new LongAdder();
  private final LongAdder commitNanos = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder terms = new LongAdder();
  private final LongAdder rolledBack = new LongAdder();

  void committed(int recordBytes, long nanos) {
    batches.increment();
    bytes.add(recordBytes);
    commitNanos.add(nanos);
  }

  void elected() {
    terms.increment();
  }

  void rolledBack(int slots) {
    rolledBack.add(slots);
  }

  void bindTo(MeterRegistry registry, Supplier<List<RaftMemberReport>> members, SlotCopier copier,
      Supplier<Number> stalled) {
    FunctionTimer
        .builder("pika.raft.commit", this, metrics -> metrics.batches.sum(),
            metrics -> metrics.commitNanos.doubleValue(), TimeUnit.NANOSECONDS)
        .description("Batches of raft tables committed as leader, and the time they took").register(registry);
    FunctionCounter.builder("pika.raft.committed.bytes", bytes, LongAdder::doubleValue)
        .description("Record bytes of raft tables committed as leader").register(registry);
    FunctionCounter.builder("pika.raft.elections.won", terms, LongAdder::doubleValue)
        .description("Terms in which this node has led a group of raft tables").register(registry);
    FunctionCounter.builder("pika.raft.slots.rolled.back", rolledBack, LongAdder::doubleValue)
        .description("Slots whose uncommitted records this node dropped as a deposed leader")
        .register(registry);
    FunctionCounter.builder("pika.raft.slots.copied", copier, each -> (double) each.copied())
        .description("Slots of raft tables copied to this node").register(registry);
    Gauge.builder("pika.raft.groups", () -> members.get().size())
        .description("Groups of raft tables with a member on this node").register(registry);
    Gauge
        .builder("pika.raft.leaders",
            () -> members.get().stream().filter(RaftMemberReport::getLeader).count())
        .description("Groups of raft tables that this node leads").register(registry);
    Gauge.builder("pika.raft.stalled", stalled)
        .description("Groups of raft tables whose member on this node waits for a stalled disk")
        .register(registry);
    Gauge
        .builder("pika.raft.unapplied.entries",
            () -> members.get().stream()
                .mapToLong(member -> Math.max(0, member.getCommitIndex() - member.getAppliedIndex())).sum())
        .description("Committed raft entries that this node has yet to apply").register(registry);
  }
}
