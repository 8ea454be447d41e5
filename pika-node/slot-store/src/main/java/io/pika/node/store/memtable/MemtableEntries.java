package io.pika.node.store.memtable;

import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memory.KeyWords;
import io.pika.node.store.memory.Slabs;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keys with values, packed into pages of bytes, found by hash. A node has millions of them for up to minutes: as objects
 * of their own the garbage collector would have to follow and move every one.
 *
 * <pre>
 * a record in a page: | key length i32 | room i32 | value length i32 | key | value |
 * room: bytes there for the value, with {@link #ADDED}; value length: -1: deleted, below: a large value, by its number
 * </pre>
 *
 * <p>Large values are kept as they came, by reference. A value that fits is written over the one before it; a short record
 * takes the place of one as long that has gone; what lies dead is taken out when it is more than what lives. There is an {@link EntryOrder} from when it is first asked for.
 *
 * <p>One thread changes it; when nobody does any more, all threads may read.
 */
public final class MemtableEntries {
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class,
      ByteOrder.nativeOrder());

  /** Nothing has this address. */
  public static final int NONE = 0;
  private static final int UNIT_SHIFT = MemtablePages.UNIT_SHIFT;
  private static final int KEY_LENGTH = 0;
  private static final int ROOM = 4;
  private static final int VALUE_LENGTH = 8;
  private static final int RECORD_HEADER_BYTES = 12;
  private static final int USUAL_KEY_BYTES = 36;
  private static final int LARGE_VALUE_BYTES = 6 << 10;
  private static final int DELETED_LENGTH = -1;
  private static final int FIRST_LARGE = -2;
  /** Nothing below the layer has the key. */
  private static final int ADDED = 1;
  /** Shorter records leave holes that are filled again. */
  private static final int HOLE_BYTES = 256;
  private static final int[] NO_HOLES = {};
  /** So many keys are put in order together in the time that it takes to find the place of one. */
  private static final int SORTED_PER_CHANGE = 4;
  /** Less dead space than this is not worth a look. */
  private static final int DEAD_LEAST = 4 << 10;
  /** Arrays' headers and the like. */
  private static final int LARGE_OVERHEAD_BYTES = 24;
  private static final int OVERHEAD_BYTES = 256;

  private final Slabs slabs;
  private MemtablePages pages;
  /** Bytes of records, with the room that they have. */
  private long used;
  /** Bytes of records, with the room that they need. */
  private long live;
  private List<byte @Nullable []> larges = new ArrayList<>(0);
  private long largeBytes;
  /** By their length in units: the record that went last. It has the one before it in the place of its value's length. */
  private int[] holes = NO_HOLES;

  private final MemtableIndex index;
  /** Null: nobody has asked. Who reads what does not change any more may put another one there at any time. */
  private volatile @Nullable EntryOrder order;
  /** Changes that the order has seen since it was asked for. */
  private int changes;
  /** How often records have moved or gone. While it stays, their pages and addresses do. */
  private int moves;
  /** Written so that no compiler leaves out what {@link #touch} reads. */
  int touched;

  MemtableEntries(Slabs slabs) {
    this.slabs = slabs;
    this.pages = new MemtablePages(slabs);
    this.index = new MemtableIndex(slabs);
  }

  int size() {
    return index.size();
  }

  boolean isEmpty() { return size() == 0; }

  /** Memory in use. */
  long bytes() {
    EntryOrder sorted = order;
    return OVERHEAD_BYTES + pages.bytes() + largeBytes
        + (long) larges.size() * Long.BYTES + index.bytes() + (long) holes.length * Integer.BYTES
        + (sorted == null ? 0 : sorted.bytes());
  }

  /** The value, or so many bytes of it at least, {@link Memtable#DELETED}, or null. */
  byte @Nullable [] get(HashedKey key, int most) {
    int at = index.address(place(key));
    return at == NONE ? null : value(at, most);
  }

  /** The length of the value that lies in a record, if it is of this key, which is a range of an array; else negative. */
  public static int inlineLength(byte[] page, int offset, byte[] bytes, int from, int to) {
    int keyFrom = offset + RECORD_HEADER_BYTES;
    return Arrays.equals(page, keyFrom, keyFrom + (int) INT.get(page, offset + KEY_LENGTH), bytes, from, to)
        ? (int) INT.get(page, offset + VALUE_LENGTH)
        : DELETED_LENGTH;
  }

  public static int valueOffset(int offset, int keyLength) {
    return offset + RECORD_HEADER_BYTES + keyLength;
  }

  /** The value that lies in the record gets another length. False: there is no room for that. */
  public boolean resize(int at, int length) {
    if (length > room(at) || length >= LARGE_VALUE_BYTES) {
      return false;
    }
    live -= neededBytes(at);
    INT.set(page(at), offset(at) + VALUE_LENGTH, length);
    live += neededBytes(at);
    return true;
  }

  /** For {@code LookAhead}. */
  public MemtableIndex index() {
    return index;
  }

  /** Where the record at an address lies, from its {@link #offset} on. */
  public byte[] page(int at) {
    return pages.array(at);
  }

  public int offset(int at) {
    return pages.offset(at);
  }

  /** How long the record there is, with the room that it has. */
  public static int recordBytes(byte[] page, int offset) {
    return RECORD_HEADER_BYTES + (int) INT.get(page, offset + KEY_LENGTH)
        + ((int) INT.get(page, offset + ROOM) & ~ADDED);
  }

  /** Has the processor fetch the keys at some addresses side by side; see {@code LookAhead}. */
  void touch(int[] addresses, int from, int to) {
    int sum = 0;
    for (int i = from; i < to; i++) {
      byte[] page = page(addresses[i]);
      int offset = offset(addresses[i]);
      int end = offset + RECORD_HEADER_BYTES + USUAL_KEY_BYTES;
      sum += end < page.length ? page[offset] + page[end] : page[offset];
    }
    touched = sum;
  }

  /** See {@link Memtable#put}. */
  byte @Nullable [] put(HashedKey key, byte[] value) {
    return put(key, value, 0);
  }

  /** See {@link Memtable#add}. */
  byte @Nullable [] add(HashedKey key, byte[] value) {
    return put(key, value, ADDED);
  }

  /** @param mark of the record, unless there is one already */
  private byte @Nullable [] put(HashedKey key, byte[] value, int mark) {
    int place = place(key);
    int at = index.address(place);
    if (at == NONE) {
      insert(place, key, write(key.bytes(), value, mark));
      return null;
    }
    byte[] before = value(at);
    if (value == Memtable.DELETED && mark(at) == ADDED) {
      remove(place, key.bytes());
    } else {
      overwrite(place, key.bytes(), value);
    }
    compactIfDead();
    return before;
  }

  private void insert(int place, HashedKey key, int at) {
    index.add(place, (int) key.hash(), at);
    EntryOrder sorted = changingOrder();
    if (sorted != null) {
      sorted.add(key.bytes(), at);
    }
  }

  private void overwrite(int place, byte[] key, byte[] value) {
    int at = index.address(place);
    if (value.length > 0 && value.length == intAt(at, VALUE_LENGTH)) {
      System.arraycopy(value, 0, page(at), offset(at) + RECORD_HEADER_BYTES + key.length, value.length);
      return;
    }
    if (inlineBytes(value) <= room(at)) {
      live -= neededBytes(at);
      setValue(at, value);
      live += neededBytes(at);
      return;
    }
    forget(at);
    int moved = write(key, value, mark(at));
    index.replace(place, moved);
    EntryOrder sorted = changingOrder();
    if (sorted != null) {
      sorted.replace(key, at, moved);
    }
  }

  /** Null: there is none, or it has been kept up for as long as it takes to make it anew, and nobody has asked. */
  private @Nullable EntryOrder changingOrder() {
    if (order != null && ++changes > size() / SORTED_PER_CHANGE) {
      order = null;
    }
    return order;
  }

  void remove(HashedKey key) {
    int place = place(key);
    if (index.address(place) != NONE) {
      remove(place, key.bytes());
      compactIfDead();
    }
  }

  private void remove(int place, byte[] key) {
    EntryOrder sorted = changingOrder();
    if (sorted != null) {
      sorted.remove(key, index.address(place));
    }
    forget(index.address(place));
    index.remove(place);
  }

  /** Its bytes are dead. If they are the last ones, they are free. Its key stays until another record is written there. */
  private void forget(int at) {
    moves++;
    live -= neededBytes(at);
    forgetLarge(at);
    int bytes = recordBytes(keyLength(at), room(at));
    if (pages.free(at, bytes)) {
      used -= bytes;
    } else if (bytes < HOLE_BYTES) {
      if (holes == NO_HOLES) {
        holes = new int[HOLE_BYTES >> UNIT_SHIFT];
      }
      INT.set(page(at), offset(at) + VALUE_LENGTH, holes[bytes >> UNIT_SHIFT]);
      holes[bytes >> UNIT_SHIFT] = at;
    }
  }

  private int write(byte[] key, byte[] value, int mark) {
    int room = aligned(inlineBytes(value));
    int at = allocate(recordBytes(key.length, room));
    byte[] page = page(at);
    int offset = offset(at);
    INT.set(page, offset + KEY_LENGTH, key.length);
    INT.set(page, offset + ROOM, room | mark);
    INT.set(page, offset + VALUE_LENGTH, 0);
    System.arraycopy(key, 0, page, offset + RECORD_HEADER_BYTES, key.length);
    setValue(at, value);
    live += neededBytes(at);
    return at;
  }

  private void setValue(int at, byte[] value) {
    byte[] page = page(at);
    int offset = offset(at);
    if (value.length >= LARGE_VALUE_BYTES) {
      setLarge(page, offset, value);
      return;
    }
    forgetLarge(at);
    INT.set(page, offset + VALUE_LENGTH, value == Memtable.DELETED ? DELETED_LENGTH : value.length);
    System.arraycopy(value, 0, page, offset + RECORD_HEADER_BYTES + keyLength(at), value.length);
  }

  private void setLarge(byte[] page, int offset, byte[] value) {
    int length = (int) INT.get(page, offset + VALUE_LENGTH);
    if (length > FIRST_LARGE) {
      INT.set(page, offset + VALUE_LENGTH, FIRST_LARGE - larges.size());
      larges.add(value);
      largeBytes += largeBytes(value);
      return;
    }
    byte[] before = larges.set(FIRST_LARGE - length, value);
    largeBytes += largeBytes(value) - (before == null ? 0 : largeBytes(before));
  }

  private void forgetLarge(int at) {
    int length = intAt(at, VALUE_LENGTH);
    if (length <= FIRST_LARGE) {
      byte[] before = larges.set(FIRST_LARGE - length, null);
      largeBytes -= before == null ? 0 : largeBytes(before);
      // The place in the list is as dead as bytes in a page.
      used += Long.BYTES;
    }
  }

  private static long largeBytes(byte[] value) {
    return value.length + LARGE_OVERHEAD_BYTES;
  }

  private int allocate(int bytes) {
    int units = bytes >> UNIT_SHIFT;
    if (units < holes.length && holes[units] != NONE) {
      int hole = holes[units];
      holes[units] = intAt(hole, VALUE_LENGTH);
      return hole;
    }
    used += bytes;
    return pages.allocate(bytes);
  }

  private void compactIfDead() {
    if (used - live > DEAD_LEAST && used > 2 * live) {
      compact();
    }
  }

  /** Writes all records again. Each old one's room becomes the new one's address, for those who know the old one. */
  private void compact() {
    moves++;
    MemtablePages old = pages;
    List<byte @Nullable []> oldLarges = larges;
    pages = new MemtablePages(slabs);
    used = 0;
    live = 0;
    larges = new ArrayList<>(0);
    largeBytes = 0;
    holes = NO_HOLES;
    index.replaceAll(at -> move(old.array(at), old.offset(at), oldLarges));
    EntryOrder sorted = order;
    if (sorted != null) {
      sorted.replaceAll(at -> (int) INT.get(old.array(at), old.offset(at) + ROOM));
    }
    old.close();
  }

  /** Nobody may look at these entries any more. */
  void close() {
    index.close();
    pages.close();
  }

  private int move(byte[] page, int offset, List<byte @Nullable []> oldLarges) {
    int keyFrom = offset + RECORD_HEADER_BYTES;
    int valueFrom = keyFrom + (int) INT.get(page, offset + KEY_LENGTH);
    byte[] key = Arrays.copyOfRange(page, keyFrom, valueFrom);
    int moved = write(key, value(page, valueFrom, (int) INT.get(page, offset + VALUE_LENGTH), oldLarges,
        Integer.MAX_VALUE), (int) INT.get(page, offset + ROOM) & ADDED);
    INT.set(page, offset + ROOM, moved);
    return moved;
  }

  /** Where a key is in the index, or would be. */
  private int place(HashedKey key) {
    int hash = (int) key.hash();
    if (index.has(key.place(), hash) && isAt(index.address(key.place()), key.bytes())) {
      return key.place();
    }
    int place = index.search(hash, hash);
    while (index.address(place) != NONE && !isAt(index.address(place), key.bytes())) {
      place = index.search(hash, place + 1);
    }
    key.rememberPlace(place);
    return place;
  }

  boolean isAt(int at, byte[] key) {
    int from = offset(at) + RECORD_HEADER_BYTES;
    return Arrays.equals(page(at), from, from + keyLength(at), key, 0, key.length);
  }

  /** How the key at an address compares to another. */
  int compareKey(int at, byte[] other) {
    int from = offset(at) + RECORD_HEADER_BYTES;
    return Arrays.compareUnsigned(page(at), from, from + keyLength(at), other, 0, other.length);
  }

  int compareKeys(int one, int other) {
    int oneFrom = offset(one) + RECORD_HEADER_BYTES;
    int otherFrom = offset(other) + RECORD_HEADER_BYTES;
    return Arrays.compareUnsigned(page(one), oneFrom, oneFrom + keyLength(one),
        page(other), otherFrom, otherFrom + keyLength(other));
  }

  /** How many bytes the keys at some of the addresses, at least one, have in common from their start on. */
  int commonPrefix(int[] addresses, int low, int high) {
    int first = addresses[low];
    int from = offset(first) + RECORD_HEADER_BYTES;
    int common = keyLength(first);
    for (int i = low + 1; i < high; i++) {
      int at = addresses[i];
      int otherFrom = offset(at) + RECORD_HEADER_BYTES;
      int length = Math.min(common, keyLength(at));
      int mismatch = Arrays.mismatch(page(first), from, from + length, page(at), otherFrom,
          otherFrom + length);
      common = mismatch < 0 ? length : mismatch;
    }
    return common;
  }

  /** Eight bytes of a key from a place on, see {@link KeyWords#word}. */
  long word(int at, int from) {
    int start = offset(at) + RECORD_HEADER_BYTES;
    return KeyWords.word(page(at), start + from, start + keyLength(at));
  }

  byte[] key(int at) {
    int from = offset(at) + RECORD_HEADER_BYTES;
    return Arrays.copyOfRange(page(at), from, from + keyLength(at));
  }

  byte[] value(int at) {
    return value(at, Integer.MAX_VALUE);
  }

  private byte[] value(int at, int most) {
    int valueFrom = offset(at) + RECORD_HEADER_BYTES + keyLength(at);
    return value(page(at), valueFrom, intAt(at, VALUE_LENGTH), larges, most);
  }

  private static byte[] value(byte[] page, int from, int length, List<byte @Nullable []> larges, int most) {
    if (length == DELETED_LENGTH) {
      return Memtable.DELETED;
    }
    if (length <= FIRST_LARGE) {
      byte[] large = larges.get(FIRST_LARGE - length);
      if (large == null) {
        throw new IllegalStateException("a large value was forgotten");
      }
      return large;
    }
    return Arrays.copyOfRange(page, from, from + Math.min(length, most));
  }

  /** For one thread at a time, unless it is settled and nothing changes. */
  EntryOrder order() {
    changes = 0;
    EntryOrder sorted = order;
    if (sorted == null) {
      sorted = EntryOrder.of(this, index.addresses());
      order = sorted;
    }
    return sorted;
  }

  /** For all of what does not change any more, also while others ask for {@link #order}. */
  EntryOrder settledOrder() {
    EntryOrder sorted = order;
    if (sorted == null || !sorted.isSettled()) {
      sorted = EntryOrder.settled(this, index.addresses());
      order = sorted;
    }
    return sorted;
  }

  /** Whether there are any, and all their keys lie in a range. */
  boolean areWithin(byte[] from, byte[] to) {
    if (size() == 0) {
      return false;
    }
    EntryOrder sorted = order();
    return compareKey(sorted.first(), from) >= 0 && compareKey(sorted.last(), to) < 0;
  }

  /** Those of a range of keys, on their own, which need not be closed. Their order is settled: the snapshots that share them read at the same time. */
  MemtableEntries part(byte[] from, byte[] to) {
    MemtableEntries part = new MemtableEntries(Slabs.NONE);
    if (size() > 0) {
      EntryOrder sorted = order();
      IntStream.Builder addresses = IntStream.builder();
      int position = sorted.ceiling(from);
      for (int at = sorted.at(position); at != NONE && compareKey(at, to) < 0; at = sorted.at(position)) {
        HashedKey key = HashedKey.of(key(at));
        int copy = part.write(key.bytes(), value(at), 0);
        part.insert(part.place(key), key, copy);
        addresses.add(copy);
        position = sorted.next(position);
      }
      part.order = EntryOrder.ofSorted(part, addresses.build().toArray());
    }
    return part;
  }

  void putAll(MemtableEntries others) {
    for (int at : others.index.addresses()) {
      put(HashedKey.of(others.key(at)), others.value(at));
    }
  }

  void removeAll(MemtableEntries others) {
    for (int at : others.index.addresses()) {
      remove(HashedKey.of(others.key(at)));
    }
  }

  private int intAt(int at, int field) {
    return (int) INT.get(page(at), offset(at) + field);
  }

  int keyLength(int at) {
    return intAt(at, KEY_LENGTH);
  }

  private int room(int at) {
    return intAt(at, ROOM) & ~ADDED;
  }

  private int mark(int at) {
    return intAt(at, ROOM) & ADDED;
  }

  private int neededBytes(int at) {
    return recordBytes(keyLength(at), Math.max(0, intAt(at, VALUE_LENGTH)));
  }

  private static int recordBytes(int keyLength, int valueLength) {
    return aligned(RECORD_HEADER_BYTES + keyLength + valueLength);
  }

  /** What a value takes of a page. */
  private static int inlineBytes(byte[] value) {
    return value.length >= LARGE_VALUE_BYTES ? 0 : value.length;
  }

  private static int aligned(int bytes) {
    int unit = 1 << UNIT_SHIFT;
    return bytes + unit - 1 & -unit;
  }

  /** Changes whenever records move, which invalidates their addresses. */
  public int moves() {
    return moves;
  }
}
