package io.pika.cli.mirror;

import io.pika.cli.show.Cells;
import io.pika.cli.transfer.Omissions;
import io.pika.cli.transfer.Tally;
import io.pika.core.bytes.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the target may lack, and the work that they need. Thread-safe.
 *
 * <pre>
 * reported --> changed --copy--> unchecked --compare--> equal, and forgotten
 *                                  ^   |
 *                                  +---+ differs: copy again; after MAX_REPAIRS --> different
 * </pre>
 *
 * <p>A key is with at most one worker, so an older value never overwrites a newer one. The comparison after each copy waits a second,
 * because a feed may report a command before it runs.
 */
final class Backlog {
  static final int BATCH_KEYS = 500;
  static final int MAX_DIFFERENT = 10_000;

  private static final int MAX_REPAIRS = 3;
  private static final int MAX_PAGES = 8;
  private static final long KEY_OVERHEAD_BYTES = 160;
  private static final long CHECK_DELAY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MIN_REST_NANOS = Duration.ofMillis(400).toNanos();
  /** A large key rests this many times as long as its copy took. */
  private static final int REST_FACTOR = 10;
  private static final long WAIT_MS = 20;

  /** Why keys are read. */
  enum Job {
    /** The first copy. A scan compares these keys later. */
    LOAD,
    /** The feed has reported them. */
    RECOPY,
    /** They are compared, and copied if they differ. */
    CHECK
  }

  /** @param sinceNanos when it changed, or when its check is due */
  record Task(Bytes key, long sinceNanos, int repairs) {}

  /** @param isPage it comes from a scan */
  record Batch(Job job, List<Task> tasks, boolean isPage) {}

  /** What became of a task. */
  sealed interface Outcome {
    Outcome EQUAL = new Equal();
    Outcome COPIED = new Copied();

    record Equal() implements Outcome {}

    record Copied() implements Outcome {}

    record Differs(String how) implements Outcome {}

    /** A server has refused the read or the write. Unlike a difference, a concurrent change does not explain that. */
    record Refused(String error) implements Outcome {}
  }

  private record Difference(Outcome outcome, String how) {}

  private final LongSupplier nanoClock;
  private final long maxBytes;
  private final Map<Bytes, Task> changed = new LinkedHashMap<>();
  private final Map<Bytes, Task> unchecked = new LinkedHashMap<>();
  private final Map<Bytes, Difference> different = new LinkedHashMap<>();
  private final Set<Bytes> busy = new HashSet<>();
  private final Map<Bytes, Task> recopying = new HashMap<>();
  private final Map<Bytes, Long> restsUntilNanos = new HashMap<>();
  private final Deque<Batch> pages = new ArrayDeque<>();
  /** Reported after the stop. They are kept apart, so that a source that is still written cannot prolong the end. */
  private final Set<Bytes> late = new LinkedHashSet<>();
  private final Omissions gapReasons = new Omissions();
  private long queuedBytes;
  private long gaps;
  private int openPages;
  private boolean stopped;
  private @Nullable IOException failure;

  /** @param maxBytes of queued keys; beyond it, they are dropped in favour of a scan */
  Backlog(LongSupplier nanoClock, long maxBytes) {
    this.nanoClock = nanoClock;
    this.maxBytes = maxBytes;
  }

  /** @param sinceNanos the earliest time of the change */
  synchronized void changed(Bytes key, long sinceNanos) {
    if (stopped) {
      queuedBytes += late.add(key) ? bytes(key) : 0;
    } else if (!changed.containsKey(key)) {
      queuedBytes -= unchecked.remove(key) == null ? 0 : bytes(key);
      different.remove(key);
      changed.put(key, new Task(key, sinceNanos, 0));
      queuedBytes += bytes(key);
    }
    dropIfFull();
  }

  /** Has a key compared, unless that will happen anyway. */
  synchronized void suspect(Bytes key) {
    scheduleCheck(key, 0);
  }

  private void scheduleCheck(Bytes key, int repairs) {
    if (!changed.containsKey(key) && !unchecked.containsKey(key)) {
      unchecked.put(key, new Task(key, nanoClock.getAsLong() + CHECK_DELAY_NANOS, repairs));
      queuedBytes += bytes(key);
      dropIfFull();
    }
  }

  private void dropIfFull() {
    if (queuedBytes > maxBytes) {
      changed.clear();
      unchecked.clear();
      late.clear();
      queuedBytes = 0;
      gap("more keys changed than fit into memory");
    }
  }

  private static long bytes(Bytes key) {
    return key.size() + KEY_OVERHEAD_BYTES;
  }

  /** Any key may differ now. */
  synchronized void gap(String reason) {
    gaps++;
    gapReasons.add(reason, 1, "");
  }

  synchronized long gaps() {
    return gaps;
  }

  List<Omissions.Omission> gapReasons() {
    return gapReasons.all();
  }

