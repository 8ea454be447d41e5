package io.pika.node.transaction.keyspace;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds what the transactions that one node coordinates have read and buffered. Thread-safe. */
public final class TransactionMemory {
  public static final long MAX_TRANSACTION_BYTES = 64L << 20;

  /** The heap that a cached or buffered item takes beside its arrays' content. */
  static final int ITEM_BYTES = 128;

  private final long nodeBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public TransactionMemory(long nodeBytes) {
    this.nodeBytes = nodeBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  Account open() {
    return new Account();
  }

  /** The share of one transaction. Not thread-safe. */
  final class Account {
    private final long limitBytes = Math.min(MAX_TRANSACTION_BYTES, nodeBytes);
    private long bytes;

    long limitBytes() {
      return limitBytes;
    }

    boolean isHalfFull() { return bytes > limitBytes / 2; }

    void requireRoomFor(long more) {
      if (bytes + more > limitBytes) {
        throw exceeded();
      }
    }

    TransactionLimitException exceeded() {
      return new TransactionLimitException("ERR a cross-slot transaction may hold at most " + limitBytes
          + " bytes; nothing was changed. Split it, or give its keys the same hash tag");
    }

    void reserve(long more) {
      requireRoomFor(more);
      if (usedBytes.addAndGet(more) > nodeBytes) {
        usedBytes.addAndGet(-more);
        throw new TransactionLimitException(
            "TRYAGAIN the node's memory for cross-slot transactions is in use; nothing was changed");
      }
      bytes += more;
    }

    void release(long fewer) {
      bytes -= fewer;
      usedBytes.addAndGet(-fewer);
    }

    void close() {
      release(bytes);
    }
  }
}
