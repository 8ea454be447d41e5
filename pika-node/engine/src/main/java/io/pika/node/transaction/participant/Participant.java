package io.pika.node.transaction.participant;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.PreparedRow;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The transaction lock of one slot on its leader, and the slot's part in presumed-abort two-phase commit.
 *
 * <p>The host calls {@link #recover} before it serves the slot, and runs no ordinary command while it {@link #isLocked}. It puts these
 * commands, and each LOCK that may wait and is not {@linkplain #admits admitted}, into the {@link #queue}, which it advances after every change.
 * The host serializes changes; any thread may query. {@code clockMs} is its monotonic clock.
 */
public final class Participant {
  /** An unprepared lock expires this long after its holder's last message. */
  public static final long LOCK_TIMEOUT_MS = 3_000;
  /** A prepared transaction is in doubt after this long. */
  public static final long DECISION_TIMEOUT_MS = 2_000;

  private final LongSupplier tokens;
  private final LockQueue queue = new LockQueue(this::isLocked);
  private volatile @Nullable Holder holder;

  private sealed interface Holder {
    TransactionId id();
  }

  private record Active(TransactionId id, long token, long nowMs, long expiresMs) implements Holder {}

  private record Prepared(PreparedRow row, long inDoubtMs) implements Holder {
    @Override
    public TransactionId id() {
      return row.id();
    }
  }

  /** The tokens must not repeat those of any earlier leader of the slot. */
  public Participant(LongSupplier tokens) {
    this.tokens = tokens;
  }

  /** Starts a leadership term with the value under {@link TransactionKeys#prepared}. An inherited transaction is in doubt at once. */
  public void recover(byte @Nullable [] preparedRow) {
    holder = preparedRow == null ? null : new Prepared(PreparedRow.decode(preparedRow), Long.MIN_VALUE);
  }

  public LockQueue queue() {
    return queue;
  }

  public boolean isLocked() { return holder != null; }

  public boolean isPrepared() { return holder instanceof Prepared; }

  public Optional<TransactionId> holder() {
    return Optional.ofNullable(holder).map(Holder::id);
  }

  /** Whether a LOCK of this transaction need not wait. */
  public boolean admits(TransactionId id) {
    Holder current = holder;
    return current == null ? queue.isNext(id) : current.id().equals(id);
  }

  /** The prepared transaction, if recovery should ask its primary for the outcome. */
  public Optional<PreparedRow> inDoubt(long clockMs) {
    return holder instanceof Prepared prepared && prepared.inDoubtMs <= clockMs
        ? Optional.of(prepared.row)
        : Optional.empty();
  }

  /** Drops an unprepared lock whose holder has gone silent. Returns whether it did. */
  public boolean expire(long clockMs) {
    if (holder instanceof Active active && active.expiresMs <= clockMs) {
      holder = null;
      return true;
    }
    return false;
  }

  /** Never waits: a LOCK that is not admitted gets {@link Response#BUSY}. */
  public Response handle(Message message, ParticipantStorage storage, long clockMs) {
    return switch (message) {
      case Message.Lock lock -> lock(lock, storage, clockMs);
      case Message.Read read -> read(read, storage, clockMs);
      case Message.Release release -> release(release, storage);
      case Message.Prepare prepare -> prepare(prepare, storage, clockMs);
      case Message.Decide decide -> decide(decide, storage);
      case Message.Commit commit -> commit(commit, storage);
      case Message.Abort abort -> abort(abort.id(), storage);
      case Message.Resolve resolve -> resolve(resolve.id(), storage);
      case Message.Forget forget -> {
        forget(forget.ids(), storage);
        yield Response.DONE;
      }
    };
  }

  private Response lock(Message.Lock lock, ParticipantStorage storage, long clockMs) {
    if (!admits(lock.id()) || isPrepared()) {
      return Response.BUSY;
    }
    if (holder == null && lock.watched().stream().anyMatch(storage::isTouched)) {
      return Response.TOUCHED;
    }
    Active granted = holder instanceof Active repeated
        ? renew(repeated, clockMs)
        : new Active(lock.id(), tokens.getAsLong(), Math.max(lock.nowMs(), storage.nowMs()),
            clockMs + LOCK_TIMEOUT_MS);
    Bytes results = serve(lock.reads(), granted.nowMs, storage);
    hold(granted, storage);
    queue.granted();
    return new Response.Locked(granted.token, granted.nowMs, results);
  }

  private Response read(Message.Read read, ParticipantStorage storage, long clockMs) {
    Active active = renewIfHeld(read.id(), read.token(), clockMs);
    return active == null
        ? Response.LOST
        : new Response.Data(serve(read.reads(), Math.max(read.nowMs(), active.nowMs), storage));
  }

  private Response release(Message.Release release, ParticipantStorage storage) {
    if (held(release.id(), release.token()) == null) {
      return Response.LOST;
    }
    hold(null, storage);
    return Response.DONE;
  }

  private Response prepare(Message.Prepare prepare, ParticipantStorage storage, long clockMs) {
    if (holder instanceof Prepared repeated && repeated.id().equals(prepare.id())) {
      return Response.DONE;
    }
    if (renewIfHeld(prepare.id(), prepare.token(), clockMs) == null) {
      return Response.LOST;
    }
    if (prepare.writes().size() > 0) {
      storage.validate(prepare.writes(), prepare.nowMs());
    }
    PreparedRow row = new PreparedRow(prepare.id(), storage.slot(), prepare.primary(), prepare.nowMs(),
        prepare.writes(), prepare.primaryTable());
    storage.putRow(TransactionKeys.prepared(), row.encode());
    hold(new Prepared(row, clockMs + DECISION_TIMEOUT_MS), storage);
    return Response.DONE;
  }

  private Response decide(Message.Decide decide, ParticipantStorage storage) {
    if (held(decide.id(), decide.token()) == null) {
      return resolve(decide.id(), storage);
    }
    apply(decide.writes(), decide.nowMs(), storage);
    storage.putRow(DecisionRow.key(decide.id()),
        new DecisionRow(decide.id(), storage.nowMs(), decide.slotCount(), decide.participants(),
            decide.participantTable()).encode());
    forget(decide.forget(), storage);
    hold(null, storage);
    return Response.COMMITTED;
  }

  private Response commit(Message.Commit commit, ParticipantStorage storage) {
    if (holder instanceof Prepared prepared && prepared.id().equals(commit.id())) {
      if (prepared.row.writes().size() > 0) {
        storage.commit(prepared.row);
      }
      storage.deleteRow(TransactionKeys.prepared());
      hold(null, storage);
    }
    return Response.DONE;
  }

  private Response abort(TransactionId id, ParticipantStorage storage) {
    if (holder instanceof Prepared prepared && prepared.id().equals(id)) {
      storage.deleteRow(TransactionKeys.prepared());
      hold(null, storage);
    }
    revoke(id, storage);
    return Response.DONE;
  }

  /** An abort needs no row: DECIDE requires the token, and the host commits a record of its own epoch before it answers. */
  private Response resolve(TransactionId id, ParticipantStorage storage) {
    byte[] decision = storage.row(DecisionRow.key(id));
    revoke(id, storage);
    return decision == null ? Response.ABORTED : Response.COMMITTED;
  }

  private void revoke(TransactionId id, ParticipantStorage storage) {
    if (holder instanceof Active active && active.id.equals(id)) {
      hold(null, storage);
    }
  }

  private static void forget(List<TransactionId> ids, ParticipantStorage storage) {
    ids.forEach(id -> storage.deleteRow(DecisionRow.key(id)));
  }

  private static Bytes serve(Bytes reads, long nowMs, ParticipantStorage storage) {
    return reads.size() == 0 ? reads : storage.read(reads, nowMs);
  }

  private static void apply(Bytes writes, long nowMs, ParticipantStorage storage) {
    if (writes.size() > 0) {
      storage.apply(writes, nowMs);
    }
  }

  private @Nullable Active held(TransactionId id, long token) {
    return holder instanceof Active active && active.id.equals(id) && active.token == token ? active : null;
  }

  /** A rollback keeps the renewal, so that a message does not lose its lock while it fetches data. */
  private @Nullable Active renewIfHeld(TransactionId id, long token, long clockMs) {
    Active active = held(id, token);
    if (active != null) {
      holder = renew(active, clockMs);
    }
    return active;
  }

  private static Active renew(Active active, long clockMs) {
    return new Active(active.id, active.token, active.nowMs, clockMs + LOCK_TIMEOUT_MS);
  }

  private void hold(@Nullable Holder next, ParticipantStorage storage) {
    Holder before = holder;
    storage.onRollback(() -> holder = before);
    holder = next;
  }
}
