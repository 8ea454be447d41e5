package io.pika.node.store;

import java.util.function.Function;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Brings into the processor's caches what the commands of a batch are about to look up. A look-up among millions of keys waits for
 * main memory several times, each time for an address that the wait before has brought. Here all keys of a batch take each of
 * these steps side by side, so they wait together; what is read is not used. Valkey 8 does the same for pipelines. A hot path, under the
 * locks of the slots.
 *
 * <p>A step that waits is a loop of its own that does nothing else: the processor looks ahead by some hundred instructions, and not past
 * a branch that it has guessed wrong.
 *
 * <p>Elements of collections come after their keys, whose entries say where they are.
 */
public final class Prefetch {
  static final int LINE_BYTES = 64;
  /** Of longer entries the processor fetches the rest when it reads them from the start on. */
  static final int SHORT_BYTES = 512;
  /** Of waiting for the disk: with more, it is worth to hand it to other threads. */
  static final long LONG_NANOS = 50_000;
  /** So many keys in a row may have been told that no command asks for, as with wrong arguments. */
  private static final int MOST_SKIPPED = 4;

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
      List<byte[]> elements) {
    long tierHash() {
      return ReadTier.hash(slot.reads.life(), key.hash());
    }
  }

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
    lookups.add(new Lookup(state, key, HashedKey.of(Layout.meta(key)), isRead, state.stored, elements));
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
    if (cold.size() * store.base().usualReadNanos() >= LONG_NANOS) {
      return coldKeys();
    }
    if (named == 0) {
      return null;
    }
    Prefetch elements = elements();
    elements.touch();
    // Where the disk is fast, their neighbours may be worth reading too, which commands see to; see SlotRanges.
    return store.isDiskSlow() ? elements.coldKeys() : null;
  }

  private void touch() {
    List<Lookup> below = touchLayers(touchLayers(lookups, slot -> slot.active), slot -> slot.flushing);
    if (!below.isEmpty()) {
      touchReadTier(below);
    }
  }

  /** Returns those that are not in this layer of their slots. */
  private List<Lookup> touchLayers(List<Lookup> wanted, Function<SlotState, @Nullable Layer> layerOf) {
    List<Lookup> missing = new ArrayList<>();
    Lookup[] asked = new Lookup[wanted.size()];
    LayerEntries[] layers = new LayerEntries[asked.length];
    int[] hashes = new int[asked.length];
    int count = 0;
    for (int i = 0; i < asked.length; i++) {
      Lookup lookup = wanted.get(i);
      Layer layer = layerOf.apply(lookup.slot);
      if (layer == null) {
        missing.add(lookup);
      } else {
        asked[count] = lookup;
        layers[count] = layer.entries();
        hashes[count++] = (int) lookup.key.hash();
      }
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += layers[i].index().touch(hashes[i]);
    }
    byte[][] pages = new byte[count][];
    int[] offsets = new int[count];
    int found = 0;
    for (int i = 0; i < count; i++) {
      LayerIndex index = layers[i].index();
      int place = index.search(hashes[i], hashes[i]);
      int at = index.address(place);
      if (at == LayerEntries.NONE) {
        missing.add(asked[i]);
      } else {
        asked[i].key.place = place;
        pages[found] = layers[i].page(at);
        offsets[found++] = LayerEntries.offset(at);
      }
    }
    for (int i = 0; i < found; i++) {
      sum += pages[i][offsets[i]];
    }
    for (int i = 0; i < found; i++) {
      byte[] page = pages[i];
      int last = Math.min(LayerEntries.recordBytes(page, offsets[i]), 3 * LINE_BYTES) - 1;
      sum += page[offsets[i] + last / 3] + page[offsets[i] + last - last / 3] + page[offsets[i] + last];
    }
    store.reads().seenAhead = sum;
    return missing;
  }

  private void touchReadTier(List<Lookup> wanted) {
    wanted.removeIf(lookup -> !lookup.mayBeStored);
    long[] hashes = new long[wanted.size()];
    BitSet read = new BitSet(hashes.length);
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = wanted.get(i).tierHash();
      read.set(i, wanted.get(i).isRead);
    }
    int[] nowhere = new int[hashes.length];
    int missing = store.reads().readAhead(hashes, hashes.length, read, nowhere);
    for (int i = 0; i < missing; i++) {
      Lookup lookup = wanted.get(nowhere[i]);
      if (lookup.slot.reads.mayBeStored(lookup.key)) {
        cold.add(lookup);
      }
    }
  }

  /** Those of collections that are known without the disk. */
  Prefetch elements() {
    Prefetch elements = new Prefetch(store, batch, named);
    for (Lookup lookup : lookups) {
      SlotState slot = lookup.slot;
      byte[] entry = lookup.elements.isEmpty() ? null : slot.knownHead(lookup.key);
      if (entry != null && Layout.isCollection(entry)) {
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
      boolean cameWithNeighbours = key[0] == Layout.ELEMENT && lookup.slot.ranges.knows(key);
      if (!lookup.slot.isInLayers(lookup.key) && !cameWithNeighbours) {
        found.add(lookup.slot, key, lookup.tierHash(), lookup.isRead, lookup.elements);
      }
    }
    return found.size() == 0 ? null : found;
  }
}
