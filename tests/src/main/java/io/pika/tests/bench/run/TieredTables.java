package io.pika.tests.bench.run;

import static io.pika.tests.bench.run.Activations.expect;
import static io.pika.tests.bench.run.Activations.millisSince;

import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.server.PikaServers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Measures serverless tables that hold a {@link MixedDataset}. Times are in milliseconds. */
public final class TieredTables {
  private static final int STRINGS_PER_MB = (1 << 20) / MixedDataset.VALUE_BYTES;
  private static final String UPLOADED = "pika_object_store_bytes_total{operation=\"put\"}";
  private static final String GETS = "pika_object_store_requests_total{operation=\"get\"}";
  private static final String LISTS = "pika_object_store_requests_total{operation=\"list\"}";
  private static final String UPLOAD_LAG = "pika_storage_upload_lag_bytes";

  private final PikaServers pika;
  private final AdminApi api;
  private final Activations activations;
  private final SplittableRandom random = new SplittableRandom(1);
  private int branches;

  /**
   * The cost of a write load.
   *
   * @param amplification uploaded bytes per byte of values
   */
  public record Writes(double megabytesPerSecond, double amplification) {}

  /** {@code millis} and {@code requests} are of the reads that reached the object store, and {@code cachedMillis} of the others. */
  public record ColdReads(List<Double> millis, List<Long> requests, List<Double> cachedMillis) {}

  public TieredTables(PikaServers pika, AdminApi api) throws IOException {
    this.pika = pika;
    this.api = api;
    this.activations = new Activations(pika, api);
  }

  /** Creates and fills a table, which stays active. */
  public Writes fill(String table, int megabytes) throws IOException, InterruptedException {
    create(table);
    try (RespConnection client = connect(table)) {
      long uploaded = pika.total(UPLOADED);
      long started = System.nanoTime();
      new MixedDataset(megabytes).write(client);
      return finish(megabytes, started, uploaded);
    }
  }

  /** Overwrites random strings of a new table, and measures from when twice its size has been written. */
  public Writes overwrite(String table, int tableMegabytes, int megabytes)
      throws IOException, InterruptedException {
    create(table);
    try (RespConnection client = connect(table)) {
      setRandomKeys(client, tableMegabytes, 2 * tableMegabytes);
      awaitBackgroundWork();
      long uploaded = pika.total(UPLOADED);
      long started = System.nanoTime();
      setRandomKeys(client, tableMegabytes, megabytes);
      return finish(megabytes, started, uploaded);
    }
  }

  private void setRandomKeys(RespConnection client, int tableMegabytes, int megabytes) throws IOException {
    for (int i = 0; i < megabytes; i++) {
      MixedDataset.pipeline(client, random.ints(STRINGS_PER_MB, 0, tableMegabytes * STRINGS_PER_MB)
          .mapToObj(
              key -> List.of("SET", "key:" + key, MixedDataset.randomText(random, MixedDataset.VALUE_BYTES)))
          .toList());
    }
  }

  private Writes finish(int megabytes, long startedNanos, long uploadedBefore) throws InterruptedException {
    double rate = megabytes * 1000.0 / millisSince(startedNanos);
    awaitBackgroundWork();
    return new Writes(rate, (pika.total(UPLOADED) - uploadedBefore) / (double) ((long) megabytes << 20));
  }

  /** Suspends the table, then times a GET on an open connection. */
  public double wake(String table) throws IOException, InterruptedException {
    try (RespConnection client = connect(table)) {
      expect(RespValue.OK, client.call("SET", "wakes", table));
      activations.suspend(table);
      double millis = get(client, MixedDataset.stringKey(0, 0));
      activations.settle();
      return millis;
    }
  }

  /** Overwrites a cached key from one client, one SET at a time. */
  public List<Double> writes(String table, Duration time) throws IOException {
    List<Double> millis = new ArrayList<>();
    try (RespConnection client = connect(table)) {
      for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0;) {
        String value = MixedDataset.randomText(random, RunPlan.USUAL_VALUE_BYTES);
        long started = System.nanoTime();
        expect(RespValue.OK, client.call("SET", "written", value));
        millis.add(millisSince(started));
      }
    }
    return millis;
  }

  /** From the request until the branch is ready for clients. */
  public double branch(String table) throws IOException, InterruptedException {
    long started = System.nanoTime();
    pika.await(api,
        api.post("/tables/" + table + "/branches?wait=15", Map.of("name", "branch-" + branches++)));
    return millisSince(started);
  }

  /** Reads random strings one at a time, and counts the requests of all storage servers for each. */
  public ColdReads coldReads(String table, int megabytes, int count)
      throws IOException, InterruptedException {
    ColdReads cold = new ColdReads(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    awaitBackgroundWork();
    try (RespConnection client = connect(table)) {
      long before = readRequests();
      for (int i = 0; i < count; i++) {
        double millis = get(client, MixedDataset.stringKey(random.nextInt(megabytes),
            random.nextInt(MixedDataset.STRINGS_PER_GROUP)));
        long after = readRequests();
        if (after > before) {
          cold.millis().add(millis);
          cold.requests().add(after - before);
        } else {
          cold.cachedMillis().add(millis);
        }
        before = after;
      }
    }
    return cold;
  }

  private long readRequests() {
    return pika.total(GETS, LISTS);
  }

  /** Waits until every record is uploaded, and folds and prewarming have stopped using the object store. */
  private void awaitBackgroundWork() throws InterruptedException {
    long deadline = System.nanoTime() + Duration.ofMinutes(10).toNanos();
    long before;
    do {
      before = pika.total(GETS, LISTS, UPLOADED);
      Thread.sleep(Duration.ofSeconds(2));
    } while (pika.total(GETS, LISTS, UPLOADED, UPLOAD_LAG) > before && System.nanoTime() - deadline < 0);
  }

  private static double get(RespConnection client, String key) throws IOException {
    long started = System.nanoTime();
    RespValue reply = client.call("GET", key);
    if (!(reply instanceof RespValue.Bulk)) {
      throw new IOException("GET " + key + ": " + reply);
    }
    return millisSince(started);
  }

  private void create(String table) throws IOException, InterruptedException {
    activations.settle();
    activations.create(table, Map.of("suspendAfter", "never"));
  }

  private RespConnection connect(String table) throws IOException {
    RespConnection client = activations.connect();
    expect(RespValue.OK, client.call("SELECT", table));
    return client;
  }
}
