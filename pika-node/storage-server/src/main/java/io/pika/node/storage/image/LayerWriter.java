package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Cuts sorted entries into chunks, indexes them and uploads them as one layer. Reused chunks stay where they are. */
final class LayerWriter implements AutoCloseable {
  /** Tombstones are needed only while there is an older layer. */
  enum Tombstones {
    KEEP, DROP
  }

  /** A smaller chunk is joined with its neighbors, so that appends and deletes do not fragment the image. */
  private static final int MIN_REUSED_BYTES = Chunk.TARGET_BYTES / 4;
  private static final int KEYS_PER_CHECK = 256;

  private final BlockStore blocks;
  private final PackWriter packs;
  private final IndexWriter index;
  /** Decided once, although the feature level may rise meanwhile. */
  private final boolean writesSections;
  private ChunkWriter chunk;
  private boolean hasTombstones;
  private long rawBytes;

  LayerWriter(BlockStore blocks, List<Pack> reusable, Supplier<String> names) {
    this.blocks = blocks;
    packs = new PackWriter(blocks, reusable, names);
    index = new IndexWriter(packs);
    writesSections = blocks.writesSections();
    chunk = newChunk();
  }

  /** For one pack of a partitioned layer, which ends with {@link #finishPack}. */
  static LayerWriter ofOnePack(BlockStore blocks, Supplier<String> names) {
    LayerWriter writer = new LayerWriter(blocks, List.of(), names);
    writer.packs.neverSplit();
    return writer;
  }

  /** The raw size of the finished chunks. */
  long rawBytes() {
    return rawBytes;
  }

  private ChunkWriter newChunk() {
    return new ChunkWriter(writesSections
        ? new SectionWriter(blocks, packs)
        : new ChunkContent.SingleBlock(blocks.newSpool(), packs));
  }

  /** Merges sources, newest first, and closes them. */
  void addAll(List<? extends EntrySource> sources, Tombstones tombstones, Cancellation cancellation)
      throws StorageException {
    // A chunk of an earlier version is written again, which is how an image is converted.
    Predicate<IndexEntry> reusable = old -> (old.hasSections() || !writesSections)
        && old.rawBytes() >= MIN_REUSED_BYTES && packs.canReuse(old.block())
        && (tombstones == Tombstones.KEEP || !old.hasTombstones());
    try (MergingIterator input = new MergingIterator(sources, Scan.ALL)) {
      for (long keys = 0; input.next(); keys++) {
        if (chunk.size() == 0 || keys % KEYS_PER_CHECK == 0) {
          cancellation.check();
        }
        IndexEntry unchanged = input.takeChunk(reusable);
        if (unchanged != null) {
          reuse(unchanged);
        } else if (tombstones == Tombstones.KEEP) {
          add(input.merged());
        } else if (input.newest().kind() == EntryKind.PUT) {
          add(Entry.put(input.key(), input.newest().value()));
        }
      }
    }
  }

  void add(Entry entry) throws StorageException {
    if (!entry.isRedundant()) {
      addAlways(entry);
    }
  }

  void addAlways(Entry entry) throws StorageException {
    // A large entry gets its own chunk, so that its neighbors are read and rewritten without it.
    if (entry.key().slot() != chunk.slot()
        || entry.key().key().limit() + entry.value().limit() >= Chunk.TARGET_BYTES) {
      endChunk();
    }
    chunk.add(entry);
    if (chunk.size() >= Chunk.TARGET_BYTES) {
      endChunk();
    }
  }

  void reuse(IndexEntry old) throws StorageException {
    endChunk();
    packs.use(old.block());
    index(old.toChunkRef());
  }

  private void endChunk() throws StorageException {
    if (chunk.size() > 0) {
      index(chunk.finish());
      chunk.close();
      chunk = newChunk();
    }
  }

  private void index(ChunkRef finished) throws StorageException {
    hasTombstones |= finished.getHasTombstones();
    rawBytes += finished.getRawBytes();
    index.add(finished);
  }

  /** Uploads the rest. Returns one layer, or none if nothing was added. */
  List<Layer> finish() throws StorageException {
    endChunk();
    if (index.isEmpty()) {
      return List.of();
    }
    IndexPageRef root = index.finish();
    return List.of(packs.finish().setRoot(root.getBlock()).setRawBytes(root.getRawBytes())
        .setHasTombstones(hasTombstones).build());
  }

  /** Uploads the pack, which must have an entry, and returns its node for the layer's tree. */
  IndexPageRef finishPack() throws StorageException {
    endChunk();
    return index.finish().toBuilder().setObjectBytes(packs.finishAlone()).setHasTombstones(hasTombstones)
        .build();
  }

  @Override
  public void close() {
    chunk.close();
    packs.close();
  }
}
