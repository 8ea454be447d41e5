package io.pika.node.compute;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.store.slot.StripedLocks;
import io.pika.node.wal.Wal;
import org.jspecify.annotations.Nullable;

/**
 * Which commands a compute node runs. The topology is not enough: a slot must first be fenced and attached. The manager's lease
 * plays no part; {@link CommitQueue} has the one that counts.
 */
public final class Admission implements Leadership {
  private volatile Wal.@Nullable Writer open;

  void open(Wal.Writer writer) {
    open = writer;
  }

  /** Returns when no admitted command is running any more. */
  void close(StripedLocks locks) {
    Wal.Writer writer = open;
    open = null;
    if (writer != null) {
      locks.lockTable(writer.table());
      locks.unlockTable(writer.table());
    }
  }

  @Override
  public Verdict check(int table, int slot, long epoch) {
    long served = epoch(table, slot);
    if (served == 0) {
      return Verdict.NOT_LEADER;
    }
    return served == epoch ? Verdict.LEADS : Verdict.WRONG_EPOCH;
  }

  @Override
  public long epoch(int table, int slot) {
    Wal.Writer writer = open;
    return writer != null && writer.table() == table && slot >= writer.fromSlot() && slot <= writer.toSlot()
        ? writer.epoch()
        : 0;
  }

  @Override
  public long lease() {
    return 0;
  }

  @Override
  public boolean holds(long lease) {
    return true;
  }

  @Override
  public boolean needsLease(int table, int slot) {
    return false;
  }
}
