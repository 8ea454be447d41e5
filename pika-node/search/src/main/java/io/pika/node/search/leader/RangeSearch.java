package io.pika.node.search.leader;

import io.pika.core.bytes.Bytes;
import io.pika.node.hash.MurmurHash64;
import io.pika.node.search.aggregate.Aggregation;
import io.pika.node.search.aggregate.PartialAggregation;
import io.pika.node.search.index.IndexRows;
import io.pika.node.search.index.IndexState;
import io.pika.node.search.index.RowNames;
import io.pika.node.search.query.Clause;
import io.pika.node.search.query.Hit;
import io.pika.node.search.query.Retrieval;
import io.pika.node.search.query.Scoring;
import io.pika.node.search.query.SearchBudget;
import io.pika.node.search.query.Term;
import io.pika.node.search.query.VectorQuery;
import io.pika.node.search.schema.Field;
import io.pika.node.search.schema.RowWriter;
import io.pika.node.search.schema.Schema;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.collection.DocumentIndexer;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** The steps that read one index, over the slots of a task. */
record RangeSearch(IndexReader.Target target) {
  /** More postings of a word in one slot hardly change its weight. */
  private static final int MAX_COUNTED_POSTINGS = 65_536;
  private static final long PURGE_MILLIS = 2000;
  /** The hits, and the buffer that doubles while they are encoded. */
  private static final int HIT_COPIES = 3;

  private record Found(SlotQuery slot, Hit hit) {}

  private void forEachSlot(SearchBudget budget, Consumer<IndexReader> action) {
    for (int slot = target.task().from(); slot <= target.task().to(); slot++) {
      action.accept(new IndexReader(target, slot, budget));
    }
  }

  private Schema schema() {
    return target.run(target.task().from(), (_, keys) -> target.rows(keys).schema());
  }

  RowWriter describe() {
    List<IndexState> states = new ArrayList<>();
    LongAdder pending = new LongAdder();
    forEachSlot(new SearchBudget(SearchBudget.MAX_MILLIS), reader -> {
      states.add(reader.state());
      pending.add(reader.locked(IndexRows::keysToBackfill));
      if (reader.hasOrphans()) {
        LongAdder own = new LongAdder();
        reader.allDocuments((_, _) -> own.increment());
        states.add(new IndexState(own.sum() - reader.state().documents(), 0, 0, 0, List.of()));
      }
    });
    return states.stream().reduce(IndexState.EMPTY, IndexState::plus).write(new RowWriter())
        .number(pending.sum());
  }

  RowWriter statistics(Request command) {
    Retrieval retrieval = SearchStep.parse(command, schema()).retrieval();
    SearchBudget budget = retrieval.options().newBudget(_ -> {});
    Scoring[] sum = {Scoring.NONE};
    forEachSlot(budget, reader -> {
      if (reader.state().documents() > 0) {
        sum[0] = sum[0].plus(new Scoring(reader.state().documents(), reader.state().words(),
            retrieval.query().words().stream().map(word -> frequency(reader, word)).toList()));
      }
    });
    return sum[0].write(new RowWriter().number(budget.rowsRead()));
  }

  private static long frequency(IndexReader reader, Clause.Text word) {
    Set<Integer> documents = new HashSet<>();
    DocumentNumbers numbers = new DocumentNumbers();
    // One list has no duplicates, so it needs no set.
    boolean isOneList = word.fields().size() == 1 && word.term() instanceof Term.Word;
    long listed = 0;
    for (Field field : word.fields()) {
      for (byte[] terms : Nominations.postings(field, word.term()).stream().limit(1).toList()) {
        if (reader.hasPostingRows(field)) {
          reader.scan(terms, MAX_COUNTED_POSTINGS - (long) documents.size(),
              (key, _) -> documents.add((int) MurmurHash64.of(key.array(), 0)));
        }
        if (reader.text().isPresent() && isOneList) {
          listed = BlockCursor.count(reader, terms, MAX_COUNTED_POSTINGS);
        } else if (reader.text().isPresent()) {
          BlockCursor.collect(reader, terms, numbers, MAX_COUNTED_POSTINGS);
        }
      }
    }
    return Math.min(MAX_COUNTED_POSTINGS, documents.size() + numbers.size() + listed);
  }

