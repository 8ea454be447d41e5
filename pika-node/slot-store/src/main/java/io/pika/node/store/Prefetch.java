package io.pika.node.store;

import io.pika.node.store.cache.RowCacheSegment;
import io.pika.node.store.engine.RemoteReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.LookAhead;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the commands of a batch are about to look up: they are {@linkplain LookAhead brought near}, or found to be on the disk
 * only. A hot path, under the locks of the slots.
 *
 * <p>Elements of collections come after their keys, whose entries say where they are.
 */
public final class Prefetch {
  /** So many keys in a row may have been told that no command asks for, as with wrong arguments. */
  private static final int MOST_SKIPPED = 4;
  /** A single key is fetched at once, even if that takes a download. */
  private static final int MIN_REMOTE_KEYS = 2;
  private static final int MAX_REMOTE_KEYS = 1024;

  private final Store store;
  private final Batch batch;
  private final List<Lookup> lookups;
  private final List<Lookup> cold = new ArrayList<>(0);
  private int named;
  /** The one that a command has asked for last. */
  private int taken;

  /**
   * @param name of the key or element, as the command has it
   * @param isRead its value is, and not only written over
   * @param elements names of those that are looked up if it is a collection
   */
  private record Lookup(SlotState slot, byte[] name, HashedKey key, boolean isRead, boolean mayBeStored,
      List<byte[]> elements) {}

  /** @param keys about how many are added */
  Prefetch(Store store, Batch batch, int keys) {
    this.store = store;
    this.batch = batch;
    this.lookups = new ArrayList<>(keys);
  }

  /**
   * A key of a slot whose lock is held; in the order of the commands.
   *
   * @param isRead its value is, and not only written over
   * @param elements names of those that are looked up if it is a collection
   * @throws TableGoneException its table is being dropped
   */
  public void add(int table, int slot, byte[] key, boolean isRead, List<byte[]> elements) {
    SlotState state = batch.view(table, slot).state();
    lookups.add(new Lookup(state, key, HashedKey.of(Layout.meta(key)), isRead, state.isStored(), elements));
    named += elements.size();
  }

  /** What was made of this very array, if it is its turn; else null. */
  @Nullable
  HashedKey take(SlotState slot, byte[] key) {
    int end = Math.min(lookups.size(), taken + MOST_SKIPPED + 2);
    for (int i = taken; i < end; i++) {
      Lookup lookup = lookups.get(i);
      if (lookup.name == key && lookup.slot == slot) {
        taken = i;
        return lookup.key;
      }
    }
    return null;
  }

  /** Returns what is on the disk only, if it takes long to read it; null: there is nothing, or little. */
  public @Nullable ColdKeys run() {
    touch();
    if (ColdKeys.takeLong(store, cold.size())) {
      return coldKeys();
    }
    ColdKeys remote = remoteKeys();
    if (remote != null || named == 0) {
      return remote;
    }
    Prefetch elements = elements();
    elements.touch();
    // Where the disk is fast, their neighbours may be worth reading too, which commands see to; see SlotRangeCache.
    return store.isDiskSlow() ? elements.coldKeys() : elements.remoteKeys();
  }

  /** Of the first table that has several keys which only a storage server knows. A command that has missed fetches its own. */
  private @Nullable ColdKeys remoteKeys() {
    if (cold.size() < MIN_REMOTE_KEYS || batch.attempt() != null
        || !(store.engine() instanceof RemoteReader remote)) {
      return null;
    }
    // The cold lookups are in no order.
    Map<Integer, ColdKeys> byTable = new HashMap<>();
    for (Lookup lookup : cold) {
      ColdKeys found = byTable.computeIfAbsent(lookup.slot.table(), _ -> new ColdKeys(store));
      byte[] key = lookup.key.bytes();
      if (found.size() < MAX_REMOTE_KEYS && !(key[0] == Layout.ELEMENT && lookup.slot.ranges().knows(key))
          && remote.needsRequest(Layout.key(lookup.slot.prefix(), key),
              lookup.isRead ? RowCacheSegment.MOST_ENTRY_BYTES : Layout.HEAD_BYTES)) {
        found.add(lookup.slot, lookup.key, lookup.isRead, lookup.elements);
      }
    }
    for (Lookup lookup : lookups) {
      ColdKeys found = byTable.get(lookup.slot.table());
      if (found != null && found.size() >= MIN_REMOTE_KEYS) {
        return found;
      }
    }
    return null;
  }

  private void touch() {
    LookAhead ahead = new LookAhead(store.slots().rowCache(), lookups.size());
    for (int i = 0; i < lookups.size(); i++) {
      Lookup lookup = lookups.get(i);
      ahead.add(i, lookup.slot, lookup.key.hash(), lookup.isRead, lookup.mayBeStored);
    }
    int missing = ahead.run();
    for (int i = 0; i < missing; i++) {
      cold.add(lookups.get(ahead.missing(i)));
    }
  }

  /** Those of collections that are known without the disk. */
  Prefetch elements() {
    Prefetch elements = new Prefetch(store, batch, named);
    for (Lookup lookup : lookups) {
      SlotState slot = lookup.slot;
      byte[] entry = lookup.elements.isEmpty() ? null : slot.knownHead(lookup.key);
      if (entry != null && Layout.hasSeparateRows(entry)) {
        long collection = Layout.collectionOf(entry);
        for (byte[] name : lookup.elements) {
          HashedKey key = HashedKey.of(Layout.element(collection, name));
          elements.lookups.add(new Lookup(slot, name, key, true, slot.mayStore(collection), List.of()));
        }
      }
    }
    return elements;
  }

  /** After {@link #run}: the same, however soon it is read. */
  @Nullable
  ColdKeys coldKeys() {
    ColdKeys found = new ColdKeys(store);
    for (Lookup lookup : cold) {
      byte[] key = lookup.key.bytes();
      boolean cameWithNeighbours = key[0] == Layout.ELEMENT && lookup.slot.ranges().knows(key);
      if (!cameWithNeighbours) {
        found.add(lookup.slot, lookup.key, lookup.isRead, lookup.elements);
      }
    }
    return found.size() == 0 ? null : found;
  }
}
