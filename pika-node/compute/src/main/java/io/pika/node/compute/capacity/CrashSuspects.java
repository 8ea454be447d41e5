package io.pika.node.compute.capacity;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * The tables that would be blamed if a shared node crashed now. A crash leaves no time to report, so the manager is told when a table begins
 * something that can use much memory: a long command or a large request. Short commands have bounds on their work. Thread-safe.
 */
final class CrashSuspects {
  /** Longer than a heartbeat interval, so that frequent long commands cause no further heartbeats. */
  private static final long SHORT_LINGER_NANOS = 600_000_000;
  /** What a command has built is still copied to the WAL and the caches after its end. */
  private static final long LONG_LINGER_NANOS = 5_000_000_000L;
  private static final long SLOW_NANOS = 100_000_000;

  private final LongSupplier nanoTime;
  private final Runnable announce;
  /** By table, the latest first. */
  private final SequencedMap<Integer, Suspicion> tables = new LinkedHashMap<>();

  private static final class Suspicion {
    int running;
    long untilNanos;
  }

  /** The callback must send a heartbeat soon, and not block. */
  CrashSuspects(LongSupplier nanoTime, Runnable announce) {
    this.nanoTime = nanoTime;
    this.announce = announce;
  }

  synchronized void started(int table) {
    suspect(table).running++;
  }

  synchronized void ended(int table, long nanos) {
    Suspicion suspicion = suspect(table);
    suspicion.running--;
    linger(suspicion, nanos < SLOW_NANOS ? SHORT_LINGER_NANOS : LONG_LINGER_NANOS);
  }

  synchronized void sentLargeRequest(int table) {
    linger(suspect(table), LONG_LINGER_NANOS);
  }

  private void linger(Suspicion suspicion, long nanos) {
    suspicion.untilNanos += Math.max(0, nanoTime.getAsLong() + nanos - suspicion.untilNanos);
  }

  private Suspicion suspect(int table) {
    Suspicion suspicion = tables.get(table);
    if (suspicion == null) {
      suspicion = new Suspicion();
      suspicion.untilNanos = nanoTime.getAsLong();
      announce.run();
    }
    tables.putFirst(table, suspicion);
    return suspicion;
  }

  /** Those with a running command first. */
  synchronized List<Integer> current() {
    long now = nanoTime.getAsLong();
    tables.values().removeIf(each -> each.running == 0 && now - each.untilNanos >= 0);
    return tables.entrySet().stream().sorted(Comparator.comparing(each -> each.getValue().running == 0))
        .map(Map.Entry::getKey).toList();
  }
}
