package io.pika.node.server.stats;

import io.pika.core.rpc.Load;
import io.pika.core.rpc.TableLoad;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What clients have done since it was asked last, for heartbeats: at the node, and in its busiest tables, so that a heartbeat stays
 * small with ten thousand of them. Costs commands nothing: it looks at their counters. Used by one thread.
 */
public final class LoadMeter {
  private static final int BUSIEST = 100;

  private final Statistics statistics;
  private final LongSupplier nanoTime;
  private long askedNanos;
  private long[] node = {};
  private Map<Integer, Totals> tables = Map.of();

  private record Busy(int table, long commands, long[] latency, long crossSlot) {}

  private record Totals(long[] latency, long crossSlot) {
    static final Totals NONE = new Totals(new long[0], 0);
  }

  public LoadMeter(Statistics statistics, LongSupplier nanoTime) {
    this.statistics = statistics;
    this.nanoTime = nanoTime;
    this.askedNanos = nanoTime.getAsLong();
  }

  public Load next() {
    long now = nanoTime.getAsLong();
    Load.Builder load = Load.newBuilder()
        .setIntervalMs((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(now - askedNanos)));
    askedNanos = now;
    long[] here = statistics.node().latency();
    if (Arrays.equals(node, here)) {
      return load.build();
    }
    addCounts(since(node, here), load::addLatency);
    node = here;
    busiest().forEach(busy -> {
      TableLoad.Builder table = TableLoad.newBuilder().setTable(busy.table)
          .setCrossSlotTransactions(busy.crossSlot);
      addCounts(busy.latency, table::addLatency);
      load.addTables(table);
    });
    return load.build();
  }

  private List<Busy> busiest() {
    Map<Integer, Totals> now = new HashMap<>();
    List<Busy> busy = new ArrayList<>();
    statistics.forEachTable((table, counters) -> {
      Totals totals = new Totals(counters.latency(), counters.crossSlotTransactions.sum());
      Totals before = tables.getOrDefault(table, Totals.NONE);
      now.put(table, totals);
      long[] latency = since(before.latency, totals.latency);
      long commands = sum(latency);
      if (commands > 0) {
        busy.add(new Busy(table, commands, latency, Math.max(0, totals.crossSlot - before.crossSlot)));
      }
    });
    tables = now;
    busy.sort(Comparator.comparingLong(Busy::commands).reversed());
    return busy.subList(0, Math.min(busy.size(), BUSIEST));
  }

  static long[] since(long @Nullable [] before, long[] now) {
    long[] grown = now.clone();
    for (int i = 0; before != null && i < before.length; i++) {
      grown[i] = Math.max(0, now[i] - before[i]);
    }
    return grown;
  }

  private static long sum(long[] counts) {
    long sum = 0;
    for (long count : counts) {
      sum += count;
    }
    return sum;
  }

  private interface Counts {
    Object add(long count);
  }

  private static void addCounts(long[] counts, Counts to) {
    int length = counts.length;
    while (length > 0 && counts[length - 1] == 0) {
      length--;
    }
    for (int i = 0; i < length; i++) {
      to.add(counts[i]);
    }
  }
}
