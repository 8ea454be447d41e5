package io.pika.node.replica;

import io.pika.core.rpc.TableReplicas;
import io.pika.node.store.api.WriteTotals;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * What would be lost with this node's disk: what it has made of its slots since the last report of which another replica is known to
 * have all. Used by one thread.
 */
final class UnreplicatedRecords {
  private final Source source;
  private final LongSupplier nowMs;
  private final Map<Integer, Marks> tables = new HashMap<>();
  private long reportedAtMs;

  /** What this node has made of a slot. */
  interface Source {
    WriteTotals made(int table, int slot);
  }

  /** Of the slots of a table, by number. */
  private static final class Marks {
    /** At the last report. */
    WriteTotals[] last = new WriteTotals[0];
    /** At the last report of which another replica has all. */
    WriteTotals[] kept = new WriteTotals[0];
    /** Nothing that is at stake is older. */
    long[] keptAtMs = new long[0];

    void grow(int slots, long sinceMs) {
      int before = last.length;
      if (slots > before) {
        last = Arrays.copyOf(last, slots);
        kept = Arrays.copyOf(kept, slots);
        keptAtMs = Arrays.copyOf(keptAtMs, slots);
        Arrays.fill(last, before, slots, WriteTotals.NOTHING);
        Arrays.fill(kept, before, slots, WriteTotals.NOTHING);
        Arrays.fill(keptAtMs, before, slots, sinceMs);
      }
    }
  }

  UnreplicatedRecords(Source source, LongSupplier nowMs) {
    this.source = source;
    this.nowMs = nowMs;
    this.reportedAtMs = nowMs.getAsLong();
  }

  /** @param isKept whether another replica has all that a slot had at the last report, or none has to */
  void count(int table, int slots, IntPredicate isKept, TableReplicas.Builder report) {
    long now = nowMs.getAsLong();
    Marks marks = tables.computeIfAbsent(table, id -> new Marks());
    marks.grow(slots, reportedAtMs);
    for (int slot = 0; slot < slots; slot++) {
      WriteTotals made = source.made(table, slot);
      if (isKept.test(slot)) {
        marks.kept[slot] = marks.last[slot];
        marks.keptAtMs[slot] = reportedAtMs;
      } else {
        add(made, marks, slot, now, report);
      }
      marks.last[slot] = made;
    }
  }

  private static void add(WriteTotals made, Marks marks, int slot, long now, TableReplicas.Builder report) {
    WriteTotals alone = made.since(marks.kept[slot]);
    if (alone.records() == 0) {
      marks.keptAtMs[slot] = now;
      return;
    }
    report.setAloneRecords(report.getAloneRecords() + alone.records())
        .setAloneBytes(report.getAloneBytes() + alone.bytes())
        .setAloneMs(Math.max(report.getAloneMs(), now - marks.keptAtMs[slot]));
  }

  /** @param reported all tables in it */
  void endReport(Set<Integer> reported) {
    tables.keySet().retainAll(reported);
    reportedAtMs = nowMs.getAsLong();
  }
}
