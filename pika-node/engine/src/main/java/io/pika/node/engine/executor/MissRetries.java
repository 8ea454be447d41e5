package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.store.WorkingSet;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Repeats tasks that missed the caches of a remote engine. Attempts run where the tasks came from, and fetches on virtual threads. */
final class MissRetries {
  private static final int MAX_WAITING = 8192;
  private static final int MISSES_PER_DRY_RUN = 12;
  /** A script needs a platform thread and its own memory. */
  private static final int MAX_DRY_RUNS = 4;
  private static final Reply.Err FULL = Reply.error(
      "TRYAGAIN too many commands are waiting for a storage server");

  private final SlotExecutor executor;
  private final Semaphore places = new Semaphore(MAX_WAITING);
  private final Set<Pipeline> pipelines = ConcurrentHashMap.newKeySet();
  private final Semaphore dryRuns = new Semaphore(MAX_DRY_RUNS);

  MissRetries(SlotExecutor executor) {
    this.executor = executor;
  }

  boolean isFetching(int table) {
    return pipelines.stream().anyMatch(pipeline -> pipeline.table == table);
  }

  /** Null unless the owner's tasks are being repeated. */
  static @Nullable WorkingSet workingSet(@Nullable TaskOwner owner) {
    return owner instanceof Pipeline pipeline ? pipeline.data : null;
  }

  /** What the owner's next task has used in its earlier attempts. */
  static LongRun longRun(TaskOwner owner) {
    return owner instanceof Pipeline pipeline ? pipeline.run : new LongRun();
  }

  /** The first task, and those of the same client that directly follow it and are not refused. Transaction steps go alone. */
  static List<SlotTask> pipeline(List<SlotTask> tasks, Map<Slot, Verdict> refused) {
    if (tasks.getFirst().job() instanceof TransactionStep) {
      return List.of(tasks.getFirst());
    }
    return tasks.stream()
        .takeWhile(
            task -> task.client() == tasks.getFirst().client() && !SlotExecutor.isRefused(task, refused)
                && !(task.job() instanceof TransactionStep))
        .toList();
  }

  /** Finishes at least the first task, which has missed, and gives the rest back to the owner. */
  void start(List<SlotTask> tasks, TaskOwner owner, LongRun run) {
    if (places.tryAcquire()) {
      Pipeline pipeline = new Pipeline(tasks, owner, run);
      pipelines.add(pipeline);
      owner.execute(pipeline::attempt);
    } else {
      executor.reject(tasks.getFirst(), FULL);
      owner.execute(() -> owner.back(tasks.subList(1, tasks.size())));
    }
  }

  /** Synchronized for owners without an event loop, to which a worker may return tasks before the attempt has ended. */
  private final class Pipeline implements TaskOwner {
    private final WorkingSet data;
    private final TaskOwner owner;
    private List<SlotTask> tasks;
    /** Of the task that missed last. */
    private volatile int table;
    private int offloaded;
    /** Of the first task. */
    private int misses;
    private volatile LongRun run;

    Pipeline(List<SlotTask> tasks, TaskOwner owner, LongRun run) {
      this.run = run;
      this.tasks = tasks;
      this.table = tasks.getFirst().table();
      this.data = executor.newWorkingSet(table);
      this.owner = owner;
    }

    synchronized void attempt() {
      Map<Slot, Verdict> refused = new HashMap<>();
      RunResult ran = executor.runSome(pipeline(tasks, refused), refused, this);
      if (ran.stopped() == RunResult.Stop.AWAY) {
        offloaded = ran.taken();
        return;
      }
      advance(ran.taken());
      // The owner must learn of a refusal before later tasks run.
      if (ran.stopped() == RunResult.Stop.MISSED && refused.isEmpty()
          && (ran.taken() == 0 || !data.isLarge())) {
        fetch();
      } else {
        finish();
      }
    }

    @Override
    public void execute(Runnable work) {
      owner.execute(work);
    }

    @Override
    public synchronized void back(List<SlotTask> notTaken) {
      if (notTaken.size() < offloaded) {
        advance(offloaded - notTaken.size());
        finish();
      } else if (data.hasMisses()) {
        fetch();
      } else {
        attempt();
      }
    }

    private void advance(int finished) {
      if (finished > 0) {
        tasks = tasks.subList(finished, tasks.size());
        misses = 0;
        run = new LongRun();
        data.nextCommand();
      }
    }

    private void fetch() {
      SlotTask first = tasks.getFirst();
      table = first.table();
      boolean keepsMissing = ++misses % MISSES_PER_DRY_RUN == 0;
      Thread.ofVirtual().name("fetch").start(() -> {
        try {
          data.fetch();
          if (keepsMissing) {
            dryRun(first);
          }
        } finally {
          owner.execute(this::attempt);
        }
      });
    }

    private void dryRun(SlotTask task) {
      if (dryRuns.tryAcquire()) {
        // It may compute for seconds, and every tenant's fetches need the few carriers of virtual threads.
        try (ExecutorService thread = Executors
            .newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("long-command-dry-run").factory())) {
          thread.execute(() -> DryRuns.runUnlocked(task, data, executor.timeLimitMs(task.table())));
        } finally {
          dryRuns.release();
        }
      }
    }

    private void finish() {
      data.close();
      pipelines.remove(this);
      places.release();
      owner.back(tasks);
    }
  }
}
