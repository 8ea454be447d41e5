package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.MemoryCache;
import io.pika.node.storage.entry.SlotKey;
import java.util.ArrayList;
import java.util.List;

/** A decoded index page. The entries of a leaf are chunks. */
record IndexNode(List<IndexEntry> entries, Fences fences, boolean isLeaf,
    int heapBytes) implements MemoryCache.Value {
  static IndexNode of(IndexPage page) {
    List<IndexEntry> entries = new ArrayList<>(page.getChunksCount() + page.getPagesCount());
    int nameBytes = 0;
    for (ChunkRef chunk : page.getChunksList()) {
      nameBytes += chunk.getBlock().getObject().length();
      entries.add(IndexEntry.of(chunk, named(chunk.getBlock(), entries)));
    }
    for (IndexPageRef child : page.getPagesList()) {
      nameBytes += child.getBlock().getObject().length();
      entries.add(IndexEntry.of(child, named(child.getBlock(), entries)));
    }
    return new IndexNode(entries, new Fences(entries), page.getPagesCount() == 0,
        nameBytes + entries.stream().mapToInt(IndexEntry::heapBytes).sum());
  }

  private static BlockRef named(BlockRef block, List<IndexEntry> before) {
    return block.getObject().isEmpty()
        ? block.toBuilder().setObject(before.getLast().block().getObject()).build()
        : block;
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

  IndexEntry get(int steps, Scan scan) {
    return entries.get(scan.index(steps, entries.size()));
  }

  /** An entry's block, and as many of the scan's next ones as are adjacent to it and fit a size. */
  BlockReader.Range readAhead(int steps, Scan scan, long maxBytes) {
    BlockRef first = get(steps, scan).block();
    long from = first.getOffset();
    long to = from + first.getLength();
    for (int i = steps + 1; i < entries.size(); i++) {
      BlockRef next = get(i, scan).block();
      boolean adjacent = next.getOffset() == (scan.isForward() ? to : from - next.getLength());
      if (!adjacent || to - from + next.getLength() > maxBytes || !next.getObject().equals(first.getObject())
          || scan.endsBefore(scan.near(get(i, scan)))) {
        break;
      }
      from = Math.min(from, next.getOffset());
      to = Math.max(to, next.getOffset() + next.getLength());
    }
    return new BlockReader.Range(from, to);
  }
}
