package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.DocumentRow;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.index.TextState;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.schema.Schema;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Counts the matches of a query of plain words in one slot, and finds the best ones without reading the others' rows. For one run. */
final class TextRanking {
  private static final int MAX_WANTED = 10_000;
  /** Keys whose time has come, and which the expirer has not reached yet. */
  private static final int MAX_DUE_KEYS = 1024;
  private static final int TIE_PAGE_ROWS = 64;

  private final IndexReader reader;
  private final int wanted;
  /** The best matches so far by score, with all that tie with the last. */
  private final NavigableMap<Double, DocumentNumbers> best = new TreeMap<>();
  private long kept;
  private double threshold = Double.NEGATIVE_INFINITY;
  private long matches;

  /**
   * What is left to do.
   *
   * @param candidates their rows must be evaluated; the best matches are among them
   * @param otherMatches how many more documents match
   */
  record Result(Set<Bytes> candidates, long otherMatches) {}

  private TextRanking(IndexReader reader, int wanted) {
    this.reader = reader;
    this.wanted = wanted;
  }

  /** Empty if the blocks cannot decide the query or its order. */
  static Optional<Result> of(IndexReader reader, Retrieval retrieval, Scoring scoring) {
    Optional<TextState> state = reader.text().filter(text -> text.unconverted() == 0);
    if (state.isEmpty() || reader.hasOrphans() || !applies(retrieval, reader.schema())) {
      return Optional.empty();
    }
    List<Bytes> due = reader.dueKeys(MAX_DUE_KEYS);
    return due.size() == MAX_DUE_KEYS
        ? Optional.empty()
        : Optional.of(new TextRanking(reader, retrieval.count()).run(
            new BlockScan(reader, retrieval.query().filter(), scoring), state.get().nextNumber(),
            due.stream().filter(key -> reader.schema().covers(key.array())).toList()));
  }

  private static boolean applies(Retrieval retrieval, Schema schema) {
    Scoring.Scorer scorer = retrieval.options().scorer();
    boolean isRanked = retrieval.sortBy().isEmpty() && schema.scoreField().isEmpty()
        && (scorer == Scoring.Scorer.BM25STD || scorer == Scoring.Scorer.BM25);
    return retrieval.query().knn() == null && retrieval.keys() == null
        && (retrieval.count() == 0 || (isRanked && retrieval.count() <= MAX_WANTED))
        && BlockScan.decides(retrieval.query().filter(), schema);
  }

  /**
   * Ranks the documents that had their numbers when the query began, so that none is counted twice.
   *
   * @param due their postings may be outdated, so they are candidates and no more
   */
  private Result run(BlockScan scan, long nextNumber, List<Bytes> due) {
    DocumentNumbers outdated = new DocumentNumbers();
    reader.lookUp(due, (index, key) -> index.numberOf(key), _ -> Long.BYTES,
        (_, number) -> outdated.add(number));
    double factor = reader.schema().score();
    scan.run((number, score) -> {
      if (number < nextNumber && !outdated.contains(number)) {
        offer(number, factor * score);
      }
      return true;
    });
    Set<Bytes> candidates = new HashSet<>(due);
    Map.Entry<Double, DocumentNumbers> last = best.pollFirstEntry();
    if (last != null) {
      DocumentNumbers certain = new DocumentNumbers();
      best.values().stream().flatMap(DocumentNumbers::stream).forEach(certain::add);
      reader.keys(certain, candidates::add);
      candidates.addAll(firstByKey(last.getValue(), wanted - certain.size()));
    }
    return new Result(candidates, matches - Math.min(kept, wanted));
  }

  private void offer(long number, double score) {
    matches++;
    if (wanted == 0 || score < threshold) {
      return;
    }
    best.computeIfAbsent(score, _ -> new DocumentNumbers()).add(number);
    kept++;
    if (kept - best.firstEntry().getValue().size() >= wanted) {
      kept -= best.pollFirstEntry().getValue().size();
    }
    if (kept >= wanted) {
      threshold = best.firstKey();
    }
  }

  /** Keys break ties. If many documents tie, the first few forward rows have enough of them; otherwise all their keys are read. */
  private List<Bytes> firstByKey(DocumentNumbers tied, long count) {
    Best<Bytes> first = smallestKeys(count);
    double expectedRows = (double) count * reader.state().documents() / tied.size();
    byte[] from = expectedRows < tied.size() ? RowNames.documents() : null;
    for (long rows = 0; from != null && rows < tied.size() && first.offered() < count;) {
      IndexReader.Page<Boolean> page = reader.page(from, RowNames.end(RowNames.documents()),
          Math.clamp(rows, TIE_PAGE_ROWS, IndexReader.PAGE_ROWS),
          (_, _, row) -> tied.contains(DocumentRow.decode(row).number()));
      page.items().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).forEach(first::offer);
      rows += page.rows();
      from = page.nextName();
    }
    List<Bytes> found = first.finish();
    if (found.size() == count) {
      return found;
    }
    Best<Bytes> ofAll = smallestKeys(count);
    reader.keys(tied, ofAll::offer);
    return ofAll.finish();
  }

  private Best<Bytes> smallestKeys(long count) {
    return new Best<>(count, Comparator.<Bytes>naturalOrder(), key -> (long) Hit.OVERHEAD_BYTES + key.size(),
        reader.budget());
  }
}
