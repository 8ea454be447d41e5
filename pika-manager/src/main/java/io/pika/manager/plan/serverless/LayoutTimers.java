package io.pika.manager.plan.serverless;

import io.pika.core.rate.Backoff;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The timeouts and retry delays of readers and handovers. A new manager starts them again. Not thread-safe. */
public final class LayoutTimers {
  private static final Backoff RETRY_MS = new Backoff(1_000, 60_000);

  /** What is retried. The two back off separately, so that failing readers do not delay a drain. */
  public enum Attempt {
    READER, HANDOVER
  }

  private record Key(int table, Record subject) {}

  private record Retry(int table, Attempt attempt) {}

  private record Failure(long failedAtMs, long delayMs) {}

  private final Map<Key, Long> firstSeenMs = new HashMap<>();
  private final Set<Key> seen = new HashSet<>();
  private final Map<Retry, Failure> backoffs = new HashMap<>();
  private long nowMs;

  /** Starts a planning pass, and forgets what the previous one did not ask about. */
  public void advanceTo(long monotonicMs) {
    nowMs = monotonicMs;
    firstSeenMs.keySet().retainAll(seen);
    seen.clear();
  }

  /** How long a part of a table's layout has been unchanged. */
  long ageMs(int table, Record subject) {
    Key key = new Key(table, subject);
    seen.add(key);
    return nowMs - firstSeenMs.computeIfAbsent(key, _ -> nowMs);
  }

  /** Each failure costs a process, so the delay doubles. */
  public void failed(int table, Attempt attempt) {
    backoffs.merge(new Retry(table, attempt), new Failure(nowMs, RETRY_MS.first()),
        (last, _) -> new Failure(nowMs, RETRY_MS.next(last.delayMs)));
  }

  public void reset(int table, Attempt attempt) {
    backoffs.remove(new Retry(table, attempt));
  }

  boolean isDue(int table, Attempt attempt) {
    Failure backoff = backoffs.get(new Retry(table, attempt));
    return backoff == null || nowMs - backoff.failedAtMs >= backoff.delayMs;
  }
}
