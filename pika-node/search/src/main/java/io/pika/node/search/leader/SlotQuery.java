package io.pika.node.search.leader;

import static java.util.Objects.requireNonNull;

import io.pika.core.bytes.Bytes;
import io.pika.node.search.index.DocumentRow;
import io.pika.node.search.index.StoredDocument;
import io.pika.node.search.query.Clause;
import io.pika.node.search.query.DocumentMatch;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.query.VectorQuery;
import io.pika.node.search.schema.Analyzer;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs a query in one slot. Postings and vectors nominate documents, and each one's own row decides. */
final class SlotQuery {
  /** Quantized distances are inexact, so this many times k neighbors are measured exactly. */
  private static final int RESCORED = 2;
  /** Under a filter that has no short posting list, this many times more neighbors are tried before all matches are measured. */
  private static final int FILTERED = 16;
  private static final int MEASURED_AT_ONCE = 256;
  private static final int LOADED_AT_ONCE = 256;

  private final IndexReader reader;
  private final Retrieval retrieval;
  private final Scoring scoring;
  private final @Nullable Field sortField;
  private final List<Map<Bytes, Double>> ranges = new ArrayList<>();

  SlotQuery(IndexReader reader, Schema schema, Retrieval retrieval, Scoring scoring) {
    this.reader = reader;
    this.retrieval = retrieval;
    this.scoring = scoring;
    this.sortField = schema.field(retrieval.sortBy());
  }

  /** Visits every match. For a KNN query, it visits at least the nearest. */
  void run(Consumer<Hit> visitor) {
    retrieval.query().ranges().forEach(this::scanRange);
    Optional<Set<Bytes>> nominated = Optional.ofNullable(retrieval.keys())
        .or(() -> new Nominations(reader, ranges).find(retrieval.query().filter()));
    VectorQuery knn = retrieval.query().knn();
    if (knn == null) {
      matches(nominated, visitor);
      return;
    }
    Map<Bytes, Hit> pending = nominated.isEmpty() ? matchingNeighbors(knn) : new HashMap<>();
    if (pending.size() < knn.bound()) {
      pending.clear();
      matches(nominated, hit -> {
        pending.put(hit.key(), hit);
        if (pending.size() == MEASURED_AT_ONCE) {
          measure(knn, pending, visitor);
        }
      });
    }
    measure(knn, pending, visitor);
  }

  /** Visits at least the first matches in the query's order. Returns how many matches it has left out. */
  long runForFirst(Consumer<Hit> visitor) {
    Optional<TextRanking.Result> ranked = TextRanking.of(reader, retrieval, scoring);
    ranked.ifPresentOrElse(result -> matches(Optional.of(result.candidates()), visitor), () -> run(visitor));
    return ranked.map(TextRanking.Result::otherMatches).orElse(0L);
  }

  /** Like {@link #run} with the matches' content, of which it holds only a page. */
  void runLoading(Consumer<Hit> visitor) {
    if (!retrieval.hasContent()) {
      run(visitor);
      return;
    }
    List<Hit> pending = new ArrayList<>();
    run(hit -> {
      pending.add(hit);
      if (pending.size() == LOADED_AT_ONCE) {
        load(pending, visitor);
        pending.clear();
      }
    });
    load(pending, visitor);
  }

  private void scanRange(VectorQuery range) {
    Map<Bytes, Double> within = new HashMap<>();
    new VectorScan(reader, range).all(each -> {
      if (each.distance() <= range.bound()) {
        reader.budget().hold((long) Hit.OVERHEAD_BYTES + each.key().size());
        within.put(each.key(), each.distance());
      }
    });
    ranges.add(within);
  }

  private void matches(Optional<Set<Bytes>> nominated, Consumer<Hit> visitor) {
    BiConsumer<Bytes, DocumentRow> check = (key, row) -> match(key, row).ifPresent(visitor);
    nominated.ifPresentOrElse(keys -> reader.documents(keys.stream().sorted().toList(), check),
        () -> reader.allDocuments(check));
  }

