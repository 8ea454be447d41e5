package io.pika.node.quota;

import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** Usage that the manager has not recorded yet. A sealed batch never changes, so it can be repeated safely. For one thread. */
final class UsageOutbox {
  private static final long HOUR_MS = 3_600_000;
  /** The manager writes a batch in one transaction. */
  private static final int BATCH_ENTRIES = 32;
  /** Beyond this, no further hour is opened, and new usage counts for the last one. */
  private static final int MAX_ENTRIES = 100_000;

  private final long incarnation;
  /** By hour and table. */
  private final NavigableMap<Integer, Map<Integer, TableTraffic>> open = new TreeMap<>();
  private final Map<Integer, Long> storedBytes = new HashMap<>();
  private final Deque<UsageBatch.Builder> sealed = new ArrayDeque<>();
  private int entries;
  private long sequence;

  UsageOutbox(long incarnation) {
    this.incarnation = incarnation;
  }

  void add(TableTraffic traffic, long nowMs) {
    if (traffic.getRequestUnits() == 0 && traffic.getEgressBytes() == 0 && traffic.getStoreWrites() == 0
        && traffic.getStoreReads() == 0) {
      return;
    }
    Map<Integer, TableTraffic> hour = open
        .computeIfAbsent(entries < MAX_ENTRIES ? hour(nowMs) : open.lastKey(), _ -> new HashMap<>());
    entries -= hour.size();
    hour.merge(traffic.getTable().getId(), traffic, UsageOutbox::sum);
    entries += hour.size();
  }

  static TableTraffic sum(TableTraffic before, TableTraffic more) {
    return more.toBuilder().setRequestUnits(before.getRequestUnits() + more.getRequestUnits())
        .setEgressBytes(before.getEgressBytes() + more.getEgressBytes())
        .setStoreWrites(before.getStoreWrites() + more.getStoreWrites())
        .setStoreReads(before.getStoreReads() + more.getStoreReads()).build();
  }

  void stored(int table, long bytes) {
    storedBytes.put(table, bytes);
  }

  void seal(long nowMs) {
    open.forEach((hour, tables) -> tables.values().stream().gather(Gatherers.windowFixed(BATCH_ENTRIES))
        .forEach(part -> newBatch(hour).addAllTraffic(part)));
    storedBytes.entrySet().stream().gather(Gatherers.windowFixed(BATCH_ENTRIES)).forEach(part -> {
      UsageBatch.Builder batch = newBatch(hour(nowMs));
      part.forEach(size -> batch.putStoredBytes(size.getKey(), size.getValue()));
    });
    open.clear();
    storedBytes.clear();
    entries = 0;
  }

  private UsageBatch.Builder newBatch(int hour) {
    sealed.add(UsageBatch.newBuilder().setIncarnation(incarnation).setSequence(++sequence).setHour(hour));
    return sealed.getLast();
  }

  private static int hour(long ms) {
    return (int) (ms / HOUR_MS);
  }

  boolean hasBatch() {
    return !sealed.isEmpty();
  }

  UsageBatch first() {
    return sealed.getFirst().build();
  }

  void removeFirst() {
    sealed.removeFirst();
  }
}
