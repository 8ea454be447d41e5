package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster goes from a manager with a directory to one with an etcd, by what {@code ./pika meta} runs, while its nodes serve. */
class MigrationIT {
  private static final Duration TOOL = Duration.ofSeconds(60);

  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private int tool = 0;

  @Test
  void aClusterGoesOnWithEtcd() throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    try (EtcdCluster etcd = EtcdCluster.start(directory, 1);
        TestCluster cluster = TestCluster.of(2).start()) {
      cluster.createTable("shop", 8, "secret");
      Member manager = cluster.manager();
      String old = "dir=" + manager.dir();
      assertThat(run("export", directory.resolve("copy").toString(), "--set", old))
          .as("while the manager works").contains("entries were exported from " + manager.dir());
      // What a leader may wait is not what a person does: the first answer comes later than this.
      List<String> migrate = List.of("migrate", "--set", old, "--to", "--set", "store=etcd", "--set",
          "etcd-endpoints=" + etcd.endpoints(), "--set", "etcd-timeout=100ms");
      assertThat(run(migrate.toArray(String[]::new))).contains("is in use by another process");
      manager.terminate();
      assertThat(run(migrate.toArray(String[]::new))).contains("entries were migrated from " + manager.dir());
      manager.launch();
      assertThat(manager.process().awaitExit(TOOL)).isEqualTo(1);
      assertThat(manager.process().log()).contains("this metadata was moved to etcd " + etcd.endpoints());
      manager.set("store", "etcd");
      manager.set("etcd-endpoints", etcd.endpoints());
      manager.start();
      cluster.createTable("later", 8, "");
      for (Member node : cluster.nodes()) {
        try (RespConnection client = TestCluster.connect(node, "shop", "secret")) {
          assertThat(client.call("SET", node.name(), "x")).isEqualTo(RespValue.OK);
        }
      }
      assertThat(
          run("import", directory.resolve("copy").toString(), "--set", "dir=" + directory.resolve("anew")))
          .contains("you can start the managers");
      assertThat(directory.resolve("anew/journal")).exists();
      assertThat(Files.readString(directory.resolve("copy"))).contains("\"n\":\"shop\"");
    }
  }

  /** What it printed. */
  private String run(String... arguments) {
    Path log = directory.resolve("tool-" + ++tool + ".log");
    List<String> all = new ArrayList<>(List.of(arguments));
    try (JavaProcess process = JavaProcess.start("meta", log, "io.pika.manager.MetadataMain",
        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow"),
        all)) {
      process.awaitExit(TOOL);
      return process.log();
    }
  }
}
