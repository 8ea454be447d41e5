package io.pika.tests.bench.search;

import static java.util.Objects.requireNonNull;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.search.TextQuery.Kind;
import io.pika.tests.bench.search.TextQuery.Result;
import io.pika.tests.bench.serverless.TenantCluster;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/** Text queries of one client on each build, beside Lucene. All get the same documents. */
public record TextCases(SearchSetup setup) {
  private static final int RARE_RANK = 10_000;
  private static final List<String> TWO_WORDS = List.of(Corpus.word(0), Corpus.word(1));
  private static final TextQuery COMMON = new TextQuery("a word in a tenth of them", Kind.ALL_WORDS,
      List.of(Corpus.PLANTED));
  private static final List<TextQuery> QUERIES = List.of(COMMON,
      new TextQuery("a rare word", Kind.ALL_WORDS, List.of(Corpus.word(RARE_RANK))),
      new TextQuery("two common words", Kind.ALL_WORDS, TWO_WORDS),
      new TextQuery("a phrase", Kind.PHRASE, TWO_WORDS),
      new TextQuery("the first word with SORTBY", Kind.SORTED, COMMON.words()));

  private interface Searcher {
    Result search(TextQuery query) throws IOException;
  }

  /** @param wakeMillis to the reply to the first query; Lucene has none */
  private record Index(Side side, Searcher searcher, double loadedPerSecond, OptionalDouble wakeMillis) {}

  public void run(int count) throws IOException, InterruptedException {
    Corpus corpus = new Corpus();
    Map<String, Index> indexes = new LinkedHashMap<>();
    for (TenantCluster cluster : setup.clusters()) {
      indexes.put(cluster.name(), loadAndWake(cluster, corpus, count));
    }
    indexes.put(LuceneIndex.NAME, loadLucene(corpus, count));
    Rounds rounds = setup.tables().apply(String.format(Locale.ROOT, "top ten of %,d documents", count),
        indexes.values().stream().map(Index::side).toList());
    rounds.row("loading",
        side -> String.format(Locale.ROOT, "%,.0f/s", indexOf(side, indexes).loadedPerSecond));
    rounds.row("wake and first query", side -> indexOf(side, indexes).wakeMillis.stream()
        .mapToObj(millis -> String.format(Locale.ROOT, "%,.0f ms", millis)).findFirst().orElse(""));
    for (TextQuery query : QUERIES) {
      long total = agreedTotal(query, List.copyOf(indexes.values()));
      rounds.measure(String.format(Locale.ROOT, "%s, %,d matches", query.title(), total), (side, time, _) -> {
        Searcher searcher = indexOf(side, indexes).searcher;
        return Throughput.repeat(time, () -> searcher.search(query));
      });
    }
    rounds.memory();
  }

  private static Index indexOf(Side side, Map<String, Index> indexes) {
    return requireNonNull(indexes.get(side.name()));
  }

  /** Fails unless all sides count the same matches, and the builds return the same keys for the planted word. */
  private long agreedTotal(TextQuery query, List<Index> indexes) throws IOException {
    List<Result> results = new ArrayList<>();
    for (Index index : indexes) {
      results.add(index.searcher.search(query));
    }
    // Lucene rounds the lengths of documents, and orders ties differently.
    List<Result> ofBuilds = results.subList(0, setup.clusters().size());
    if (results.stream().map(Result::total).distinct().count() > 1
        || (query.words().equals(COMMON.words()) && ofBuilds.stream().distinct().count() > 1)) {
      throw new IOException("the results for " + query.title() + " differ: " + results);
    }
    return results.getFirst().total();
  }

  private Index loadAndWake(TenantCluster cluster, Corpus corpus, int count)
      throws IOException, InterruptedException {
    RespConnection client = setup.workplace().keep(cluster.connect(Database.BULK));
    SearchSetup.createIndex(client, TextQuery.TEXT_FIELD + " TEXT " + TextQuery.NUMBER_FIELD + " NUMERIC");
    double loadedPerSecond = Throughput.load(client, count, item -> {
      Corpus.Document document = corpus.document(item);
      client.send("HSET", document.key(), TextQuery.TEXT_FIELD, document.text(), TextQuery.NUMBER_FIELD,
          Long.toString(document.number()));
    }, new RespValue.Int(2), setup.progress());
    SearchSetup.suspend(cluster);
    long started = System.nanoTime();
    search(client, COMMON);
    OptionalDouble wakeMillis = OptionalDouble.of(Activations.millisSince(started));
    cluster.activations().settle();
    return new Index(cluster.side(Database.BULK), query -> search(client, query), loadedPerSecond,
        wakeMillis);
  }

  private Index loadLucene(Corpus corpus, int count) throws IOException {
    long started = System.nanoTime();
    LuceneIndex lucene = setup.workplace()
        .keep(LuceneIndex.load(setup.workplace().directory("lucene"), corpus, count));
    return new Index(lucene.side(), lucene::search, Throughput.since(started, count), OptionalDouble.empty());
  }

  private static Result search(RespConnection client, TextQuery query) throws IOException {
    List<RespValue> reply = client.call(query.command(SearchSetup.INDEX)).items();
    return new Result(reply.getFirst().number(), reply.stream().skip(1).map(RespValue::text).toList());
  }
}
