package io.pika.node.store.format;

import io.pika.node.log.RecordView;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.Entry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of the store's keys and values. What is here is on disks: it never changes, it is added to.
 *
 * <pre>
 * key in RocksDB: | table u32 | slot u16 | slot-relative key |
 * slot-relative:  | 0x00 |                             slot header
 *                 | 0x01 | key |                       metadata, and the value of a string or small collection: see Entry, PackedEntry
 *                 | 0x02 | collection u64 | name |   element of a collection: see CollectionHead
 *                 | 0x03 |                             there are keys that are not the slot's: see Strays
 *                 | 0x04 | kind u8 | name |            state of the compute nodes of a serverless table: see InternalKeys
 *                 | 0x05...0x7e |                      for later
 *                 | 0x7f | listedAtMs u64 | key |      expiry index: see ExpiryField, Cleanups
 * slot header:    | version u8 | epoch u64 | index u64 | keys u64 | digest u64 | history | copied |
 * copied:         nothing, or | whole u8 | log position u64 | index u64 |, see Copied
 * the store's own: table 0xFFFFFFFF, slot 0: | 'a' | -> log position u64; | 'd' | table u32 | -> log position u64;
 *                  | 'n' | -> the greatest log position that a drop or a copy names, u64
 * </pre>
 */
