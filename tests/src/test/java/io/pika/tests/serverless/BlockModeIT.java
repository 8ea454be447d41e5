package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A WAL group of one server. Nothing is uploaded while a table is active, so its writes are only on that server's volume. */
class BlockModeIT {
  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(BlockModeIT::prepare);

  private final ServerlessCluster cluster = CLUSTER.get();

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout().node("node-1", "storage")
        .node("node-2", "wal").node("node-3", "wal").nodeSetting("upload-interval", "10m"))
        .withDedicatedCompute();
    cluster.processes().manager().set("wal-mode", "block");
    return cluster;
  }

  @Test
  void anotherProcessTakesOverWithTheVolume() throws IOException {
    cluster.createTable("moved");
    try (RespConnection client = cluster.connect("moved")) {
      assertThat(client.call("SET", "key", "acknowledged")).isEqualTo(RespValue.OK);
      int id = onlyVoter();
      Member server = cluster.node(id).orElseThrow();
      Member compute = cluster.compute("moved").orElseThrow();
      server.kill();
      compute.kill();
      ServerlessCluster.await("the dead server is protected from removal",
          () -> cluster.api().delete("/nodes/" + id).body().toString().contains("wal_quorum"));

      server.set("dir", Files.move(server.dir(), server.dir().resolveSibling("other-mount")).toString());
      for (String port : List.of("port", "peer-port", "service-port", "raft-port")) {
        server.set(port, Integer.toString(FreePort.any()));
      }
      server.start();

      assertThat(Replies.awaitSuccess(client, "GET", "key")).isEqualTo(RespValue.bulk("acknowledged"));
      Replies.awaitSuccess(client, "SET", "key", "again");
      assertThat(onlyVoter()).isEqualTo(id);
    }
  }

  @Test
  void drainCopiesTheGroupToAnotherServer() throws IOException {
    cluster.createTable("drained");
    try (RespConnection client = cluster.connect("drained")) {
      assertThat(client.call("SET", "key", "acknowledged")).isEqualTo(RespValue.OK);
      int id = onlyVoter();
      Member server = cluster.node(id).orElseThrow();

      cluster.awaitJob(cluster.api().post("/nodes/" + id + "/drain", Map.of()));
      server.kill();
      cluster.suspend("drained");

      assertThat(client.call("GET", "key")).isEqualTo(RespValue.bulk("acknowledged"));
      assertThat(onlyVoter()).isNotEqualTo(id);
    }
  }

  private int onlyVoter() {
    cluster.awaitHealthyWal();
    var voters = cluster.status().at("/walGroups/0/voters");
    assertThat(voters).hasSize(1);
    return voters.get(0).asInt();
  }
}
