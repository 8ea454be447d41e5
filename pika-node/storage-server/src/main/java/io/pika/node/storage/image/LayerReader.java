package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.IndexPage;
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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the index pages and chunks of one layer through the memory caches. One thread. */
final class LayerReader {
  /** From about this size, a layer's index has pages below its root, whatever the size of its values. */
  private static final long LARGE_RAW_BYTES = 32 << 20;

  /** Called before an index page is read. */
  interface MissListener {
    void beforeRead() throws StorageException;
  }

  private final BlockStore blocks;
  private final MissListener listener;
  private final BlockReader reader;
  private final Layer layer;
  private final Access indexAccess;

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
    return layer.hasUnlayered() ? IndexNode.rootOf(layer.getUnlayered()) : page(layer.getRoot(), rootRange());
  }

  /** The key from which the layer counts; null if that is the start. What the index has before it may be deleted. */
  @Nullable
  SlotKey lowerBound() {
    return layer.hasFrom() ? Bounds.from(layer) : null;
  }

  boolean isLarge() { return layer.getRawBytes() >= LARGE_RAW_BYTES; }

  /** The last batch of index pages lies just before the root, so one GET loads both. */
  private BlockReader.Range rootRange() {
    BlockReader.Range root = BlockReader.Range.of(layer.getRoot());
    return isLarge() && indexAccess.fillsCache()
        ? new BlockReader.Range(Math.max(0, root.from() - IndexWriter.BATCH_BYTES), root.to())
        : root;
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
    return IndexNode.of(message(Block.INDEX, block, range, IndexPage.parser()));
  }

  /** The first chunk that is not entirely before a key, or null. A hot path: a lookup does this in every layer. */
  @Nullable
  IndexEntry chunkFrom(SlotKey key) throws StorageException {
    if (Keys.isNeverAmbiguous(key.key())) {
      IndexNode root = root();
      int at = root.fences().countBefore(key);
      if (at == root.entries().size()) {
        return null;
      }
      for (IndexNode node = root; at < node.entries().size(); at = node.fences().countBefore(key)) {
        if (node.isLeaf()) {
          return node.entries().get(at);
        }
        node = page(node.entries().get(at).block());
      }
    }
    return new IndexCursor(this, Scan.ALL).seek(key);
  }

  /** Whether the index pages above a key are in memory. A hint: it ignores that bounds may be cut. */
  boolean hasCachedPath(SlotKey key) {
    IndexNode node = blocks.indexPages().find(layer.getRoot(), IndexNode.class);
    while (node != null && !node.isLeaf()) {
      int low = node.fences().countBefore(key);

      if (low == node.entries().size()) {
        return true;
      }
      node = blocks.indexPages().find(node.entries().get(low).block(), IndexNode.class);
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
