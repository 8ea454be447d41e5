package io.pika.node.search.leader;

import static io.pika.node.search.index.PostingBlock.SEGMENT_DOCUMENTS;

import io.pika.node.search.index.PostingBlock;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.index.TextState;
import io.pika.node.search.query.Clause;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.query.Term;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;

/**
 * Matches and scores a query of plain words on posting blocks alone, segment by segment. Its BM25 scores equal those of
 * {@link io.pika.node.search.query.DocumentMatch}, operation for operation, so that ties are the same. For one run.
 */
final class BlockScan {
  private static final double NO = Double.NaN;

  private final IndexReader reader;
  private final Scoring scoring;
  private final List<Word> words = new ArrayList<>();
  private final IntToDoubleFunction root;
  private final BitSet candidates = new BitSet(SEGMENT_DOCUMENTS);
  private final int[] lengths = new int[SEGMENT_DOCUMENTS];

  /** Returns whether the scan goes on. */
  interface Visitor {
    boolean visit(long number, double score);
  }

  /** The weighted occurrences of one word in the documents of the current segment. */
  private static final class Word {
    private final Clause.Text text;
    private final BitSet found = new BitSet(SEGMENT_DOCUMENTS);
    private final double[] occurrences = new double[SEGMENT_DOCUMENTS];

    Word(Clause.Text text) {
      this.text = text;
    }
  }

  private record Source(Word word, double weight, boolean isStemmed, BlockCursor cursor) {}

  /** @param clause one that {@link #decides} accepts, or a result of {@link #required} */
  BlockScan(IndexReader reader, Clause clause, Scoring scoring) {
    this.reader = reader;
    this.scoring = scoring;
    this.root = compile(clause);
  }

  /** Whether the blocks tell exactly which documents match. */
  static boolean decides(Clause clause, Schema schema) {
    return hasOnlyWords(clause, schema) && required(clause, schema).isPresent();
  }

  private static boolean hasOnlyWords(Clause clause, Schema schema) {
    return switch (clause) {
      case Clause.Text text -> isPlain(text, schema);
      case Clause.And and -> and.proximity().equals(Clause.Proximity.ANY)
          && and.parts().stream().allMatch(part -> hasOnlyWords(part, schema));
      case Clause.Or or -> or.parts().stream().allMatch(part -> hasOnlyWords(part, schema));
      case Clause.Not not -> hasOnlyWords(not.inner(), schema);
      case Clause.Maybe maybe -> hasOnlyWords(maybe.inner(), schema);
      case Clause.Weighted weighted -> hasOnlyWords(weighted.inner(), schema);
      default -> false;
    };
  }

  /** Whether one term's postings count all its occurrences. A stem from another language than the index's does not cover the word. */
  private static boolean isPlain(Clause.Text text, Schema schema) {
    return text.term() instanceof Term.Word word && RowNames.hasOwnPostings(word.text())
        && (word.stem() == null || (RowNames.hasOwnPostings(word.stem())
            && word.stem().equals(schema.analyzer().stemmer().apply(word.text()))));
  }

  /** A condition on plain words that every match of the clause meets. Empty if a document can match without any such word. */
  static Optional<Clause> required(Clause clause, Schema schema) {
    return switch (clause) {
      case Clause.Text text -> Optional.of(clause).filter(_ -> isPlain(text, schema));
      case Clause.And and -> Optional.of(required(and.parts(), schema)).filter(parts -> !parts.isEmpty())
          .map(parts -> new Clause.And(parts, Clause.Proximity.ANY));
      case Clause.Or or -> Optional.of(required(or.parts(), schema))
          .filter(parts -> parts.size() == or.parts().size()).map(Clause.Or::new);
      case Clause.Weighted weighted -> required(weighted.inner(), schema);
      default -> Optional.empty();
    };
  }

  private static List<Clause> required(List<Clause> parts, Schema schema) {
    return parts.stream().flatMap(part -> required(part, schema).stream()).toList();
  }

