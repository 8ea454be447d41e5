package io.pika.node.engine.executor;

import io.pika.node.engine.replay.ReplyLog;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.engine.task.Watch;
import io.pika.node.store.Attempt;
import io.pika.node.store.Batch;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what commands will read by running them and dropping the result. The real run reports their errors. */
final class DryRuns {
  private static final Logger LOG = LoggerFactory.getLogger(DryRuns.class);
  /** Several dry runs can overlap, and they hold their effects as a real run does. */
  private static final long TENANT_EFFECT_BYTES = Execution.EFFECT_BYTES / 32;

  private DryRuns() {}

  /**
   * Adds the next misses of all tasks to that of the first, so that they are fetched together. The caller holds their locks.
   *
   * @return false if the first task alone is too much work for this thread
   */
  static boolean collectMisses(List<SlotTask> tasks, Batch batch, Attempt attempt) {
    int done = 0;
    attempt.beginDryRun();
    try {
      for (; done < tasks.size() && (done == 0 || attempt.hasRoomToReadAhead()); done++) {
        SlotTask task = tasks.get(done);
        attempt.begin(task.request());
        collect(task, batch,
            done > 0 || task.job() instanceof Transaction ? Depth.HANDLERS : Depth.ARGUMENTS);
      }
      return true;
    } catch (TooMuchWorkException enough) {
      return done > 0;
    } catch (RuntimeException | StackOverflowError e) {
      LOG.debug("A dry run failed", e);
      return true;
    } finally {
      attempt.endDryRun();
    }
  }

  private enum Depth {
    ARGUMENTS, HANDLERS
  }

  private static void collect(SlotTask task, Batch batch, Depth depth) {
    KeySpace keys = begin(task, batch);
    try {
      tryOut(keys, () -> ReplyLog.prefetch(task, batch));
      for (Transaction.Step step : steps(task, batch)) {
        Command command = Objects.requireNonNull(step.request().command());
        // The options of a SET decide what it reads, and it must find the key as it is.
        if (command.onlyKey() <= 0 || !KeyLookup.OVERWRITING.contains(command)) {
          lookUpArguments(command, step.request(), keys);
        }
        // EVAL would load its script ahead of its turn.
        if (depth == Depth.HANDLERS && command.spec().group() != Group.SCRIPTS && command != Command.PKRUNAS
            && !step.request().mayTakeLong()) {
          tryOut(keys, () -> run(step, keys));
        }
      }
    } finally {
      batch.drop();
    }
  }

  private static void lookUpArguments(Command command, Request request, KeySpace keys) {
    for (int position : KeyFinder.keyPositions(request)) {
      byte[] key = request.arg(position);
      tryOut(keys, () -> {
        if (KeyLookup.OVERWRITING.contains(command)) {
          // It needs only the head of the old entry, as a delete does.
          keys.delete(key);
          return;
        }
        Entry entry = keys.find(key);
        if (entry != null && entry.isCollection()) {
          Elements elements = keys.elements(entry.head().id());
          for (byte[] name : ElementLookup.names(command, request, Integer.MAX_VALUE)) {
            tryOut(keys, () -> elements.get(name));
          }
        }
      });
    }
  }

  /**
   * Runs a task to its end with no lock held, waiting for each miss. A task with n dependent reads would otherwise restart n times.
   *
   * @param limitMs the time limit of a tenant's command, whose dry run also stops at a fraction of the effects; 0 for none
   */
  static void runUnlocked(SlotTask task, WorkingSet data, long limitMs) {
    try {
      Batch batch = data.unlockedDryRun(task.table(), task.slot());
      try {
        Objects.requireNonNull(batch.attempt()).begin(task.request());
        KeySpace keys = begin(task, batch);
        if (limitMs > 0) {
          batch.bound(Batch.within(limitMs));
          batch.limit(TENANT_EFFECT_BYTES);
        }
        steps(task, batch).forEach(step -> tryOut(keys, () -> run(step, keys)));
      } finally {
        batch.undo();
      }
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      // Other commands change the slot meanwhile, so a handler may find its invariants broken.
      LOG.debug("A dry run failed", e);
    }
  }

  private static KeySpace begin(SlotTask task, Batch batch) {
    KeySpace keys = batch.begin(task.table(), task.slot(), task.epoch());
    batch.limit(Execution.EFFECT_BYTES);
    return keys;
  }

  private static List<Transaction.Step> steps(SlotTask task, Batch batch) {
    return switch (task.job()) {
      case KeyHandler handler -> List.of(new Transaction.Step(task.request(), handler));
      case Transaction transaction -> transaction.steps();
      case Watch watch -> List.of(new Transaction.Step(watch.request(), (_, _) -> Reply.OK));
      case Block block -> List.of(new Transaction.Step(block.request(), (_, keys) -> {
        BlockingCommand command = block.parse(keys);
        return Objects.requireNonNullElse(command.attempt(keys, command.keys()), Reply.NIL);
      }));
      case TransactionStep step -> List.of(new Transaction.Step(task.request(), (_, _) -> {
        new BatchStorage(batch, task).dryRun(step.message());
        return Reply.OK;
      }));
      case Unblock _ -> List.of();
    };
  }

  private static void run(Transaction.Step step, KeySpace keys) {
    step.handler().run(new Args(step.request(), 1), keys).release();
  }

  private static void tryOut(KeySpace keys, Runnable work) {
    KeySpace.Savepoint before = keys.savepoint();
    try {
      work.run();
    } catch (CacheMissException | RefusalException stopped) {
      before.takeBack();
      keys.work(1);
    }
  }
}
