package io.pika.node.compute;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.store.slot.StripedLocks;
import io.pika.node.wal.Wal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Which commands a compute node runs. The topology is not enough: a slot must first be fenced and attached. The manager's lease
 * plays no part; {@link CommitQueue} has the one that counts.
 */
public final class Admission implements Leadership {
  private record Claim(Wal.Writer writer, boolean open) {
    boolean admits(int slot) {
      return open && slot >= writer.fromSlot() && slot <= writer.toSlot();
    }
  }

  /** By table: its latest assignment, also after that has ended. */
  private final Map<Integer, Claim> claims = new ConcurrentHashMap<>();

  /** Admits nothing yet, but the table's other epochs count as wrong from now on. */
  void assign(Wal.Writer writer) {
    claims.put(writer.table(), new Claim(writer, false));
  }

  void open(Wal.Writer writer) {
    claims.put(writer.table(), new Claim(writer, true));
  }

  /** Returns when no admitted command of the table is running any more. */
  void close(Wal.Writer writer, StripedLocks locks) {
    assign(writer);
    for (int slot = writer.fromSlot(); slot <= writer.toSlot(); slot++) {
      int stripe = locks.stripe(writer.table(), slot);
      locks.lock(stripe);
      locks.unlock(stripe);
    }
  }

  void retain(Predicate<Integer> tables) {
    claims.keySet().removeIf(tables.negate());
  }

  @Override
  public Verdict check(int table, int slot, long epoch) {
    Claim claim = claims.get(table);
    if (claim != null && claim.writer.epoch() != epoch) {
      return Verdict.WRONG_EPOCH;
    }
    return claim != null && claim.admits(slot) ? Verdict.LEADS : Verdict.NOT_LEADER;
  }

  @Override
  public long epoch(int table, int slot) {
    Claim claim = claims.get(table);
    return claim != null && claim.admits(slot) ? claim.writer.epoch() : 0;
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