  private Map<Bytes, Hit> matchingNeighbors(VectorQuery knn) {
    Map<Bytes, Hit> found = new HashMap<>();
    int wanted = (int) Math.min(Integer.MAX_VALUE, RESCORED * (knn.bound() + 2));
    if (wanted < reader.state().documents()) {
      List<Bytes> nearest = new VectorScan(reader, knn)
          .nearest(retrieval.query().filter().equals(Clause.ALL) ? wanted : (long) FILTERED * wanted);
      for (int from = 0; from < nearest.size() && found.size() < wanted; from += wanted) {
        reader.documents(nearest.subList(from, Math.min(nearest.size(), from + wanted)),
            (key, row) -> match(key, row).ifPresent(hit -> found.put(key, hit)));
      }
    }
    return found;
  }

  private void measure(VectorQuery knn, Map<Bytes, Hit> pending, Consumer<Hit> visitor) {
    new VectorScan(reader, knn).of(List.copyOf(pending.keySet()), neighbor -> {
      Hit hit = requireNonNull(pending.get(neighbor.key()));
      visitor.accept(new Hit(hit.key(), hit.score(), neighbor.distance(),
          knn.alias().equals(retrieval.sortBy()) ? (Object) neighbor.distance() : hit.sortValue(), Map.of()));
    });
    pending.clear();
  }

  private DocumentMatch evaluation(Bytes key, DocumentRow row) {
    return new DocumentMatch(row, range -> ranges.get(range).containsKey(key), retrieval.options(), scoring,
        reader.budget());
  }

  private Optional<Hit> match(Bytes key, DocumentRow row) {
    VectorQuery knn = retrieval.query().knn();
    double score = evaluation(key, row).score(retrieval.query());
    return Double.isNaN(score) || (knn != null && !row.has(knn.field()))
        ? Optional.empty()
        : Optional.of(new Hit(key, score, 0, sortValue(key, row), Map.of()));
  }

  private @Nullable Object sortValue(Bytes key, DocumentRow row) {
    if (sortField == null) {
      return retrieval.sortBy().isEmpty() ? null : rangeDistances(key, row).get(retrieval.sortBy());
    }
    if (sortField.type() == Field.Type.NUMERIC) {
      return row.of(sortField).numbers().stream().findFirst().orElse(null);
    }
    if (!row.has(sortField)) {
      return null;
    }
    String sortKey = row.of(sortField).sortKey();
    return Bytes.of(sortField.isNormalized() ? Analyzer.foldFully(sortKey) : sortKey);
  }

  private Map<String, Double> rangeDistances(Bytes key, DocumentRow row) {
    Map<String, Double> distances = new LinkedHashMap<>();
    for (int i = 0; i < ranges.size(); i++) {
      Double distance = ranges.get(i).get(key);
      if (distance != null && evaluation(key, row).matchesThrough(retrieval.query(), i)) {
        distances.put(retrieval.query().ranges().get(i).alias(), distance);
      }
    }
    distances.remove("");
    return distances;
  }

  private record Loaded(DocumentRow row, Hit hit) {}

  /** Adds the content. A document that has changed meanwhile is left out unless it still matches. */
  void load(List<Hit> hits, Consumer<Hit> visitor) {
    Map<Bytes, Hit> byKey = hits.stream().collect(Collectors.toMap(Hit::key, hit -> hit));
    reader.lookUp(byKey.keySet().stream().sorted().toList(), (index, key) -> {
      StoredDocument document = StoredDocument.open(index.slot(), key.array(), index.schema().keyType());
      DocumentRow row = index.document(key);
      return document == null || row == null
          ? Optional.<Loaded>empty()
          : Optional.of(new Loaded(row, new Content(index.schema(), retrieval, reader.budget())
              .load(requireNonNull(byKey.get(key)), document, rangeDistances(key, row))));
    }, loaded -> loaded.row.bytes() + loaded.hit.fieldBytes(),
        (key, loaded) -> match(key, loaded.row).ifPresent(_ -> visitor
            .accept(retrieval.highlighting().apply(loaded.hit, retrieval, evaluation(key, loaded.row)))));
  }
}
