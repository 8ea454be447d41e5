package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.tree.Bounds;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much of an image a full merge would keep, from a sample of its bytes. Sizes alone cannot tell inserts from overwrites,
 * and one small tombstone may hide most of a table. Most samples need only the index.
 */
final class LiveBytes implements AutoCloseable {
  private static final int MIN_SAMPLES = 128;

  private record Newer(Layer layer, IndexCursor index, LayerSource entries) {}

  private final Layer sampled;
  private final LayerReader layer;
  private final List<Newer> newer;
  private BlockRef loadedBlock = BlockRef.getDefaultInstance();
  private @Nullable Chunk loaded;

  private LiveBytes(BlockStore blocks, Layer layer, List<Layer> newer) {
    this.layer = new LayerReader(blocks, layer, Access.POINT);
    this.sampled = layer;
    this.newer = newer.stream().map(each -> {
      LayerReader reader = new LayerReader(blocks, each, Access.POINT);
      return new Newer(each, new IndexCursor(reader, Scan.ALL),
          new LayerSource(reader, Scan.ALL, Access.BULK, 0, 0));
    }).toList();
  }

  static long estimate(BlockStore blocks, List<Layer> layers) throws StorageException {
    long strideBytes = Math.max(1, Long.highestOneBit(Images.rawBytes(layers) / MIN_SAMPLES));
    long liveBytes = 0;
    for (int i = 0; i < layers.size(); i++) {
      Layer layer = layers.get(i);
      if (i == 0 && !layer.getHasTombstones() && !layer.hasFrom()) {
        liveBytes += layer.getRawBytes();
        continue;
      }
      // Successive folds sample the same bytes, so their index pages stay cached.
      SplittableRandom random = new SplittableRandom(layer.getRawBytes());
      try (LiveBytes sampler = new LiveBytes(blocks, layer, layers.subList(0, i))) {
        for (long at = 0; at < layer.getRawBytes(); at += strideBytes) {
          long weight = Math.min(strideBytes, layer.getRawBytes() - at);
          long offset = layer.getDroppedRawBytes() + at + random.nextLong(weight);
          liveBytes += sampler.isLive(sampler.layer.root(), offset) ? weight : 0;
        }
      }
    }
    return liveBytes;
  }

  private boolean isLive(IndexNode node, long offset) throws StorageException {
    long rest = offset;
    IndexEntry entry = node.entries().getFirst();
    for (int next = 1; next < node.size() && rest >= entry.rawBytes(); next++) {
      rest -= entry.rawBytes();
      entry = node.entries().get(next);
    }
    return node.isLeaf()
        ? isLive(entry, (int) Math.min(rest, entry.rawBytes()))
        : isLive(layer.page(entry.block()), rest);
  }

  private boolean isLive(IndexEntry chunk, int offset) throws StorageException {
    // The entry that filled a chunk is itself a sample weighted by size.
    if (chunk.rawBytes() >= Chunk.TARGET_BYTES && !chunk.hasTombstones()
        && !Keys.mayBeCut(chunk.last().key())) {
      return !isHidden(chunk.last());
    }
    if (loaded == null || !loadedBlock.equals(chunk.block())) {
      closeChunk();
      loaded = layer.chunk(chunk,
          chunk.rawBytes() > Chunk.MAX_HEAP_BYTES ? null : BlockReader.Range.of(chunk.block()), Access.BULK);
      loadedBlock = chunk.block();
    }
    Entry entry = loaded.entryAtByte(offset);
    return entry.kind() == EntryKind.PUT && !isHidden(entry.key());
  }

  /** Keys must ascend. A filter's false positives are too rare to matter here. */
  private boolean isHidden(SlotKey key) throws StorageException {
    if (!Bounds.covers(sampled, key)) {
      return true;
    }
    int hash = BloomFilter.hash(key.key());
    for (Newer each : newer) {
      IndexEntry chunk = Bounds.covers(each.layer(), key) ? each.index().seek(key) : null;
      if (chunk != null && (chunk.mayDelete(key, key)
          ? each.entries().lookup(key) != EntryKind.NONE
          : chunk.mayContain(key, hash))) {
        return true;
      }
    }
    return false;
  }

  private void closeChunk() {
    if (loaded != null) {
      loaded.close();
    }
  }

  @Override
  public void close() {
    closeChunk();
    newer.forEach(each -> each.entries().close());
  }
}
