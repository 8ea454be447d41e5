package io.pika.node.engine.executor;

/** What the attempts of one command have used on workers. A cache miss restarts a command, but not its limits. One thread at a time. */
final class LongRun {
  long spentMs;
  private long firstOffloadMs = Long.MAX_VALUE;

  void offloaded(long nowMs) {
    firstOffloadMs = Math.min(firstOffloadMs, nowMs);
  }

  /** Since it first left its event loop, with all waits and fetches. */
  long ageMs(long nowMs) {
    return nowMs - firstOffloadMs;
  }
}
