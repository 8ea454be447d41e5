package io.pika.node.engine.executor;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.RaftEpoch;
import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.store.Batch;
import io.pika.node.store.Store;

/**
 * Decides when a new leader must replicate a record of its own epoch before it answers from a slot. Until then, a replica with records
 * that this leader lacks can win the next election (Ongaro and Ousterhout 2014, figure 8).
 * Methods that take a batch need the slot's lock.
 */
final class EpochConfirmation {
  private final Store store;
  private final Followers followers;
  private final SlotLocks locks;

  EpochConfirmation(Store store, Followers followers, SlotLocks locks) {
    this.store = store;
    this.followers = followers;
    this.locks = locks;
  }

  /** False if the slot needs no record, whatever it holds. */
  boolean mayBeNeeded(int table, int slot, long epoch) {
    return mayInherit(epoch) && (epoch > 2 || mayLackDecision(table, epoch))
        && waitsForFollowers(table, slot);
  }

  /** A hot path. */
  boolean isNeeded(Batch batch, int table, int slot, long epoch) {
    return mayInherit(epoch) && batch.epoch(table, slot) < epoch
        && (batch.mayHaveRivals(table, slot, epoch) || mayLackDecision(table, epoch))
        && waitsForFollowers(table, slot);
  }

  /** A transaction also relies on what is absent: after a presumed abort, the previous leader must not return with a decision. */
  boolean isNeeded(Batch batch, SlotTask task) {
    if (task.job() instanceof TransactionStep) {
      return mayInherit(task.epoch()) && batch.epoch(task.table(), task.slot()) < task.epoch()
          && waitsForFollowers(task.table(), task.slot());
    }
    return isNeeded(batch, task.table(), task.slot(), task.epoch());
  }

  /**
   * Whether the previous leader may hold the unreplicated decision of a cross-slot transaction, even in a slot that is empty here. A
   * single write may appear late, but a transaction may not, because it has released the slots that it only read. A raft leader has
   * committed an entry of its term before it serves.
   */
  boolean mayLackDecision(int table, long epoch) {
    return !RaftEpoch.isRaft(epoch) && store.featureLevel() >= FeatureLevel.SERVERLESS
        && locks.isSharded(table);
  }

  private boolean mayInherit(long epoch) {
    return epoch > 1 && followers.areAsked() && !followers.isSharedLog();
  }

  private boolean waitsForFollowers(int table, int slot) {
    return followers.mustHave(table, slot, Long.MAX_VALUE);
  }
}
