package io.pika.tests.bench.serverless;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * JSON and vector search on a tenant's woken, encrypted databases. Each table has two columns on the same server.
 *
 * @param tables starts a table of the report with a title and its columns
 */
public record SearchCases(TenantCluster cluster, BiFunction<String, List<Side>, Rounds> tables) {
  private static final int DOCUMENTS = 10_000;
  private static final int QUERIES = 20;
  private static final int NEIGHBORS = 10;
  private static final int LOADED_AT_ONCE = 100;

  public void prepare() throws IOException, InterruptedException {
    cluster.createTenant();
    cluster.wake(Database.MAIN, 0);
    cluster.suspend();
    cluster.wake(Database.MAIN, 0);
  }

  private Rounds table(String title, Database database, String first, String second) throws IOException {
    Side side = cluster.side(database);
    return tables.apply(title, Stream.of(first, second)
        .map(name -> new Side(name, side.target(), side.database(), side.login())).toList());
  }

  /** Twenty members make 1 KB. */
  private static String document(int members) {
    return IntStream.range(0, members)
        .mapToObj(i -> "\"item%d\":{\"name\":\"product-%d\",\"n\":%d,\"on\":true}".formatted(i, 1000 + i, i))
        .collect(Collectors.joining(",", "{", "}"));
  }

  public void json() throws IOException, InterruptedException {
    Rounds rounds = table("1 KB, P16", Database.MAIN, "JSON", "string");
    rounds.measure("write",
        side -> Traffic
            .pipelined((side.name().equals("JSON") ? "JSON.SET j:{key} $ " : "SET t:{key} ") + document(20)),
        DOCUMENTS, 1);
    rounds.measure("read",
        side -> Traffic.pipelined(side.name().equals("JSON") ? "JSON.GET j:{key} $" : "GET t:{key}"),
        DOCUMENTS, 1);
    try (RespConnection client = cluster.connect(Database.MAIN)) {
      Activations.expect(RespValue.OK,
          client.call("JSON.MSET", "1MB", "$", document(18_000), "1KB", "$", document(20)));
    }
    table("one client", Database.MAIN, "1MB", "1KB").measure("changing one number",
        side -> Traffic.serial("JSON.NUMINCRBY " + side.name() + " $.item0.n 1"), 1, 1);
  }

  public void vectors(int count) throws IOException, InterruptedException {
    Embeddings embeddings = new Embeddings();
    List<byte[]> queries = Stream.generate(embeddings::next).limit(QUERIES).toList();
    try (RespConnection client = cluster.connect(Database.BULK)) {
      double loadMillis = load(client, embeddings, count);
      cluster.suspend();
      cluster.activations().settle();
      long started = System.nanoTime();
      nearest(client, "approximate", queries.getFirst());
      double firstMillis = Activations.millisSince(started);
      long found = 0;
      for (byte[] query : queries) {
        found += nearest(client, "approximate", query).stream()
            .filter(nearest(client, "exact", query)::contains).count();
      }
      Rounds rounds = table(count + " vectors, one client", Database.BULK, "approximate", "exact");
      rounds.measure("KNN 10", (side, time, _) -> {
        long begun = System.nanoTime();
        int done = 0;
        for (; System.nanoTime() - begun < time.toNanos(); done++) {
          nearest(client, side.name(), embeddings.next());
        }
        return 1000.0 * done / Activations.millisSince(begun);
      });
      row(rounds, "recall", (double) found / QUERIES / NEIGHBORS);
      row(rounds, "wake and first query, ms", firstMillis);
      row(rounds, "loading, ms per vector", loadMillis / count);
      rounds.memory();
    }
  }

  private static void row(Rounds rounds, String title, double value) {
    rounds.row(title, side -> side.name().equals("exact") ? "" : String.format(Locale.ROOT, "%.2f", value));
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
        + (method.equals("exact") ? " HYBRID_POLICY ADHOC_BF]" : "]");
    return client.call(withVector(vector, "FT.SEARCH", "i", query, "NOCONTENT", "PARAMS", "2", "q")).items()
        .subList(1, 1 + NEIGHBORS);
  }

  private static byte[][] withVector(byte[] vector, String... words) {
    return Stream.concat(Stream.of(words).map(word -> word.getBytes(UTF_8)), Stream.of(vector))
        .toArray(byte[][]::new);
  }
}
