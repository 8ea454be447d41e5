package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one level of an index tree, and the levels above it when it has more than one page. */
final class IndexWriter {
  /** The size of all pages but the leaves of version 4. */
  private static final int PAGE_BYTES = 32 << 10;
  /** A lookup that misses the memory cache reads and decodes one leaf. */
  private static final int LEAF_BYTES = 4 << 10;
  /** So much is downloaded for a page that is not cached. */
  private static final int GROUP_BYTES = 64 << 10;
  /** So much is written side by side, so that one GET can load it. */
  static final int BATCH_BYTES = 16 * PAGE_BYTES;
  private static final int BOUNDARY_STEP_BYTES = BlockReader.MAX_GET_BYTES / 8;

  /** The last pages of any level that lie side by side. */
  private static final class Run {
    BlockRef last = BlockRef.getDefaultInstance();
    long from;

    void add(BlockRef page) {
      from = follows(page, last) ? from : page.getOffset();
      last = page;
    }
  }

  private final PackWriter packs;
  /** Whether references say which pages to download with them. Decided once, although the feature level may rise meanwhile. */
  private final boolean groupsPages;
  private final int maxPageBytes;
  private final Run run;
  private final List<IndexPage> full = new ArrayList<>();
  private final IndexPage.Builder page = IndexPage.newBuilder();
  private int fullBytes;
  private int pageBytes;
  private String lastObject = "";
  private @Nullable IndexWriter parent;

  IndexWriter(PackWriter packs) {
    this.packs = packs;
    groupsPages = packs.writesSections();
    maxPageBytes = groupsPages ? LEAF_BYTES : PAGE_BYTES;
    run = new Run();
  }

  private IndexWriter(IndexWriter lower) {
    packs = lower.packs;
    groupsPages = lower.groupsPages;
    maxPageBytes = PAGE_BYTES;
    run = lower.run;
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
    if (pageBytes >= maxPageBytes) {
      full.add(page.build());
      fullBytes += pageBytes;
      page.clear();
      pageBytes = 0;
    }
    if (fullBytes >= BATCH_BYTES) {
      writeBatch();
    }
  }

  private void writeBatch() throws StorageException {
    if (parent == null) {
      parent = new IndexWriter(this);
    }
    if (maxPageBytes == LEAF_BYTES) {
      linkLeaves();
    }
    List<IndexPageRef> written = new ArrayList<>();
    for (IndexPage each : full) {
      written.add(write(each));
    }
    full.clear();
    fullBytes = 0;
    for (int first = 0; first < written.size();) {
      List<IndexPageRef> group = group(written.subList(first, written.size()));
      for (IndexPageRef each : group) {
        parent.add(
            downloadedWith(each, group.getFirst().getBlock().getOffset(), end(group.getLast().getBlock())));
      }
      first += group.size();
    }
  }

  /** A leaf has less data below it than a scan reads ahead, so it says where the chunks of its neighbors end. */
  private void linkLeaves() {
    List<BlockRef> chunks = full.stream().flatMap(leaf -> IndexNode.of(leaf).entries().stream())
        .map(IndexEntry::block).toList();
    for (int i = 0, first = 0; i < full.size(); i++) {
      int last = first + full.get(i).getChunksCount() - 1;
      full.set(i, full.get(i).toBuilder().addAllChunksBefore(boundaries(chunks, first, -1))
          .addAllChunksAfter(boundaries(chunks, last, 1)).build());
      first = last + 1;
    }
  }

  /** Distances from a chunk to some boundaries of the adjacent ones in a direction, as far as one GET reaches. */
  private static List<Integer> boundaries(List<BlockRef> chunks, int from, int step) {
    List<Integer> distances = new ArrayList<>();
    int distance = 0;
    int listed = 0;
    for (int i = from + step; i >= 0 && i < chunks.size(); i += step) {
      if (!follows(chunks.get(Math.max(i, i - step)), chunks.get(Math.min(i, i - step)))
          || chunks.get(i).getLength() > BlockReader.MAX_GET_BYTES - distance) {
        break;
      }
      distance += chunks.get(i).getLength();
      if (distance - listed >= BOUNDARY_STEP_BYTES) {
        distances.add(distance);
        listed = distance;
      }
    }
    if (distance > listed) {
      distances.add(distance);
    }
    return distances;
  }

  /** The first pages, as far as they are adjacent and one GET should load them. */
  private static List<IndexPageRef> group(List<IndexPageRef> pages) {
    long limit = pages.getFirst().getBlock().getOffset() + GROUP_BYTES;
    int count = 1;
    while (count < pages.size() && end(pages.get(count - 1).getBlock()) < limit
        && follows(pages.get(count).getBlock(), pages.get(count - 1).getBlock())) {
      count++;
    }
    return pages.subList(0, count);
  }

  private IndexPageRef downloadedWith(IndexPageRef written, long from, long to) {
    BlockRef block = written.getBlock();
    return groupsPages
        ? written.toBuilder().setBlock(block.toBuilder().setIndexBytesBefore((int) (block.getOffset() - from))
            .setIndexBytesAfter((int) (to - end(block)))).build()
        : written;
  }

  private static boolean follows(BlockRef block, BlockRef before) {
    return block.getOffset() == end(before) && block.getObject().equals(before.getObject());
  }

  private static long end(BlockRef block) {
    return block.getOffset() + block.getLength();
  }

  private IndexPageRef write(IndexPage finished) throws StorageException {
    List<IndexEntry> entries = IndexNode.of(finished).entries();
    BlockRef block = packs.write(Block.INDEX, ByteBuffer.wrap(finished.toByteArray()));
    run.add(block);
    return IndexPageRef.newBuilder().setBlock(block)
        .setSlot(entries.getFirst().firstSlot())
        .setFirstKey(ByteString.copyFrom(entries.getFirst().firstKey()))
        .setLastSlot(entries.getLast().lastSlot())
        .setLastKey(ByteString.copyFrom(entries.getLast().lastKey()))
        .setRawBytes(entries.stream().mapToLong(IndexEntry::rawBytes).sum()).build();
  }

  boolean isEmpty() { return pageBytes == 0; }

  /** Returns the root, which is downloaded with the pages directly before it. */
  IndexPageRef finish() throws StorageException {
    if (parent == null && full.isEmpty()) {
      IndexPageRef root = write(page.build());
      return downloadedWith(root, Math.max(run.from, run.last.getOffset() - BATCH_BYTES), end(run.last));
    }
    full.add(page.build());
    writeBatch();
    return requireNonNull(parent).finish();
  }
}
