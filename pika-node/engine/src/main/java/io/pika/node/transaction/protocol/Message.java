package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.WatchStamp;
import java.util.List;

/**
 * A request to the leader of one slot. Every message may be lost, repeated or delayed.
 *
 * <p>{@code nowMs} is the transaction's time, which decides whether a key has expired. The protocol does not interpret
 * {@code reads} and {@code writes}; empty means none.
 */
public sealed interface Message {
  /** In place of another table's id: all slots of the transaction belong to one table. */
  int SAME_TABLE = -1;

  /** Whether handling it may append a record. */
  default boolean mayWrite() {
    return switch (this) {
      case Lock _,Read _,Release _,Resolve _ -> false;
      case Prepare _,Decide _,Commit _,Abort _,Forget _ -> true;
    };
  }

  /** A key, and its stamp from WATCH. */
  record WatchedKey(Bytes key, WatchStamp stamp) {}

  /**
   * Locks the slot and reads. Answered by {@link Response.Locked}, {@link Response.Busy} or {@link Response.Touched}.
   *
   * @param waitMs how long it may wait in the slot's queue; 0 to try once
   */
  record Lock(TransactionId id, int waitMs, long nowMs, List<WatchedKey> watched,
      Bytes reads) implements Message {
    public Lock {
      watched = List.copyOf(watched);
    }
  }

  /** Renews the lock, and reads at {@code nowMs} or the lock's time if that is later. Answered by {@link Response.Data} or {@link Response.Lost}. */
  record Read(TransactionId id, long token, long nowMs, Bytes reads) implements Message {}

  /** Releases an unprepared lock. Answered by {@link Response.Done} if it was held until now, or else by {@link Response.Lost}. */
  record Release(TransactionId id, long token) implements Message {}

  /**
   * Stores the write set, and keeps the lock until COMMIT or ABORT. Answered by {@link Response.Done} or {@link Response.Lost}.
   *
   * @param primary the slot that decides
   * @param primaryTable the table of that slot, or {@link #SAME_TABLE}
   */
  record Prepare(TransactionId id, long token, int primary, long nowMs, Bytes writes,
      int primaryTable) implements Message {
    public Prepare(TransactionId id, long token, int primary, long nowMs, Bytes writes) {
      this(id, token, primary, nowMs, writes, SAME_TABLE);
    }
  }

  /**
   * Commits the transaction at its primary, and releases the lock there. Answered by {@link Response.Committed} or {@link Response.Aborted}.
   *
   * @param participants the prepared slots
   * @param slotCount see {@link DecisionRow}
   * @param forget earlier decisions to delete if it commits, as by {@link Forget}
   * @param participantTable the table of the participants, or {@link #SAME_TABLE}
   */
  record Decide(TransactionId id, long token, List<Integer> participants, int slotCount, long nowMs,
      Bytes writes,
      List<TransactionId> forget, int participantTable) implements Message {
    public Decide(TransactionId id, long token, List<Integer> participants, int slotCount, long nowMs,
        Bytes writes, List<TransactionId> forget) {
      this(id, token, participants, slotCount, nowMs, writes, forget, SAME_TABLE);
    }

    public Decide {
      participants = List.copyOf(participants);
      forget = List.copyOf(forget);
    }
  }

  /** Applies the prepared write set, if it is still there. Answered by {@link Response.Done}. */
  record Commit(TransactionId id) implements Message {}

  /** Drops the transaction's lock and prepared write set, if any. Answered by {@link Response.Done}. */
  record Abort(TransactionId id) implements Message {}

  /** Asks the primary for the outcome, and aborts an undecided transaction. Answered by {@link Response.Committed} or {@link Response.Aborted}. */
  record Resolve(TransactionId id) implements Message {}

  /** Deletes decisions that all participants have applied. They read as aborted afterwards. Answered by {@link Response.Done}. */
  record Forget(List<TransactionId> ids) implements Message {
    public Forget {
      ids = List.copyOf(ids);
    }
  }
}
