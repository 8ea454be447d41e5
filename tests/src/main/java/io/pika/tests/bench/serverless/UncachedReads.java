package io.pika.tests.bench.serverless;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * GETs from one client on the bulk database after a wake. Each key is read once, in random order, and the keys are spread evenly over the
 * table, so that neither an earlier read nor read-ahead caches one. The compute node's counters show whether that held.
 */
final class UncachedReads {
  static final int TURNS = 5;
  private static final int READS_PER_TURN = 100;
  private static final int READS = TURNS * READS_PER_TURN;
  private static final double MIN_MISSED_SHARE = 0.95;
  private static final String MISSES = "pika_compute_cache_misses_total";
  private static final String FETCHES = "pika_compute_fetches_total";

  private final TenantCluster cluster;
  private final List<String> keys;
  private final List<Double> millis = new ArrayList<>();
  private final double wakeMillis;
  private long misses;
  private long fetches;

  /** Suspends the tenant, and wakes the database on a new process. */
  UncachedReads(TenantCluster cluster, int bulkKeys) throws IOException, InterruptedException {
    this.cluster = cluster;
    keys = new ArrayList<>(IntStream.range(0, READS)
        .mapToObj(i -> String.format(Locale.ROOT, "b:%08d", (2L * i + 1) * bulkKeys / (2 * READS))).toList());
    Collections.shuffle(keys, new Random(1));
    cluster.suspend();
    cluster.settle();
    wakeMillis = cluster.wake(Database.BULK, Database.BULK.keys + bulkKeys);
    cluster.settle();
  }

  void turn() throws IOException, InterruptedException {
    misses -= cluster.computeMetric(Database.BULK, MISSES);
    fetches -= cluster.computeMetric(Database.BULK, FETCHES);
    try (RespConnection client = cluster.connect(Database.BULK)) {
      for (int i = 0; i < READS_PER_TURN; i++) {
        String key = keys.get(millis.size());
        long started = System.nanoTime();
        RespValue reply = client.call("GET", key);
        millis.add(Activations.millisSince(started));
        if (!(reply instanceof RespValue.Bulk)) {
          throw new IOException("GET " + key + ": " + reply);
        }
      }
    }
    misses += cluster.computeMetric(Database.BULK, MISSES);
    fetches += cluster.computeMetric(Database.BULK, FETCHES);
    Quiet.awaitCluster(cluster.processes(), TenantCluster.MAX_SETTLING);
  }

  Latencies latencies() {
    return new Latencies(millis);
  }

  double wakeMillis() {
    return wakeMillis;
  }

  boolean missed() {
    return Math.min(misses, fetches) >= MIN_MISSED_SHARE * millis.size();
  }

  String counters() {
    return String.format(Locale.ROOT, "%.2f cache misses, %.2f storage requests",
        (double) misses / millis.size(), (double) fetches / millis.size());
  }
}
