package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.cli.local.ClusterDir;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.cli.local.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.serverless.ApplicationSuite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A standalone server runs applications, and then grows into a cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StandaloneGrowthIT {
  private static StandaloneServer server;
  private static Launcher pika;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    server = StandaloneServer.start(temporary, 14_620);
    pika = server.pika();
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  @TestFactory
  Stream<DynamicTest> runsApplications(@TempDir Path logs) {
    server.api()
        .post("/tables?wait=15", Map.of("name", "shop", "password", "shop-secret", "serverless", true))
        .good();
    return new ApplicationSuite(
        new ApplicationSuite.Server(server.api(), server.port(), server.port(), () -> {}), "shop",
        "shop-secret",
        logs).tests();
  }

  /** One table is only in the object store, one is a branch, and the end of a third is only in the WAL. */
  @Test
  @Order(Integer.MAX_VALUE)
  void growsIntoAClusterWithEqualContents() throws Exception {
    MixedDataset dataset = new MixedDataset(Sizes.of(2, 20));
    for (String tenant : List.of("asleep", "awake")) {
      server.createTenant(tenant);
      try (RespConnection client = server.connect(tenant)) {
        dataset.write(client);
      }
    }
    pika.succeed("table", "branch", "asleep/db0", "asleep/copy");
    pika.succeed("table", "suspend", "asleep/db0");
    try (RespConnection client = server.connect("awake")) {
      MixedDataset.pipeline(client, List.of(List.of("SELECT", "1"), List.of("SET", "last", "write")));
    }

    Files.writeString(new ClusterDir(pika.dir()).settings(new Member.Standalone()), "maxclients: 500\n");
    assertThat(pika.succeed("up", "--serverless").err()).contains("the cluster does not read",
        "standalone.yaml");
    ServerlessCluster.await("the WAL has three voters",
        () -> server.api().get("/serverless").good().get("walGroups").valueStream()
            .allMatch(
                group -> group.get("state").asString().equals("healthy") && group.get("voters").size() == 3));
    pika.succeed("tenant", "set", "awake", "--compute", "dedicated");
    pika.succeed("down", "--kill", "node-1");
    for (String login : List.of("asleep", "asleep/copy", "awake")) {
      try (RespConnection client = server.connect(login)) {
        await().atMost(ServerlessCluster.TIMEOUT).until(() -> !client.call("DBSIZE").isError());
        dataset.verify(client);
      }
    }
    try (RespConnection client = server.connect("awake/db1")) {
      assertThat(client.call("SET", "last", "in the cluster", "GET").text()).isEqualTo("write");
    }
    assertThat(pika.run("up", "--standalone").err()).contains("cannot become a standalone server");
  }
}
