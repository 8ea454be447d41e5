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
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.util.List;

/** Reads the index pages and chunks of one layer through the memory caches. One thread. */
final class LayerReader {
  /** From about this size, a layer's index has pages below its root, whatever the size of its values. */
  private static final long LARGE_RAW_BYTES = 32 << 20;

  private final BlockStore blocks;
  private final BlockReader reader;
  private final Layer layer;
  private final Access indexAccess;

  LayerReader(BlockStore blocks, Layer layer, Access indexAccess) {
    this.blocks = blocks;
    this.reader = blocks.newReader();
    this.layer = layer;
    this.indexAccess = indexAccess;
  }

  IndexNode root() throws StorageException {
    return layer.hasUnlayered() ? IndexNode.rootOf(layer.getUnlayered()) : page(layer.getRoot(), rootRange());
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
    IndexNode cached = indexAccess == Access.VERIFY ? null : blocks.indexPages().find(block, IndexNode.class);
    if (cached != null) {
      return cached;
    }
    return indexAccess.fillsCache()
        ? blocks.indexPages().load(block, IndexNode.class, () -> readPage(block, range))
        : readPage(block, range);
  }

  private IndexNode readPage(BlockRef block, BlockReader.Range range) throws StorageException {
    return IndexNode.of(message(Block.INDEX, block, range, IndexPage.parser()));
  }

  /** Whether the index pages above a key are in memory. A hint: it ignores that bounds may be cut. */
  boolean hasCachedPath(SlotKey key) {
    IndexNode node = blocks.indexPages().find(layer.getRoot(), IndexNode.class);
    while (node != null && !node.isLeaf()) {
      int low = 0;
      for (int high = node.entries().size(); low < high;) {
        int middle = (low + high) >>> 1;
        if (key.isAfter(node.entries().get(middle).last())) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      if (low == node.entries().size()) {
        return true;
      }
      node = blocks.indexPages().find(node.entries().get(low).block(), IndexNode.class);
    }
    return node != null;
  }

  /** Reads a chunk whose bound in the index is too short to steer a search. */
  Chunk chunkForSearch(IndexEntry entry) throws StorageException {
    return chunk(entry, BlockReader.Range.of(entry.block()), indexAccess);
  }

  /** The caller closes the chunk. */
  Chunk chunk(IndexEntry entry, BlockReader.Range range, Access access) throws StorageException {
    Chunk cached = access.fillsCache() ? blocks.chunks().find(entry.block(), Chunk.class) : null;
    if (cached != null) {
      blocks.countHit();
      return cached;
    }
    return access.isHot() && entry.rawBytes() <= Chunk.MAX_HEAP_BYTES
        ? blocks.chunks().load(entry.block(), Chunk.class, () -> readChunk(entry, range, access))
        : readChunk(entry, range, access);
  }

  private Chunk readChunk(IndexEntry entry, BlockReader.Range range, Access access) throws StorageException {
    Spool raw = blocks.newSpool();
    try {
      raw.expect(entry.rawBytes());
      reader.read(Block.CHUNK, entry.block(), range, access, raw);
      return Chunk.decode(entry, raw);
    } catch (StorageException | RuntimeException e) {
      raw.close();
      throw e;
    }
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
