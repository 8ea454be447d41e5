package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.Soak;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The options that {@link LostManagerIT} leaves out: an old export, a node that is down, and etcd as the new store. */
@Soak
class RestoreFromExportIT {
  /** Nothing is uploaded by time, so writes are only in the WAL. */
  @RegisterExtension static final TenantCluster CLUSTER = new TenantCluster(() -> ServerlessCluster
      .prepare(TenantCluster.layout().nodeSetting("upload-interval", "1h")).withDedicatedCompute()
      .withEncryption());

  @Test
  void writesOfATenantThatIsNewerThanTheExportSurvive(@TempDir Path directory) throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    ServerlessCluster cluster = CLUSTER.get();
    Member manager = cluster.processes().manager();
    MetaCommand meta = new MetaCommand(manager);
    String export = directory.resolve("export.jsonl").toString();
    meta.run(0, "export", export);
    CLUSTER.createTenant("acme");
    call(CLUSTER.connect("acme"), "SET counter 1");
    cluster.killAll();
    TestCluster.delete(manager.dir());
    cluster.processes().node(1).launch();

    try (EtcdCluster etcd = EtcdCluster.start(directory, 1)) {
      String endpoints = "etcd-endpoints=" + etcd.endpoints();
      assertThat(meta.run(1, "restore", export, "20", "REFUSE", "--set", "store=etcd", "--set", endpoints))
          .contains("no topology from", "--accept-loss");
      assertThat(meta.run(0, "restore", export, "20", "ACCEPT", "--set", "store=etcd", "--set", endpoints))
          .contains("warning: no topology from", "restored cluster");
      manager.set("store", "etcd");
      manager.set("etcd-endpoints", etcd.endpoints());
      cluster.startAll();

      assertThat(call(CLUSTER.connect("acme"), "INCR counter").number()).isEqualTo(2);
      cluster.suspendAndTrim("acme%2Fdb0");
      assertThat(call(CLUSTER.connect("acme"), "INCR counter").number()).isEqualTo(3);
    }
  }
}
