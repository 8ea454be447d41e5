package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.PostingBlock;
import io.pika.node.search.index.RowNames;
import io.pika.node.store.api.ElementWalk;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reads the posting blocks of a term, or of all terms with a prefix, a page at a time. Those of one term come in the order of their segments. */
final class BlockCursor {
  static final int MAX_PAGE_BLOCKS = 1024;

  private final IndexReader reader;
  private final byte[] end;
  private final int pageBlocks;
  private Page page;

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
    BlockCursor cursor = new BlockCursor(reader, terms, limit - numbers.size());
    while (numbers.size() < limit && cursor.peek() != null) {
      numbers.addAll(cursor.take());
    }
  }

  /** Counts the documents of one term, until it has reached a limit. */
  static long count(IndexReader reader, byte[] term, long limit) {
    BlockCursor cursor = new BlockCursor(reader, term, limit);
    long count = 0;
    while (count < limit && cursor.peek() != null) {
      count += cursor.take().size();
    }
    return count;
  }

  /** Null at the end. */
  @Nullable
  PostingBlock peek() {
    Bytes from = page.next();
    if (page.blocks.isEmpty() && from != null) {
      page = reader.locked(index -> read(index.rows().walk(from.array(), end)));
      reader.budget().read(page.blocks.size());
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
