package io.pika.node.storage.image;

import static io.pika.node.storage.codec.MessageBytes.ABSENT;
import static io.pika.node.storage.codec.MessageBytes.bytesTag;
import static io.pika.node.storage.codec.MessageBytes.fixed32Tag;
import static io.pika.node.storage.codec.MessageBytes.varintTag;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.RangeDeletes;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.MemoryCache;
import io.pika.node.storage.codec.MessageBytes;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An index page in memory: the bytes of its message, and a few positions in them. The entries of a leaf are chunks. A search and a check of
 * a filter allocate nothing; an {@link IndexEntry} is built whenever one is asked for. Thread-safe.
 */
final class IndexNode implements MemoryCache.Value {
  /** The tags of each message's fields in storage.proto, from number 1. */
  private static final int[] CHUNK_TAGS = {bytesTag(1), varintTag(2), bytesTag(3), bytesTag(4), varintTag(5),
      bytesTag(6), varintTag(7), bytesTag(8), bytesTag(9)};
  private static final int[] PAGE_TAGS = {bytesTag(1), varintTag(2), bytesTag(3), varintTag(4), bytesTag(5),
      varintTag(6)};
  private static final int[] BLOCK_TAGS = {bytesTag(1), varintTag(2), varintTag(3), fixed32Tag(4),
      varintTag(5), varintTag(6)};
  private static final int[] RANGE_TAGS = {bytesTag(1), bytesTag(2), varintTag(3), varintTag(4)};
  private static final int MAX_FIELDS = CHUNK_TAGS.length + 1;

  /** The columns of {@link #positions}. A filter's position is inverted if its chunk has range deletes. */
  private static final int ENTRY = 0;
  private static final int FILTER = 1;
  private static final int OBJECT_NAME = 2;
  private static final int COLUMNS = 3;

  /** This object, and the headers and padding of its arrays. */
  private static final int OBJECT_BYTES = 96;
  private static final byte[] EMPTY = new byte[0];
  private static final MemoryCache.@Nullable Handle[] NO_CHILDREN = new MemoryCache.Handle[0];

  private final byte[] bytes;
  private final int[] positions;
  private final boolean isLeaf;
  /** Where the lower pages were last found in the cache. Hints, so races are harmless. */
  private final MemoryCache.@Nullable Handle[] children;
  private final Fences fences;
  /** The positions of the two lists for reading ahead. */
  private final int chunksBefore;
  private final int chunksAfter;

  private IndexNode(byte[] bytes) throws InvalidProtocolBufferException {
    int chunks = count(bytes, IndexPage.CHUNKS_FIELD_NUMBER);
    int pages = count(bytes, IndexPage.PAGES_FIELD_NUMBER);
    if (chunks > 0 && pages > 0) {
      throw new InvalidProtocolBufferException("both chunks and pages");
    }
    this.bytes = bytes;
    isLeaf = pages == 0;
    positions = new int[(chunks + pages) * COLUMNS];
    children = isLeaf ? NO_CHILDREN : new MemoryCache.Handle[pages];
    chunksBefore = locateList(bytes, IndexPage.CHUNKS_BEFORE_FIELD_NUMBER);
    chunksAfter = locateList(bytes, IndexPage.CHUNKS_AFTER_FIELD_NUMBER);
    locateEntries();
    fences = new Fences(this);
  }

  /** Takes over the raw content of an object's block. */
  static IndexNode parse(byte[] raw, String object) throws StorageException {
    try {
      return new IndexNode(raw);
    } catch (InvalidProtocolBufferException e) {
      throw Block.damaged(object, "invalid index");
    }
  }

