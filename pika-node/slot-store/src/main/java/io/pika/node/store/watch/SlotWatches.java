package io.pika.node.store.watch;

import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.WatchLog;
import org.jspecify.annotations.Nullable;

/**
 * WATCH on one slot during one batch.
 *
 * @param isRemote the slot belongs to a serverless table, whose watches outlive a suspend
 */
public record SlotWatches(SlotState slot, boolean isRemote, long nowMs) {
  /** What is to be known of a key to tell later whether it was touched. */
  public WatchStamp watch(byte[] key, byte @Nullable [] found, long epoch) {
    WatchStamp stamp = stamp(found, epoch);
    WatchLog log = slot.watchLog();
    if (log != null && isRemote) {
      log.watched(epoch).add(key, stamp);
    }
    return stamp;
  }

  private WatchStamp stamp(byte @Nullable [] found, long epoch) {
    if (found == null || Layout.expired(found, nowMs)) {
      return new WatchStamp(epoch, slot.life(), slot.index(), slot.digest(), WatchStamp.ABSENT, 0);
    }
    long collection = Layout.isCollection(found) ? Layout.collectionOf(found) : 0;
    return new WatchStamp(epoch, slot.life(), slot.index(), slot.digest(), Layout.goneAt(found), collection);
  }

  /** Whether a key may have been changed, or has expired, since it was stamped. */
  public boolean isTouched(byte[] key, WatchStamp stamp, long epoch) {
    if (stamp.hasExpired(nowMs)) {
      return true;
    }
    // After a wake, an encrypted table has the digest of its ciphertext. But a WAL never replaces a record within an epoch.
    boolean sameRecords = stamp.digest() == slot.digest()
        || (isRemote && stamp.epoch() < epoch && slot.epoch() <= stamp.epoch());
    if (stamp.index() == slot.index() && sameRecords) {
      return false;
    }
    WatchLog log = slot.watchLog();
    if (log != null && isRemote && log.watched(epoch).isUnchanged(key, stamp)) {
      return false;
    }
    if (stamp.epoch() != epoch || stamp.life() != slot.life()) {
      return true;
    }
    return log == null || log.isTouched(key, stamp);
  }
}
