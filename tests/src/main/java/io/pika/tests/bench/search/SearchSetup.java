package io.pika.tests.bench.search;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.TenantCluster;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BiFunction;

/**
 * What all cases share.
 *
 * @param clusters this build, and then the baseline if there is one
 * @param tables starts a table of the report with a title and its columns
 */
public record SearchSetup(List<TenantCluster> clusters, Workplace workplace,
    BiFunction<String, List<Side>, Rounds> tables, PrintWriter progress) {
  static final String INDEX = "i";

  public void prepare() throws IOException, InterruptedException {
    for (TenantCluster each : clusters) {
      each.createTenant();
      each.wake(Database.MAIN, 0);
      each.suspend();
      each.wake(Database.MAIN, 0);
    }
  }

  /** Empties the database of the connection, and creates {@link #INDEX} in it. */
  static void createIndex(RespConnection client, String schema) throws IOException {
    Activations.expect(RespValue.OK, client.call("FLUSHDB"));
    Activations.expect(RespValue.OK,
        client.call(("FT.CREATE " + INDEX + " SCHEMA " + schema).split(" ", -1)));
  }

  /** Waits for the compactions that a load has left, and suspends the tenant. */
  static void suspend(TenantCluster cluster) throws IOException, InterruptedException {
    cluster.settle();
    cluster.suspend();
    cluster.activations().settle();
  }
}
