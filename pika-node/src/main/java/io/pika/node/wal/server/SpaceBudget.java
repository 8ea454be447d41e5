package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;

/**
 * How much a table may retain, given what its group retains and what the disk has left.
 *
 * @param tableLimitBytes the configured limit
 * @param tables the number of tables with retained records
 */
record SpaceBudget(long tableLimitBytes, long retainedBytes, int tables, long freeBytes) {
  /** A group's bound, in table limits. */
  private static final int GROUP_FACTOR = 8;
  private static final long LOW_DISK_BYTES = 256L << 20;
  /** Kept for trims and snapshots, which free space. */
  private static final long RESERVED_BYTES = 64L << 20;

  /** Over the group's bound, tables share it equally: those that are stuck stop, those that are being trimmed go on. */
  long limitBytes() {
    if (isDiskLow()) {
      return 0;
    }
    if (tables == 0 || retainedBytes / GROUP_FACTOR < tableLimitBytes) {
      return tableLimitBytes;
    }
    return Math.min(tableLimitBytes, GROUP_FACTOR * tableLimitBytes / tables);
  }

  boolean isDiskLow() { return freeBytes < LOW_DISK_BYTES; }

  /** Writers stop by themselves at the limit. This guards the disk against what they have already accepted. */
  boolean admits(WalCommand command) {
    long bytes = (long) command.getAppend().size() + command.getFragment().getTotalBytes()
        - command.getFragment().getOffset();
    return bytes == 0 || freeBytes - bytes >= RESERVED_BYTES;
  }
}
