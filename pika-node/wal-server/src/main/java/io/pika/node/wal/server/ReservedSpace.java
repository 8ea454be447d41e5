package io.pika.node.wal.server;

import io.pika.core.disk.DiskReserve;
import io.pika.core.rpc.WalCommand;
import java.util.List;

/** Takes the space of a {@link SoleMember}'s entries from the reserve while the disk is full (docs/internals/wal-server.md). Thread-safe. */
final class ReservedSpace {
  /** The log grows in steps, and a short segment is copied before it grows. */
  private static final long ENTRY_OVERHEAD_BYTES = 512 << 10;
  /** Records leave this much for fences and the manager, so that a table whose writes did not fit can wake again. */
  private static final long KEPT_BYTES = 8L << 20;
  /** What a snapshot or a restart needs. Neither can repeat a write that fails. */
  private static final long WORKING_BYTES = 8L << 20;

  private final DiskReserve reserve;
  /** Used by the supervisor's thread. */
  private boolean hasMadeRoomToRestart;

  ReservedSpace(DiskReserve reserve) {
    this.reserve = reserve;
  }

  long freeBytes() {
    return reserve.freeBytes();
  }

  /** Records are written twice: to the raft log and to a segment. */
  boolean admits(WalCommand command, long freeBytes) {
    long records = SpaceBudget.recordBytes(command);
    long needed = ENTRY_OVERHEAD_BYTES + (records == 0 ? 0 : 2 * records + KEPT_BYTES);
    return freeBytes >= needed - reserve.heldBytes();
  }

  /** False if the entry must not be proposed, because writing it would stop the member. */
  boolean makeRoom(List<WalCommand> entry, long freeBytes) {
    long needed = ENTRY_OVERHEAD_BYTES;
    for (WalCommand command : entry) {
      needed += 2L * command.getSerializedSize();
    }
    return freeBytes >= needed || reserve.makeRoom(needed);
  }

  boolean hasWorkingSpace() {
    return reserve.freeBytes() >= WORKING_BYTES;
  }

  /**
   * A restart discards the state that serves the reads, so it waits for space. Space from the reserve counts only at a later call,
   * because another program may be taking all that is freed.
   */
  boolean mayRestart() {
    if (hasWorkingSpace()) {
      return true;
    }
    if (!hasMadeRoomToRestart) {
      hasMadeRoomToRestart = true;
      boolean _ = reserve.makeRoom(2 * WORKING_BYTES);
    }
    return false;
  }
}
