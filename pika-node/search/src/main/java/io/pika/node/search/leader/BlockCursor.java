package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.PostingBlock;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.store.api.ElementWalk;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reads the posting blocks of a term, or of all terms with a prefix, a page at a time. Those of one term come in the order of their segments. */
final class BlockCursor implements AutoCloseable {
  /** The pages of one query's cursors together. A block has at most 5 KB, so they take at most a quarter of its memory. */
  static final int MAX_BUFFERED_BLOCKS = (int) (SearchBudget.MAX_BYTES / 4 / (5 << 10));
  private static final int MAX_PAGE_BLOCKS = Math.min(1024, MAX_BUFFERED_BLOCKS);
  private static final int BLOCK_OVERHEAD_BYTES = 48;

  private final IndexReader reader;
  private final byte[] end;
  private final int pageBlocks;
  private Page page;
  private long heldBytes;

  private record Page(Deque<PostingBlock> blocks, @Nullable Bytes next) {}

  /** @param terms from {@link RowNames#term} or {@link RowNames#termsFrom} */
  BlockCursor(IndexReader reader, byte[] terms, long pageBlocks) {
    byte[] prefix = RowNames.blocks(terms);
    this.reader = reader;
    this.end = RowNames.end(prefix);
    this.pageBlocks = Math.clamp(pageBlocks, 1, MAX_PAGE_BLOCKS);
    this.page = new Page(new ArrayDeque<>(), Bytes.of(prefix));
  }

  /** Adds the documents of some terms to a set, until the set has reached a size. */
  static void collect(IndexReader reader, byte[] terms, DocumentNumbers numbers, long limit) {
    try (BlockCursor cursor = new BlockCursor(reader, terms, limit - numbers.size())) {
      while (numbers.size() < limit && cursor.peek() != null) {
        numbers.addAll(cursor.take());
      }
    }
  }

  /** Counts the documents of one term, until it has reached a limit. */
  static long count(IndexReader reader, byte[] term, long limit) {
    long count = 0;
    try (BlockCursor cursor = new BlockCursor(reader, term, limit)) {
      while (count < limit && cursor.peek() != null) {
        count += cursor.take().size();
      }
    }
    return count;
  }

  /** Gives the memory of its page back to the budget. */
  @Override
  public void close() {
    hold(0);
  }

  private void hold(long bytes) {
    reader.budget().hold(bytes - heldBytes);
    heldBytes = bytes;
  }

  /** Null at the end. */
  @Nullable
  PostingBlock peek() {
    Bytes from = page.next();
    if (page.blocks.isEmpty() && from != null) {
      page = reader.locked(index -> read(index.rows().walk(from.array(), end)));
      reader.budget().read(page.blocks.size());
      hold(page.blocks.stream().mapToLong(block -> BLOCK_OVERHEAD_BYTES + block.stored().length).sum());
    }
    return page.blocks.peek();
  }

  /** The block that {@link #peek} has returned. */
  PostingBlock take() {
    return page.blocks.remove();
  }

  private Page read(ElementWalk walk) {
    Deque<PostingBlock> blocks = new ArrayDeque<>();
    try (walk) {
      while (walk.next()) {
        if (blocks.size() == pageBlocks) {
          return new Page(blocks, Bytes.of(walk.name()));
        }
        blocks.add(new PostingBlock(RowNames.segmentOf(walk.name()), walk.value()));
      }
    }
    return new Page(blocks, null);
  }
}
