package io.pika.node.search.query;

import io.pika.node.search.schema.RowReader;
import io.pika.node.search.schema.RowWriter;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The statistics of a whole table that scores depend on.
 *
 * @param frequencies for each word of the query, the number of its postings
 */
public record Scoring(long documents, long words, List<Long> frequencies) {
  public static final Scoring NONE = new Scoring(0, 0, List.of());
  private static final double K1 = 1.2;
  private static final double B = 0.75;

  /** The values of SCORER. */
  public enum Scorer {
    BM25STD, BM25, TFIDF, TFIDF_DOCNORM, DISMAX, DOCSCORE
  }

  public Scoring plus(Scoring other) {
    return new Scoring(documents + other.documents, words + other.words,
        IntStream.range(0, Math.max(frequencies.size(), other.frequencies.size()))
            .mapToObj(i -> frequency(i) + other.frequency(i)).toList());
  }

  private long frequency(int word) {
    return word < frequencies.size() ? frequencies.get(word) : 0;
  }

  /** The part of one word in a document's score. */
  public interface WordScore {
    double of(double occurrences, int documentLength);
  }

  /** The part of one word, whose occurrences are weighted by their fields. */
  double of(Scorer scorer, int word, double occurrences, int documentLength) {
    return switch (scorer) {
      case BM25STD, BM25 -> bm25(word).of(occurrences, documentLength);
      case TFIDF, TFIDF_DOCNORM -> occurrences * Math.getExponent(1 + all() / containing(word));
      case DISMAX, DOCSCORE -> occurrences;
    };
  }

  public WordScore bm25(int word) {
    double all = all();
    double rarity = Math.log1p((all - containing(word) + 0.5) / (containing(word) + 0.5));
    return (occurrences, documentLength) -> rarity * occurrences * (K1 + 1)
        / (occurrences + K1 * (1 - B + B * documentLength * all / Math.max(1, words)));
  }

  private double all() {
    return (double) Math.max(1, documents);
  }

  private double containing(int word) {
    return Math.clamp((double) frequency(word), 1, all());
  }

  public RowWriter write(RowWriter out) {
    return out.number(documents).number(words).list(frequencies, RowWriter::number);
  }

  public static Scoring read(RowReader in) {
    return new Scoring(in.number(), in.number(), in.list(RowReader::number));
  }
}
