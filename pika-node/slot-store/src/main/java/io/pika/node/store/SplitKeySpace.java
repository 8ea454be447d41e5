package io.pika.node.store;

import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.WrappedKeySpace;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotState;
import java.util.Arrays;

/**
 * Commits a prepared write set in a slot that may have been split since. Parent and child both apply all of it, because a write to one's
 * key can depend on the other's, as in RENAME. Both still have all keys: the prepared row keeps the expirer from deleting orphans.
 * Orphaned keys are neither counted nor announced, and only the parent publishes messages.
 */
public final class SplitKeySpace extends WrappedKeySpace {
  private final Batch batch;
  private final SlotView view;
  private final SlotState state;
  private final OrphanedKeys orphans;
  private final int preparedIn;

  private SplitKeySpace(Batch batch, SlotView view, OrphanedKeys orphans, int preparedIn) {
    super(view);
    this.batch = batch;
    this.view = view;
    this.state = view.state();
    this.orphans = orphans;
    this.preparedIn = preparedIn;
  }

  /** Wraps the slot of the running command, unless it has no orphaned keys. */
  public static KeySpace of(Batch batch, KeySpace keys, int preparedIn) {
    SlotView view = batch.view(keys.table(), keys.slot());
    OrphanedKeys orphans = OrphanedKeys.of(view.state(), batch.reader(view.state()));
    return orphans == null ? keys : new SplitKeySpace(batch, view, orphans, preparedIn);
  }

  private boolean isOwn(byte[] key) {
    return orphans.isOwn(slot(), key);
  }

  private void uncountOrphan(byte[] key, long countBefore) {
    if (!isOwn(key)) {
      state.resetKeyCount(countBefore);
    }
  }

  @Override
  public void put(byte[] key, Entry entry) {
    long count = state.keys();
    keys.put(key, entry);
    uncountOrphan(key, count);
  }

  @Override
  public boolean delete(byte[] key) {
    long count = state.keys();
    boolean existed = keys.delete(key);
    uncountOrphan(key, count);
    return existed;
  }

  @Override
  public void deleteEmptied(byte[] key) {
    long count = state.keys();
    keys.deleteEmptied(key);
    uncountOrphan(key, count);
  }

  @Override
  public boolean expireAt(byte[] key, long atMs) {
    long count = state.keys();
    boolean existed = keys.expireAt(key, atMs);
    uncountOrphan(key, count);
    return existed;
  }

  @Override
  public void rename(byte[] from, byte[] to) {
    int removed = isOwn(from) && !Arrays.equals(from, to) ? 1 : 0;
    int added = isOwn(to) && view.readHead(to) == null ? 1 : 0;
    long count = state.keys() - removed + added;
    keys.rename(from, to);
    state.resetKeyCount(count);
  }

  /** Keeps the marker, because later writes may add orphaned keys. */
  @Override
  public void clear() {
    // A slot that counts no keys would not be cleared.
    state.keyAdded();
    keys.clear();
    batch.put(state, HashedKey.of(Layout.STRAYS_KEY), orphans.encode());
  }

  @Override
  public void announce(char type, String name, byte[] key) {
    if (isOwn(key)) {
      keys.announce(type, name, key);
    }
  }

  @Override
  public void publish(boolean toShard, byte[] channel, byte[] content) {
    if (slot() == preparedIn) {
      keys.publish(toShard, channel, content);
    }
  }
}
