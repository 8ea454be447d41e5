package io.pika.node.search.query;

import io.pika.node.geo.GeoPoint;
import io.pika.node.search.index.DocumentRow;
import io.pika.node.search.index.FieldValues;
import io.pika.node.search.query.Scoring.Scorer;
import io.pika.node.search.schema.Field;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Evaluates a query on one document. A score of NaN means no match.
 *
 * @param inRange whether the document is within the vector range of a number
 */
public record DocumentMatch(DocumentRow row, IntPredicate inRange, QueryOptions options, Scoring scoring,
    SearchBudget budget) {
  private static final double NO = Double.NaN;
  /** The distance between the texts of an array, in words. */
  private static final int GAP_WORDS = 100;

  public double score(Query query) {
    double sum = of(query.filter());
    if (Double.isNaN(sum) || options.scorer() == Scorer.DISMAX) {
      return sum;
    }
    return row.score() * switch (query.words().isEmpty() ? Scorer.DOCSCORE : options.scorer()) {
      case DOCSCORE -> 1;
      case TFIDF -> sum / highestFrequency();
      case TFIDF_DOCNORM -> sum / Math.max(1, row.length());
      default -> sum;
    };
  }

  /** The words of those parts of a clause that the document matches. */
  Stream<Clause.Text> matchedWords(Clause clause) {
    return matchedParts(clause).filter(Clause.Text.class::isInstance).map(Clause.Text.class::cast);
  }

  /** Whether the vector range of this number is in a part of the query that the document matches. */
  public boolean matchesThrough(Query query, int range) {
    return matchedParts(query.filter())
        .anyMatch(part -> part instanceof Clause.WithinRange within && within.number() == range);
  }

  private Stream<Clause> matchedParts(Clause clause) {
    if (Double.isNaN(of(clause))) {
      return Stream.empty();
    }
    List<Clause> parts = clause instanceof Clause.Maybe maybe ? List.of(maybe.inner()) : positioned(clause);
    return parts.isEmpty() ? Stream.of(clause) : parts.stream().flatMap(this::matchedParts);
  }

  private long highestFrequency() {
    return options.textFields.stream().flatMap(field -> row.of(field).terms().stream())
        .collect(Collectors.groupingBy(word -> word, Collectors.counting())).values().stream()
        .reduce(1L, Math::max);
  }

  private double of(Clause clause) {
    budget.spend(1);
    return switch (clause) {
      case Clause.And and -> all(and);
      case Clause.Or or -> or.parts().stream().mapToDouble(this::of).filter(score -> !Double.isNaN(score))
          .reduce(options.scorer() == Scorer.DISMAX ? Math::max : Double::sum).orElse(NO);
      case Clause.Not not -> Double.isNaN(of(not.inner())) ? 0 : NO;
      case Clause.Maybe maybe ->
        DoubleStream.of(of(maybe.inner())).filter(score -> !Double.isNaN(score)).sum();
      case Clause.Weighted weighted -> weighted.weight() * of(weighted.inner());
      case Clause.Text text -> word(text);
      case Clause.Tag tag ->
        indexed(tag.field()).terms().stream().anyMatch(each -> tag.term().matches(each, budget)) ? 0 : NO;
      case Clause.Range range ->
        indexed(range.field()).numbers().stream().anyMatch(each -> each >= range.min() && each <= range.max())
            ? 0
            : NO;
      case Clause.Near near -> isNear(near, indexed(near.field()).numbers()) ? 0 : NO;
      case Clause.Missing missing -> row.has(missing.field()) ? NO : 0;
      case Clause.WithinRange range -> row.has(range.field()) && inRange.test(range.number()) ? 0 : NO;
    };
  }

  private FieldValues indexed(Field field) {
    FieldValues values = field.has(Field.Option.NOINDEX) ? FieldValues.NONE : row.of(field);
    budget.spend(1L + values.terms().size() + values.numbers().size());
    return values;
  }

  private static boolean isNear(Clause.Near near, List<Double> points) {
    return IntStream.range(0, points.size() / 2)
        .anyMatch(i -> near.center().metersTo(new GeoPoint(points.get(2 * i), points.get(2 * i + 1))) <= near
            .meters());
  }

  private double all(Clause.And and) {
    double sum = 0;
    for (int i = 0; i < and.parts().size() && !Double.isNaN(sum); i++) {
      sum += of(and.parts().get(i));
    }
    return Double.isNaN(sum) || and.proximity().equals(Clause.Proximity.ANY)
        || options.textFields.stream().anyMatch(field -> areClose(and, field))
        || and.parts().stream().noneMatch(DocumentMatch::hasPositions) ? sum : NO;
  }

  private double word(Clause.Text text) {
    double occurrences = 0;
    boolean found = false;
    for (Field field : text.fields()) {
      int count = occurrences(text.term(), field).cardinality();
      found |= count > 0;
      occurrences += count * field.weight();
    }
    return found ? scoring.of(options.scorer(), text.number(), occurrences, row.length()) : NO;
  }

  private BitSet occurrences(Term term, Field field) {
    FieldValues values = indexed(field);
    String stem = term.stemIn(field);
    BitSet positions = new BitSet();
    int skipped = 0;
    for (int i = 0; i < values.terms().size(); i++) {
      String word = values.terms().get(i);
      if (word.equals(FieldValues.GAP)) {
        // The gap and the next word each take a position anyway.
        skipped += GAP_WORDS - 2;
      } else if (term.matches(word, budget) || word.equals(stem) || values.stem(i).equals(stem)) {
        positions.set(i + skipped);
      }
    }
    return positions;
  }

  private static List<Clause> positioned(Clause clause) {
    return switch (clause) {
      case Clause.And and -> and.parts();
      case Clause.Or or -> or.parts();
      case Clause.Weighted weighted -> List.of(weighted.inner());
      default -> List.of();
    };
  }

  private static boolean hasPositions(Clause clause) {
    return clause instanceof Clause.Text || positioned(clause).stream().anyMatch(DocumentMatch::hasPositions);
  }

  private BitSet positions(Clause clause, Field field) {
    BitSet all = clause instanceof Clause.Text text && text.fields().contains(field)
        ? occurrences(text.term(), field)
        : new BitSet();
    positioned(clause).forEach(part -> all.or(positions(part, field)));
    return all;
  }

  /** Tries each position as the start of a window, and takes the next occurrence of every part from there. */
  private boolean areClose(Clause.And and, Field field) {
    BitSet starts = positions(and, field);
    budget.checkRoom((long) and.parts().size() * starts.length() / Byte.SIZE);
    List<BitSet> parts = and.parts().stream().filter(DocumentMatch::hasPositions)
        .map(part -> positions(part, field)).toList();
    for (int start = starts.nextSetBit(0); start >= 0; start = starts.nextSetBit(start + 1)) {
      int end = start - 1;
      for (BitSet part : parts) {
        int next = part.nextSetBit(and.proximity().inOrder() ? end + 1 : start);
        if (next < 0) {
          return false;
        }
        budget.spend(1L + (next - start) / Long.SIZE);
        end = Math.max(end, next);
      }
      if (end - start + 1 - parts.size() <= and.proximity().slop()) {
        return true;
      }
    }
    return false;
  }
}