  static IndexNode of(IndexPage page) {
    try {
      return new IndexNode(page.toByteArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("invalid index page", e);
    }
  }

  /** Version 1 has neither the ends nor the sizes of its pages: each is taken to reach the next, and to have an equal share. */
  static IndexNode rootOf(Image unlayered) {
    IndexPage.Builder root = IndexPage.newBuilder();
    int count = unlayered.getIndexCount();
    for (int i = 0; i < count; i++) {
      IndexPageRef next = i + 1 < count
          ? unlayered.getIndex(i + 1)
          : IndexPageRef.newBuilder().setSlot(SlotKey.MAX.slot()).build();
      root.addPages(
          unlayered.getIndex(i).toBuilder().setLastSlot(next.getSlot()).setLastKey(next.getFirstKey())
              .setRawBytes(unlayered.getRawBytes() / count));
    }
    return of(root.build());
  }

  private static int count(byte[] bytes, int field) throws InvalidProtocolBufferException {
    int count = 0;
    for (int at = 0; at < bytes.length;) {
      int end = MessageBytes.next(bytes, at, bytes.length);
      count += MessageBytes.tag(bytes, at) == bytesTag(field) ? 1 : 0;
      at = end;
    }
    return count;
  }

  /** The position of a packed list of fixed32. */
  private static int locateList(byte[] bytes, int field) throws InvalidProtocolBufferException {
    int list = ABSENT;
    for (int at = 0; at < bytes.length; at = MessageBytes.next(bytes, at, bytes.length)) {
      list = MessageBytes.tag(bytes, at) == bytesTag(field) ? MessageBytes.value(bytes, at) : list;
    }
    if (MessageBytes.length(bytes, list) % Integer.BYTES != 0) {
      throw new InvalidProtocolBufferException("truncated list");
    }
    return list;
  }

  /** Checks every message that is read later. */
  private void locateEntries() throws InvalidProtocolBufferException {
    int tag = bytesTag(isLeaf ? IndexPage.CHUNKS_FIELD_NUMBER : IndexPage.PAGES_FIELD_NUMBER);
    int[] fields = new int[MAX_FIELDS];
    int[] inner = new int[MAX_FIELDS];
    int name = ABSENT;
    for (int at = 0, row = 0; at < bytes.length; at = MessageBytes.next(bytes, at, bytes.length)) {
      if (MessageBytes.tag(bytes, at) != tag) {
        continue;
      }
      int entry = MessageBytes.value(bytes, at);
      MessageBytes.locate(bytes, entry, isLeaf ? CHUNK_TAGS : PAGE_TAGS, fields);
      MessageBytes.locate(bytes, fields[ChunkRef.BLOCK_FIELD_NUMBER], BLOCK_TAGS, inner);
      if (MessageBytes.length(bytes, inner[BlockRef.OBJECT_FIELD_NUMBER]) > 0) {
        name = inner[BlockRef.OBJECT_FIELD_NUMBER];
      } else if (name == ABSENT) {
        throw new InvalidProtocolBufferException("no object name");
      }
      positions[row + ENTRY] = entry;
      positions[row + OBJECT_NAME] = name;
      if (isLeaf) {
        int ranges = fields[ChunkRef.RANGE_DELETES_FIELD_NUMBER];
        int filter = fields[ChunkRef.FILTER_FIELD_NUMBER];
        MessageBytes.locate(bytes, ranges, RANGE_TAGS, inner);
        positions[row + FILTER] = ranges == ABSENT ? filter : ~filter;
      }
      row += COLUMNS;
    }
  }

  boolean isLeaf() { return isLeaf; }

  int size() {
    return positions.length / COLUMNS;
  }

  Fences fences() {
    return fences;
  }

  /** A view that builds an entry at each access. */
  List<IndexEntry> entries() {
    return new AbstractList<>() {
      @Override
      public IndexEntry get(int index) {
        return entry(Objects.checkIndex(index, size()));
      }

      @Override
      public int size() {
        return IndexNode.this.size();
      }
    };
  }

  IndexEntry get(int steps, Scan scan) {
    return entry(scan.index(steps, size()));
  }

  private IndexEntry entry(int index) {
    int[] at = locate(positions[index * COLUMNS + ENTRY], isLeaf ? CHUNK_TAGS : PAGE_TAGS);
    int slot = (int) number(at[ChunkRef.SLOT_FIELD_NUMBER]);
    byte[] firstKey = copy(at[ChunkRef.FIRST_KEY_FIELD_NUMBER]);
    if (!isLeaf) {
      return new IndexEntry(block(index), slot, firstKey,
          (int) number(at[IndexPageRef.LAST_SLOT_FIELD_NUMBER]),
          copy(at[IndexPageRef.LAST_KEY_FIELD_NUMBER]), number(at[IndexPageRef.RAW_BYTES_FIELD_NUMBER]),
          EMPTY,
          false, null, EMPTY);
    }
    return new IndexEntry(block(index), slot, firstKey, slot, copy(at[ChunkRef.LAST_KEY_FIELD_NUMBER]),
        (int) number(at[ChunkRef.RAW_BYTES_FIELD_NUMBER]), copy(at[ChunkRef.FILTER_FIELD_NUMBER]),
        number(at[ChunkRef.HAS_TOMBSTONES_FIELD_NUMBER]) != 0,
        rangeDeletes(at[ChunkRef.RANGE_DELETES_FIELD_NUMBER]), copy(at[ChunkRef.SECTIONS_FIELD_NUMBER]));
  }

  BlockRef block(int index) {
    int[] at = locate(field(index, bytesTag(ChunkRef.BLOCK_FIELD_NUMBER)), BLOCK_TAGS);
    int name = positions[index * COLUMNS + OBJECT_NAME];
    return BlockRef.newBuilder()
        .setObject(new String(bytes, MessageBytes.start(bytes, name), MessageBytes.length(bytes, name),
            StandardCharsets.UTF_8))
        .setOffset(number(at[BlockRef.OFFSET_FIELD_NUMBER]))
        .setLength((int) number(at[BlockRef.LENGTH_FIELD_NUMBER]))
        .setChecksum(MessageBytes.fixed32(bytes, at[BlockRef.CHECKSUM_FIELD_NUMBER]))
        .setIndexBytesBefore((int) number(at[BlockRef.INDEX_BYTES_BEFORE_FIELD_NUMBER]))
        .setIndexBytesAfter((int) number(at[BlockRef.INDEX_BYTES_AFTER_FIELD_NUMBER])).build();
  }

  private @Nullable RangeDeletes rangeDeletes(int position) {
    if (position == ABSENT) {
      return null;
    }
    int[] at = locate(position, RANGE_TAGS);
    return RangeDeletes.newBuilder().setFrom(ByteString.copyFrom(copy(at[RangeDeletes.FROM_FIELD_NUMBER])))
        .setTo(ByteString.copyFrom(copy(at[RangeDeletes.TO_FIELD_NUMBER])))
        .setBefore(number(at[RangeDeletes.BEFORE_FIELD_NUMBER]) != 0)
        .setAfter(number(at[RangeDeletes.AFTER_FIELD_NUMBER]) != 0).build();
  }

  private int[] locate(int message, int[] tags) {
    int[] fields = new int[MAX_FIELDS];
    try {
      MessageBytes.locate(bytes, message, tags, fields);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the page has changed since it was checked", e);
    }
    return fields;
  }

  private int field(int index, int tag) {
    return MessageBytes.find(bytes, positions[index * COLUMNS + ENTRY], tag);
  }

  private long number(int position) {
    return MessageBytes.varint(bytes, position);
  }

  private byte[] copy(int position) {
    return MessageBytes.copy(bytes, position);
  }

  /** The bound of an entry's last key. It shares the page's bytes. */
  SlotKey last(int index) {
    int key = lastKey(index);
    return new SlotKey(lastSlot(index),
        ByteBuffer.wrap(bytes).slice(MessageBytes.start(bytes, key), MessageBytes.length(bytes, key)));
  }

  private int lastSlot(int index) {
    return (int) number(
        field(index, varintTag(isLeaf ? ChunkRef.SLOT_FIELD_NUMBER : IndexPageRef.LAST_SLOT_FIELD_NUMBER)));
  }

  private int lastKey(int index) {
    return field(index,
        bytesTag(isLeaf ? ChunkRef.LAST_KEY_FIELD_NUMBER : IndexPageRef.LAST_KEY_FIELD_NUMBER));
  }

  /** Whether the bound of an entry's last key is below a key. */
  boolean endsBefore(int index, SlotKey key) {
    return compare(key, lastSlot(index), lastKey(index)) > 0;
  }

  private int compare(SlotKey key, int slot, int bound) {
    if (key.slot() != slot) {
      return Integer.compare(key.slot(), slot);
    }
    int length = MessageBytes.length(bytes, bound);
    int order = Fences.compareStart(key.key(), bytes, MessageBytes.start(bytes, bound), length);
    return order != 0 ? order : key.key().limit() - length;
  }

  /** Whether a result of {@link Fences#countBefore} also holds for the whole keys behind the bounds. */
  boolean isExact(int countBefore, SlotKey key) {
    return Keys.isNeverAmbiguous(key.key()) || countBefore == 0 || key.isAfter(last(countBefore - 1));
  }

  /** Whether {@link IndexEntry#mayContain} or {@link IndexEntry#mayDelete} holds for a chunk of this leaf. */
  boolean mayAffect(int index, SlotKey from, SlotKey to, int hash) {
    int filter = positions[index * COLUMNS + FILTER];
    if (filter < 0) {
      return entry(index).mayAffect(from, to, hash);
    }
    return BloomFilter.mayContain(bytes, MessageBytes.start(bytes, filter),
        MessageBytes.length(bytes, filter),
        hash)
        && compare(to, (int) number(field(index, varintTag(ChunkRef.SLOT_FIELD_NUMBER))),
            field(index, bytesTag(ChunkRef.FIRST_KEY_FIELD_NUMBER))) >= 0;
  }

  /** A lower page, or null if it is not in the cache. Only the first hit needs the page's block and a hash of it. */
  @Nullable
  IndexNode cachedChild(int index, MemoryCache cache) {
    MemoryCache.Handle known = children[index];
    IndexNode child = known == null ? null : known.get(IndexNode.class);
    if (child != null) {
      return child;
    }
    MemoryCache.Handle found = cache.handle(block(index));
    children[index] = found;
    return found == null ? null : found.get(IndexNode.class);
  }

  /** An entry's block, and as many of the scan's next ones as are adjacent to it and fit a size, also those of the next leaves. */
  BlockReader.Range readAhead(int steps, Scan scan, long maxBytes) {
    BlockRef first = block(scan.index(steps, size()));
    long from = first.getOffset();
    long to = from + first.getLength();
    if (to - from >= maxBytes) {
      return new BlockReader.Range(from, to);
    }
    for (int i = steps + 1; i < size(); i++) {
      IndexEntry entry = get(i, scan);
      BlockRef next = entry.block();
      boolean adjacent = next.getOffset() == (scan.isForward() ? to : from - next.getLength());
      if (!adjacent || to - from + next.getLength() > maxBytes || !next.getObject().equals(first.getObject())
          || scan.endsBefore(scan.near(entry))) {
        return new BlockReader.Range(from, to);
      }
      from = Math.min(from, next.getOffset());
      to = Math.max(to, next.getOffset() + next.getLength());
    }
    long more = scan.endsBefore(scan.far(get(size() - 1, scan)))
        ? 0
        : longestWithin(scan.isForward() ? chunksAfter : chunksBefore, maxBytes - (to - from));
    return scan.isForward() ? new BlockReader.Range(from, to + more) : new BlockReader.Range(from - more, to);
  }

  private long longestWithin(int distances, long maxBytes) {
    long longest = 0;
    for (int at = 0; at < MessageBytes.length(bytes, distances); at += Integer.BYTES) {
      int distance = MessageBytes.fixed32(bytes, MessageBytes.start(bytes, distances) + at);
      longest = distance <= maxBytes ? Math.max(longest, distance) : longest;
    }
    return longest;
  }

  /** Includes the handles of evicted children, which stay reachable from here. */
  @Override
  public int heapBytes() {
    return OBJECT_BYTES + bytes.length + positions.length * Integer.BYTES + fences.heapBytes()
        + children.length * (Integer.BYTES + MemoryCache.Handle.BYTES);
  }
}
