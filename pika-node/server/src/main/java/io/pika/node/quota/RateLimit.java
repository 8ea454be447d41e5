package io.pika.node.quota;

import io.pika.core.rate.TokenBucket;
import io.pika.core.rpc.RateKey;
import io.pika.core.rpc.RateShare;
import io.pika.core.rpc.RateUse;
import io.pika.proxy.protocol.Reply;

/**
 * This node's token bucket for a cluster-wide rate limit. The balance may be negative, because a reply's size is known only after the
 * command has run. Callers may pass a stale time. Thread-safe.
 */
final class RateLimit {
  private static final double NANOS_PER_SECOND = 1e9;
  /** A smaller bucket would overflow while a paused client sleeps. */
  private static final double MIN_BURST_SECONDS = 0.05;

  private final RateKey key;
  private final TokenBucket bucket;
  private volatile Rule rule;
  private RateShare share;
  /** Includes debt, which is reported only as it is paid off, so that the manager does not collect it a second time. */
  private double unreported;
  private long reportedNanos;

  /** A limit in request units, and the reply to requests beyond it. */
  record Rule(long rate, long burst, Reply.Err error) {}

  /** Starts full, with an equal share among so many nodes. */
  RateLimit(RateKey key, Rule rule, int nodes, long nowNanos) {
    this.key = key;
    this.rule = rule;
    this.share = equalShare(nodes);
    this.reportedNanos = nowNanos;
    this.bucket = new TokenBucket(unitsPerNano(), capacity(), nowNanos);
  }

  private static RateShare equalShare(int nodes) {
    return RateShare.newBuilder().setFraction(1.0 / nodes).setNodes(nodes).setRefilled(true).build();
  }

  Reply.Err error() {
    return rule.error;
  }

  /** Takes units, or gives them back if negative. Returns the nanoseconds until the debt before this call is paid. */
  synchronized long take(long units, long nowNanos) {
    bucket.refill(nowNanos);
    long waitNanos = waitNanos();
    bucket.take((double) units);
    unreported += (double) units;
    return waitNanos;
  }

  /** Takes the units only if that leaves no debt. */
  synchronized boolean tryTake(long units, long nowNanos) {
    bucket.refill(nowNanos);
    if (!bucket.tryTake((double) units)) {
      return false;
    }
    unreported += (double) units;
    return true;
  }

  synchronized long waitNanos() {
    return bucket.timeUntil(0);
  }

  private void resize() {
    bucket.resize(unitsPerNano(), capacity());
  }

  private double unitsPerNano() {
    return share.getFraction() * rule.rate / NANOS_PER_SECOND;
  }

  private double capacity() {
    double burst = Math.max((double) rule.burst, MIN_BURST_SECONDS * rule.rate);
    // Up to a second of the whole rate bridges the time until a share follows the demand.
    return Math.max(share.getFraction() * burst, Math.min(burst, (double) rule.rate));
  }

  synchronized void apply(Rule current) {
    rule = current;
    resize();
  }

  synchronized void apply(RateShare granted, long nowNanos) {
    bucket.refill(nowNanos);
    share = granted;
    resize();
  }

  /** Shares overlap, which is safe only while the manager corrects them. */
  synchronized void fallBackToEqualShare(long nowNanos) {
    apply(equalShare(share.getNodes()), nowNanos);
  }

  /** Whether the bucket can be forgotten without granting anything extra. */
  synchronized boolean isAtRest(long nowNanos) {
    bucket.refill(nowNanos);
    return unreported <= 0 && bucket.isFull() && share.getRefilled();
  }

  /** The use since the previous call. */
  synchronized RateUse report(long nowNanos) {
    bucket.refill(nowNanos);
    double used = Math.max(0, unreported - bucket.debt());
    double seconds = (nowNanos - reportedNanos) / NANOS_PER_SECOND;
    unreported -= used;
    reportedNanos = nowNanos;
    return RateUse.newBuilder().setKey(key).setRate(rule.rate).setBurst(rule.burst).setUsed(used)
        .setSeconds(seconds).build();
  }
}
