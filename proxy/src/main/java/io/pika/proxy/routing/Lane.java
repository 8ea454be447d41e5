package io.pika.proxy.routing;

import io.pika.core.model.SlotRange;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * What is under way in one slot: how many requests are at a peer, which one, and which wait behind them. Exists
 * only while there is something. Guarded by its stripe of {@link Lanes}.
 */
final class Lane {
  /** More than ever pass through one lane while there is something in it. */
  static final long MOST_REQUESTS = 1L << 40;
  /** The new writer of a serverless table refuses requests until it has fenced the old one, usually for a few milliseconds. */
  static final long QUICK_RETRY_MS = 3;
  private static final int QUICK_RETRIES = 64;

  final int table;
  final int slot;
  /** Oldest first: a refused request goes back to its place. */
  final PriorityQueue<Routed> waiting = new PriorityQueue<>(
      Comparator.comparingLong(routed -> routed.sequence));
  long nextSequence;
  /** Requests at the peer {@link #node}, under {@link #epoch}. */
  int inFlight;
  int node;
  long epoch;
  /** Some of what was in flight came back: nothing is sent before all of it has. */
  boolean turnedBack;
  /** Requests that went to other slots, since the table has more of them now, and are not answered. */
  int away;
  /** Waiting requests are being executed here, one after the other, or leave for other slots: nothing else goes on. */
  boolean executing;
  /** The activator has a hold for the waiting requests. */
  boolean held;
  /** Not tried before, unless the topology changes. */
  long retryAtMs = Long.MIN_VALUE;
  long backOffMs;
  /** Retries at short intervals that are left for the current epoch. */
  int quickRetries;
  /** The next look at what waits; {@link Long#MAX_VALUE}: none is due. */
  long wakesAtMs = Long.MAX_VALUE;

  Lane(int table, int slot, long backOffMs) {
    this.table = table;
    this.slot = slot;
    this.backOffMs = backOffMs;
  }

  boolean isIdle() { return inFlight + away == 0 && waiting.isEmpty() && !executing; }

  /** A new request need not wait. */
  boolean admits(SlotRange range) {
    return waiting.isEmpty() && !executing && mayFollow(range);
  }

  /** Nothing that is under way could be overtaken on the way to this leader. */
  boolean mayFollow(SlotRange range) {
    return inFlight == 0 || !turnedBack && isAimedAt(range);
  }

  /** The last try goes to this leader. */
  void aim(SlotRange range) {
    quickRetries = epoch == range.epoch() ? quickRetries : QUICK_RETRIES;
    node = range.leader();
    epoch = range.epoch();
  }

  boolean isAimedAt(@Nullable SlotRange range) {
    return range != null && node == range.leader() && epoch == range.epoch();
  }
}
