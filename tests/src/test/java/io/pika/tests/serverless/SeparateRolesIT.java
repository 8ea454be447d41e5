package io.pika.tests.serverless;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Each role in a process of its own, without data nodes, and with mutual TLS on every internal link. */
@Soak
class SeparateRolesIT {
  private static Path certificate;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(SeparateRolesIT::prepare);

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    certificate = TestCertificate.of("cluster", directory).save(directory, "cluster");
  }

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TestCluster.of(0).node("wal-1", "wal").node("wal-2", "wal")
            .node("wal-3", "wal").node("storage-1", "storage").node("gateway-1", "gateway")
            .node("compute-1", "compute")
            .node("compute-2", "compute").nodeSetting("upload-interval", "1h"))
        .withDedicatedCompute();
    TestCluster processes = cluster.processes();
    processes.manager().set("default-table", "false");
    Stream.concat(processes.managers().stream(), processes.nodes().stream()).forEach(member -> {
      member.set("cluster-ca-file", certificate.toString());
      member.set("cluster-cert-file", certificate.toString());
      member.set("cluster-key-file", certificate.resolveSibling("cluster.key").toString());
    });
    return cluster;
  }

  @Test
  void dataOutlivesEveryDiskThatHeldIt() throws IOException {
    ServerlessCluster cluster = CLUSTER.get();
    cluster.createTable("shop");
    try (RespConnection client = cluster.connect("shop")) {
      SampleData uploaded = SampleData.write(client, "uploaded");
      cluster.suspendAndTrim("shop");
      SampleData logged = SampleData.write(client, "logged");

      cluster.nodes(NodeRole.WAL).forEach(cluster::replace);
      cluster.nodes(NodeRole.STORAGE).forEach(cluster::replace);
      cluster.pool().destroy(cluster.compute("shop").orElseThrow());

      Replies.awaitSuccess(client, "SET", "after", "v");
      uploaded.assertIntact(client);
      logged.assertIntact(client);

      cluster.awaitJob(cluster.api().post("/tables/shop/branches", Map.of("name", "copy")));
      cluster.awaitIdleCompute();
      try (RespConnection branch = cluster.connect("copy")) {
        logged.assertIntact(branch);
      }
    }
  }
}
