package io.pika.node.store;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.collection.CleanupBudget;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.ExpiryField;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Deletes some of a slot's expired and orphaned keys, as one command of a batch. */
final class ExpiryPass {
  private final Batch batch;
  private final SlotView view;
  private final SlotState slot;
  private final KeyReader engine;

  ExpiryPass(Batch batch, SlotView view, KeyReader engine) {
    this.batch = batch;
    this.view = view;
    this.slot = view.state();
    this.engine = engine;
  }

  /** Looks at up to so many keys that are listed as due, and notes when the next one is. Returns how many it has deleted. */
  int expireDue(int limit, long epoch) {
    List<byte[]> due = new ArrayList<>();
    long next = SlotState.NEVER;
    try (
        SlotCursor cursor = new SlotCursor(batch.meter(), slot, engine, Layout.EXPIRY_FROM,
            Layout.EXPIRY_TO)) {
      cursor.seek(slot.firstExpiry(epoch));
      for (long bytes = 0; next == SlotState.NEVER && cursor.next();) {
        if (due.isEmpty()) {
          // Not the one behind those that go now: their deletes may be taken back.
          slot.foundFirstExpiry(cursor.key(), epoch);
        }
        long at = Layout.dueOf(cursor.key());
        if (at > view.nowMs() || due.size() == limit || isFull(due.size())
            || bytes >= SlotView.BYTES_AT_ONCE) {
          next = at;
        } else {
          due.add(cursor.key());
          bytes += due.getLast().length;
        }
      }
    }
    OrphanedKeys strays = OrphanedKeys.of(slot, engine);
    long keysBefore = slot.keys();
    next = Math.min(next, expireAll(due, strays));
    slot.clearExpirySchedule();
    DerivedWrites derived = new DerivedWrites(batch, view);
    if (due.stream().anyMatch(DerivedWrites::isBackfill) || derived.isBackfillRequested()) {
      derived.backfill();
    }
    if (strays != null && !deleteStrays(strays)) {
      next = view.nowMs();
    }
    if (next != SlotState.NEVER) {
      // What is left over goes behind the slots that wait already.
      batch.due(slot, Math.max(next, view.nowMs()));
    }
    return (int) (keysBefore - slot.keys());
  }

  /** Announces and counts a key that is deleted or overwritten after it has expired. */
  static void announceIfExpired(Batch batch, SlotView view, byte[] key, byte @Nullable [] before) {
    if (before == null || !Layout.expired(before, view.nowMs())) {
      return;
    }
    if (Layout.goneAt(before) != Layout.expireAt(before)) {
      view.announce('h', "hexpired", key);
      view.announce('g', "del", key);
      return;
    }
    view.state().counters().countExpiredKey();
    if (batch.tellsExpired()) {
      view.announce('x', "expired", key);
    }
  }

  private boolean isFull(int deletes) {
    return new DerivedWrites(batch, view).deletesPerRecord(deletes + 1) <= deletes;
  }

  /** Keys that miss stay due. If all do, their data is fetched together. */
  private long expireAll(List<byte[]> due, @Nullable OrphanedKeys strays) {
    long next = SlotState.NEVER;
    int missed = 0;
    for (byte[] listing : due) {
      Batch.Savepoint before = batch.savepoint();
      try {
        next = Math.min(next, expire(listing, strays, new CleanupBudget(due.size())));
        view.flushCollections();
      } catch (CacheMissException miss) {
        batch.takeBack(before);
        next = view.nowMs();
        if (++missed == due.size()) {
          throw miss;
        }
      }
    }
    return next;
  }

  /**
   * Takes an entry that is due out of the index, and its key away if that is due too. Where a clock was set back, or another leader's was ahead, the key
   * may be gone or listed elsewhere.
   *
   * @return when the key is listed instead, or {@link SlotState#NEVER}
   */
  private long expire(byte[] listing, @Nullable OrphanedKeys strays, CleanupBudget budget) {
    byte[] key = Layout.userKeyOfExpiry(listing);
    byte[] entry = strays == null || strays.isOwn(slot.slot(), key) ? view.readHead(key) : null;
    long field = Layout.expiryField(entry, 0);
    long atMs = ExpiryField.expireAtMs(field);
    boolean goes = entry != null && Layout.expired(entry, view.nowMs());
    if (!goes || (Layout.dueOf(listing) != atMs && Layout.dueOf(listing) != ExpiryField.listedAtMs(field))) {
      batch.delete(slot, listing);
    }
    if (entry != null && goes) {
      view.delete(key, entry);
      return SlotState.NEVER;
    }
    long next = entry != null && Layout.hasCleanup(entry)
        ? Cleanups.step(batch, view, key, Layout.entry(entry), budget)
        : SlotState.NEVER;
    if (ExpiryField.mayBeListedAnew(field, view.nowMs())) {
      // Where the key was listed twice, it is there already.
      batch.put(slot, view.newListing(key, atMs), Layout.NO_VALUE);
      return Math.min(next, atMs);
    }
    return next;
  }

  /** Some of them. Nobody sees, counts or hears of them. Whether none is left. */
  private boolean deleteStrays(OrphanedKeys strays) {
    Map<byte[], byte[]> found = new TreeMap<>(Layout.ORDER);
    byte[] from = strays.from();
    boolean ended = false;
    try (SlotCursor cursor = new SlotCursor(batch.meter(), slot, engine, Layout.META_FROM, Layout.META_TO)) {
      cursor.seek(from);
      long bytes = 0;
      for (int i = 0; i < SlotView.STRAYS_AT_ONCE && bytes < SlotView.BYTES_AT_ONCE && !ended
          && !isFull(found.size()); i++) {
        ended = !cursor.next();
        if (!ended) {
          byte[] key = cursor.key();
          byte[] entry = cursor.value();
          bytes += key.length + entry.length;
          from = Arrays.copyOf(key, key.length + 1);
          if (!strays.isOwn(slot.slot(), Layout.userKey(key))) {
            found.put(key, entry);
          }
        }
      }
    }
    found.forEach((key, entry) -> {
      view.dropElements(entry);
      view.unlist(Layout.userKey(key), Layout.expiryField(entry, 0));
      Cleanups.relist(batch, view, Layout.userKey(key), entry, null);
      batch.delete(slot, key);
    });
    if (ended) {
      batch.delete(slot, Layout.STRAYS_KEY);
    } else {
      batch.put(slot, HashedKey.of(Layout.STRAYS_KEY), strays.from(from).encode());
    }
    view.forgetRead();
    found.forEach((key, entry) -> view.reindex(Layout.userKey(key), entry));
    return ended;
  }
}
