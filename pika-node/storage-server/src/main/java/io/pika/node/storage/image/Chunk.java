package io.pika.node.storage.image;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.MemoryCache;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The decoded entries of a chunk. A small one is on the heap and may be shared. A large one is a mapped temporary file until it is closed.
 *
 * <pre>| deletedBefore 1 bit | deletedAfter 1 bit | keyLength 30 bits | key | delete 1 bit | none 1 bit | valueLength 30 bits | value |</pre>
 */
final class Chunk implements MemoryCache.Value, AutoCloseable {
  static final int TARGET_BYTES = 64 << 10;
  static final int MAX_HEAP_BYTES = 256 << 10;
  private static final int DELETED_BEFORE = 1 << 31;
  private static final int DELETED_AFTER = 1 << 30;
  private static final int DELETE = 1 << 31;
  private static final int NONE = 1 << 30;
  private static final int LENGTH = (1 << 30) - 1;

  private final int slot;
  private final ByteBuffer content;
  private final int[] offsets;
  private final @Nullable Spool file;

  private Chunk(IndexEntry indexed, ByteBuffer content, @Nullable Spool file) throws StorageException {
    this.slot = indexed.firstSlot();
    this.content = content;
    this.file = file;
    IntStream.Builder starts = IntStream.builder();
    long at = 0;
    for (; at < content.limit(); at = skipField(skipField(at))) {
      starts.add((int) at);
    }
    if (at == 0 || at != content.limit() || at != indexed.rawBytes()) {
      throw Block.damaged(indexed.block().getObject(),
          "invalid chunk at offset " + indexed.block().getOffset());
    }
    offsets = starts.build().toArray();
  }

  private long skipField(long at) {
    return at + Integer.BYTES
        + (at + Integer.BYTES > content.limit() ? 0 : content.getInt((int) at) & LENGTH);
  }

  /** Takes over the spool if it succeeds. */
  static Chunk decode(IndexEntry indexed, Spool raw) throws StorageException {
    if (raw.size() > MAX_HEAP_BYTES) {
      return new Chunk(indexed, raw.content(), raw);
    }
    try (raw) {
      return new Chunk(indexed, ByteBuffer.wrap(Keys.copy(raw.content())), null);
    }
  }

  static void encode(Entry entry, Spool out) {
    ByteBuffer key = entry.key().key();
    if (key.limit() > LENGTH || entry.value().limit() > LENGTH) {
      throw new IllegalArgumentException("a key or value must be smaller than 1 GB");
    }
    out.writeInt(key.limit() | (entry.deletedBefore() ? DELETED_BEFORE : 0)
        | (entry.deletedAfter() ? DELETED_AFTER : 0));
    out.write(key);
    int kind = switch (entry.kind()) {
      case PUT -> 0;
      case DELETE -> DELETE;
      case NONE -> NONE;
    };
    out.writeInt(entry.value().limit() | kind);
    out.write(entry.value());
  }

  int size() {
    return offsets.length;
  }

  SlotKey key(int index) {
    return new SlotKey(slot, field(offsets[index]));
  }

  Entry entry(int index) {
    int gaps = content.getInt(offsets[index]);
    int valueAt = (int) skipField(offsets[index]);
    EntryKind kind = switch (content.getInt(valueAt) & ~LENGTH) {
      case 0 -> EntryKind.PUT;
      case DELETE -> EntryKind.DELETE;
      default -> EntryKind.NONE;
    };
    return new Entry(key(index), kind, field(valueAt), (gaps & DELETED_BEFORE) != 0,
        (gaps & DELETED_AFTER) != 0);
  }

  /** The entry that has the byte at an offset. */
  Entry entryAtByte(int offset) {
    int found = Arrays.binarySearch(offsets, offset);
    return entry(found >= 0 ? found : -found - 2);
  }

  /** The number of entries that a scan passes before it reaches a key. */
  int stepsTo(SlotKey target, Scan scan) {
    int low = 0;
    for (int high = size(); low < high;) {
      int middle = (low + high) >>> 1;
      if (scan.compare(key(scan.index(middle, size())), target) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private ByteBuffer field(int at) {
    return content.slice(at + Integer.BYTES, content.getInt(at) & LENGTH);
  }

  @Override
  public int heapBytes() {
    return content.limit() + offsets.length * Integer.BYTES;
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
