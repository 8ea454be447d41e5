package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands of docs/upgrading.md under load, then those of docs/gateway.md. */
final class RolloutAndRegions {
  private final Launcher pika;
  private final int base;
  private volatile boolean stopping;

  RolloutAndRegions(Launcher pika, int base) {
    this.pika = pika;
    this.base = base;
  }

  void run() throws Exception {
    Walkthrough revisions = new Walkthrough("docs/upgrading.md", pika, base);
    revisions.runThrough("./pika up");
    // A dozen compute processes start here. The quick start's test covers their rehearsal.
    Files.writeString(pika.dir().resolve("etc/compute.yaml"), "compute-rehearsal: 0s\n",
        StandardOpenOption.APPEND);
    revisions.runUntil("revision add");
    pika.succeed("tenant", "create", "canary-18", "--password", "canary-18-secret");
    try (RespConnection acme = logIn("acme");
        RespConnection canary = logIn("canary-18");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> loads = Stream.of(acme, canary).map(client -> threads.submit(() -> count(client)))
          .toList();
      try {
        rollOutAndBack(revisions);
      } finally {
        stopping = true;
      }
      for (Future<Long> load : loads) {
        assertThat(load.get()).isPositive();
      }
    }

    new Walkthrough("docs/gateway.md", pika, base).runRest();
    try (RespConnection client = logIn("acme")) {
      assertThat(client.call("AUTH", "globex", "globex-secret").text())
          .isEqualTo("CLUSTERDOWN region 'us' is unreachable: no gateway answers");
    }
  }

  private void rollOutAndBack(Walkthrough revisions) throws Exception {
    revisions.runThrough("--percent 5");
    assertThat(column("tables")).as("only the canary is in the first 5 percent").containsExactly(1, 1);
    revisions.runThrough("--percent 100");
    assertThat(column("tables")).containsExactly(0, 2);
    revisions.runRest();
    assertThat(column("tables")).containsExactly(2, 0);
    await().atMost(Launcher.PATIENCE).until(() -> column("idleNodes").getLast() == 0);
    pika.succeed("revision", "remove", "v2");
  }

  /** One value for each revision. */
  private List<Integer> column(String field) throws Exception {
    return JsonMapper.shared().readTree(pika.succeed("revision", "list", "-o", "json").out()).get("revisions")
        .valueStream().map(row -> row.get(field).asInt()).toList();
  }

  private RespConnection logIn(String tenant) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", base, Launcher.PATIENCE);
    assertThat(client.call("AUTH", tenant, tenant + "-secret")).isEqualTo(RespValue.OK);
    assertThat(client.call("SET", "counter", "0")).isEqualTo(RespValue.OK);
    return client;
  }

  /** The blocking pop paces the load, so that new processes get CPU time to start. */
  private long count(RespConnection client) throws IOException {
    long count = 0;
    while (!stopping) {
      assertThat(client.call("INCR", "counter")).isEqualTo(new RespValue.Int(++count));
      assertThat(client.call("BLPOP", "nothing", "0.01")).matches(RespValue::isNull);
    }
    return count;
  }
}
