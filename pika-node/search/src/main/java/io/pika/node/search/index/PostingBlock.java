package io.pika.node.search.index;

import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The postings of one term in one field and one segment, which is a range of document numbers. A block's name follows from a
 * document's number, so a write finds it without a range read.
 *
 * <pre>| for each document: offset in the segment, minus the previous one | {@link Posting} |</pre>
 */
@SuppressWarnings("ArrayRecordComponent") // The store's array is shared, and blocks are never compared.
public record PostingBlock(long segment, byte[] stored) {
  public static final int SEGMENT_DOCUMENTS = 512;
  private static final int NUMBERS_PER_POSTING = 4;

  /**
   * What BM25 needs to know of a document.
   *
   * @param occurrences the words that are the term or have it as their stem
   * @param exactOccurrences the words that are the term
   */
  record Posting(int documentLength, int occurrences, int exactOccurrences) {
    Posting plus(Posting other) {
      return new Posting(documentLength, occurrences + other.occurrences,
          exactOccurrences + other.exactOccurrences);
    }
  }

  /** Receives a {@link Posting} without its allocation. */
  public interface Visitor {
    void visit(int offset, int documentLength, int occurrences, int exactOccurrences);
  }

  public void forEach(Visitor visitor) {
    RowReader in = new RowReader(stored);
    int offset = 0;
    while (in.hasMore()) {
      offset += in.integer();
      visitor.visit(offset, in.integer(), in.integer(), in.integer());
    }
  }

  public void forEachOffset(IntConsumer visitor) {
    forEach((offset, _, _, _) -> visitor.accept(offset));
  }

  /** Counts the last bytes of varints, which is faster than decoding them. */
  public int size() {
    int continued = 0;
    for (byte each : stored) {
      continued -= each >> 7;
    }
    return (stored.length - continued) / NUMBERS_PER_POSTING;
  }

  /**
   * Returns the block after some changes, or null if it is empty then.
   *
   * @param changes by offset; an empty one removes the posting. They are consumed.
   */
  static byte @Nullable [] changed(byte @Nullable [] stored,
      NavigableMap<Integer, Optional<Posting>> changes) {
    Encoder out = new Encoder();
    if (stored != null) {
      new PostingBlock(0, stored).forEach((offset, length, occurrences, exact) -> {
        if (!out.applyUpTo(offset, changes)) {
          out.add(offset, length, occurrences, exact);
        }
      });
    }
    out.applyUpTo(SEGMENT_DOCUMENTS, changes);
    byte[] encoded = out.rows.toArray();
    return encoded.length == 0 ? null : encoded;
  }

  private static final class Encoder {
    private final RowWriter rows = new RowWriter();
    private int previous;

    void add(int offset, int length, int occurrences, int exact) {
      rows.number((long) offset - previous).number(length).number(occurrences).number(exact);
      previous = offset;
    }

    /** Returns whether there was a change at this very offset. */
    boolean applyUpTo(int offset, NavigableMap<Integer, Optional<Posting>> changes) {
      int last = -1;
      while (!changes.isEmpty() && changes.firstKey() <= offset) {
        int at = changes.firstKey();
        changes.pollFirstEntry().getValue()
            .ifPresent(each -> add(at, each.documentLength, each.occurrences, each.exactOccurrences));
        last = at;
      }
      return last == offset;
    }
  }
}
