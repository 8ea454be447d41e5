package io.pika.node.coordinator;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.core.rate.Backoff;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.api.Entry;
import io.pika.node.transaction.keyspace.TableKeySpace;
import io.pika.node.transaction.keyspace.TransactionLimitException;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.node.type.generic.AnyKey;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * MOVE and COPY between two serverless tables of a tenant, as a transaction over one slot of each. The target is the primary of the
 * {@link TwoPhaseCommit}, so after a crash the source asks it for the outcome. Thread-safe.
 */
public final class KeyTransfers {
  private static final Backoff RETRY_MS = new Backoff(2, 100);
  private static final char GENERIC = 'g';

  private final Environment node;
  private final TransactionMemory memory;
  private final long id;
  private final AtomicLong sequence = new AtomicLong();
  private final Contention contention = new Contention();
  private final Completions completions;
  private final LockRenewer renewer;

  public enum Kind {
    MOVE, COPY, COPY_REPLACING
  }

  /** A key in a table. */
  public record Place(Table table, Bytes key) {}

  /** @param id differs from that of every other coordinator, past or present */
  public KeyTransfers(Environment node, TransactionMemory memory, long id) {
    this.node = node;
    this.memory = memory;
    this.id = id;
    this.completions = new Completions(node);
    this.renewer = new LockRenewer(node.timer());
  }

  /** The pause before the next attempt. */
  public static long backoffMs(long previousMs) {
    return RETRY_MS.next(previousMs);
  }

  /** One attempt on two active tables. Blocks. Empty if it has changed nothing and should be repeated. */
  public Optional<Reply> attempt(Kind kind, Place from, Place to, long timeoutMs) {
    TransactionId transaction = new TransactionId(id, sequence.incrementAndGet());
    long limitMs = Math.min(timeoutMs, TwoPhaseCommit.MAX_DECISION_MS);
    Side source = new Side(from, transaction, limitMs);
    Side target = new Side(to, transaction, limitMs);
    // In the order of their ids, so that opposite transfers cannot wait for each other.
    List<Side> both = from.table.id() < to.table.id() ? List.of(source, target) : List.of(target, source);
    both.forEach(side -> renewer.add(side.locks));
    try {
      both.forEach(side -> side.locks.acquire());
      return Optional.of(run(kind, source, target));
    } catch (AbortException aborted) {
      node.stats().restarts.increment();
      return aborted.reason() instanceof AbortException.Refused(Reply.Err error)
          ? Optional.of(error)
          : Optional.empty();
    } catch (TransactionLimitException exceeded) {
      return Optional.of(exceeded.reply());
    } finally {
      both.forEach(side -> {
        renewer.remove(side.locks);
        side.locks.releaseAll();
      });
    }
  }

  private Reply run(Kind kind, Side source, Side target) {
    long nowMs = Math.max(source.locks.nowMs(), target.locks.nowMs());
    try (TableKeySpace from = source.open(nowMs); TableKeySpace to = target.open(nowMs)) {
      Entry entry = from.find(source.key);
      if (entry == null || (kind != Kind.COPY_REPLACING && to.find(target.key) != null)) {
        source.vote(source.release());
        target.vote(target.release());
        return Reply.ZERO;
      }
      if (to.find(target.key) == null) {
        to.announce('n', "new", target.key);
      }
      to.put(target.key, !entry.isCollection() ? entry : AnyKey.copied(from, to, entry));
      to.announce(GENERIC, kind == Kind.MOVE ? "move_to" : "copy_to", target.key);
      if (kind == Kind.MOVE) {
        from.delete(source.key);
        from.announce(GENERIC, "move_from", source.key);
      }
      return commit(source, source.writes(from), target, target.writes(to), nowMs);
    }
  }

  private Reply commit(Side source, Bytes removal, Side target, Bytes addition, long nowMs) {
    TransactionId transaction = source.calls.id();
    boolean prepares = removal.size() > 0;
    try {
      source.vote(prepares
          ? new Message.Prepare(transaction, source.token(), target.slot.slot(), nowMs, removal,
              target.slot.table())
          : source.release());
      Message.Decide decide = new Message.Decide(transaction, target.token(),
          prepares ? List.of(source.slot.slot()) : List.of(),
          source.calls.table().slots(), nowMs, addition, completions.takeForgettable(target.slot),
          prepares ? source.slot.table() : Message.SAME_TABLE);
      if (!new TwoPhaseCommit(target.calls, target.submission, target.locks, completions).decide(target.slot,
          decide, Reply.ONE)) {
        node.stats().unknown.increment();
        return TransactionErrors.UNKNOWN;
      }
    } catch (AbortException aborted) {
      completions.abort(source.slot.table(), transaction, List.of(source.slot.slot()));
      throw aborted;
    }
    target.locks.slots().clear();
    var _ = completions
        .commit(source.slot.table(), transaction, prepares ? List.of(source.slot.slot()) : List.of(),
            source.calls.table().slots())
        .thenAccept(applied -> {
          if (applied) {
            completions.forget(target.slot, transaction);
          }
        });
    return Reply.ONE;
  }

  /** One table's part of an attempt. */
  private final class Side {
    final byte[] key;
    final Slot slot;
    final Submission submission;
    final SlotCalls calls;
    final LockSet locks;

    Side(Place place, TransactionId transaction, long timeoutMs) {
      this.key = place.key.array();
      this.slot = new Slot(place.table.id(), place.table.slotOf(key));
      this.submission = new Submission(slot.table(),
          new Procedure(List.of(key), List.of(), _ -> Reply.NIL, error -> error),
          new Submission.Timeouts(timeoutMs, timeoutMs, timeoutMs), null, Reply::release);
      this.calls = new SlotCalls(node, place.table, transaction);
      this.locks = new LockSet(calls, new LockPlan(submission, node.timer().nowMs()), contention);
    }

    TableKeySpace open(long nowMs) {
      TableKeySpace keys = new TableKeySpace(
          new TableKeySpace.Scope(slot.table(), calls.table().partitioner(), nowMs,
              node.topology().config().featureLevel()),
          locks, memory);
      try {
        keys.preload(slot.slot(), locks.lockOf(slot.slot()).results().array());
        return keys;
      } catch (RuntimeException failed) {
        keys.close();
        throw failed;
      }
    }

    Bytes writes(TableKeySpace keys) {
      return Bytes.of(keys.writeSets().getOrDefault(slot.slot(), new byte[0]));
    }

    long token() {
      return locks.lockOf(slot.slot()).token();
    }

    Message release() {
      return new Message.Release(calls.id(), token());
    }

    void vote(Message message) {
      new TwoPhaseCommit(calls, submission, locks, completions).vote(List.of(slot.slot()), _ -> message);
    }
  }
}
