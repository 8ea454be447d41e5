package io.pika.tests.bench.search;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.serverless.TenantCluster;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Hashes with a vector and a tag in a tenant's database. */
final class TenantIndex extends RespIndex {
  private final TenantCluster cluster;
  private final PrintWriter progress;

  TenantIndex(TenantCluster cluster, PrintWriter progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  @Override
  RespConnection connect() throws IOException {
    return cluster.connect(Database.BULK);
  }

  @Override
  public Side side() throws IOException {
    return cluster.side(Database.BULK);
  }

  @Override
  public double load(int count) throws IOException {
    RespConnection client = client(0);
    SearchSetup.createIndex(client,
        "tag TAG v VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM " + Embeddings.DIMENSIONS);
    Embeddings embeddings = new Embeddings();
    return Throughput.load(client, count, number -> client.send(
        command(List.of("HSET", KEY_PREFIX + number, "v"), embeddings.next(),
            List.of("tag", "t" + (number % TAGS)))),
        new RespValue.Int(2), progress);
  }

  @Override
  public double wakeMillis(byte[] query, Search search) throws IOException, InterruptedException {
    SearchSetup.suspend(cluster);
    long started = System.nanoTime();
    search(client(0), query, search);
    double millis = Activations.millisSince(started);
    cluster.activations().settle();
    return millis;
  }

  @Override
  List<RespValue> search(RespConnection client, byte[] query, Search search) throws IOException {
    String text = (search.filter() == Filter.NONE ? "*" : "(@tag:{t0})") + "=>[KNN " + NEIGHBORS + " @v $q"
        + (search.effort() == MIN_EFFORT ? "" : " EF_RUNTIME " + search.effort()) + "]";
    List<RespValue> reply = client
        .call(command(List.of("FT.SEARCH", SearchSetup.INDEX, text, "NOCONTENT", "PARAMS", "2", "q"), query,
            List.of()))
        .items();
    return reply.subList(1, 1 + NEIGHBORS);
  }
}
