package io.pika.node.wal.server;

import io.pika.core.disk.FreeSpace;
import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.WalCommand;
import io.pika.node.fairness.Share;
import io.pika.node.wal.Wal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * How much a table may retain, given what its group retains and what the disk has left.
 *
 * @param tableLimitBytes the configured limit
 * @param shares those with retained records
 */
record SpaceBudget(long tableLimitBytes, long retainedBytes, Map<Share, Retained> shares, long freeBytes) {
  /** A group's bound, in table limits. */
  private static final int GROUP_FACTOR = 8;

  /** How far a share may exceed the group's bound with writes that it accepted before it saw its limit. */
  private static final long MAX_OVERSHOOT_BYTES = 1L << 30;

  /** What a share retains, and in how many tables. */
  record Retained(long bytes, int tables) {
    static final Retained NONE = new Retained(0, 0);
  }

  static SpaceBudget of(long tableLimitBytes, List<TableBacklog> backlog, IntFunction<Share> shareOfTable,
      long freeBytes) {
    Map<Share, Retained> shares = new HashMap<>();
    for (TableBacklog table : backlog) {
      shares.merge(shareOfTable.apply(table.getTable()), new Retained(table.getRetainedBytes(), 1),
          (sum, more) -> new Retained(sum.bytes + more.bytes, sum.tables + 1));
    }
    return new SpaceBudget(tableLimitBytes, backlog.stream().mapToLong(TableBacklog::getRetainedBytes).sum(),
        shares, freeBytes);
  }

  /**
   * The limit of each table of a share. Once the group's bound is reached, it is divided equally between the shares, and then between
   * their tables: those that are stuck stop, those that are being trimmed go on.
   */
  long limitBytes(Share share) {
    if (isDiskLow()) {
      return isDiskFull() ? Wal.Extent.DISK_FULL : Wal.Extent.DISK_LOW;
    }
    if (shares.isEmpty() || retainedBytes / GROUP_FACTOR < tableLimitBytes) {
      return tableLimitBytes;
    }
    int tables = Math.max(1, shares.getOrDefault(share, Retained.NONE).tables);
    return Math.min(tableLimitBytes, GROUP_FACTOR * tableLimitBytes / shares.size() / tables);
  }

  boolean isDiskLow() { return freeBytes < FreeSpace.FOR_WRITES; }

  boolean isDiskFull() { return freeBytes < FreeSpace.FOR_DELETES; }

  SpaceBudget withFreeBytes(long bytes) {
    return new SpaceBudget(tableLimitBytes, retainedBytes, shares, bytes);
  }

  /** The margin keeps members that share a disk from passing the leadership around. */
  boolean canTakeOver() {
    return freeBytes >= 2 * FreeSpace.FOR_WRITES;
  }

  /** Writers stop by themselves at the limit. This guards the disk against what they have already accepted. */
  boolean admits(WalCommand command) {
    long bytes = recordBytes(command);
    return bytes == 0 || freeBytes - bytes >= FreeSpace.FOR_RECORDS;
  }

  /** Guards the other shares against a writer that ignores its limit. */
  boolean isOverdrawn(Share share, WalCommand command) {
    long bytes = shares.getOrDefault(share, Retained.NONE).bytes;
    return recordBytes(command) > 0 && (bytes - MAX_OVERSHOOT_BYTES) / GROUP_FACTOR > tableLimitBytes;
  }

  static long recordBytes(WalCommand command) {
    return (long) command.getAppend().size() + command.getFragment().getTotalBytes()
        - command.getFragment().getOffset();
  }
}
