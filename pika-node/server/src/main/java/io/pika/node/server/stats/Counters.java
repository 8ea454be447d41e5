package io.pika.node.server.stats;

import io.pika.core.model.Latency;
import io.pika.proxy.protocol.Command;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * What commands were run and how they ended, for one table (INFO) or the whole node (metrics). A command that never ran
 * costs nothing here. Any thread; a hot path.
 */
public final class Counters {
  /** More different codes than these are counted together: a code may quote what a client sent. */
  private static final int MAX_ERROR_CODES = 64;
  private static final String OTHER_CODES = "OTHER";

  /** One command's. */
  public static final class OfCommand {
    public final LongAdder calls = new LongAdder();
    public final LongAdder micros = new LongAdder();
    /** Refused before it ran: arity, permission, state of the table. */
    public final LongAdder rejected = new LongAdder();
    /** Ran and ended in an error. */
    public final LongAdder failed = new LongAdder();
    public final LatencyHistogram latency;

    OfCommand(LatencyHistogram latency) {
      this.latency = latency;
    }

    private void ran(int times, long allMicros) {
      calls.add(times);
      micros.add(allMicros);
      latency.add(Latency.bucket(allMicros / times), times);
    }
  }

  /** Whose commands are counted: latency is kept by command for the node, and of all together for a table, of which there may be many. */
  enum Of {
    NODE, TABLE
  }

  public final Traffic traffic = new Traffic();
  /** Commands, transactions and scripts that ran as cross-slot transactions. A restart is not counted again. */
  public final LongAdder crossSlotTransactions = new LongAdder();
  private final Of whose;
  /** Of a table; commands share it. */
  private final LatencyHistogram together = new LatencyHistogram();
  /** Those that have run; replaced as a whole. They are few of all, and are gone through several times a second. */
  private volatile Known known = Known.NONE;
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();

  Counters(Of whose) {
    this.whose = whose;
  }

  /** @param commands in the order of the command table */
  private record Known(List<Command> commands, EnumMap<Command, OfCommand> counters) {
    static final Known NONE = new Known(List.of(), new EnumMap<>(Command.class));
  }

  /** See {@link Statistics#ran}. */
  void ran(Command command, int times, long allMicros) {
    of(command).ran(times, allMicros);
  }

  void failed(Command command) {
    of(command).failed.increment();
  }

  public void rejected(Command command) {
    of(command).rejected.increment();
  }

  /** @param code the first word of the error */
  void error(String code) {
    LongAdder counter = errors.get(code);
    if (counter == null) {
      String name = errors.size() < MAX_ERROR_CODES ? code : OTHER_CODES;
      counter = errors.computeIfAbsent(name, any -> new LongAdder());
    }
    counter.increment();
  }

  private OfCommand of(Command command) {
    OfCommand counters = known.counters.get(command);
    return counters == null ? begin(command) : counters;
  }

  private synchronized OfCommand begin(Command command) {
    EnumMap<Command, OfCommand> all = new EnumMap<>(known.counters);
    OfCommand counters = all.computeIfAbsent(command, _ -> new OfCommand(switch (whose) {
      case NODE -> new LatencyHistogram();
      case TABLE -> together;
    }));
    known = new Known(List.copyOf(all.keySet()), all);
    return counters;
  }

  /** Of all commands, by bucket. */
  long[] latency() {
    return switch (whose) {
      case NODE -> {
        long[] sums = new long[Latency.BUCKETS];
        forEach((command, counters) -> counters.latency.addTo(sums));
        yield sums;
      }
      case TABLE -> together.sums();
    };
  }

  /** CONFIG RESETSTAT. Latency goes on: heartbeats tell how it grows. */
  public synchronized void reset() {
    known = Known.NONE;
    errors.clear();
    traffic.reset();
    crossSlotTransactions.reset();
  }

  public void forEach(BiConsumer<Command, OfCommand> visitor) {
    Known now = known;
    for (Command command : now.commands) {
      visitor.accept(command, Objects.requireNonNull(now.counters.get(command)));
    }
  }

  /** By code. */
  public Map<String, Long> errors() {
    Map<String, Long> sums = new TreeMap<>();
    errors.forEach((code, count) -> sums.put(code, count.sum()));
    return sums;
  }

  public long totalCalls() {
    long[] sum = new long[1];
    forEach((command, counters) -> sum[0] += counters.calls.sum());
    return sum[0];
  }

  public long totalErrors() {
    return errors.values().stream().mapToLong(LongAdder::sum).sum();
  }
}
