package io.pika.tests.tenant;

import static io.pika.testkit.process.ServerlessCluster.await;
import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Several databases of one tenant on one compute process, and more tenants than processes. */
class SharedComputeIT {
  @RegisterExtension static final TenantCluster CLUSTER = new TenantCluster();

  private static final int DATABASES = 3;

  private final AtomicLongArray acknowledged = new AtomicLongArray(DATABASES);
  private final List<Future<?>> writers = new ArrayList<>();
  private volatile boolean stopped;

  @Test
  void databasesSuspendFailOverAndAreDroppedWithoutLosingAWrite() throws Exception {
    CLUSTER.createTenant("acme");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int database = 0; database < DATABASES; database++) {
          writers.add(threads.submit(writer(database)));
        }
        suspendAndKillUnderLoad();
      } finally {
        stopped = true;
      }
    }
    for (Future<?> writer : writers) {
      writer.get();
    }
    ServerlessCluster cluster = CLUSTER.get();
    int node = sharedNode();
    ProcessHandle process = ProcessHandle.of(cluster.node(node).orElseThrow().process().pid()).orElseThrow();
    RespConnection client = CLUSTER.connect("acme");
    cluster.dropTable(table(2));
    String script = call(client, "SELECT 1", "EVAL return(1) 0", "SCRIPT LOAD return(1)").text();
    cluster.suspend(table(1));
    call(client, "SCRIPT FLUSH");
    assertThat(client.call("EVALSHA", script, "0")).asString().contains("NOSCRIPT");
    cluster.suspend(table(1));
    long count = call(client, "SELECT 0", "INCR counter").number();
    assertThat(call(client, "WAIT 0 0").number()).as("the WAL has one server").isOne();
    assertThat(cluster.view(table(0)).get("computeNode").asInt()).isEqualTo(node);

    cluster.suspend(table(0));
    await("the process exits after its last table", () -> !process.isAlive());
    assertThat(call(client, "INCR counter").number()).isEqualTo(count + 1);
    cluster.suspend(table(0));
  }

  @Test
  void aFullPoolSuspendsTheLongestIdleTenantAndFailsNoCommand() throws Exception {
    ServerlessCluster cluster = CLUSTER.get();
    List<RespConnection> clients = new ArrayList<>();
    for (String tenant : List.of("first", "second", "third")) {
      CLUSTER.createTenant(tenant);
      clients.add(CLUSTER.connect(tenant));
      call(clients.getLast(), "SET name " + tenant);
    }
    assertThat(cluster.state("first%2Fdb0")).isEqualTo("suspended");
    assertThat(cluster.state("third%2Fdb0")).isEqualTo("active");
    assertThat(call(clients.getFirst(), "GET name").text()).isEqualTo("first");
    assertThat(cluster.state("second%2Fdb0")).isEqualTo("suspended");
    cluster.suspend("first%2Fdb0");
    cluster.suspend("third%2Fdb0");
  }

  private void suspendAndKillUnderLoad() throws Exception {
    ServerlessCluster cluster = CLUSTER.get();
    awaitProgress();
    int node = sharedNode();
    long epoch = cluster.epoch(table(0));
    for (int round = 0; round < Sizes.of(6, 200); round++) {
      cluster.suspendUnderLoad(table(1 + round % 2));
      awaitProgress();
    }
    assertThat(sharedNode()).isEqualTo(node);
    assertThat(cluster.epoch(table(0))).isEqualTo(epoch);

    cluster.node(node).orElseThrow().kill();
    awaitProgress();
    assertThat(sharedNode()).isNotEqualTo(node);
  }

  /** The only client of its database, so a lost write or a stale read shows in the next reply. */
  private Callable<Long> writer(int database) throws IOException {
    RespConnection client = CLUSTER.connect("acme");
    call(client, "SELECT " + database);
    return () -> {
      long count = 0;
      while (!stopped) {
        RespValue reply = client.call("INCR", "counter");
        assertThat(reply).isEqualTo(new RespValue.Int(++count));
        assertThat(call(client, "GET counter").text()).isEqualTo(Long.toString(count));
        acknowledged.incrementAndGet(database);
        Sizes.thinkTime();
      }
      return count;
    };
  }

  private void awaitProgress() throws Exception {
    for (int database : IntStream.range(0, DATABASES).toArray()) {
      long wanted = acknowledged.get(database) + 10;
      Future<?> writer = writers.get(database);
      await("database " + database + " takes writes",
          () -> acknowledged.get(database) >= wanted || writer.isDone());
      if (writer.isDone()) {
        writer.get();
      }
    }
  }

  private static int sharedNode() {
    List<Integer> nodes = IntStream.range(0, DATABASES)
        .mapToObj(database -> CLUSTER.get().view(table(database)).get("computeNode").asInt()).distinct()
        .toList();
    assertThat(nodes).hasSize(1);
    return nodes.getFirst();
  }

  private static String table(int database) {
    return "acme%2Fdb" + database;
  }
}
