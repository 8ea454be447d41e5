package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;

/**
 * Orders the logins that need a slow hash. The address with the fewest recent failures and waiting logins goes first; among equals,
 * the target with the fewest. So password guesses queue behind other logins, even if they come from many addresses or share a
 * proxy with them. The order never depends on whether a target exists. Any thread.
 */
final class HashQueue {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  /** The weight of one waiting login, and how long one failure takes to be forgotten. */
  private static final long UNIT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Either {@code hash} or {@code reject} runs, once. The target is the tenant or table that the client named. */
  record Job(String address, String target, Runnable hash, Runnable reject) {}

  private record Entry(Job job, long queuedNanos) {}

  private final Executor pool;
  private final Ticker clock;
  private final Pressure addresses;
  private final Pressure targets;
  private final Comparator<Entry> priority;
  /** In order of arrival. The pool holds a task for each entry, so its bound is this list's. */
  private final List<Entry> waiting = new ArrayList<>();

  private record Pressure(LeakyBuckets<String> failures, Map<String, Integer> waiting) {
    long of(String key) {
      return failures.levelNanos(key) + UNIT_NANOS * waiting.getOrDefault(key, 0);
    }

    void count(String key, int change) {
      waiting.merge(key, change, (before, _) -> before + change == 0 ? null : before + change);
    }
  }

  HashQueue(Executor pool, Ticker clock) {
    this.pool = pool;
    this.clock = clock;
    this.addresses = new Pressure(new LeakyBuckets<>(clock), new HashMap<>());
    this.targets = new Pressure(new LeakyBuckets<>(clock), new HashMap<>());
    // In whole units: levels fall between two readings, which would break every tie.
    this.priority = Comparator
        .comparingLong((Entry entry) -> Math.ceilDiv(addresses.of(entry.job.address), UNIT_NANOS))
        .thenComparingLong(entry -> Math.ceilDiv(targets.of(entry.job.target), UNIT_NANOS));
  }

  /** An address that has reached the limit may still add one login for each other target, up to as many targets. */
  synchronized boolean hasRoom(String address, String target, int limit) {
    if (addresses.waiting.getOrDefault(address, 0) < limit) {
      return true;
    }
    Set<String> named = waiting.stream().map(Entry::job).filter(job -> job.address.equals(address))
        .map(Job::target)
        .collect(Collectors.toSet());
    return named.size() < limit && !named.contains(target);
  }

  /** A full queue rejects the job with the lowest priority, which need not be this one. */
  void submit(Job job) {
    synchronized (this) {
      waiting.add(new Entry(job, clock.read()));
      count(job, 1);
    }
    try {
      pool.execute(this::runNext);
    } catch (RejectedExecutionException full) {
      takeLast().job.reject.run();
    }
  }

  void failed(String address, String target) {
    addresses.failures.add(address, UNIT_NANOS);
    targets.failures.add(target, UNIT_NANOS);
  }

  synchronized int size() {
    return waiting.size();
  }

  private void runNext() {
    Entry next = takeNext();
    (isOverdue(next) ? next.job.reject : next.job.hash).run();
  }

  private boolean isOverdue(Entry entry) {
    return clock.read() - entry.queuedNanos > TIMEOUT.toNanos();
  }

  private synchronized Entry takeNext() {
    return remove(isOverdue(waiting.getFirst()) ? waiting.getFirst() : Collections.min(waiting, priority));
  }

  private synchronized Entry takeLast() {
    return remove(Collections.max(waiting.reversed(), priority));
  }

  private Entry remove(Entry entry) {
    waiting.remove(entry);
    count(entry.job, -1);
    return entry;
  }

  private void count(Job job, int change) {
    addresses.count(job.address, change);
    targets.count(job.target, change);
  }
}