  RowWriter retrieve(Request command, Scoring scoring, LongConsumer holds) {
    Schema schema = schema();
    Retrieval retrieval = SearchStep.parse(command, schema).retrieval();
    SearchBudget budget = retrieval.options().newBudget(bytes -> holds.accept(HIT_COPIES * bytes));
    VectorQuery knn = retrieval.query().knn();
    Best<Found> best = new Best<>(knn == null ? retrieval.count() : (long) knn.bound(),
        Comparator.comparing(Found::hit, knn == null ? retrieval.order() : Hit.NEAREST_FIRST),
        found -> found.hit.bytes(), budget);
    LongAdder unvisited = new LongAdder();
    forEachSlot(budget, reader -> {
      if (reader.state().documents() > 0) {
        SlotQuery slot = new SlotQuery(reader, schema, retrieval, scoring);
        unvisited.add(slot.runForFirst(hit -> best.offer(new Found(slot, hit))));
      }
    });
    List<Found> first = best.finish();
    List<Hit> hits = new ArrayList<>();
    if (retrieval.hasContent()) {
      first.stream()
          .collect(Collectors.groupingBy(Found::slot, Collectors.mapping(Found::hit, Collectors.toList())))
          .forEach((slot, own) -> slot.load(own, hit -> {
            budget.hold(hit.bytes() + hit.fieldBytes());
            hits.add(hit);
          }));
    } else {
      first.forEach(found -> hits.add(found.hit));
    }
    return new RowWriter().number(budget.rowsRead())
        .number(unvisited.sum() + best.offered() - first.size() + hits.size())
        .list(hits, (out, hit) -> hit.write(out));
  }

  RowWriter aggregate(Request command, Scoring scoring, LongConsumer holds) {
    Schema schema = schema();
    Aggregation aggregation = new Aggregation(new Args(command, 2), schema);
    Retrieval retrieval = aggregation.retrieval();
    SearchBudget budget = retrieval.options().newBudget(bytes -> holds.accept(HIT_COPIES * bytes));
    PartialAggregation partial = aggregation.partial(budget).orElseThrow();
    forEachSlot(budget, reader -> {
      if (reader.state().documents() > 0) {
        new SlotQuery(reader, schema, retrieval, scoring).runLoading(partial::add);
      }
    });
    return partial.write(new RowWriter().number(budget.rowsRead()));
  }

  /** Reads the documents' rows, because postings shorten long tags and outlast expired keys. */
  RowWriter tags(String name, LongConsumer holds) {
    Field field = Objects.requireNonNull(schema().field(name));
    SearchBudget budget = new SearchBudget(SearchBudget.MAX_MILLIS,
        bytes -> holds.accept(HIT_COPIES * bytes));
    Set<String> tags = new HashSet<>();
    forEachSlot(budget, reader -> reader.allDocuments((_, row) -> {
      for (String tag : field.has(Field.Option.NOINDEX) ? List.<String>of() : row.of(field).terms()) {
        if (tags.add(tag)) {
          budget.hold((long) Hit.OVERHEAD_BYTES + tag.length());
        }
      }
    }));
    return new RowWriter().number(budget.rowsRead()).list(tags, RowWriter::text);
  }

  RowWriter purge() {
    SearchBudget turn = new SearchBudget(PURGE_MILLIS);
    byte[] end = RowNames.end(RowNames.documents());
    for (int slot = target.task().from(); slot <= target.task().to(); slot++) {
      IndexReader reader = new IndexReader(target, slot, new SearchBudget(SearchBudget.MAX_MILLIS));
      for (byte[] from = RowNames.documents(); from != null;) {
        IndexReader.Page<byte[]> page = reader.page(from, end, DocumentIndexer.DELETES_PER_RECORD,
            (_, _, row) -> row);
        List<Bytes> keys = page.items().stream().map(Map.Entry::getKey).toList();
        from = page.nextName();
        if (reader.locked(index -> delete(index, keys)) > 0 && turn.isTimeUp()) {
          return new RowWriter().number(1);
        }
      }
    }
    return new RowWriter().number(0);
  }

  private static long delete(IndexRows index, List<Bytes> keys) {
    long before = index.slot().keys();
    CacheMissException.forEach(keys, key -> {
      if (index.document(key) != null && index.slot().delete(key.array())) {
        index.slot().announce('g', "del", key.array());
      }
    });
    return before - index.slot().keys();
  }
}