public final class Layout {
  public static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.BIG_ENDIAN);

  static final byte HEADER = 0x00;
  public static final byte META = 0x01;
  public static final byte ELEMENT = 0x02;
  public static final byte STRAYS = 0x03;
  public static final byte INTERNAL = RecordView.INTERNAL_KEY_PREFIX;
  public static final byte EXPIRY = 0x7f;
  static final int PREFIX_BYTES = 6;

  public static final byte[] HEADER_KEY = {HEADER};
  public static final byte[] STRAYS_KEY = {STRAYS};
  /** All keys of a slot but its header lie from here, */
  public static final byte[] DATA_FROM = {META};
  /** to here, exclusive. */
  public static final byte[] DATA_TO = {(byte) 0x80};
  public static final byte[] META_FROM = {META};
  public static final byte[] META_TO = {META + 1};
  public static final byte[] INTERNAL_FROM = {INTERNAL};
  public static final byte[] INTERNAL_TO = {INTERNAL + 1};
  public static final byte[] EXPIRY_FROM = {EXPIRY};
  public static final byte[] EXPIRY_TO = {(byte) 0x80};
  public static final byte[] NO_VALUE = {};

  public static final int OWN_TABLE = 0xFFFFFFFF;
  public static final byte[] APPLIED = key(prefix(OWN_TABLE, 0), new byte[]{'a'});
  public static final byte[] DROPPED_FROM = key(prefix(OWN_TABLE, 0), new byte[]{'d'});
  public static final byte[] DROPPED_TO = key(prefix(OWN_TABLE, 0), new byte[]{'e'});
  public static final byte[] NAMED = key(prefix(OWN_TABLE, 0), new byte[]{'n'});

  /** Without digest and history, which then begin with it. */
  private static final byte FIRST_HEADER_VERSION = 1;
  /** Of a slot that was never copied from another node. */
  private static final byte HEADER_VERSION = 2;
  private static final byte COPIED_HEADER_VERSION = 3;
  private static final int COPIED_BYTES = 1 + 2 * 8;
  private static final int HEADER_BYTES = 1 + 4 * 8;
  public static final int ENTRY_HEADER_BYTES = 9;
  /** Of an entry: all that there is of a collection's, and of a string's when it goes. */
  public static final int HEAD_BYTES = ENTRY_HEADER_BYTES + 2 * Long.BYTES;
  /** The first byte of a collection's size, whose two highest bits are flags. */
  static final int FLAGS_AT = ENTRY_HEADER_BYTES + Long.BYTES;
  static final byte PACKED = 0x40;
  private static final int ELEMENT_HEADER_BYTES = 9;

  /**
   * @param keys count of keys in the slot after the record (epoch, index)
   * @param digest over all records up to there
   */
  public record SlotHeader(long epoch, long index, long keys, long digest, History history,
      FullSyncState copied) {
    public static final SlotHeader NONE = new SlotHeader(0, 0, 0, Digest.NONE, History.NONE,
        FullSyncState.NEVER);

    public static SlotHeader of(SlotSummary summary, FullSyncState copied) {
      return new SlotHeader(summary.newest().epoch(), summary.newest().index(), summary.keys(),
          summary.digest(),
          summary.history(), copied);
    }

    public SlotHeader with(FullSyncState other) {
      return new SlotHeader(epoch, index, keys, digest, history, other);
    }

    public SlotSummary summary() {
      return new SlotSummary(new Position(epoch, index), digest, history, keys);
    }

    /** Whether a record is already in what this header stands for. */
    public boolean covers(long recordEpoch, long recordIndex) {
      return recordEpoch < epoch || recordEpoch == epoch && recordIndex <= index;
    }
  }

  private Layout() {}

  public static byte[] prefix(int table, int slot) {
    return ByteBuffer.allocate(PREFIX_BYTES).putInt(table).putShort((short) slot).array();
  }

  public static byte[] key(byte[] prefix, byte[] relative) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + relative.length);
    System.arraycopy(relative, 0, key, prefix.length, relative.length);
    return key;
  }

  /** The least key that is greater than this one. */
  public static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** The slot-relative part of a key in RocksDB. */
  public static byte[] relative(byte[] key) {
    return Arrays.copyOfRange(key, PREFIX_BYTES, key.length);
  }

  public static int tableOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt();
  }

  public static int slotOf(byte[] key) {
    return Short.toUnsignedInt(ByteBuffer.wrap(key).getShort(4));
  }

  /** The first key that belongs to the table. */
  public static byte[] tableFrom(int table) {
    return ByteBuffer.allocate(4).putInt(table).array();
  }

  public static byte[] meta(byte[] userKey) {
    byte[] key = new byte[userKey.length + 1];
    key[0] = META;
    System.arraycopy(userKey, 0, key, 1, userKey.length);
    return key;
  }

  /** The user's key in a metadata key. */
  public static byte[] userKey(byte[] metaKey) {
    return Arrays.copyOfRange(metaKey, 1, metaKey.length);
  }

  public static byte[] expiry(long atMs, byte[] userKey) {
    return ByteBuffer.allocate(9 + userKey.length).put(EXPIRY).putLong(atMs).put(userKey).array();
  }

  public static long dueOf(byte[] expiryKey) {
    return ByteBuffer.wrap(expiryKey).getLong(1);
  }

  public static byte[] userKeyOfExpiry(byte[] expiryKey) {
    return Arrays.copyOfRange(expiryKey, 9, expiryKey.length);
  }

  /** Whether both are keys of users, or elements of one collection, or in the index of expiry. */
  public static boolean areOfOneRegion(byte[] one, byte[] other) {
    return one[0] == other[0] && (one[0] != ELEMENT || (long) LONG.get(one, 1) == (long) LONG.get(other, 1));
  }

  public static byte[] element(long collection, byte[] name) {
    byte[] key = new byte[ELEMENT_HEADER_BYTES + name.length];
    key[0] = ELEMENT;
    LONG.set(key, 1, collection);
    System.arraycopy(name, 0, key, ELEMENT_HEADER_BYTES, name.length);
    return key;
  }

  /** Whether a key is that of an element whose name is not empty. */
  public static boolean isNamedElement(byte[] key) {
    return key.length > ELEMENT_HEADER_BYTES && key[0] == ELEMENT;
  }

  /** The first byte of an element's name. */
  public static byte namePrefix(byte[] elementKey) {
    return elementKey[ELEMENT_HEADER_BYTES];
  }

  /** Whether a range of keys holds only elements of one collection. */
  public static boolean isWithinCollection(byte[] from, byte[] to) {
    return from.length >= ELEMENT_HEADER_BYTES && from[0] == ELEMENT
        && ORDER.compare(to, elementsTo(collectionOfElement(from))) <= 0;
  }

  public static long collectionOfElement(byte[] elementKey) {
    return (long) LONG.get(elementKey, 1);
  }

  /** The name in an element's key. */
  public static byte[] nameOf(byte[] elementKey) {
    return Arrays.copyOfRange(elementKey, ELEMENT_HEADER_BYTES, elementKey.length);
  }

  /** Behind all elements of a collection. */
  public static byte[] elementsTo(long collection) {
    return element(collection + 1, NO_VALUE);
  }

  /** Whether an encoded entry's value is in elements, under the number that {@link #collectionOf} reads. */
  public static boolean isCollection(byte[] entryBytes) {
    return entryBytes[0] != Entry.STRING && entryBytes[0] != Entry.JSON;
  }

  public static long collectionOf(byte[] entryBytes) {
    return (long) LONG.get(entryBytes, ENTRY_HEADER_BYTES);
  }

  /** Count of a collection's elements. */
  public static long sizeOf(byte[] entryBytes) {
    return (long) LONG.get(entryBytes, FLAGS_AT) & (Long.MAX_VALUE >>> 1);
  }

  /** Whether the entry contains its elements, see {@link PackedRows}. Its first {@link #HEAD_BYTES} are enough to tell. */
  public static boolean isPacked(byte[] entryBytes) {
    return isCollection(entryBytes) && (entryBytes[FLAGS_AT] & PACKED) != 0;
  }

  /** Whether the entry's elements are keys of their own. */
  public static boolean hasSeparateRows(byte[] entryBytes) {
    return isCollection(entryBytes) && !isPacked(entryBytes);
  }

  /** The entry that a packed collection would have with separate rows. */
  public static byte[] withoutRows(byte[] packed) {
    return withoutRows(packed, 0);
  }

  private static byte[] withoutRows(byte[] packed, int from) {
    int own = PackedEntry.ownLength(packed);
    byte[] head = Arrays.copyOfRange(packed, from, HEAD_BYTES + own);
    head[FLAGS_AT - from] ^= PACKED;
    System.arraycopy(packed, PackedEntry.OWN_AT, head, HEAD_BYTES - from, own);
    return head;
  }

  /** Bits that sort, unsigned, as the scores do. */
  public static long sortable(double score) {
    long bits = Double.doubleToRawLongBits(score == 0 ? 0 : score);
    return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
  }

  /** Whether the entry has a {@link Cleanup}. Its first {@link #HEAD_BYTES} are enough to tell. */
  public static boolean hasCleanup(byte[] entryBytes) {
    return isCollection(entryBytes) && entryBytes[FLAGS_AT] < 0;
  }

  public static @Nullable Cleanup cleanup(byte @Nullable [] entryBytes) {
    return entryBytes != null && hasCleanup(entryBytes) ? entry(entryBytes).head().cleanup() : null;
  }

  /** When the key or the last field of its hash expires, whichever is first; 0: never. */
  public static long goneAt(byte[] entryBytes) {
    long keyMs = expireAt(entryBytes);
    long fieldsMs = hasCleanup(entryBytes) ? entry(entryBytes).head().emptyAtMs() : 0;
    return fieldsMs != 0 && (keyMs == 0 || fieldsMs < keyMs) ? fieldsMs : keyMs;
  }

  public static byte[] dropped(int table) {
    return ByteBuffer.allocate(DROPPED_FROM.length + 4).put(DROPPED_FROM).putInt(table).array();
  }

  public static int droppedTable(byte[] key) {
    return ByteBuffer.wrap(key).getInt(DROPPED_FROM.length);
  }

  public static byte[] position(long position) {
    return ByteBuffer.allocate(8).putLong(position).array();
  }

  public static long position(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }

  public static byte[] encode(SlotHeader header) {
    boolean wasCopied = header.copied() != FullSyncState.NEVER;
    ByteBuffer out = ByteBuffer
        .allocate(HEADER_BYTES + header.history().bytes() + (wasCopied ? COPIED_BYTES : 0))
        .put(wasCopied ? COPIED_HEADER_VERSION : HEADER_VERSION)
        .putLong(header.epoch()).putLong(header.index()).putLong(header.keys()).putLong(header.digest());
    header.history().write(out);
    if (wasCopied) {
      FullSyncState copied = header.copied();
      out.put((byte) (copied.whole() ? 1 : 0)).putLong(copied.logPosition()).putLong(copied.index());
    }
    return out.array();
  }

  public static SlotHeader header(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    byte version = in.get();
    if (version < FIRST_HEADER_VERSION || version > COPIED_HEADER_VERSION) {
      throw new IllegalStateException("slot header of unknown version " + version);
    }
    Position newest = new Position(in.getLong(), in.getLong());
    long keys = in.getLong();
    if (version == FIRST_HEADER_VERSION) {
      return new SlotHeader(newest.epoch(), newest.index(), keys, Digest.NONE, History.since(newest),
          FullSyncState.NEVER);
    }
    long digest = in.getLong();
    History history = History.read(in);
    FullSyncState copied = version == COPIED_HEADER_VERSION
        ? new FullSyncState(in.get() == 1, in.getLong(), in.getLong())
        : FullSyncState.NEVER;
    return new SlotHeader(newest.epoch(), newest.index(), keys, digest, history, copied);
  }

  public static byte[] encode(Entry entry) {
    return encode(entry.type(), entry.expireAtMs(), entry.value(), 0, entry.value().length);
  }

  /** An entry whose value lies in a range of an array. */
  public static byte[] encode(byte type, long expireAtMs, byte[] value, int from, int to) {
    byte[] bytes = new byte[ENTRY_HEADER_BYTES + to - from];
    bytes[0] = type;
    LONG.set(bytes, 1, expireAtMs);
    System.arraycopy(value, from, bytes, ENTRY_HEADER_BYTES, to - from);
    return bytes;
  }

  /** Decodes an entry. The result does not show whether a collection is packed. */
  public static Entry entry(byte[] bytes) {
    return new Entry(bytes[0], expireAt(bytes),
        isPacked(bytes)
            ? withoutRows(bytes, ENTRY_HEADER_BYTES)
            : Arrays.copyOfRange(bytes, ENTRY_HEADER_BYTES, bytes.length));
  }

  /** The expiry instant in an encoded entry, without decoding the rest. */
  public static long expireAt(byte[] entryBytes) {
    return ExpiryField.expireAtMs(expiryField(entryBytes, 0));
  }

  /** See {@link ExpiryField}. @param from where the entry begins; null: there is none */
  public static long expiryField(byte @Nullable [] bytes, int from) {
    return bytes == null ? ExpiryField.NEVER : (long) LONG.get(bytes, from + 1);
  }

  public static void setExpiryField(byte[] bytes, int from, long field) {
    LONG.set(bytes, from + 1, field);
  }

  /** @param from where the entry begins */
  public static boolean isLiveString(byte[] bytes, int from, long nowMs) {
    long at = ExpiryField.expireAtMs(expiryField(bytes, from));
    return bytes[from] == Entry.STRING && (at == 0 || at > nowMs);
  }

  public static boolean expired(byte[] entryBytes, long nowMs) {
    long at = goneAt(entryBytes);
    return at != 0 && at <= nowMs;
  }

  public static byte[] withExpiry(byte[] entryBytes, long atMs) {
    byte[] changed = entryBytes.clone();
    setExpiryField(changed, 0, atMs);
    return changed;
  }
}
