package io.pika.tests.bench.serverless;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/**
 * The change feed and PKASOF on a tenant's woken, encrypted database.
 *
 * @param tables starts a table of the report with a title and its columns
 */
public record HistoryCases(TenantCluster cluster, BiFunction<String, List<Side>, Rounds> tables) {
  private static final int WRITES = 1000;
  private static final int VIEWS = 7;

  public void prepare() throws IOException, InterruptedException {
    cluster.createTenant();
    cluster.wake(Database.MAIN, 0);
    cluster.suspend();
    cluster.wake(Database.MAIN, 0);
  }

  public void measure(int keys) throws IOException, InterruptedException {
    Side side = cluster.side(Database.MAIN);
    side.run(LoadCase.PIPELINED_SET, new SequentialDraw(1), Extent.of(keys));
    cluster.settle();
    Rounds rounds = tables.apply(keys + " keys", List.of(side));
    try (RespConnection reader = cluster.connect(Database.MAIN);
        RespConnection writer = cluster.connect(Database.MAIN)) {
      rounds.measure("catching up, COUNT 1000", (_, _, _) -> catchUp(reader));
      double[] delays = delays(reader, writer);
      rounds.row("from a write's reply to its change, median and p99",
          _ -> millis(delays, WRITES * 99 / 100));
      double[] firstReads = firstReads(reader, writer);
      rounds.row("PKASOF and the first GET, median and longest", _ -> millis(firstReads, VIEWS - 1));
      rounds.memory();
    }
  }

  private static double catchUp(RespConnection reader) throws IOException {
    long started = System.nanoTime();
    long changes = 0;
    String cursor = "0";
    for (boolean more = true; more;) {
      List<RespValue> reply = reader.call("PKCHANGES", cursor, "COUNT", "1000").items();
      cursor = reply.getFirst().text();
      changes += reply.get(1).items().size();
      more = reply.getLast().number() == 1;
    }
    return 1000.0 * changes / Activations.millisSince(started);
  }

  private static double[] delays(RespConnection reader, RespConnection writer)
      throws IOException, InterruptedException {
    double[] millis = new double[WRITES];
    String cursor = reader.call("PKCHANGES", "$").items().getFirst().text();
    for (int i = 0; i < WRITES; i++) {
      reader.send("PKCHANGES", cursor, "BLOCK", "0");
      reader.flush();
      Thread.sleep(2);
      Activations.expect(RespValue.OK, writer.call("SET", "marker", "now"));
      long answered = System.nanoTime();
      cursor = reader.read().items().getFirst().text();
      millis[i] = Activations.millisSince(answered);
    }
    return millis;
  }

  /** Each time is new, and follows a write that is not uploaded yet. */
  private static double[] firstReads(RespConnection reader, RespConnection writer)
      throws IOException, InterruptedException {
    double[] millis = new double[VIEWS];
    for (int i = 0; i < VIEWS; i++) {
      writer.call("SET", "marker", "then");
      RespValue expected = writer.call("GET", "marker");
      String time = Instant.now().toString();
      Thread.sleep(1500);
      writer.call("DEL", "marker");
      long started = System.nanoTime();
      Activations.expect(RespValue.OK, reader.call("PKASOF", time));
      Activations.expect(expected, reader.call("GET", "marker"));
      millis[i] = Activations.millisSince(started);
    }
    return millis;
  }

  private static String millis(double[] samples, int highRank) {
    double[] sorted = Arrays.stream(samples).sorted().toArray();
    return String.format(Locale.ROOT, "%.1f and %.1f ms", sorted[sorted.length / 2], sorted[highRank]);
  }
}
