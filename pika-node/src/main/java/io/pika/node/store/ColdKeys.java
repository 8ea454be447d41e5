package io.pika.node.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keys that commands are about to ask for, and of which nothing is in memory. They are found under the slots' locks, read from RocksDB
 * without any, and kept in the read tier, where the commands find them.
 *
 * <p>Why what is kept then is what RocksDB has: at the first moment no layer of the slot said anything of the key. RocksDB's value of
 * it changes only when the flusher takes a layer away that the slot has got since, and then nothing is kept. A range that
 * was deleted since makes the entry worth nothing, because it goes in with the slot's moment of before; see {@link SlotReads}.
 *
 * <p>Which elements are asked for with a key is known when the key has been read, and says in which collection they are. Of them the layers
 * are asked at the end: they are read along only where nothing was on its way to RocksDB at the first moment, so that the only
 * layer since then is the one that is there now.
 */
public final class ColdKeys {
  /** A slot that a long command holds is left alone. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Store store;
  private final List<Key> keys = new ArrayList<>();

  /**
   * @param rotations of the slot at that moment
   * @param names of elements to be read along
   */
  private record Key(SlotState slot, byte[] key, long hash, boolean whole, SlotReads.Moment moment,
      int rotations, List<byte[]> names) {
    Key element(long collection, byte[] name) {
      byte[] element = Layout.element(collection, name);
      return new Key(slot, element, ReadTier.hash(moment.life(), element), true, moment, rotations,
          List.of());
    }
  }

  ColdKeys(Store store) {
    this.store = store;
  }

  /**
   * Under the slot's lock.
   *
   * @param key slot-relative
   * @param whole its value is wanted, and not only what it is
   * @param names of elements that are wanted too if it is a collection
   */
  void add(SlotState slot, byte[] key, long hash, boolean whole, List<byte[]> names) {
    keys.add(new Key(slot, key, hash, whole, slot.reads.moment(), slot.rotations,
        slot.flushing == null ? names : List.of()));
  }

  int size() {
    return keys.size();
  }

  /**
   * Waits for the disk. With no lock held.
   *
   * @throws StoreException the disk cannot be read
   */
  public void read() {
    List<Key> elements = new ArrayList<>();
    List<byte[]> found = read(keys);
    for (int i = 0; i < keys.size(); i++) {
      Key each = keys.get(i);
      byte[] entry = found.get(i);
      keep(each, entry);
      if (entry != null && !each.names.isEmpty() && Layout.isCollection(entry)) {
        long collection = Layout.collectionOf(entry);
        each.names.forEach(name -> elements.add(each.element(collection, name)));
      }
    }
    if (!elements.isEmpty()) {
      found = read(elements);
      for (int i = 0; i < elements.size(); i++) {
        keep(elements.get(i), found.get(i));
      }
    }
  }

  private List<byte[]> read(List<Key> wanted) {
    return store.base().getAll(wanted.stream().map(each -> Layout.key(each.slot.prefix, each.key)).toList());
  }

  private void keep(Key each, byte @Nullable [] found) {
    SlotState slot = each.slot;
    if (store.locks().tryLock(slot, PATIENCE_NANOS)) {
      try {
        if (slot.rotations == each.rotations && !slot.isInLayers(HashedKey.of(each.key))) {
          store.reads().offerAhead(each.moment, each.hash, each.key, found, each.whole);
        }
      } finally {
        store.locks().unlock(slot);
      }
    }
  }
}
