package io.pika.node.coordinator;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.task.Slot;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.Response;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Commits one attempt by presumed-abort two-phase commit with the last-agent optimization: one slot, the primary, is not prepared, and
 * stores the decision together with its writes. The coordinator stores nothing. Blocks.
 */
final class TwoPhaseCommit {
  /** The longest wait for an outcome. A later "aborted" could come from a primary that has committed and forgotten it. */
  static final long MAX_DECISION_MS = 30_000;

  /** How long locks are held for the earlier transactions of a pipeline. */
  private static final long TURN_MS = 20;

  private final CompletableFuture<?> earlier;
  private final SlotCalls calls;
  private final Environment node;
  private final LockSet locks;
  private final Completions completions;
  private final @Nullable ReplayHome home;
  private final long timeoutMs;

  TwoPhaseCommit(SlotCalls calls, Submission submission, LockSet locks, Completions completions) {
    this.earlier = submission.earlier();
    this.calls = calls;
    this.node = calls.node();
    this.locks = locks;
    this.completions = completions;
    this.home = submission.home();
    this.timeoutMs = Math.min(submission.timeouts().leaderMs(), MAX_DECISION_MS);
  }

  /**
   * Returns the reply if the transaction has committed, or else {@link TransactionErrors#UNKNOWN}.
   *
   * @throws AbortException it has not committed, and never will
   */
  Reply run(SortedMap<Integer, byte[]> writes, Reply reply) {
    if (!writes.keySet().containsAll(locks.slots())) {
      // The vote releases the slots that were only read.
      awaitTurn();
    }
    if (writes.isEmpty()) {
      vote(List.copyOf(locks.slots()), this::release);
      return reply;
    }
    Slot primary = new Slot(calls.table().id(), home == null ? choosePrimary(writes) : home.slot());
    List<Integer> participants = writes.keySet().stream().filter(slot -> slot != primary.slot()).toList();
    IntFunction<Bytes> writesOf = slot -> Bytes.of(writes.getOrDefault(slot, new byte[0]));
    try {
      vote(locks.slots().stream().filter(slot -> slot != primary.slot()).toList(),
          slot -> writes.containsKey(slot)
              ? new Message.Prepare(calls.id(), token(slot), primary.slot(), locks.nowMs(),
                  writesOf.apply(slot))
              : release(slot));
      awaitTurn();
      Message.Decide decide = new Message.Decide(calls.id(), token(primary.slot()), participants,
          calls.table().slots(), locks.nowMs(),
          writesOf.apply(primary.slot()), completions.takeForgettable(primary));
      if (!decide(primary, decide, reply)) {
        node.stats().unknown.increment();
        return TransactionErrors.UNKNOWN;
      }
    } catch (AbortException aborted) {
      completions.abort(primary.table(), calls.id(), participants);
      throw aborted;
    }
    locks.slots().clear();
    var _ = completions.commit(primary.table(), calls.id(), participants, calls.table().slots())
        .thenAccept(applied -> {
          if (applied) {
            completions.forget(primary, calls.id());
          }
        });
    return reply;
  }

  private void awaitTurn() {
    if (!earlier.isDone()) {
      node.transport().await(earlier, TURN_MS);
    }
    if (!earlier.isDone()) {
      throw new AbortException(new AbortException.Early());
    }
  }

  /** Keeps one of the two phases off the network where possible. */
  private int choosePrimary(SortedMap<Integer, byte[]> writes) {
    List<Integer> remote = locks.slots().stream().filter(slot -> !calls.isLocal(slot)).limit(2).toList();
    if (remote.size() == 1 && writes.containsKey(remote.getFirst())) {
      return remote.getFirst();
    }
    return writes.reversed().keySet().stream().filter(calls::isLocal).findFirst().orElse(writes.lastKey());
  }

  /** Each slot confirms that it has held its lock since it was read. */
  void vote(List<Integer> slots, IntFunction<Message> messages) {
    calls.callAll(slots, messages, timeoutMs).forEach((slot, delivery) -> {
      if (!delivery.is(Response.DONE)) {
        throw AbortException.of(slot, delivery);
      }
      locks.slots().remove(slot);
    });
  }

  /** Returns false if the outcome is unknown. The prepared slots then ask the primary themselves. */
  boolean decide(Slot primary, Message.Decide decide, Reply reply) {
    long startMs = node.timer().realMs();
    Delivery first = calls.await(
        home == null ? calls.send(primary.slot(), decide, timeoutMs) : home.decide(decide, reply), timeoutMs);
    Delivery outcome = first;
    // Once the home slot has moved, the gateway's replay finds the outcome sooner.
    if ((first == Delivery.Unanswered.UNKNOWN || first instanceof Delivery.Failed)
        && (home == null || home.isLed())) {
      outcome = calls.await(completions.deliver(primary, new Message.Resolve(calls.id()), timeoutMs),
          timeoutMs);
    }
    if (first == Delivery.Unanswered.REFUSED
        || (outcome.is(Response.ABORTED) && node.timer().realMs() - startMs < MAX_DECISION_MS)) {
      throw AbortException.of(primary.slot(), first);
    }
    return outcome.is(Response.COMMITTED);
  }

  private Message release(int slot) {
    return new Message.Release(calls.id(), token(slot));
  }

  private long token(int slot) {
    return locks.lockOf(slot).token();
  }
}
