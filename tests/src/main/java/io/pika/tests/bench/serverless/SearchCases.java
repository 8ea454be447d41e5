package io.pika.tests.bench.serverless;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * JSON and vector search on a tenant's woken, encrypted databases. Each table has two columns on the same server.
 *
 * @param baseline another build, which gets a third column in the tables for one client
 * @param tables starts a table of the report with a title and its columns
 */
public record SearchCases(TenantCluster cluster, Optional<TenantCluster> baseline,
    BiFunction<String, List<Side>, Rounds> tables) {
  private static final int DOCUMENTS = 10_000;
  private static final int QUERIES = 100;
  private static final int NEIGHBORS = 10;
  private static final int LOADED_AT_ONCE = 100;
  private static final String APPROXIMATE = "approximate";
  private static final String EXACT = "exact";

  /** A loaded index after its first query, and a connection to it. */
  private record Index(RespConnection client, double loadMillis, double firstMillis) {}

  private List<TenantCluster> clusters() {
    return Stream.concat(Stream.of(cluster), baseline.stream()).toList();
  }

  public void prepare() throws IOException, InterruptedException {
    for (TenantCluster each : clusters()) {
      each.createTenant();
      each.wake(Database.MAIN, 0);
      each.suspend();
      each.wake(Database.MAIN, 0);
    }
  }

  private List<Side> columns(Database database, String first, String second) throws IOException {
    Side side = cluster.side(database);
    return Stream.of(first, second).map(name -> new Side(name, side.target(), side.database(), side.login()))
        .toList();
  }

  /** The baseline does what the first column does. */
  private Rounds besideBaseline(String title, Database database, String first, String second)
      throws IOException {
    List<Side> sides = new ArrayList<>(columns(database, first, second));
    if (baseline.isPresent()) {
      sides.add(baseline.get().side(database));
    }
    return tables.apply(title, sides);
  }

  /** Twenty members make 1 KB. */
  private static String document(int members) {
    return IntStream.range(0, members)
        .mapToObj(i -> "\"item%d\":{\"name\":\"product-%d\",\"n\":%d,\"on\":true}".formatted(i, 1000 + i, i))
        .collect(Collectors.joining(",", "{", "}"));
  }

  public void json() throws IOException, InterruptedException {
    Rounds rounds = tables.apply("1 KB, P16", columns(Database.MAIN, "JSON", "string"));
    rounds.measure("write",
        side -> Traffic
            .pipelined((side.name().equals("JSON") ? "JSON.SET j:{key} $ " : "SET t:{key} ") + document(20)),
        DOCUMENTS, 1);
    rounds.measure("read",
        side -> Traffic.pipelined(side.name().equals("JSON") ? "JSON.GET j:{key} $" : "GET t:{key}"),
        DOCUMENTS, 1);
    for (TenantCluster each : clusters()) {
      try (RespConnection client = each.connect(Database.MAIN)) {
        Activations.expect(RespValue.OK,
            client.call("JSON.MSET", "1MB", "$", document(18_000), "1KB", "$", document(20)));
      }
    }
    besideBaseline("one client", Database.MAIN, "1MB", "1KB").measure("changing one number",
        side -> Traffic
            .serial(
                "JSON.NUMINCRBY " + (side.name().equals("1KB") ? "1KB $.item10" : "1MB $.item9000") + ".n 1"),
        1, 1);
  }

  /** Both builds get the same vectors under the same keys. */
  public void vectors(int count) throws IOException, InterruptedException {
    Embeddings embeddings = new Embeddings();
    List<byte[]> queries = Stream.generate(embeddings::next).limit(QUERIES).toList();
    Map<String, Index> indexes = new HashMap<>();
    try {
      Index own = loadAndWake(cluster, embeddings, count, queries.getFirst());
      indexes.put(APPROXIMATE, own);
      if (baseline.isPresent()) {
        Embeddings same = new Embeddings();
        queries.forEach(_ -> same.next());
        indexes.put(baseline.get().name(), loadAndWake(baseline.get(), same, count, queries.getFirst()));
      }
      List<List<RespValue>> exact = new ArrayList<>();
      for (byte[] query : queries) {
        exact.add(nearest(own.client, EXACT, query));
      }
      Map<Index, Double> recalls = new HashMap<>();
      for (Index index : indexes.values()) {
        recalls.put(index, recall(index, queries, exact));
      }
      Rounds rounds = besideBaseline(count + " vectors, one client", Database.BULK, APPROXIMATE, EXACT);
      rounds.measure("KNN 10", (side, time, _) -> {
        RespConnection client = indexes.getOrDefault(side.name(), own).client;
        long begun = System.nanoTime();
        int done = 0;
        for (; System.nanoTime() - begun < time.toNanos(); done++) {
          nearest(client, side.name(), embeddings.next());
        }
        return 1000.0 * done / Activations.millisSince(begun);
      });
      row(rounds, "recall", indexes, index -> requireNonNull(recalls.get(index)));
      row(rounds, "wake and first query, ms", indexes, Index::firstMillis);
      row(rounds, "loading, ms per vector", indexes, index -> index.loadMillis / count);
      rounds.memory();
    } finally {
      for (Index index : indexes.values()) {
        index.client.close();
      }
    }
  }

  private static Index loadAndWake(TenantCluster cluster, Embeddings embeddings, int count, byte[] query)
      throws IOException, InterruptedException {
    RespConnection client = cluster.connect(Database.BULK);
    double loadMillis = load(client, embeddings, count);
    cluster.suspend();
    cluster.activations().settle();
    long started = System.nanoTime();
    nearest(client, APPROXIMATE, query);
    return new Index(client, loadMillis, Activations.millisSince(started));
  }

  private static double recall(Index index, List<byte[]> queries, List<List<RespValue>> exact)
      throws IOException {
    long found = 0;
    for (int i = 0; i < queries.size(); i++) {
      found += nearest(index.client, APPROXIMATE, queries.get(i)).stream().filter(exact.get(i)::contains)
          .count();
    }
    return (double) found / queries.size() / NEIGHBORS;
  }

  private static void row(Rounds rounds, String title, Map<String, Index> indexes,
      ToDoubleFunction<Index> figure) {
    rounds.row(title, side -> Optional.ofNullable(indexes.get(side.name()))
        .map(index -> String.format(Locale.ROOT, "%.3f", figure.applyAsDouble(index))).orElse(""));
  }

  /** Returns the milliseconds. */
  private static double load(RespConnection client, Embeddings embeddings, int count) throws IOException {
    Activations.expect(RespValue.OK, client.call("FLUSHDB"));
    Activations.expect(RespValue.OK,
        client.call(("FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM "
            + Embeddings.DIMENSIONS).split(" ", -1)));
    long started = System.nanoTime();
    for (int from = 0; from < count; from += LOADED_AT_ONCE) {
      for (int i = from; i < from + LOADED_AT_ONCE; i++) {
        client.send(withVector(embeddings.next(), "HSET", "v:" + i, "v"));
      }
      client.flush();
      for (int i = 0; i < LOADED_AT_ONCE; i++) {
        Activations.expect(new RespValue.Int(1), client.read());
      }
    }
    return Activations.millisSince(started);
  }

  private static List<RespValue> nearest(RespConnection client, String method, byte[] vector)
      throws IOException {
    String query = "*=>[KNN " + NEIGHBORS + " @v $q"
        + (method.equals(EXACT) ? " HYBRID_POLICY ADHOC_BF]" : "]");
    return client.call(withVector(vector, "FT.SEARCH", "i", query, "NOCONTENT", "PARAMS", "2", "q")).items()
        .subList(1, 1 + NEIGHBORS);
  }

  private static byte[][] withVector(byte[] vector, String... words) {
    return Stream.concat(Stream.of(words).map(word -> word.getBytes(UTF_8)), Stream.of(vector))
        .toArray(byte[][]::new);
  }
}
