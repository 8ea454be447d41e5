package io.pika.node.coordinator;

import io.pika.node.transaction.keyspace.TableKeySpace;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.proxy.protocol.Reply;

/** Locks, runs and commits a transaction under one id. Blocks. */
final class Attempt {
  private final SlotCalls calls;
  private final Environment node;
  private final Submission submission;
  private final LockSet locks;
  private final TransactionMemory memory;

  Attempt(SlotCalls calls, Submission submission, LockSet locks, TransactionMemory memory) {
    this.calls = calls;
    this.node = calls.node();
    this.submission = submission;
    this.locks = locks;
    this.memory = memory;
  }

  /** @throws AbortException nothing was changed */
  Reply run(RunLength length, TwoPhaseCommit commit, UndeclaredKeys undeclared) {
    while (true) {
      locks.acquire();
      requireWatchesUnexpired();
      long endMs = node.timer().nowMs() + submission.timeouts().runMs();
      try (TableKeySpace keys = open(locks.nowMs())) {
        locks.declaredSlots().forEach(slot -> keys.preload(slot, locks.lockOf(slot).results().array()));
        Reply reply = undeclared.run(submission,
            new MeteredKeySpace(keys, length, () -> requireBefore(endMs)));
        return commit.run(keys.writeSets(), reply);
      } catch (AbortException aborted) {
        if (!(aborted.reason() instanceof AbortException.Yielded)) {
          throw aborted;
        }
        node.stats().restarts.increment();
      }
    }
  }

  private TableKeySpace open(long nowMs) {
    return new TableKeySpace(new TableKeySpace.Scope(submission.table(), calls.table().partitioner(), nowMs,
        node.topology().config().featureLevel()), locks, memory);
  }

  /** A slot checks its watches when it is locked, but a key can expire while the attempt waits for other slots. */
  private void requireWatchesUnexpired() {
    if (submission.procedure().watched().stream().anyMatch(each -> each.stamp().hasExpired(locks.nowMs()))) {
      throw new AbortException(new AbortException.Touched());
    }
  }

  private void requireBefore(long endMs) {
    if (node.timer().nowMs() - node.timer().extensionMs() > endMs) {
      throw new AbortException(new AbortException.Refused(TransactionErrors.TOO_SLOW));
    }
  }
}
