package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.search.schema.Catalog;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.testkit.dataset.SearchModel;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchTest {
  private static final String BOOKS = """
      FT.CREATE i PREFIX 1 b: SCHEMA title TEXT WEIGHT 5 body TEXT tags TAG weight NUMERIC at GEO v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2 --> OK
      HSET b:1 title "Running dogs" body "the quick brown fox" tags "Pets, new york" weight 10 at 13.4,52.5 v AA --> 6
      HSET b:2 title "A fox" body "dogs run, brown and quick" tags pets weight 9 at 2.35,48.85 v AD --> 6
      HSET b:3 title Cooking tags food --> 2
      """;

  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new ServedNode(directory, FsyncMode.NO).finalized();
    node.put(new Table(0, "default", 4, TableState.READY, false, "", CrossSlot.ATOMIC,
        ServedNode.table(0, "default", 4, "").ranges()), ServedNode.table(1, "one", 1, ""));
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void queriesFindRankAndReturnDocuments() throws IOException {
    Transcript.check(client, BOOKS
        + """
            FT.SEARCH i fox NOCONTENT --> (2 b:2 b:1)
            FT.SEARCH i "the runs" NOCONTENT --> (2 b:1 b:2)
            FT.SEARCH i "(@title:'dog runs')" NOCONTENT --> (1 b:1)
            FT.SEARCH i running VERBATIM NOCONTENT --> (1 b:1)
            FT.SEARCH i '"quick brown"' NOCONTENT --> (1 b:1)
            FT.SEARCH i "quick dogs" SLOP 2 NOCONTENT --> (1 b:2)
            FT.SEARCH i "quick dogs" SLOP 2 INORDER --> (0)
            FT.SEARCH i "%coking% w'c??k*'" --> (1 b:3 (tags food title Cooking))
            FT.SEARCH i "@tags:{New York} @weight>=$w" PARAMS 2 w 10 RETURN 3 title AS t DIALECT 2 --> (1 b:1 (t Running dogs))
            FT.SEARCH i "@at:[2 49 50 km]" RETURN 0 --> (1 b:2)
            FT.SEARCH i * SORTBY weight DESC LIMIT 1 2 NOCONTENT --> (3 b:2 b:3)
            FT.SEARCH i "*=>[KNN 5 @v $q AS d]" PARAMS 2 q AC RETURN 1 d --> (2 b:2 (d 1) b:1 (d 4))
            FT.SEARCH i "@v:[VECTOR_RANGE 1 $q]=>{$YIELD_DISTANCE_AS: d}" PARAMS 2 q AC RETURN 1 d --> (1 b:2 (d 1))
            FT.AGGREGATE i * APPLY "split(lower(@tags))" AS t GROUPBY 1 @t REDUCE COUNT 0 AS n REDUCE AVG 1 @weight AS w SORTBY 2 @n DESC MAX 1 --> (3 (t pets n 2 w 9.5))
            FT.AGGREGATE i fox LOAD 1 @__key FILTER "@weight * 2 + 1 < 20" --> (1 (__key b:2 weight 9))
            FT.SEARCH i fox WITHPAYLOADS --> ERR Unknown or unsupported argument `WITHPAYLOADS`
            FT.SEARCH i @nosuch:fox --> ERR Unknown field `nosuch`
            HELLO 3 --> (server ...
            FT.SEARCH i cook RETURN 1 tags --> (attributes () format STRING results ((id b:3 extra_attributes (tags food) values ())) total_results 1 warning ())
            """);
  }

  @Test
  void aLargeSearchOnASharedNodeWaitsForMemoryAndGivesItBack() throws Exception {
    Transcript.check(client, BOOKS);
    for (int i = 0; i < 16; i++) {
      client.call("HSET", "b:big" + i, "tags", "big", "blob", i + "x".repeat(128 << 10));
    }
    node.executor().isolateWhile(() -> true);
    TenantMemory memory = node.server.memory();
    memory.limitBytes(10 << 20);
    FutureTask<Boolean> large = new FutureTask<>(() -> {
      Transcript.check(client,
          "FT.AGGREGATE i @tags:{big} LOAD 1 @blob GROUPBY 1 @tags REDUCE COUNT_DISTINCT 1 @blob AS n"
              + " --> (1 (tags big n 16))");
      return true;
    });

    try (Charge neighbour = memory.open(999, Holder.NOT_EVICTABLE)) {
      neighbour.set(memory.limitBytes());
      Transcript.check(client, "FT.SEARCH i fox LIMIT 0 0 --> (2)");
      long waits = memory.waits();
      Thread.ofVirtual().start(large);
      await().until(() -> memory.waits() > waits);
      assertThat(large.isDone()).isFalse();
    }

    assertThat(large.get()).isTrue();
    await().until(() -> memory.usedBytes() < 1 << 20);
  }

  @Test
  void indexesAreAlteredAliasedAndDropped() throws IOException {
    Transcript.check(client, BOOKS + """
        FT.CREATE i SCHEMA t TEXT --> Index already exists
        HSET b:3 year 1999 --> 1
        FT.ALIASADD books i --> OK
        FT.ALTER i SCHEMA ADD year NUMERIC --> OK
        FT.SEARCH books "@year:[1999 1999]" NOCONTENT --> (1 b:3)
        HSET b:3 year unknown --> 0
        FT.SEARCH books * LIMIT 0 0 --> (2)
        """);
    assertThat(Transcript.show(client.call("FT.INFO", "i"))).contains("num_docs 2",
        "last indexing error key b:3");
    Transcript.check(client, """
        FT.DROPINDEX i DD --> OK
        KEYS * --> (b:3)
        FT.SEARCH books * --> ERR books: no such index
        FT.DROPINDEX i --> Unknown index name
        FT.CREATE again SCHEMA title TEXT --> OK
        FT.SEARCH again "fox|cook" NOCONTENT --> (1 b:3)
        FLUSHDB --> OK
        FT._LIST --> ()
        """);
  }

  /** A stale posting changes no match, because the document's row decides those. It does count in the word's frequency. */
  @Test
  void aWordThatLeavesADocumentLeavesNoPosting() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT --> OK
        HSET a t fox --> 1
        HSET b t owl --> 1
        """);
    String scored = Transcript.show(client.call("FT.SEARCH", "i", "fox", "NOCONTENT", "WITHSCORES"));
    assertThat(scored).startsWith("(1 a ");
    Transcript.check(client, """
        HSET b t fox --> 0
        FT.SEARCH i fox LIMIT 0 0 --> (2)
        HSET b t owl --> 0
        HSET c t fox --> 1
        DEL c --> 1
        FT.SEARCH i fox NOCONTENT WITHSCORES --> %s
        """.formatted(scored));
  }

  @Test
  void aSlotThatHasLostItsDefinitionsGetsThemAgain() throws IOException {
    Transcript.check(client, """
        FT.CREATE i SCHEMA t TEXT --> OK
        SLOTSDEL 1 2 3 --> (...
        HSET a t fox --> 1
        HSET c t fox --> 1
        FT.SEARCH i fox NOCONTENT --> (2 a c)
        """);
  }

  @Test
  void aUserNeedsAccessToAllKeysOfTheIndex() throws IOException {
    Transcript.check(client, BOOKS + """
        ACL SETUSER narrow on nopass ~b:1* +@search --> OK
        ACL SETUSER reader on nopass %R~b* +@search --> OK
        PKSEARCH CATALOG x --> ERR 'pksearch' is not served...
        AUTH narrow x --> OK
        FT.SEARCH i * --> NOPERM ...
        FT.CREATE all SCHEMA title TEXT --> NOPERM ...
        AUTH reader x --> OK
        FT.SEARCH i * LIMIT 0 0 --> (3)
        FT.DROPINDEX i DD --> NOPERM ...
        """);
  }

  @Test
  void randomQueriesEqualBruteForce() throws IOException {
    SearchModel model = new SearchModel(1, 150);
    model.write(client, 300);
    SearchModel.createIndexes(client);
    for (int round = 0; round < 8; round++) {
      model.write(client, 300);
      runExpirer(round % 4);
      assertThat(model.check(client, 20)).isGreaterThan(50);
      node.flush();
    }
  }

  private void runExpirer(int slot) {
    node.executor().oneSlot().run(0, slot, 1, (batch, _) -> batch.expireDue(1000));
  }

  @Test
  void aBackfillShowsItsProgressAndSeesConcurrentWrites() throws IOException {
    client.call("EVAL", "for i = 1000, 1999 do redis.call('HSET', KEYS[1] .. i, 'n', i) end", "1", "{a}");
    client.call("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC");
    assertThat(Transcript.show(client.call("FT.INFO", "i"))).contains("indexing 1 percent_indexed 0.256");
    client.call("DEL", "{a}1000", "{a}1999");
    client.call("HSET", "{a}1998", "n", "5");
    IntStream.range(0, 12).forEach(step -> runExpirer(step % 4));
    assertThat(Transcript.show(client.call("FT.INFO", "i"))).contains("num_docs 998", "num_records 998",
        "indexing 0");
    Transcript.check(client, "FT.SEARCH i '@n:[0 1001]' NOCONTENT --> (2 {a}1001 {a}1998)");
  }

  @Test
  void theApproximateIndexFindsMostNeighborsInFewRowsAndLeavesNoneBehind() throws IOException {
    Transcript.check(client,
        "SELECT 1 --> OK\nFT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 6 DISTANCE_METRIC L2 --> OK");
    Random random = new Random(1);
    Supplier<String> vectors = () -> new String(random.ints(6, 0, 128).toArray(), 0, 6);
    for (int i = 0; i < 7000; i++) {
      client.call("HSET", "k" + i % 6000, "v", vectors.get());
    }
    long found = 0;
    for (int i = 0; i < 20; i++) {
      String query = vectors.get();
      List<RespValue> exact = neighbors(query, 1000);
      found += neighbors(query, 10).stream().skip(1).filter(exact::contains).count();
    }
    assertThat(found).isGreaterThanOrEqualTo(190);
    assertThat(client.call("PKCOST").number()).isBetween(10L, 20L);
    client.call("PKPATTERNMATCHDEL", "k*");
    assertThat(rows(node, 1, 1)).as("the counters and the stamp of the centroids").hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"text TEXT", "tags TAG", "number NUMERIC", "point GEO",
      "text TEXT NOINDEX SORTABLE",
      "v VECTOR FLAT 6 TYPE INT8 DIM 64 DISTANCE_METRIC L2",
      "v VECTOR HNSW 6 TYPE INT8 DIM 64 DISTANCE_METRIC L2"})
  void evictionCountsTheIndexRowsOfEveryFieldType(String field) throws IOException {
    client.call("SELECT", "1");
    client.call(("FT.CREATE i PREFIX 1 doc: SCHEMA " + field).split(" ", -1));
    Random random = new Random(1);
    SequencedMap<Bytes, Long> documents = new LinkedHashMap<>();
    for (int i = 0; i < 200; i++) {
      String key = (i % 2 == 0 ? "doc:" : "other:") + i;
      String words = random.ints(i == 50 ? 500 : 20, 0, 10_000).mapToObj(word -> "w" + word)
          .collect(Collectors.joining(","));
      byte[] vector = new byte[32];
      random.nextBytes(vector);
      client.call("HSET", key, "text", words, "tags", words, "number", Integer.toString(i), "point",
          "13.4,52.5",
          "v", HexFormat.of().formatHex(vector));
      documents.put(Bytes.of(key.getBytes(StandardCharsets.UTF_8)), 150L + 2L * words.length());
    }
    long stored = rows(node, 1, 1).stream().mapToLong(row -> Elements.ROW_BYTES + row.length() / 2).sum();
    long estimate = node.executor().oneSlot().run(1, 0, 1,
        (_, keys) -> node.executor().store().indexBytes(keys, documents));
    assertThat(estimate).isCloseTo(stored, withinPercentage(20));
  }

  private List<RespValue> neighbors(String vector, int effort) throws IOException {
    return client.call("FT.SEARCH", "i", "*=>[KNN 10 @v $q EF_RUNTIME " + effort + "]", "NOCONTENT", "PARAMS",
        "2", "q", vector).items();
  }

  static List<String> rows(ServedNode node, int table, long collection) {
    return node.executor().oneSlot().run(table, 0, 1, (_, keys) -> {
      List<String> rows = new ArrayList<>();
      try (ElementWalk walk = keys.elements(collection).walk(new byte[0], null)) {
        while (walk.next()) {
          rows.add(HexFormat.of().formatHex(walk.name()) + "=" + HexFormat.of().formatHex(walk.value()));
        }
      }
      return rows;
    });
  }

  @Test
  void theCatalogsFormatIsFixed() {
    byte[] catalog = HexFormat.of()
        .parseHex("0107" + "010109016903" + "06534348454d41" + "0174" + "03544147" + "0101610169");
    assertThat(Catalog.decode(catalog).find("a").orElseThrow().schema().fields()).hasSize(1);
    assertThat(Catalog.decode(catalog).encode()).isEqualTo(catalog);
  }

  @Test
  void randomQueriesAndExpressionsGetOnlyClearErrors() throws IOException {
    Transcript.check(client, BOOKS);
    assertThat(Transcript.fuzz(client,
        "fox the _ _ ( ) | - ~ * % \" ' w' \\ $q $no @title: @tags:{ } @weight:[ @weight> @at:[ ] 1_ inf km "
            + "=> =>{$weight: =>{$slop:1} =>[KNN_2_@v_$q @v:[ ismissing(@v) ; é",
        query -> List.of("FT.SEARCH", "i", query, "PARAMS", "2", "q", "AB", "DIALECT",
            Integer.toString(1 + query.length() % 2))))
        .isGreaterThan(100);
    assertThat(Transcript.fuzz(client,
        "@weight @title @no 1 inf 'a%s' ( ) ) , + - ^ % == && ! substr( year( format( split( upper( \\ \"",
        expression -> List.of("FT.AGGREGATE", "i", "fox", "APPLY", expression, "AS", "x", "GROUPBY", "1",
            "@x")))
        .isGreaterThan(50);
  }
}
