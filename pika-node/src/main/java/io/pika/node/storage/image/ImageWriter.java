package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Cuts the result of a merge into chunks, indexes them and uploads them. Unchanged chunks stay where they are. */
public final class ImageWriter implements ImageMerge.Output, AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  /** A smaller chunk is joined with a small or rewritten neighbor, so that appends and deletes do not fragment the image. */
  private static final int SMALL_CHUNK_BYTES = CHUNK_BYTES / 4;
  private static final int CHUNKS_PER_INDEX_PAGE = 256;

  private final BlockStore blocks;
  private final PackWriter packs;
  private final Image.Builder image = Image.newBuilder();
  private final IndexPage.Builder page = IndexPage.newBuilder();
  private Spool entries;
  private int lastEntryAt;
  private int slot = -1;
  /** A small unchanged chunk that waits for its right neighbor. Set only while there are no entries. */
  private @Nullable ChunkRef deferred;

  public ImageWriter(BlockStore blocks, Image previous, Supplier<String> packNames) {
    this.blocks = blocks;
    packs = new PackWriter(blocks, previous.getPacksList(), packNames);
    entries = blocks.newSpool();
  }

  @Override
  public void entry(int entrySlot, ByteBuffer key, ByteBuffer value) throws StorageException {
    enterSlot(entrySlot);
    if (deferred != null) {
      ChunkRef left = deferred;
      deferred = null;
      rewrite(left);
    }
    // A large value gets its own chunk, so that changes to its neighbors do not upload it again.
    if (value.remaining() >= CHUNK_BYTES) {
      endChunk();
    }
    lastEntryAt = entries.size();
    entries.writeField(key);
    entries.writeField(value);
    if (entries.size() >= CHUNK_BYTES) {
      endChunk();
    }
  }

  @Override
  public void unchanged(ChunkRef chunk) throws StorageException {
    enterSlot(chunk.getSlot());
    boolean small = chunk.getRawBytes() < SMALL_CHUNK_BYTES;
    if (!packs.canReuse(chunk.getBlock()) || (small && (deferred != null || entries.size() > 0))) {
      rewrite(chunk);
    } else if (small) {
      deferred = chunk;
    } else {
      endChunk();
      reuse(chunk);
    }
  }

  /** Uploads the rest. The manifest is the one whose image and deltas were merged. */
  public Image finish(Manifest source) throws StorageException {
    endChunk();
    if (page.getChunksCount() > 0) {
      endPage();
    }
    return image.addAllPacks(packs.finish()).setWalEnd(source.getWalEnd()).setTimeMs(source.getTimeMs())
        .addAllSlots(source.getSlotsList()).build();
  }

  private void enterSlot(int next) throws StorageException {
    if (next != slot) {
      endChunk();
      slot = next;
    }
  }

  private void rewrite(ChunkRef chunk) throws StorageException {
    try (Spool raw = blocks.newSpool()) {
      blocks.read(Block.CHUNK, chunk.getBlock(), raw);
      for (ByteBuffer in = raw.content(); in.hasRemaining();) {
        entry(slot, RecordView.field(in), RecordView.field(in));
      }
    }
  }

  private void reuse(ChunkRef chunk) throws StorageException {
    packs.reuse(chunk.getBlock());
    index(chunk);
  }

  private void endChunk() throws StorageException {
    if (deferred != null) {
      reuse(deferred);
      deferred = null;
    } else if (entries.size() > 0) {
      index(ChunkRef.newBuilder().setSlot(slot).setFirstKey(boundAt(0)).setLastKey(boundAt(lastEntryAt))
          .setRawBytes(entries.size())
          .setBlock(packs.write(Block.CHUNK, entries.content())).build());
      entries.close();
      entries = blocks.newSpool();
    }
  }

  private ByteString boundAt(int offset) {
    return ByteString.copyFrom(Keys.bound(RecordView.field(entries.content().position(offset))));
  }

  private void index(ChunkRef chunk) throws StorageException {
    image.setRawBytes(image.getRawBytes() + chunk.getRawBytes());
    if (page.addChunks(chunk).getChunksCount() == CHUNKS_PER_INDEX_PAGE) {
      endPage();
    }
  }

  private void endPage() throws StorageException {
    ChunkRef first = page.getChunks(0);
    image.addIndex(IndexPageRef.newBuilder().setSlot(first.getSlot()).setFirstKey(first.getFirstKey())
        .setBlock(packs.write(Block.INDEX, ByteBuffer.wrap(page.build().toByteArray()))));
    page.clear();
  }

  @Override
  public void close() {
    entries.close();
    packs.close();
  }
}
