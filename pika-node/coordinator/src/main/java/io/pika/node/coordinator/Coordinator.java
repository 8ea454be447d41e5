package io.pika.node.coordinator;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rate.Backoff;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.transaction.keyspace.TransactionLimitException;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.RouteErrors;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs cross-slot transactions, and restarts them until they commit or their time is up. Thread-safe. */
public final class Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
  private static final Backoff RETRY_MS = new Backoff(2, 100);

  private final Environment node;
  private final Threads threads;
  private final TransactionMemory memory;
  private final long id;
  private final AtomicLong sequence = new AtomicLong();
  private final Contention contention = new Contention();
  private final UndeclaredKeys undeclared = new UndeclaredKeys();
  private final Completions completions;
  private final LockRenewer renewer;

  /** Where attempts run. An attempt that waits for a thread holds no lock. */
  public interface Threads {
    /** Returns false if the queue is full. Never blocks. */
    boolean offer(int table, RunLength length, Runnable attempt);
  }

  /** @param id differs from that of every other coordinator, past or present */
  public Coordinator(Environment node, Threads threads, TransactionMemory memory, long id) {
    this.node = node;
    this.threads = threads;
    this.memory = memory;
    this.id = id;
    this.completions = new Completions(node);
    this.renewer = new LockRenewer(node.timer());
  }

  /** Does not block. */
  public void submit(Submission submission) {
    if (submission.earlier().isDone() || !isContended(submission)) {
      new Running(submission).enqueue();
    } else {
      submitInTurn(submission);
    }
  }

  /** Locks that are taken ahead of their turn would delay the competitors. */
  private boolean isContended(Submission submission) {
    Table table = node.topology().table(submission.table());
    long nowMs = node.timer().nowMs();
    return table == null || submission.procedure().keys().stream()
        .anyMatch(key -> contention.isContended(table.id(), table.slotOf(key), nowMs));
  }

  private void submitInTurn(Submission submission) {
    var _ = submission.earlier().thenRun(() -> new Running(submission).enqueue());
  }

  /** One transaction across its attempts. */
  private final class Running {
    private final Submission submission;
    private final LockPlan plan;
    private long unavailableSinceMs = Long.MAX_VALUE;
    private long backoffMs;
    private RunLength length = RunLength.SHORT;

    Running(Submission submission) {
      this.submission = submission;
      this.plan = new LockPlan(submission, node.timer().nowMs());
      plan.predicted = undeclared.predict(submission);
    }

    void enqueue() {
      if (!threads.offer(submission.table(), length, this::run)) {
        fail(TransactionErrors.OVERLOADED);
      }
    }

    private void run() {
      Table table = node.topology().table(submission.table());
      if (table == null || table.state() == TableState.DROPPING) {
        submission.sink().reply(RouteErrors.DROPPED);
      } else if (submission.home() != null && !submission.home().isLed()) {
        submission.sink().reply(TransactionErrors.UNAVAILABLE);
      } else if (node.timer().hasExpired(plan.deadlineMs)) {
        fail(unavailableSinceMs == Long.MAX_VALUE
            ? TransactionErrors.LOCK_TIMEOUT
            : TransactionErrors.UNAVAILABLE);
      } else {
        run(table);
      }
    }

    private void run(Table table) {
      Reply reply;
      try {
        reply = attempt(table);
      } catch (AbortException aborted) {
        aborted(aborted.reason());
        return;
      } catch (TooMuchWorkException notShort) {
        length = RunLength.LONG;
        enqueue();
        return;
      } catch (TransactionLimitException exceeded) {
        fail(exceeded.reply());
        return;
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError bug) {
        LOG.error("A cross-slot transaction of table {} failed", table.id(), bug);
        reply = SlotExecutor.INTERNAL;
      }
      submission.sink().reply(reply);
    }

    private Reply attempt(Table table) {
      SlotCalls calls = new SlotCalls(node, table, new TransactionId(id, sequence.incrementAndGet()));
      LockSet locks = new LockSet(calls, plan, contention);
      renewer.add(locks);
      try {
        return new Attempt(calls, submission, locks, memory).run(length,
            new TwoPhaseCommit(calls, submission, locks, completions), undeclared);
      } finally {
        renewer.remove(locks);
        locks.releaseAll();
      }
    }

    private void aborted(AbortException.Reason reason) {
      if (!plan.predicted.isEmpty()) {
        // The obstacle may be a slot that this run does not need.
        plan.lockOnlyHome();
        node.stats().restarts.increment();
        enqueue();
        return;
      }
      switch (reason) {
        case AbortException.Early _ -> {
          node.stats().restarts.increment();
          submitInTurn(submission);
        }
        case AbortException.Touched _ -> submission.sink().reply(Reply.NULL_ARRAY);
        case AbortException.Refused(Reply.Err error) -> fail(submission.procedure().refusal().apply(error));
        case AbortException.Blocked(int slot) -> {
          plan.waitLonger();
          unavailableSinceMs = Long.MAX_VALUE;
          restartAt(slot);
        }
        case AbortException.Unavailable(int slot) -> {
          long nowMs = node.timer().nowMs();
          unavailableSinceMs = Math.min(unavailableSinceMs, nowMs);
          if (node.timer().hasExpired(unavailableSinceMs + submission.timeouts().leaderMs())) {
            fail(TransactionErrors.UNAVAILABLE);
          } else {
            restartAt(slot);
          }
        }
        case AbortException.Yielded _ ->
          throw new IllegalStateException("an attempt repeats a yielded run itself");
      }
    }

    private void restartAt(int slot) {
      node.stats().restarts.increment();
      plan.obstacle = slot;
      backoffMs = RETRY_MS.next(backoffMs);
      node.timer().after(backoffMs, this::enqueue);
    }

    private void fail(Reply.Err error) {
      node.stats().aborted.increment();
      submission.sink().reply(error);
    }
  }
}
