package io.pika.tests.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Replies second by second, and the longest time without one. One thread. */
final class Timeline {
  /** So long the load waits for its sockets at a time. */
  static final long LOOK_MS = 10;
  private static final long SECOND_NS = 1_000_000_000L;

  private final LongSupplier rss;
  private final List<Outcome.Second> seconds = new ArrayList<>();
  private final long startNs;
  private long replies;
  private long lastNs;
  private long lookedNs;
  /** Since the last reply. */
  private long absentNs;
  private long stallInSecondNs;
  private long absentInStallNs;
  private long longestStallNs;

  /** @param rss asked once a second */
  Timeline(long startNs, LongSupplier rss) {
    this.startNs = startNs;
    this.rss = rss;
    idleUntil(startNs);
  }

  void replies(int count, long nowNs) {
    while (nowNs - startNs >= (seconds.size() + 1) * SECOND_NS) {
      seconds.add(new Outcome.Second(replies, rss.getAsLong(), stallInSecondNs, absentInStallNs));
      replies = 0;
      stallInSecondNs = 0;
      absentInStallNs = 0;
    }
    replies += count;
    looked(nowNs);
    if (nowNs - lastNs > stallInSecondNs) {
      stallInSecondNs = nowNs - lastNs;
      absentInStallNs = absentNs;
    }
    longestStallNs = Math.max(longestStallNs, stallInSecondNs);
    idleUntil(nowNs);
  }

  /** The load has looked for replies. Where that comes late, the load itself has not run, or the whole machine. */
  void looked(long nowNs) {
    absentNs += Math.max(0, nowNs - lookedNs - LOOK_MS * 1_000_000);
    lookedNs = nowNs;
  }

  /** Nothing was waited for until now: that was no stall. */
  void idleUntil(long nowNs) {
    lastNs = nowNs;
    lookedNs = nowNs;
    absentNs = 0;
  }

  List<Outcome.Second> seconds() {
    return seconds;
  }

  long longestStallNs() {
    return longestStallNs;
  }
}
