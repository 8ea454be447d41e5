package io.pika.node.storage.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Divides the disk of a directory store among the histories of a server's tables. They may take all but a reserve, and beyond that get
 * one common cap, so the largest give way first (docs/internals/storage-server.md). Thread-safe.
 */
final class HistorySpace {
  private static final long MIN_RESERVE_BYTES = 1L << 30;
  private static final long MAX_RESERVE_BYTES = 4L << 30;
  private static final int RESERVE_DIVISOR = 10;
  /** What all tables together keep on any disk. Giving it up would delay a full disk by seconds. */
  private static final long MIN_BUDGET_BYTES = 64 << 20;
  /** How long the objects of expired history may take to be deleted. */
  private static final long COLLECTION_MS = 15_000;
  private static final long MIN_SHORTAGE_MS = 300_000;

  /** The disk's free space, and the totals of the server's tables. */
  record Sample(long timeMs, long freeBytes, long storedBytes, long historyBytes) {
    long usedBytes() {
      return storedBytes + historyBytes;
    }
  }

  private record Release(long timeMs, long bytes) {}

  private final Deque<Release> releases = new ArrayDeque<>();
  /** By table: when its history last exceeded the cap. */
  private final Map<Integer, Long> cutAtMs = new HashMap<>();
  private Sample last = new Sample(0, 0, 0, 0);
  /** The free space and what the tables use. An expiry does not change it. */
  private long capacityBytes;
  private long lastCutMs;
  private boolean shortage;
  private volatile long capBytes = Long.MAX_VALUE;

  /**
   * Returns the tables whose history exceeds the new cap.
   *
   * @param histories bytes by table; asked only if they do not all fit
   */
  synchronized List<Integer> update(Sample sample, Supplier<Map<Integer, Long>> histories) {
    measure(sample);
    long reserveBytes = Math.clamp(capacityBytes / RESERVE_DIVISOR, MIN_RESERVE_BYTES, MAX_RESERVE_BYTES);
    long budgetBytes = Math.max(MIN_BUDGET_BYTES, capacityBytes - sample.storedBytes() - reserveBytes);
    if (sample.historyBytes() <= budgetBytes) {
      capBytes = Long.MAX_VALUE;
      shortage &= sample.timeMs() - lastCutMs < MIN_SHORTAGE_MS || sample.freeBytes() < reserveBytes / 2 * 3;
      return List.of();
    }
    Map<Integer, Long> sizes = histories.get();
    capBytes = cap(budgetBytes, sizes.values().stream().mapToLong(Long::longValue).sorted().toArray());
    shortage = true;
    lastCutMs = sample.timeMs();
    List<Integer> over = sizes.entrySet().stream().filter(table -> table.getValue() > capBytes)
        .map(Map.Entry::getKey).sorted().toList();
    over.forEach(table -> cutAtMs.put(table, sample.timeMs()));
    return over;
  }

  /** History stops counting before its objects are deleted. Taking that for lost space would expire more, again and again. */
  private void measure(Sample sample) {
    if (sample.usedBytes() < last.usedBytes()) {
      releases.add(new Release(sample.timeMs(), last.usedBytes() - sample.usedBytes()));
    }
    releases.removeIf(release -> sample.timeMs() - release.timeMs() > COLLECTION_MS);
    long seenBytes = sample.freeBytes() + sample.usedBytes();
    capacityBytes = Math.clamp(capacityBytes, seenBytes,
        seenBytes + releases.stream().mapToLong(Release::bytes).sum());
    last = sample;
  }

  /** The highest cap under which these ascending sizes fit the budget. */
  private static long cap(long budgetBytes, long[] sizes) {
    long leftBytes = budgetBytes;
    for (int i = 0; i < sizes.length; i++) {
      long shareBytes = leftBytes / (sizes.length - i);
      if (sizes[i] > shareBytes) {
        return shareBytes;
      }
      leftBytes -= sizes[i];
    }
    return Long.MAX_VALUE;
  }

  /** The history that one table may keep. Never blocks. */
  long capBytes() {
    return capBytes;
  }

  /** From the first cut until there has been none for a while, and the disk has clearly more than the reserve. */
  synchronized boolean isShort() {
    return shortage;
  }

  /** Whether the cap has applied to the table at or after this time. */
  synchronized boolean hasCutSince(int table, long timeMs) {
    return cutAtMs.getOrDefault(table, Long.MIN_VALUE) >= timeMs;
  }

  synchronized void forget(int table) {
    cutAtMs.remove(table);
  }
}
