package io.pika.node.wal.server;

import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.WalCommand;
import io.pika.node.fairness.Share;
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
  private static final long LOW_DISK_BYTES = 256L << 20;
  /** Kept for trims and snapshots, which free space. */
  private static final long RESERVED_BYTES = 64L << 20;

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
      return 0;
    }
    if (shares.isEmpty() || retainedBytes / GROUP_FACTOR < tableLimitBytes) {
      return tableLimitBytes;
    }
    int tables = Math.max(1, shares.getOrDefault(share, Retained.NONE).tables);
    return Math.min(tableLimitBytes, GROUP_FACTOR * tableLimitBytes / shares.size() / tables);
  }

  boolean isDiskLow() { return freeBytes < LOW_DISK_BYTES; }

  /** The margin keeps members that share a disk from passing the leadership around. */
  boolean canTakeOver() {
    return freeBytes >= 2 * LOW_DISK_BYTES;
  }

  /** Writers stop by themselves at the limit. This guards the disk against what they have already accepted. */
  boolean admits(WalCommand command) {
    long bytes = recordBytes(command);
    return bytes == 0 || freeBytes - bytes >= RESERVED_BYTES;
  }

  /** Guards the other shares against a writer that ignores its limit. */
  boolean isOverdrawn(Share share, WalCommand command) {
    long bytes = shares.getOrDefault(share, Retained.NONE).bytes;
    return recordBytes(command) > 0 && (bytes - MAX_OVERSHOOT_BYTES) / GROUP_FACTOR > tableLimitBytes;
  }

  private static long recordBytes(WalCommand command) {
    return (long) command.getAppend().size() + command.getFragment().getTotalBytes()
        - command.getFragment().getOffset();
  }
}
