package io.pika.node.storage.entry;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.MemoryCache;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The decoded entries of one block: a whole chunk up to version 3, and a key block from version 4. Immutable.
 *
 * <pre>
 * entry:      | deletedBefore 1 bit | deletedAfter 1 bit | keyLength 30 bits | key | delete 1 bit | none 1 bit | valueLength 30 bits | value |
 * key block:  | count u16 | count value blocks | entries |
 * value block:| offset in the chunk u32 | length u32 | checksum u32 |
 * </pre>
 *
 * In a key block, a value above 256 bytes is replaced by {@code | its first 128 bytes | value block u16 | offset of the rest u16 |}.
 */
public final class Section implements MemoryCache.Value {
  /** Covers what an overwrite, a delete and a scan of keys need of a value. */
  public static final int HEAD_BYTES = 128;
  public static final int MAX_INLINE_BYTES = 256;
  public static final int VALUE_BLOCK_BYTES = 3 * Integer.BYTES;

  private static final int DELETED_BEFORE = 1 << 31;
  private static final int DELETED_AFTER = 1 << 30;
  private static final int DELETE = 1 << 31;
  private static final int NONE = 1 << 30;
  private static final int LENGTH = (1 << 30) - 1;

  private final int slot;
  private final ByteBuffer content;
  private final int maxInlineBytes;
  private final int[] offsets;

  /** Where the rest of a long value is. */
  public record Rest(int block, int offset) {}

  private Section(int slot, BlockRef block, ByteBuffer content, int start, int maxInlineBytes)
      throws StorageException {
    this.slot = slot;
    this.content = content;
    this.maxInlineBytes = maxInlineBytes;
    int[] starts = new int[32];
    int count = 0;
    long at = start;
    for (; at < content.limit(); at = end(at)) {
      starts = count < starts.length ? starts : Arrays.copyOf(starts, 4 * count);
      starts[count++] = (int) at;
    }
    if (count == 0 || at != content.limit()) {
      throw invalid(block);
    }
    offsets = Arrays.copyOf(starts, count);
  }

  public static Section ofChunk(int slot, BlockRef block, long rawBytes, ByteBuffer content)
      throws StorageException {
    if (content.limit() != rawBytes) {
      throw invalid(block);
    }
    return new Section(slot, block, content, 0, Integer.MAX_VALUE);
  }

  public static Section ofKeyBlock(int slot, BlockRef block, ByteBuffer content) throws StorageException {
    if (content.limit() < Character.BYTES) {
      throw invalid(block);
    }
    return new Section(slot, block, content, Character.BYTES + content.getChar(0) * VALUE_BLOCK_BYTES,
        MAX_INLINE_BYTES);
  }

  public static StorageException invalid(BlockRef block) {
    return Block.damaged(block.getObject(), "invalid chunk at offset " + block.getOffset());
  }

  private long end(long at) {
    long valueAt = at + Integer.BYTES + lengthAt(at);
    int length = lengthAt(valueAt);
    return valueAt + Integer.BYTES + (length > maxInlineBytes ? HEAD_BYTES + 2 * Character.BYTES : length);
  }

  private int lengthAt(long at) {
    return at + Integer.BYTES > content.limit() ? 0 : content.getInt((int) at) & LENGTH;
  }

  /** Writes an entry up to its value. */
  public static void encodeStart(Entry entry, Spool out) {
    ByteBuffer key = entry.key().key();
    if (key.limit() > LENGTH || entry.valueLength() > LENGTH || entry.isCut()) {
      throw new IllegalArgumentException("a key or value must be whole, and smaller than 1 GB");
    }
    out.writeInt(key.limit() | (entry.deletedBefore() ? DELETED_BEFORE : 0)
        | (entry.deletedAfter() ? DELETED_AFTER : 0));
    out.write(key);
    int kind = switch (entry.kind()) {
      case PUT -> 0;
      case DELETE -> DELETE;
      case NONE -> NONE;
    };
    out.writeInt(entry.valueLength() | kind);
  }

  public int size() {
    return offsets.length;
  }

  public SlotKey key(int index) {
    return new SlotKey(slot, content.slice(offsets[index] + Integer.BYTES, lengthAt(offsets[index])));
  }

  /** A long value of a key block is cut. */
  public Entry entry(int index) {
    int gaps = content.getInt(offsets[index]);
    int valueAt = valueAt(index);
    EntryKind kind = switch (content.getInt(valueAt) & ~LENGTH) {
      case 0 -> EntryKind.PUT;
      case DELETE -> EntryKind.DELETE;
      default -> EntryKind.NONE;
    };
    int length = lengthAt(valueAt);
    return new Entry(key(index), kind,
        content.slice(valueAt + Integer.BYTES, length > maxInlineBytes ? HEAD_BYTES : length), length,
        (gaps & DELETED_BEFORE) != 0, (gaps & DELETED_AFTER) != 0);
  }

  private int valueAt(int index) {
    return offsets[index] + Integer.BYTES + lengthAt(offsets[index]);
  }

  /** Of an entry that is cut. */
  public Rest rest(int index) {
    int at = valueAt(index) + Integer.BYTES + HEAD_BYTES;
    return new Rest(content.getChar(at), content.getChar(at + Character.BYTES));
  }

  public BlockRef valueBlock(int number, BlockRef chunk) throws StorageException {
    if (number >= content.getChar(0)) {
      throw invalid(chunk);
    }
    return Sections.blockAt(content, Character.BYTES + number * VALUE_BLOCK_BYTES, chunk);
  }

  /** The number of entries before a key, or up to and including it. */
  public int countBefore(SlotKey target, boolean inclusive) {
    int low = 0;
    for (int high = size(); low < high;) {
      int middle = (low + high) >>> 1;
      if (key(middle).compareTo(target) < (inclusive ? 1 : 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  @Override
  public int heapBytes() {
    return content.limit() + offsets.length * Integer.BYTES;
  }
}
