package io.pika.node.store.slot;

import io.pika.node.store.cache.RowCache;
import io.pika.node.store.memory.RawMemory;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableEntries;
import io.pika.node.store.memtable.MemtableIndex;
import java.util.BitSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Brings into the processor's caches what is about to be looked up. A look-up among millions of keys waits for main memory several times,
 * each time for an address that the wait before has brought. Here many keys take each of these steps side by side, so they wait together;
 * what is read is not used. Valkey 8 does the same for pipelines. A hot path, under the locks of the slots.
 *
 * <p>A step that waits is a loop of its own that does nothing else: the processor looks ahead by some hundred instructions, and not past
 * a branch that it has guessed wrong.
 */
public final class LookAhead {
  /** What a key needs, as bits: its whole value; a look below the layers. */
  private static final byte VALUE = 1;
  private static final byte STORED = 2;

  private final RowCache reads;
  private final SlotState[] slots;
  private final long[] hashes;
  private final byte[] needs;
  /** The first {@link #missing} are the numbers of the keys that have not been found so far. */
  private final int[] wanted;
  private int missing;
  private final byte[] @Nullable [] pages;
  private final int[] addresses;
  private final int[] offsets;
  /** Of the keys that one step asks about, in its own order. */
  private final int[] asked;
  private final MemtableEntries[] layers;
  private final byte[][] found;
  private final int[] foundAt;

  /** @param keys at most */
  public LookAhead(RowCache reads, int keys) {
    this.reads = reads;
    this.slots = new SlotState[keys];
    this.hashes = new long[keys];
    this.needs = new byte[keys];
    this.wanted = new int[keys];
    this.pages = new byte[keys][];
    this.addresses = new int[keys];
    this.offsets = new int[keys];
    this.asked = new int[keys];
    this.layers = new MemtableEntries[keys];
    this.found = new byte[keys][];
    this.foundAt = new int[keys];
  }

  /** It is as new, and keeps nothing from the collector. @param keys more than the highest number that was added */
  public void clear(int keys) {
    missing = 0;
    for (int i = 0; i < keys; i++) {
      slots[i] = null;
      pages[i] = null;
      layers[i] = null;
      found[i] = null;
    }
  }

  /**
   * @param number of the key, each once
   * @param hash see {@code KeyHash}
   * @param isRead its value is, and not only written over
   */
  public void add(int number, SlotState slot, long hash, boolean isRead, boolean mayBeStored) {
    slots[number] = slot;
    hashes[number] = hash;
    needs[number] = (byte) ((isRead ? VALUE : 0) | (mayBeStored ? STORED : 0));
    wanted[missing++] = number;
  }

  public long hash(int number) {
    return hashes[number];
  }

  public boolean isRead(int number) {
    return (needs[number] & VALUE) != 0;
  }

  /** After {@link #run}, until the slot gets another record: where the key may lie in its active layer. Null: nowhere. */
  public byte @Nullable [] page(int number) {
    return pages[number];
  }

  /** In that layer. */
  public int address(int number) {
    return addresses[number];
  }

  /** In that page. */
  public int offset(int number) {
    return offsets[number];
  }

  /** After {@link #run}: the number of one of the keys that it has counted. */
  public int missing(int place) {
    return wanted[place];
  }

  /** Returns of how many keys RocksDB may have more than is in memory. */
  public int run() {
    touchLayers(SlotState::active, true);
    if (missing > 0) {
      touchLayers(SlotState::flushing, false);
      touchReadTier();
    }
    return missing;
  }

  /** @param notes for each key where the first record with its hash lies */
  private void touchLayers(Function<SlotState, @Nullable Memtable> layerOf, boolean notes) {
    int left = missing;
    int count = 0;
    missing = 0;
    for (int i = 0; i < left; i++) {
      Memtable layer = layerOf.apply(slots[wanted[i]]);
      if (layer == null) {
        wanted[missing++] = wanted[i];
      } else {
        asked[count] = wanted[i];
        layers[count++] = layer.entries();
      }
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += layers[i].index().touch((int) hashes[asked[i]]);
    }
    int hits = 0;
    for (int i = 0; i < count; i++) {
      MemtableIndex index = layers[i].index();
      int hash = (int) hashes[asked[i]];
      int at = index.address(index.search(hash, hash));
      if (at == MemtableEntries.NONE) {
        wanted[missing++] = asked[i];
      } else {
        found[hits] = layers[i].page(at);
        foundAt[hits] = layers[i].offset(at);
        if (notes) {
          pages[asked[i]] = found[hits];
          offsets[asked[i]] = foundAt[hits];
          addresses[asked[i]] = at;
        }
        hits++;
      }
    }
    reads.consumePrefetched(sum + touchRecords(found, foundAt, hits));
  }

  private static long touchRecords(byte[][] pages, int[] offsets, int count) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += pages[i][offsets[i]];
    }
    for (int i = 0; i < count; i++) {
      byte[] page = pages[i];
      int last = Math.min(MemtableEntries.recordBytes(page, offsets[i]), 3 * RawMemory.CACHE_LINE_BYTES) - 1;
      sum += page[offsets[i] + last / 3] + page[offsets[i] + last - last / 3] + page[offsets[i] + last];
    }
    return sum;
  }

  private void touchReadTier() {
    long[] tierHashes = new long[missing];
    BitSet whole = new BitSet(missing);
    int count = 0;
    for (int i = 0; i < missing; i++) {
      int key = wanted[i];
      if ((needs[key] & STORED) != 0) {
        asked[count] = key;
        tierHashes[count] = RowCache.hash(slots[key].reads().life(), hashes[key]);
        whole.set(count++, (needs[key] & VALUE) != 0);
      }
    }
    int nowhere = count == 0 ? 0 : reads.readAhead(tierHashes, count, whole, wanted);
    missing = 0;
    for (int i = 0; i < nowhere; i++) {
      int key = asked[wanted[i]];
      if (slots[key].reads().mayBeStored(hashes[key])) {
        wanted[missing++] = key;
      }
    }
  }
}