  /** Queues the keys of a scan, and waits while the workers have enough. */
  synchronized void addPage(Job job, List<byte[]> keys) throws IOException, InterruptedException {
    while (pages.size() >= MAX_PAGES) {
      await();
    }
    for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
      pages.add(new Batch(job, keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS)).stream()
          .map(key -> new Task(Bytes.of(key), 0, 0)).toList(), true));
      openPages++;
    }
    notifyAll();
  }

  synchronized Batch take() throws IOException, InterruptedException {
    while (true) {
      Batch batch = poll();
      if (batch != null) {
        return batch;
      }
      await();
    }
  }

  /** The most urgent work; null if there is none. Its keys are the caller's until it reports them {@link #done}. */
  synchronized @Nullable Batch poll() {
    List<Task> tasks = claim(changed);
    if (!tasks.isEmpty()) {
      tasks.forEach(task -> recopying.put(task.key(), task));
      return new Batch(Job.RECOPY, tasks, false);
    }
    tasks = claim(unchecked);
    if (!tasks.isEmpty()) {
      return new Batch(Job.CHECK, tasks, false);
    }
    Batch page = pages.poll();
    if (page == null) {
      return null;
    }
    notifyAll();
    for (Task task : page.tasks()) {
      if (!changed.containsKey(task.key()) && !unchecked.containsKey(task.key()) && busy.add(task.key())) {
        tasks.add(task);
      } else {
        suspect(task.key());
      }
    }
    return new Batch(page.job(), tasks, true);
  }

  private List<Task> claim(Map<Bytes, Task> queue) {
    long now = nanoClock.getAsLong();
    List<Task> tasks = new ArrayList<>();
    for (Iterator<Task> all = queue.values().iterator(); all.hasNext() && tasks.size() < BATCH_KEYS;) {
      Task task = all.next();
      if (!stopped && task.sinceNanos() - now > 0) {
        break;
      }
      boolean rests = !stopped && restsUntilNanos.getOrDefault(task.key(), now) - now > 0;
      if (!rests && busy.add(task.key())) {
        all.remove();
        queuedBytes -= bytes(task.key());
        tasks.add(task);
      }
    }
    return tasks;
  }

  /** Limits the share of time that goes to copying one large key, however often it changes. */
  synchronized void rest(Bytes key, long copyNanos) {
    long now = nanoClock.getAsLong();
    restsUntilNanos.put(key, now + Math.max(MIN_REST_NANOS, REST_FACTOR * copyNanos));
    if (restsUntilNanos.size() % BATCH_KEYS == 0) {
      restsUntilNanos.values().removeIf(until -> until - now < 0);
    }
  }

  synchronized void done(Job job, List<Task> tasks, List<Outcome> outcomes) {
    for (int i = 0; i < tasks.size(); i++) {
      Task task = tasks.get(i);
      busy.remove(task.key());
      recopying.remove(task.key());
      different.remove(task.key());
      switch (outcomes.get(i)) {
        case Outcome.Equal() -> {
        }
        case Outcome.Copied() -> {
          if (job != Job.LOAD) {
            scheduleCheck(task.key(), 0);
          }
        }
        case Outcome.Differs differs -> repairAgain(task, new Difference(differs, differs.how()));
        case Outcome.Refused refused -> repairAgain(task, new Difference(refused, refused.error()));
      }
    }
  }

  private void repairAgain(Task task, Difference difference) {
    if (task.repairs() < MAX_REPAIRS) {
      queuedBytes -= unchecked.remove(task.key()) == null ? 0 : bytes(task.key());
      scheduleCheck(task.key(), task.repairs() + 1);
    } else if (different.size() == MAX_DIFFERENT) {
      fail(new IOException("over " + Cells.count(MAX_DIFFERENT, "keys") + " cannot be copied, such as "
          + Tally.shown(task.key().array()) + ": " + difference.how()));
    } else if (!changed.containsKey(task.key())) {
      different.put(task.key(), difference);
    }
  }

  /** Call it after all tasks of a batch are done. */
  synchronized void finished(Batch batch) {
    openPages -= batch.isPage() ? 1 : 0;
    notifyAll();
  }

  synchronized void awaitPages() throws IOException, InterruptedException {
    while (openPages > 0) {
      await();
    }
  }

  /** From now on nothing is delayed, reported keys count as late, and the different ones get another chance. */
  synchronized void stop() {
    List<Bytes> earlier = takeLate();
    stopped = false;
    earlier.forEach(key -> changed(key, nanoClock.getAsLong()));
    stopped = true;
    different.keySet().forEach(this::suspect);
    notifyAll();
  }

  /** Ends only after {@link #stop}. */
  synchronized void awaitEmpty() throws IOException, InterruptedException {
    while (openPages > 0 || !changed.isEmpty() || !unchecked.isEmpty() || !busy.isEmpty()) {
      await();
    }
  }

  /** The keys that were reported since the stop. They no longer count as different, unless they were refused. */
  synchronized List<Bytes> takeLate() {
    List<Bytes> keys = List.copyOf(late);
    late.clear();
    for (Bytes key : keys) {
      queuedBytes -= bytes(key);
      different.computeIfPresent(key,
          (_, known) -> known.outcome() instanceof Outcome.Refused ? known : null);
    }
    return keys;
  }

  synchronized List<Tally.Failure> different() {
    return different.entrySet().stream()
        .map(each -> new Tally.Failure(Tally.shown(each.getKey().array()), each.getValue().how()))
        .toList();
  }

  synchronized int differentKeys() {
    return different.size();
  }

  /** Reported keys that have not been copied yet. */
  synchronized int pendingKeys() {
    return changed.size() + recopying.size();
  }

  /** The time of the oldest change that has not been copied, or the given time if that is earlier. */
  synchronized long oldestNanos(long otherNanos) {
    return Stream.concat(changed.values().stream().limit(1), recopying.values().stream())
        .mapToLong(Task::sinceNanos).reduce(otherNanos, (a, b) -> a - b < 0 ? a : b);
  }

  /** Ends the mirror: every waiting thread throws the first failure. */
  synchronized void fail(IOException cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
  }

  /** Waits briefly for progress. */
  synchronized void await() throws IOException, InterruptedException {
    if (failure == null) {
      TimeUnit.MILLISECONDS.timedWait(this, WAIT_MS);
    }
    if (failure != null) {
      throw failure;
    }
  }
}
