package io.pika.node.store;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.collection.CleanupBudget;
import io.pika.node.store.collection.FieldExpiries;
import io.pika.node.store.collection.SortedSetLayout;
import io.pika.node.store.format.ExpiryField;
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.SlotState;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Keeps the keys that have a {@link Cleanup} in the expiry index, and runs the steps that are due. */
final class Cleanups {
  /** The value of an index entry that does not stand for the key's own expiry. */
  static final byte[] CLEANUP_ONLY = {1};

  private Cleanups() {}

  /**
   * Call this after the key's own expiry has been listed: in the same millisecond the two share one index entry.
   *
   * @param before null: the key is new
   * @param after null: the key is deleted
   */
  static void relist(Batch batch, SlotView view, byte[] key, byte @Nullable [] before,
      byte @Nullable [] after) {
    long oldMs = dueMs(before);
    long newMs = dueMs(after);
    long keyExpiry = Layout.expiryField(after, 0);
    if (oldMs != 0 && oldMs != newMs && oldMs != ExpiryField.listedAtMs(keyExpiry)
        && oldMs != ExpiryField.expireAtMs(keyExpiry)) {
      batch.delete(view.state(), Layout.expiry(oldMs, key));
    }
    if (newMs != 0 && (oldMs != newMs || keyExpiry != Layout.expiryField(before, 0))) {
      batch.put(view.state(), view.newListing(key, newMs),
          newMs == ExpiryField.listedAtMs(keyExpiry) ? Layout.NO_VALUE : CLEANUP_ONLY);
    }
  }

  private static long dueMs(byte @Nullable [] entry) {
    Cleanup cleanup = Layout.cleanup(entry);
    return cleanup == null ? 0 : cleanup.dueMs();
  }

  /** One step for a live key whose index entry the expirer has deleted. Returns when the next is due, or {@link SlotState#NEVER}. */
  static long step(Batch batch, SlotView view, byte[] key, Entry entry, CleanupBudget budget) {
    CollectionHead head = entry.head();
    Cleanup due = head.cleanup();
    if (due == null) {
      return SlotState.NEVER;
    }
    if (due.dueMs() > view.nowMs()) {
      return due.dueMs();
    }
    Elements elements = view.elements(head.id());
    long size = head.size();
    Cleanup rest = switch (due) {
      case Cleanup.ExpiringFields fields -> {
        FieldExpiries expiries = new FieldExpiries(view, fields);
        size -= expiries.deleteExpired(elements, budget);
        yield expiries.summary();
      }
      case Cleanup.StaleMembers members -> {
        OptionalInt next = SortedSetLayout.sweep(elements, members.nextHash(), budget);
        yield next.isPresent() ? new Cleanup.StaleMembers(view.nowMs(), next.getAsInt()) : null;
      }
    };
    if (size < head.size()) {
      view.announce('h', "hexpired", key);
    }
    view.put(key, Entry.collection(entry.type(), new CollectionHead(head.id(), size, head.own(), rest),
        entry.expireAtMs()));
    if (rest != null && rest.dueMs() == due.dueMs()) {
      batch.put(view.state(), view.newListing(key, rest.dueMs()), CLEANUP_ONLY);
    }
    return rest == null ? SlotState.NEVER : rest.dueMs();
  }
}
