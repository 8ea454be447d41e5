package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose processes show each other certificates: nodes, and nodes and manager. */
class MutualTlsIT {
  private static final String TABLE = "shop";
  private static final int KEYS = 50;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int REFUSED = 6;

  @Test
  void everythingBetweenProcessesIsEncryptedAndStrangersStayOut(@TempDir Path directory) throws Exception {
    TestCertificate.of("cluster", directory).save(directory, "cluster");
    TestCertificate.of("stranger", directory).save(directory, "stranger");
    try (TestCluster cluster = TestCluster.of(3).prepare()) {
      Stream.concat(cluster.managers().stream(), cluster.nodes().stream()).forEach(member -> {
        show(member, directory, "cluster");
        member.set("cluster-ca-file", directory.resolve("cluster.pem").toString());
      });
      cluster.manager().set("heartbeat-interval", "500ms");
      cluster.startAll();
      cluster.api().post("/tables", Map.of("name", TABLE, "slots", 16, "replicas", 3, "acks", "1")).good();
      cluster.awaitTable(TABLE, "");
      writeThrough(cluster.node(1), "first");
      readThrough(cluster.nodes(), "first");

      Member lost = cluster.node(1);
      lost.kill();
      TestCluster.await("followers lead", PATIENCE, () -> writes(cluster.node(2)));
      writeThrough(cluster.node(2), "second");
      readThrough(List.of(cluster.node(2), cluster.node(3)), "second");

      show(lost, directory, "stranger");
      lost.launch();
      assertThat(lost.process().awaitExit(PATIENCE)).isEqualTo(REFUSED);
      assertThat(lost.process().log())
          .contains("rejected this node's credentials", "its certificate (CN=stranger) is not trusted");
      assertThat(cluster.manager().process().log()).contains("Refused a call from").contains("CN=stranger");
    }
  }

  private static void show(Member member, Path directory, String name) {
    member.set("cluster-cert-file", directory.resolve(name + ".pem").toString());
    member.set("cluster-key-file", directory.resolve(name + ".key").toString());
  }

  private static boolean writes(Member node) {
    try {
      writeThrough(node, "again");
      return true;
    } catch (IOException | AssertionError notYet) {
      return false;
    }
  }

  /** Most of these keys are led by other nodes. */
  private static void writeThrough(Member node, String value) throws IOException {
    try (RespConnection client = TestCluster.connect(node, TABLE, "")) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.call("SET", "k" + key, value)).isEqualTo(RespValue.OK);
      }
    }
  }

  private static void readThrough(List<Member> nodes, String value) throws IOException {
    for (Member node : nodes) {
      try (RespConnection client = TestCluster.connect(node, TABLE, "")) {
        for (int key = 0; key < KEYS; key++) {
          assertThat(client.call("GET", "k" + key)).isEqualTo(RespValue.bulk(value));
        }
      }
    }
  }
}
