package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one level of an index tree, and the levels above it when it has more than one page. */
final class IndexWriter {
  private static final int PAGE_BYTES = 32 << 10;
  /** So many pages are written side by side, so that one GET can load them. */
  private static final int BATCH_PAGES = 16;
  static final int BATCH_BYTES = BATCH_PAGES * PAGE_BYTES;

  private final PackWriter packs;
  private final List<IndexPage> full = new ArrayList<>();
  private final IndexPage.Builder page = IndexPage.newBuilder();
  private int pageBytes;
  private String lastObject = "";
  private @Nullable IndexWriter parent;

  IndexWriter(PackWriter packs) {
    this.packs = packs;
  }

  void add(ChunkRef chunk) throws StorageException {
    makeRoom();
    ChunkRef stored = chunk.toBuilder().setBlock(shorten(chunk.getBlock())).build();
    page.addChunks(stored);
    pageBytes += stored.getSerializedSize();
  }

  private void add(IndexPageRef child) throws StorageException {
    makeRoom();
    IndexPageRef stored = child.toBuilder().setBlock(shorten(child.getBlock())).build();
    page.addPages(stored);
    pageBytes += stored.getSerializedSize();
  }

  private BlockRef shorten(BlockRef block) {
    boolean sameObject = pageBytes > 0 && block.getObject().equals(lastObject);
    lastObject = block.getObject();
    return sameObject ? block.toBuilder().clearObject().build() : block;
  }

  private void makeRoom() throws StorageException {
    if (pageBytes >= PAGE_BYTES) {
      full.add(page.build());
      page.clear();
      pageBytes = 0;
    }
    if (full.size() == BATCH_PAGES) {
      writeBatch();
    }
  }

  private void writeBatch() throws StorageException {
    if (parent == null) {
      parent = new IndexWriter(packs);
    }
    for (IndexPage each : full) {
      parent.add(write(each));
    }
    full.clear();
  }

  private IndexPageRef write(IndexPage finished) throws StorageException {
    List<IndexEntry> entries = IndexNode.of(finished).entries();
    return IndexPageRef.newBuilder()
        .setBlock(packs.write(Block.INDEX, ByteBuffer.wrap(finished.toByteArray())))
        .setSlot(entries.getFirst().firstSlot())
        .setFirstKey(ByteString.copyFrom(entries.getFirst().firstKey()))
        .setLastSlot(entries.getLast().lastSlot())
        .setLastKey(ByteString.copyFrom(entries.getLast().lastKey()))
        .setRawBytes(entries.stream().mapToLong(IndexEntry::rawBytes).sum()).build();
  }

  boolean isEmpty() { return pageBytes == 0; }

  /** Returns the root. */
  IndexPageRef finish() throws StorageException {
    if (parent == null && full.isEmpty()) {
      return write(page.build());
    }
    full.add(page.build());
    writeBatch();
    return requireNonNull(parent).finish();
  }
}
