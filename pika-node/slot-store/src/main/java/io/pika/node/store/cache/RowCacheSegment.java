package io.pika.node.store.cache;

import io.pika.node.store.api.stats.RowCacheStats;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.RawMemory;
import io.pika.node.store.memory.ReclamationGuard;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A part of the {@link RowCache}: entries in two {@linkplain RowCacheRing rings} of native memory, in the order of arrival. What is kept follows
 * S3-FIFO (Yang et al., SOSP 2023): new entries go into a small ring; who leaves it without having been asked for is only
 * remembered by its hash, the others go into the main ring, and so does who comes back while it is remembered. So a
 * scan passes through a tenth of the memory. In the main ring who was asked for goes another round.
 *
 * <p>While the main ring has room, everybody goes there: an empty cache forgets nothing.
 *
 * <p>When there is no room, values that nobody has read go first: of those only what comes before {@link Layout#HEAD_BYTES} stays. That is enough for
 * who writes over them, which else would mean to read each from the disk before.
 *
 * <p>{@link CacheShares} exempts the entries of small tables from all this.
 *
 * <p>Who looks up or changes entries holds its lock.
 *
 * <pre>
 * entry: | shape 4 | hash 4 | life 8 | stamp 4 | value length 4 | key | value | to a multiple of 8 |
 * value length: with {@link #READ} and {@link #CUT}; negative: there is no value
 * shape: | dead 1 = 0 | {@link #AHEAD} 1 | size in units of 8, 14 | key length 14 | used 2 |, or | dead 1 = 1 | bytes to skip 31 |
 * </pre>
 */
public final class RowCacheSegment implements AutoCloseable {
  private static final int HEADER_BYTES = 24;
  private static final int HASH_AT = 4;
  private static final int LIFE_AT = 8;
  private static final int STAMP_AT = 16;
  private static final int LENGTH_AT = 20;

  private static final int MOST_USED = 3;
  private static final int DEAD = RowCacheRing.DEAD;
  /** It was read for a command that has not come yet. Were that counted as a use, all of a scan would go into the main ring. */
  private static final int AHEAD = 1 << 30;
  private static final int MOST_KEY_BYTES = (1 << 14) - 1;
  public static final int MOST_ENTRY_BYTES = 32 << 10;
  private static final int NO_VALUE = -1;
  /** The value has been read, and not only looked at, since its entry last went round. */
  private static final int READ = 1 << 29;
  /** Only the beginning of the value is there. */
  private static final int CUT = 1 << 30;
  private static final int LENGTH_MASK = READ - 1;

  /** Of all that a segment may take, a place in the index for so many bytes at most. With larger entries, their memory is the rings'. */
  private static final int INDEX_SHARE = 64;
  private static final int FIRST_PLACES = 64;
  private static final int PLACES_FOR_A_GHOST = 2;
  /** This part is left for what the C library adds to chunks: a page to 128 KB. */
  private static final int OVERHEAD = 32;
  private static final int LEAST_CHUNK_BITS = 7;
  private static final int MOST_CHUNK_BITS = 20;
  private static final int LEAST_CHUNKS = 3;
  /** About so many it has when it is largest, and no fewer than the others when it is smallest. */
  private static final int CHUNKS = 32;
  private static final int FEW_CHUNKS = 4;
  /** Entries that a single new one sends on another round. */
  private static final int MOST_ROUNDS = 16;
  /** Who has the lock and runs is through with it many times over. */
  private static final long PATIENCE_NANOS = 20_000;
  private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.nativeOrder());

  private final ReentrantLock lock = new ReentrantLock();
  private final RowCacheChunks chunks;
  /** Zero: it has no room for anything. */
  private final int maxEntryBytes;
  private final RowCacheRing small;
  private final RowCacheRing main;
  private final RowCacheIndex index;
  private final CacheShares shares;
  private GhostQueue ghosts;
  private long boundBytes;

  private long hits;
  private long misses;
  private long evictions;
  private boolean closed;
  /** Somebody has waited for the lock in vain, and it has not been let go since. */
  private volatile boolean isStuck;

  /** It may take the least, until it gets another {@link #bound}. */
  RowCacheSegment(ReclamationGuard looseReads, CacheShares shares, long leastBytes, long mostBytes) {
    this.shares = shares;
    long wanted = Math.min(leastForRings(mostBytes) / CHUNKS, leastForRings(leastBytes) / FEW_CHUNKS);
    int bits = Math.clamp(63 - Long.numberOfLeadingZeros(Math.max(1, wanted)), LEAST_CHUNK_BITS,
        MOST_CHUNK_BITS);
    int numbers = (int) (mostBytes >> bits);
    chunks = new RowCacheChunks(looseReads, bits, numbers);
    maxEntryBytes = leastForRings(leastBytes) >> bits >= LEAST_CHUNKS
        ? Math.min(MOST_ENTRY_BYTES, 1 << bits - 1)
        : 0;
    small = new RowCacheRing(chunks, numbers);
    main = new RowCacheRing(chunks, numbers);
    index = new RowCacheIndex(looseReads, Math.min(FIRST_PLACES, mostPlaces(leastBytes)));
    ghosts = new GhostQueue(index.capacity() / PLACES_FOR_A_GHOST);
    bound(leastBytes);
  }

  private static int mostPlaces(long bytes) {
    return (int) Math.min(RowCacheIndex.MOST_CAPACITY, bytes / INDEX_SHARE);
  }

  private static long leastForRings(long bytes) {
    return forRings(bytes, mostPlaces(bytes));
  }

  private static long forRings(long bytes, long places) {
    return bytes - bytes / OVERHEAD - places * Long.BYTES - places / PLACES_FOR_A_GHOST * Integer.BYTES;
  }

  /** It takes no more than so many bytes from now on, which lie between its least and its most. If it has more, the oldest entries go, used or not: that is in a hurry. */
  void bound(long bytes) {
    if (maxEntryBytes > 0) {
      boundBytes = bytes;
      share(Math.min(index.capacity(), mostPlaces(bytes)), 0);
    }
  }

  /**
   * The index gets so many places, and the rings what is left.
   *
   * @param rounds so many entries that are in use may go another round instead of leaving
   */
  private void share(int places, int rounds) {
    int count = (int) (forRings(boundBytes, places) / chunks.chunkBytes());
    int inSmall = Math.max(1, count / 10);
    small.bound(inSmall);
    main.bound(count - inSmall);
    while (small.isTooLarge()) {
      if (!small.shrink()) {
        shiftSmall();
      }
    }
    for (int left = rounds; main.isTooLarge();) {
      left -= main.shrink() ? 0 : shiftMain(left > 0);
    }
    if (places != index.capacity()) {
      while (!index.hasRoomAt(places)) {
        shiftAny(false);
      }
      index.resize(places);
      ghosts.close();
      ghosts = new GhostQueue(places / PLACES_FOR_A_GHOST);
    }
  }

  /** False: it is closed, and not locked. */
  boolean lock() {
    lock.lock();
    return staysLocked();
  }

  /** False too: another thread has it for long. */
  boolean tryLock() {
    if (!lock.tryLock()) {
      long until = System.nanoTime() + PATIENCE_NANOS;
      while (!lock.tryLock()) {
        if (isStuck || System.nanoTime() - until > 0) {
          isStuck = true;
          return false;
        }
        Thread.onSpinWait();
      }
    }
    return staysLocked();
  }

  private boolean staysLocked() {
    if (closed) {
      lock.unlock();
      return false;
    }
    return true;
  }

  void unlock() {
    if (isStuck) {
      isStuck = false;
    }
    lock.unlock();
  }

  /** See {@link RowCache#get}. */
  byte @Nullable [] get(SlotRowCache slot, int hash, byte[] key, int most, IntFunction<byte[]> arrays) {
    long at = find(slot.life(), hash, key);
    if (at < 0) {
      return null;
    }
    ByteBuffer chunk = chunk(at);
    int offset = offset(at);
    if (slot.isDeletedSince(key, chunk.getInt(offset + STAMP_AT))) {
      remove(at, hash);
      return null;
    }
    int length = chunk.getInt(offset + LENGTH_AT);
    if (length >= 0 && most > Layout.HEAD_BYTES) {
      if ((length & CUT) != 0) {
        return null;
      }
      chunk.putInt(offset + LENGTH_AT, length | READ);
    }
    if (use(chunk, offset)) {
      hits++;
    }
    if (length == NO_VALUE) {
      return RowCache.ABSENT;
    }
    int wanted = Math.min(length & LENGTH_MASK, most);
    byte[] value = arrays.apply(wanted);
    chunk.get(offset + HEADER_BYTES + key.length, value, 0, wanted);
    return value;
  }

  /** RocksDB had to answer. Not each look-up that finds nothing: a filter may know, or the same command looks again. */
  void missed() {
    misses++;
  }

  /** Within {@link ReclamationGuard}: the entry of the index that a look-up begins with. */
  long firstEntry(int hash) {
    return index.firstEntry(hash);
  }

  /**
   * Within {@link ReclamationGuard}: the address in memory of an entry that has the hash, or had it a moment ago; 0: it is just being made, or gone;
   * {@link RowCache#NOWHERE}: there is none, or a look-up would not get the lock.
   */
  long where(int hash) {
    long at = index.likelyAddress(hash);
    return at == RowCacheIndex.NONE || isStuck ? RowCache.NOWHERE : chunks.memoryAddress(at);
  }

  /**
   * Within {@link ReclamationGuard}: reads something of each cache line but the first one, if the entry is short. Whatever lies there is read
   * and not believed.
   *
   * @param address as {@link #where} said it
   * @return {@link RowCache#NOWHERE}: there is only the beginning of what is asked for
   */
  static long touchRest(long address, boolean whole) {
    int length = RawMemory.getInt(address + LENGTH_AT);
    if (whole && length >= 0 && (length & CUT) != 0) {
      return RowCache.NOWHERE;
    }
    long last = address + Math.clamp(size(RawMemory.getInt(address)), HEADER_BYTES, RawMemory.PREFETCH_BYTES)
        - 1;
    long sum = RawMemory.getByte(last);
    for (long line = address + RawMemory.CACHE_LINE_BYTES; line < last; line += RawMemory.CACHE_LINE_BYTES) {
      sum += RawMemory.getByte(line);
    }
    return sum;
  }

  /**
   * @param value null: RocksDB does not have it
   * @param read somebody has asked for the value, and not only written it
   * @param isAhead of the command that asks for it
   */
  void put(SlotRowCache.Moment moment, int hash, byte[] key, byte @Nullable [] value,
      boolean read, boolean isAhead) {
    if (index.isFull() && index.capacity() < mostPlaces(boundBytes)) {
      share((int) Math.min(2L * index.capacity(), mostPlaces(boundBytes)), index.count());
    }
    long at = find(moment.life(), hash, key);
    int whole = value == null ? NO_VALUE : Math.min(LENGTH_MASK, value.length) | (read ? READ : 0);
    boolean cut = !read && (at < 0 ? !hasRoom(sizeOf(key, whole)) : isCut(at))
        && !shares.isProtected(moment.life());
    int length = cut && whole > Layout.HEAD_BYTES ? Layout.HEAD_BYTES | CUT : whole;
    int size = sizeOf(key, length);
    boolean proven = false;
    if (at >= 0) {
      if (size <= sizeAt(at)) {
        use(chunk(at), offset(at));
        writeValue(at, moment, key, value, length);
        return;
      }
      proven = main.has(at);
      remove(at, hash);
    }
    if (key.length <= MOST_KEY_BYTES && size <= maxEntryBytes) {
      RowCacheRing ring = proven || ghosts.remove(hash, index.count()) || small.isNew() && hasRoom(size)
          ? main
          : small;
      writeValue(
          add(ring, moment.life(), hash, key, size >> 3 << 16 | key.length << 2 | (isAhead ? AHEAD : 0)),
          moment,
          key, value, length);
    }
  }

  private boolean hasRoom(int size) {
    return !index.isFull() && main.fits(size);
  }

  private boolean isCut(long at) {
    int length = chunk(at).getInt(offset(at) + LENGTH_AT);
    return length >= 0 && (length & CUT) != 0;
  }

  void remove(SlotRowCache.Moment moment, int hash, byte[] key) {
    long at = find(moment.life(), hash, key);
    if (at >= 0) {
      remove(at, hash);
    }
  }

  /** Returns where the entry is, which still needs its value. */
  private long add(RowCacheRing ring, long life, int hash, byte[] key, int shape) {
    int size = size(shape);
    int rounds = MOST_ROUNDS;
    while (index.isFull()) {
      rounds -= shiftAny(rounds > 0);
    }
    makeRoom(ring, size);
    long at = ring.add(size);
    ByteBuffer chunk = chunk(at);
    int offset = offset(at);
    chunk.putInt(offset, shape);
    chunk.putInt(offset + HASH_AT, hash);
    chunk.putLong(offset + LIFE_AT, life);
    chunk.put(offset + HEADER_BYTES, key);
    index.add(hash, at);
    shares.add(life, size);
    return at;
  }

  /** Behind the key, which is there. */
  private void writeValue(long at, SlotRowCache.Moment moment, byte[] key, byte @Nullable [] value,
      int length) {
    ByteBuffer chunk = chunk(at);
    int offset = offset(at);
    chunk.putInt(offset + STAMP_AT, moment.stamp());
    chunk.putInt(offset + LENGTH_AT, length);
    if (value != null) {
      chunk.put(offset + HEADER_BYTES + key.length, value, 0,
          length & LENGTH_MASK);
    }
  }

  private static int sizeOf(byte[] key, int length) {
    return aligned((long) HEADER_BYTES + key.length + (length < 0 ? 0 : length & LENGTH_MASK));
  }

  private static int aligned(long size) {
    return (int) Math.min(Integer.MAX_VALUE, size + 7 & -8);
  }

  private long find(long life, int hash, byte[] key) {
    if (maxEntryBytes == 0) {
      return -1;
    }
    for (int place = index.first(hash); !index.isFree(place); place = index.next(place)) {
      if (index.hasHash(place, hash) && isOf(index.address(place), life, key)) {
        return index.address(place);
      }
    }
    return -1;
  }

  private boolean isOf(long at, long life, byte[] key) {
    ByteBuffer chunk = chunk(at);
    int offset = offset(at);
    if (chunk.getLong(offset + LIFE_AT) != life
        || keyLength(chunk.getInt(offset)) != key.length) {
      return false;
    }
    int from = offset + HEADER_BYTES;
    int i = 0;
    for (; i + Long.BYTES <= key.length; i += Long.BYTES) {
      if (chunk.getLong(from + i) != (long) LONGS.get(key, i)) {
        return false;
      }
    }
    for (; i < key.length; i++) {
      if (chunk.get(from + i) != key[i]) {
        return false;
      }
    }
    return true;
  }

  /** False: this is the use that it was read from RocksDB for. */
  private static boolean use(ByteBuffer chunk, int offset) {
    int shape = chunk.getInt(offset);
    if ((shape & AHEAD) != 0) {
      chunk.putInt(offset, shape & ~AHEAD);
      return false;
    }
    if ((shape & MOST_USED) < MOST_USED) {
      chunk.putInt(offset, shape + 1);
    }
    return true;
  }

  private void remove(long at, int hash) {
    index.remove(hash, at);
    int size = sizeAt(at);
    shares.remove(lifeAt(at), size);
    chunk(at).putInt(offset(at), DEAD | size);
  }

  private void evict(long at, int hash) {
    remove(at, hash);
    evictions++;
  }

  private void makeRoom(RowCacheRing ring, int size) {
    int rounds = MOST_ROUNDS;
    while (!ring.fits(size)) {
      if (ring == small) {
        shiftSmall();
      } else {
        rounds -= shiftMain(rounds > 0);
      }
    }
  }

  /** For room in the index. See {@link #shiftMain}. */
  private int shiftAny(boolean mayGoRound) {
    if (small.isEmpty()) {
      return shiftMain(mayGoRound);
    }
    shiftSmall();
    return 0;
  }

  /** The oldest of the small ring leaves it. */
  private void shiftSmall() {
    long at = small.oldest();
    int shape = shapeAt(at);
    int size = size(shape);
    if (shape >= 0) {
      int hash = chunk(at).getInt(offset(at) + HASH_AT);
      if ((shape & MOST_USED) > 0 || hasRoom(size) || shares.keep(lifeAt(at), size)) {
        makeRoom(main, size);
        move(at, hash, shape & ~MOST_USED);
      } else {
        evict(at, hash);
        ghosts.add(hash, index.count());
      }
    }
    small.dropOldest(size);
  }

  /**
   * The oldest of the main ring leaves it, or goes another round if it may and was used.
   *
   * @return how many went another round
   */
  private int shiftMain(boolean mayGoRound) {
    long at = main.oldest();
    int shape = shapeAt(at);
    int size = size(shape);
    main.dropOldest(size);
    if (shape < 0) {
      return 0;
    }
    int hash = chunk(at).getInt(offset(at) + HASH_AT);
    if (main.fits(size) && shares.keep(lifeAt(at), size)) {
      move(at, hash, shape);
      return 0;
    }
    if (!mayGoRound || (shape & MOST_USED) == 0 || !main.fits(size)) {
      evict(at, hash);
      return 0;
    }
    move(at, hash, (isRead(at) ? shape : cut(at, shape)) - 1);
    return 1;
  }

  /** Whether it was since this was last asked. */
  private boolean isRead(long at) {
    ByteBuffer chunk = chunk(at);
    int length = chunk.getInt(offset(at) + LENGTH_AT);
    boolean read = length >= 0 && (length & READ) != 0;
    if (read) {
      chunk.putInt(offset(at) + LENGTH_AT, length & ~READ);
    }
    return read;
  }

  /** Leaves the beginning of the value, if it is longer. Returns the shape that the entry has then. */
  private int cut(long at, int shape) {
    ByteBuffer chunk = chunk(at);
    int length = chunk.getInt(offset(at) + LENGTH_AT);
    if (length <= Layout.HEAD_BYTES || (length & CUT) != 0) {
      return shape;
    }
    chunk.putInt(offset(at) + LENGTH_AT, Layout.HEAD_BYTES | CUT);
    int size = aligned(HEADER_BYTES + keyLength(shape) + Layout.HEAD_BYTES);
    shares.remove(lifeAt(at), size(shape) - size);
    return size >> 3 << 16 | shape & (1 << 16) - 1;
  }

  /** To the head of the main ring, where there is room. The bytes may overlap; a pad before them does not. */
  private void move(long from, int hash, int shape) {
    long to = main.add(size(shape));
    chunk(to).put(offset(to), chunk(from), offset(from), size(shape));
    chunk(to).putInt(offset(to), shape);
    index.move(hash, from, to);
  }

  private int shapeAt(long at) {
    return chunk(at).getInt(offset(at));
  }

  private long lifeAt(long at) {
    return chunk(at).getLong(offset(at) + LIFE_AT);
  }

  private int sizeAt(long at) {
    return size(shapeAt(at));
  }

  private static int size(int shape) {
    return shape < 0 ? shape & ~DEAD : (shape & ~AHEAD) >>> 16 << 3;
  }

  private static int keyLength(int shape) {
    return shape >>> 2 & MOST_KEY_BYTES;
  }

  private int offset(long at) {
    return chunks.offset(at);
  }

  private ByteBuffer chunk(long at) {
    return chunks.buffer(at);
  }

  RowCacheStats stats() {
    if (!lock()) {
      return new RowCacheStats(hits, misses, 0, evictions, 0, 0);
    }
    try {
      return new RowCacheStats(hits, misses, index.count(), evictions, shares.totalBytes(),
          chunks.reservedBytes() + index.bytes() + ghosts.bytes());
    } finally {
      unlock();
    }
  }

  /** It has nothing any more, and takes nothing. */
  @Override
  public void close() {
    if (lock()) {
      try {
        closed = true;
        index.close();
        chunks.close();
        ghosts.close();
      } finally {
        unlock();
      }
    }
  }
}
