package io.pika.node.server.stats;

import io.pika.core.model.Latency;
import io.pika.proxy.protocol.Command;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands whose replies leave together. Those that are alike and took about as long, as most of a pipeline do and often those of several clients,
 * are counted in one go, and the clock is read once. A hot path. For one thread.
 */
public final class StatsBatch {
  private final Statistics statistics;
  private final LongSupplier nanoTime;
  /** Of what leaves now. */
  private boolean begun;
  private long nowNanos;
  /** Of those that are not counted yet; null: there are none. */
  private @Nullable Command command;
  private int table;
  private int bucket;
  private int times;
  private long allMicros;
  private int inStreaks;

  public StatsBatch(Statistics statistics, LongSupplier nanoTime) {
    this.statistics = statistics;
    this.nanoTime = nanoTime;
  }

  /** How long a command has taken that was read then. */
  public long micros(long startedNanos) {
    if (!begun) {
      begun = true;
      nowNanos = nanoTime.getAsLong();
    }
    return Math.max(0, (nowNanos - startedNanos) / 1000);
  }

  /** Counts a command whose reply leaves. */
  public void ran(int inTable, Command ran, long micros) {
    ran(inTable, ran, 1, micros);
  }

  /** The same for those of a streak, of which each took so long. */
  public void ran(int inTable, Command[] streak, long micros) {
    for (int first = 0, end = 1; end <= streak.length; end++) {
      if (end == streak.length || streak[end] != streak[first]) {
        ran(inTable, streak[first], end - first, micros);
        first = end;
      }
    }
    inStreaks += streak.length;
  }

  private void ran(int inTable, Command ran, int more, long micros) {
    int its = Latency.bucket(micros);
    if (command != ran || table != inTable || bucket != its) {
      count();
      command = ran;
      table = inTable;
      bucket = its;
    }
    times += more;
    allMicros += more * micros;
  }

  /** No more leave for now. */
  public void end() {
    count();
    if (inStreaks > 0) {
      statistics.commandsInStreaks.add(inStreaks);
    }
    inStreaks = 0;
    begun = false;
  }

  private void count() {
    if (command != null) {
      statistics.ran(table, command, times, allMicros);
    }
    command = null;
    times = 0;
    allMicros = 0;
  }
}
