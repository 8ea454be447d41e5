package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.PackList;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.tree.Bounds;
import io.pika.node.storage.tree.PackTree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the index pages and chunks of one layer through the memory caches. One thread. */
final class LayerReader {
  /** From about this size, a layer's index has pages below its root, whatever the size of its values. */
  private static final long LARGE_RAW_BYTES = 32 << 20;
  /** A reader that does not fill the caches holds its last download of index pages, and a merge has a reader for each layer. */
  private static final int MAX_UNCACHED_BYTES = 128 << 10;

  /** Called before an index page is read. */
  interface MissListener {
    void beforeRead() throws StorageException;
  }

  private final BlockStore blocks;
  private final MissListener listener;
  private final BlockReader reader;
  private final Layer layer;
  private final Access indexAccess;
  /** Made at the first miss. It is not the reader of chunks, whose downloads would displace the adjacent pages. */
  private @Nullable BlockReader pageReader;

  LayerReader(BlockStore blocks, Layer layer, Access indexAccess) {
    this(blocks, layer, indexAccess, () -> {});
  }

  LayerReader(BlockStore blocks, Layer layer, Access indexAccess, MissListener listener) {
    this.listener = listener;
    this.blocks = blocks;
    this.reader = blocks.newReader();
    this.layer = layer;
    this.indexAccess = indexAccess;
  }

  IndexNode root() throws StorageException {
    if (layer.hasUnlayered()) {
      return IndexNode.rootOf(layer.getUnlayered());
    }
    IndexNode cached = cachedPage(layer.getRoot());
    return cached != null ? cached : page(layer.getRoot(), rootRange());
  }

  /** The key below which the layer's packs and pages may have been deleted; null if it has them all. */
  @Nullable
  SlotKey lowerBound() {
    return layer.hasFrom() && PackTree.isPartitioned(layer) ? Bounds.from(layer) : null;
  }

  boolean isLarge() { return layer.getRawBytes() >= LARGE_RAW_BYTES; }

  /** The last batch of index pages lies just before the root, so one GET loads both. Before version 4, the root does not give its size. */
  private BlockReader.Range rootRange() {
    BlockReader.Range root = BlockReader.Range.of(layer.getRoot());
    return isLarge() && indexAccess.fillsCache() && layer.getRoot().getIndexBytesBefore() == 0
        ? new BlockReader.Range(Math.max(0, root.from() - IndexWriter.BATCH_BYTES), root.to())
        : root;
  }

  /** Like {@link #page} of the entry's block, but a cached page costs neither an allocation nor a hash. */
  IndexNode child(IndexNode parent, int index) throws StorageException {
    IndexNode cached = indexAccess == Access.VERIFY ? null : parent.cachedChild(index, blocks.indexPages());
    return cached != null ? cached : page(parent.block(index));
  }

  IndexNode page(BlockRef block) throws StorageException {
    return page(block, BlockReader.Range.of(block));
  }

  IndexNode page(BlockRef block, BlockReader.Range range) throws StorageException {
    IndexNode cached = cachedPage(block);
    if (cached == null) {
      listener.beforeRead();
      cached = cachedPage(block);
    }
    if (cached != null) {
      return cached;
    }
    if (!indexAccess.fillsCache()) {
      return readPage(block, range);
    }
    return blocks.mode() == ReadMode.BLOCKING
        ? blocks.indexPages().load(block, IndexNode.class, () -> readPage(block, range))
        : blocks.indexPages().add(block, readPage(block, range));
  }

  private @Nullable IndexNode cachedPage(BlockRef block) {
    return indexAccess == Access.VERIFY ? null : blocks.indexPages().find(block, IndexNode.class);
  }

  private IndexNode readPage(BlockRef block, BlockReader.Range range) throws StorageException {
    if (pageReader == null) {
      pageReader = blocks.newReader();
    }
    try (Spool raw = blocks.newSpool()) {
      pageReader.read(Block.INDEX, block, withAdjacentPages(block, range), indexAccess, raw);
      return IndexNode.parse(Keys.copy(raw.content()), block.getObject());
    }
  }

  /** This matters only for a download. A local read takes just the page. */
  private BlockReader.Range withAdjacentPages(BlockRef page, BlockReader.Range range) {
    long from = Math.min(range.from(), page.getOffset() - page.getIndexBytesBefore());
    long to = Math.max(range.to(), page.getOffset() + page.getLength() + page.getIndexBytesAfter());
    return from >= 0
        && to - from <= (indexAccess.fillsCache() ? BlockReader.MAX_GET_BYTES : MAX_UNCACHED_BYTES)
            ? new BlockReader.Range(from, to)
            : range;
  }

  /** The first chunk that is not entirely before a key, or null. */
  @Nullable
  IndexEntry chunkFrom(SlotKey key) throws StorageException {
    return new IndexCursor(this, Scan.ALL).seek(key);
  }

  /**
   * Whether the layer may have an entry with a hash, or a deleted gap, in [from, to], which is one key or part of one collection. One chunk
   * decides: a range that extends past it includes its last key. A hot path: a lookup does this in every layer.
   */
  boolean mayAffect(SlotKey from, SlotKey to, int hash) throws StorageException {
    IndexNode node = root();
    int at = node.fences().countBefore(from);
    if (at == node.size() && node.isExact(at, from)) {
      return false;
    }
    while (at < node.size() && node.isExact(at, from)) {
      if (node.isLeaf()) {
        return node.mayAffect(at, from, to, hash);
      }
      node = child(node, at);
      at = node.fences().countBefore(from);
    }
    IndexEntry chunk = chunkFrom(from);
    return chunk != null && chunk.mayAffect(from, to, hash);
  }

  /** Whether the index pages above a key are in memory. A hint: it ignores that bounds may be cut. */
  boolean hasCachedPath(SlotKey key) {
    IndexNode node = blocks.indexPages().find(layer.getRoot(), IndexNode.class);
    while (node != null && !node.isLeaf()) {
      int at = node.fences().countBefore(key);
      if (at == node.size()) {
        return true;
      }
      node = node.cachedChild(at, blocks.indexPages());
    }
    return node != null;
  }

  /** Reads a chunk whose bound in the index is too short to steer a search. */
  Chunk chunkForSearch(IndexEntry entry) {
    return chunk(entry, BlockReader.Range.of(entry.block()), indexAccess);
  }

  /** The caller closes the chunk. */
  Chunk chunk(IndexEntry entry, BlockReader.@Nullable Range range, Access access) {
    return new Chunk(blocks, reader, entry, range, access);
  }

  List<Pack> packs() throws StorageException {
    if (layer.hasUnlayered()) {
      return layer.getUnlayered().getPacksList();
    }
    BlockRef list = layer.getPackList();
    return message(Block.PACK_LIST, list, BlockReader.Range.of(list), PackList.parser()).getPacksList()
        .stream()
        .map(pack -> pack.getObject().equals(list.getObject())
            ? pack.toBuilder().setBytes(pack.getBytes() + list.getLength()).build()
            : pack)
        .toList();
  }

  private <T> T message(Block type, BlockRef block, BlockReader.Range range, Parser<T> parser)
      throws StorageException {
    try (Spool raw = blocks.newSpool()) {
      reader.read(type, block, range, indexAccess, raw);
      return type.parse(ByteString.copyFrom(raw.content()), block.getObject(), parser);
    }
  }
}
