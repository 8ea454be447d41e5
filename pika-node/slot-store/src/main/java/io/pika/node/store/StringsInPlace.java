package io.pika.node.store;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyAccesses;
import io.pika.node.store.cache.RowCache;
import io.pika.node.store.format.ExpiryField;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.KeyHash;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableEntries;
import io.pika.node.store.slot.LookAhead;
import io.pika.node.store.slot.NonBlockingReader;
import io.pika.node.store.slot.SlotState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Strings of one {@link Batch}, read and written over where they lie in the write tier. Keys and values are ranges of the caller's array, and
 * mostly nothing is allocated for them. What does not lie there, or does not fit, goes through the {@link SlotView}; records are the same either
 * way. It never waits for the disk. One thread, under the locks of the slots; a hot path.
 *
 * <p>First all keys are added, then they are looked ahead for, then one after the other is found, and perhaps written. It serves one batch after the other, each from
 * {@link #open} to {@link #close}.
 */
public final class StringsInPlace {
  private static final int NOT_IN_PLACE = MemtableEntries.NONE;

  private final Batch batch;
  private final Store store;
  private final Admission admission;
  private final Overwritten overwritten;
  private final byte[] bytes;
  private final LookAhead ahead;
  private final SlotView[] views;
  private final int[] keysFrom;
  private final int[] keysTo;
  /** Numbers of the keys that are on the disk only. */
  private final BitSet cold = new BitSet(0);
  private final Copy copy = new Copy();

  /** Of this batch. */
  private int keys;
  /** The key that was found last. */
  private int current;
  /** In which its entry lies; null: there is no such key. */
  private byte @Nullable [] entry;
  private int entryFrom;
  private int entryTo;
  /** Of its record in the active layer. */
  private int address;
  private int writes;

  /** Asked before a slot is looked at. */
  public interface Admission {
    boolean admits(Batch batch, int table, int slot, long epoch);
  }

  /** One array for whatever comes from the read tier: a new one for each value would lie where the processor's caches have nothing. */
  private static final class Copy implements IntFunction<byte[]> {
    private byte[] bytes = new byte[0];
    private int length;

    @Override
    public byte[] apply(int wanted) {
      length = wanted;
      bytes = wanted > bytes.length ? new byte[2 * wanted] : bytes;
      return bytes;
    }
  }

  /**
   * @param bytes in which the keys lie
   * @param keys of a batch, at most
   * @param overwritten may be shared with others of which none is open at the same time
   */
  public StringsInPlace(Store store, byte[] bytes, int keys, Admission admission, Overwritten overwritten) {
    this.batch = store.batch();
    this.store = store;
    this.admission = admission;
    this.overwritten = overwritten;
    this.bytes = bytes;
    this.ahead = new LookAhead(store.slots().rowCache(), keys);
    this.views = new SlotView[keys];
    this.keysFrom = new int[keys];
    this.keysTo = new int[keys];
  }

  public boolean hasRoomFor(int count) {
    return count <= views.length;
  }

  /** Begins a batch of keys whose numbers are less than that. The caller commits it; if it undoes it, no other one follows. */
  public Batch open(int count) {
    keys = count;
    overwritten.clear();
    batch.renew(count);
    batch.meter().renewReads();
    return batch;
  }

  /** Keeps the open batch from reading a storage server in this process. */
  public void useOnlyCaches() {
    batch.meter().forbidReads();
  }

  /** The batch has been committed. Nothing of it is kept. */
  public void close() {
    batch.forget();
    ahead.clear(keys);
    Arrays.fill(views, 0, keys, null);
    cold.clear();
    entry = null;
  }

  /**
   * Says in which slot the key of this number lies. False: nothing may run there at this epoch.
   *
   * @throws TableGoneException its table is being dropped
   */
  public boolean enter(int number, int table, int slot, long epoch) {
    SlotView view = batch.knownView(table, slot);
    if (view == null) {
      if (!admission.admits(batch, table, slot, epoch)) {
        return false;
      }
      view = batch.view(table, slot);
      view.admittedAt = view.state().epoch() > epoch ? SlotView.NOT_ADMITTED : epoch;
    }
    if (view.admittedAt != epoch) {
      return false;
    }
    views[number] = view;
    return true;
  }

  /** Of a key that has entered. */
  public int slot(int number) {
    return views[number].state().slot();
  }

  public long epoch(int number) {
    return views[number].admittedAt;
  }

  /** The end of the newest log frame with a record of the key's slot. */
  public long position(int number) {
    return views[number].state().position();
  }

  /**
   * The key of a number that has entered. The byte before it is written over.
   *
   * @param isRead its value is, and not only written over
   */
  public void add(int number, int from, int to, boolean isRead) {
    bytes[from - 1] = Layout.META;
    keysFrom[number] = from - 1;
    keysTo[number] = to;
    SlotState slot = views[number].state();
    long hash = KeyHash.of(bytes, from - 1, to);
    ahead.add(number, slot, hash, isRead, slot.isStored());
    KeyAccesses accesses = views[number].accesses;
    if (accesses != null) {
      accesses.used(hash, nowMs());
    }
  }

  /** Returns whether it takes long to read those that are on the disk only. */
  public boolean lookAhead() {
    int missing = ahead.run();
    for (int i = 0; i < missing; i++) {
      cold.set(ahead.missing(i));
    }
    return ColdKeys.takeLong(store, missing);
  }

  /** Of the keys with the numbers [from, to), adds those that are on the disk only. False: there is none. Before anything is written. */
  public boolean addCold(int from, int to, ColdKeys wanted) {
    int before = wanted.size();
    for (int number = cold.nextSetBit(from); number >= 0
        && number < to; number = cold.nextSetBit(number + 1)) {
      wanted.add(views[number].state(), hashedKey(number), ahead.isRead(number), List.of());
    }
    return wanted.size() > before;
  }

  /**
   * Goes to a key. False: it is neither a live string nor absent, or only the disk or a storage server knows.
   *
   * @param most bytes of its value that are needed
   */
  public boolean find(int number, int most) {
    current = number;
    if (!findInPlace()) {
      HashedKey key = hashedKey(current);
      byte[] known = views[number].state().known(key, Layout.ENTRY_HEADER_BYTES + most, copy);
      known = known == null && batch.mayMiss() ? readPageCache(key, most) : known;
      if (known == null) {
        return false;
      }
      address = NOT_IN_PLACE;
      entryFrom = 0;
      entryTo = known == copy.bytes ? copy.length : known.length;
      entry = entryTo == 0 ? null : known;
    }
    return entry == null || Layout.isLiveString(entry, entryFrom, batch.nowMs());
  }

  /** Returns the key's entry, {@link RowCache#ABSENT}, or null if only a storage server knows. */
  private byte @Nullable [] readPageCache(HashedKey key, int most) {
    SlotState slot = views[current].state();
    try {
      NonBlockingReader reader = (NonBlockingReader) batch.reader(slot);
      byte[] prefixed = Layout.key(slot.prefix(), key.bytes());
      byte[] stored = most > 0 ? reader.get(prefixed) : reader.getHead(prefixed);
      // A key that is only overwritten is in the memtable from now on.
      if (most > 0) {
        slot.reads().put(key.bytes(), stored, Integer.MAX_VALUE);
      }
      return stored == null ? RowCache.ABSENT : stored;
    } catch (CacheMissException notCached) {
      return null;
    }
  }

  private boolean findInPlace() {
    byte[] page = ahead.page(current);
    if (page == null || views[current].isRearranged) {
      return false;
    }
    address = ahead.address(current);
    int length = MemtableEntries.inlineLength(page, ahead.offset(current), bytes, keysFrom[current],
        keysTo[current]);
    if (length <= 0) {
      return false;
    }
    entry = page;
    entryFrom = MemtableEntries.valueOffset(ahead.offset(current), keysTo[current] - keysFrom[current]);
    entryTo = entryFrom + length;
    return true;
  }

  private HashedKey hashedKey(int number) {
    return new HashedKey(Arrays.copyOfRange(bytes, keysFrom[number], keysTo[number]), ahead.hash(number));
  }

  /** In which the value of the key lies, until anything is written or another key is found; null: there is no such key. */
  public byte @Nullable [] value() {
    return entry;
  }

  /** Counts the reads of one command for INFO, in the slot of the current key. */
  public void countLookups(int hits, int misses) {
    SlotState slot = views[current].state();
    slot.counters().countLookups(hits, misses);
  }

  public int valueFrom() {
    return entryFrom + Layout.ENTRY_HEADER_BYTES;
  }

  public int valueTo() {
    return entryTo;
  }

  /** When the key goes; 0: never, or there is none. */
  public long expireAtMs() {
    return ExpiryField.expireAtMs(Layout.expiryField(entry, entryFrom));
  }

  public long nowMs() {
    return batch.nowMs();
  }

  /** Begins a command in the slot of the key: what is put until the {@link #end} is one record. It continues a record that is open. */
  public void begin() {
    writes++;
    if (!batch.isRunning()) {
      batch.begin(views[current], views[current].admittedAt);
    }
  }

  public void end() {
    batch.end();
  }

  /** Changes whenever a command writes. */
  public int writes() {
    return writes;
  }

  /** Writes the key. @param value may be the one that it has */
  public void put(byte[] value, int from, int to, long expireAtMs) {
    SlotView view = views[current];
    if (view.accesses != null) {
      view.accesses.written();
    }
    long field = Layout.expiryField(entry, entryFrom);
    long changed = ExpiryField.changed(field, expireAtMs, nowMs());
    if (ExpiryField.listedAtMs(changed) != ExpiryField.listedAtMs(field)
        || !putInPlace(view.state(), value, from, to, changed)) {
      byte[] before = entry == null || address == NOT_IN_PLACE && entry != copy.bytes
          ? entry
          : Arrays.copyOfRange(entry, entryFrom, entryTo);
      MemtableEntries entries = view.state().writable().entries();
      int moves = entries.moves();
      view.write(Arrays.copyOfRange(bytes, keysFrom[current] + 1, keysTo[current]), hashedKey(current),
          before,
          Layout.encode(Entry.STRING, expireAtMs, value, from, to));
      view.isRearranged |= entries.moves() != moves;
    }
  }

  private boolean putInPlace(SlotState slot, byte[] value, int from, int to, long expiryField) {
    byte[] page = entry;
    Memtable active = slot.active();
    int length = Layout.ENTRY_HEADER_BYTES + to - from;
    int keyFrom = entryFrom - (keysTo[current] - keysFrom[current]);
    if (page == null || active == null || address == NOT_IN_PLACE || slot.isObserved()
        || views[current].changes != null
        || !overwritten.hasRoom(entryTo - keyFrom)
        || length != entryTo - entryFrom && !active.entries().resize(address, length)) {
      return false;
    }
    overwritten.keep(page, keyFrom, entryFrom, entryTo);
    batch.overwrites(active, overwritten);
    System.arraycopy(value, from, page, valueFrom(), to - from);
    Layout.setExpiryField(page, entryFrom, expiryField);
    batch.record(slot).put(page, keyFrom, entryFrom, page, entryFrom, entryFrom + length);
    return true;
  }
}
