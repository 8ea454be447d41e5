package io.pika.node.wal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One raft group of the WAL service, as compute nodes and storage servers use it. A table's log is a byte stream of committed records in
 * the node log's encoding, addressed by offsets from 0. Calls are thread-safe and idempotent, and block up to a deadline.
 */
public interface Wal {
  /** The maximum record bytes in one command. Below half a G1 region, so that raft entries are not humongous objects. */
  int FRAGMENT_BYTES = 480 << 10;
  /** Why a table is unavailable until {@link #resume}. */
  String AWAITS_RESUME = "its group was recovered, and its storage server has not compared it with the object store yet";

  /**
   * A compute node's claim on some slots of a table.
   *
   * @param toSlot inclusive
   * @param id random per process, so that two processes cannot share an epoch
   */
  record Writer(int table, int fromSlot, int toSlot, long epoch, long id) {}

  /** The index of a slot's last committed record, and the digest of its records up to there. */
  record SlotEnd(int slot, long index, long digest) {}

  /**
   * The part of a table's log that the WAL retains. Both offsets are record boundaries.
   *
   * @param start everything before it is in the object store
   * @param limitBytes the writer must refuse new writes while this much or more is retained. It is {@link #DISK_LOW} or
   *     {@link #DISK_FULL} if the WAL's disk is short of space
   */
  record Extent(int table, long start, long end, long limitBytes) {
    /** The writer may still accept deletes. */
    public static final long DISK_LOW = 0;
    /** It must refuse deletes too. Writers of earlier releases do that for both limits. */
    public static final long DISK_FULL = -1;

    public long retainedBytes() {
      return end - start;
    }
  }

  /**
   * The state of the log at the moment of fencing.
   *
   * @param ends of the fenced slots that have records, ascending
   * @param released the previous writers all called {@link #release}, or there were none: no read lease is outstanding
   */
  record Fenced(Extent extent, List<SlotEnd> ends, boolean released) {}

  /**
   * What a log must agree with after a recovery of its group.
   *
   * @param offset where the table ends in the object store, with these slot ends
   * @param fencedEpoch writers up to this epoch are from before the recovery
   */
  record Resumption(int recovery, long offset, List<SlotEnd> ends, long fencedEpoch) {}

  /** Durably shuts out writers of lower epochs, and other writers of the same epoch. */
  Fenced fence(Writer writer) throws WalException;

  /** Like {@link #fence}, but does nothing and returns empty while a previous writer of these slots has not called {@link #release}. */
  Optional<Fenced> fenceIfReleased(Writer writer) throws WalException;

  /**
   * Commits records, all or none. A writer makes one call at a time and repeats it unchanged until it knows the outcome. Success, also
   * of a repeated or empty call, proves that the writer was not fenced when the call began.
   *
   * <p>Encryption lengthens the last record, and other writers append too, so the log may grow by more than the given bytes.
   *
   * @param records whole records of any size; may be empty. The buffer's position is not changed
   */
  Extent append(Writer writer, ByteBuffer records) throws WalException;

  /** The writer has stopped serving for good, and the read leases of its predecessors have ended. */
  void release(Writer writer) throws WalException;

  /** Linearizable. Both offsets are 0 for a table that was never written. */
  Extent extent(int table) throws WalException;

  /** The tables with retained records. May be slightly stale. */
  List<Extent> backlog() throws WalException;

  /** Up to a few MB of committed bytes, which may start and end inside a record. Empty if there are none yet. */
  ByteBuffer read(int table, long offset) throws WalException;

  /** Discards the log before a record boundary, because the object store has it. */
  void trim(int table, long offset) throws WalException;

  /**
   * Starts a new table's log at an offset, because the object store has everything before it. Changes nothing if the log exists, and
   * fails if that log has not reached the offset and the slot ends.
   */
  void seed(int table, long offset, List<SlotEnd> ends) throws WalException;

  /** The log's extent, if its group was recovered from one member and the table is unavailable until {@link #resume}. */
  default Optional<Extent> awaitingResume(int table) throws WalException {
    return Optional.empty();
  }

  /** Keeps the log's records if they continue the object store's, and otherwise starts it where those end. A repeat changes nothing. */
  default void resume(int table, Resumption resumption) throws WalException {
    throw new IllegalStateException("table " + table + " does not await a resume");
  }
}