  /** The result takes an offset in the current segment. */
  private IntToDoubleFunction compile(Clause clause) {
    return switch (clause) {
      case Clause.Text text -> word(text);
      case Clause.And and -> all(compile(and.parts()));
      case Clause.Or or -> any(compile(or.parts()));
      case Clause.Not not -> {
        IntToDoubleFunction inner = compile(not.inner());
        yield offset -> Double.isNaN(inner.applyAsDouble(offset)) ? 0 : NO;
      }
      case Clause.Maybe maybe -> any(new IntToDoubleFunction[]{_ -> 0, compile(maybe.inner())});
      case Clause.Weighted weighted -> {
        IntToDoubleFunction inner = compile(weighted.inner());
        yield offset -> weighted.weight() * inner.applyAsDouble(offset);
      }
      default -> throw new IllegalArgumentException("blocks cannot decide " + clause);
    };
  }

  private IntToDoubleFunction[] compile(List<Clause> parts) {
    return parts.stream().map(this::compile).toArray(IntToDoubleFunction[]::new);
  }

  private IntToDoubleFunction word(Clause.Text text) {
    Word word = new Word(text);
    words.add(word);
    Scoring.WordScore score = scoring.bm25(text.number());
    return offset -> word.found.get(offset) ? score.of(word.occurrences[offset], lengths[offset]) : NO;
  }

  private static IntToDoubleFunction all(IntToDoubleFunction[] parts) {
    return offset -> {
      double sum = 0;
      for (int i = 0; i < parts.length && !Double.isNaN(sum); i++) {
        sum += parts[i].applyAsDouble(offset);
      }
      return sum;
    };
  }

  private static IntToDoubleFunction any(IntToDoubleFunction[] parts) {
    return offset -> {
      double sum = NO;
      for (IntToDoubleFunction part : parts) {
        double score = part.applyAsDouble(offset);
        if (!Double.isNaN(score)) {
          sum = Double.isNaN(sum) ? score : sum + score;
        }
      }
      return sum;
    };
  }

  private List<Source> open() {
    int count = words.stream().mapToInt(word -> word.text.fields().size()).sum();
    reader.budget().checkRoom((long) words.size() * SEGMENT_DOCUMENTS * Double.BYTES + 256L * count);
    List<Source> sources = new ArrayList<>();
    for (Word word : words) {
      for (Field field : word.text.fields().stream().filter(TextState::hasBlocks).toList()) {
        byte[] term = Nominations.postings(field, word.text.term()).getFirst();
        sources.add(new Source(word, field.weight(), word.text.term().stemIn(field) != null,
            new BlockCursor(reader, term, BlockCursor.MAX_BUFFERED_BLOCKS / count)));
      }
    }
    return sources;
  }

  /** Visits the matches in the order of their numbers. Returns false if the visitor has stopped it. */
  boolean run(Visitor visitor) {
    List<Source> sources = open();
    try {
      return scan(sources, visitor);
    } finally {
      sources.forEach(source -> source.cursor.close());
    }
  }

  private boolean scan(List<Source> sources, Visitor visitor) {
    for (long segment = firstSegment(sources); segment != Long.MAX_VALUE; segment = firstSegment(sources)) {
      load(sources, segment);
      reader.budget().spend(sources.size() + (long) candidates.cardinality() * words.size() / 8);
      for (int offset = candidates.nextSetBit(0); offset >= 0; offset = candidates.nextSetBit(offset + 1)) {
        double score = root.applyAsDouble(offset);
        if (!Double.isNaN(score) && !visitor.visit(segment * SEGMENT_DOCUMENTS + offset, score)) {
          return false;
        }
      }
    }
    return true;
  }

  private static long firstSegment(List<Source> sources) {
    long first = Long.MAX_VALUE;
    for (Source source : sources) {
      PostingBlock block = source.cursor.peek();
      first = block == null ? first : Math.min(first, block.segment());
    }
    return first;
  }

  private void load(List<Source> sources, long segment) {
    candidates.clear();
    words.forEach(word -> word.found.clear());
    for (Source source : sources) {
      PostingBlock block = source.cursor.peek();
      if (block != null && block.segment() == segment) {
        add(source, source.cursor.take());
      }
    }
  }

  private void add(Source source, PostingBlock block) {
    Word word = source.word;
    block.forEach((offset, length, occurrences, exact) -> {
      int count = source.isStemmed ? occurrences : exact;
      if (count > 0) {
        word.occurrences[offset] = (word.found.get(offset) ? word.occurrences[offset] : 0)
            + count * source.weight;
        word.found.set(offset);
        lengths[offset] = length;
      }
    });
    candidates.or(word.found);
  }
}
