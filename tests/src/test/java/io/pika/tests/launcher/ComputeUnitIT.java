package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Soak;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of pika-compute@.service in the order that systemd does, with its directories below a temporary one. */
@Soak
class ComputeUnitIT {
  @TempDir Path root;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void nodeOnAnotherAddressServesATableAndRejoinsOnlyWithANewTicket() throws Exception {
    try (var cluster = ServerlessCluster.prepare(TestCluster.of(0).node("gateway-1", "gateway,wal,storage")
        .nodeSetting("wake-timeout", "2m").nodeSetting("request-timeout", "1m")).withDedicatedCompute()) {
      cluster.startAll().createTable("shop");
      install(cluster.gateway().setting("manager"),
          Path.of(cluster.gateway().setting("cluster-secret-file")));

      assertExits(start("ExecStartPre"), 0);
      Process node = start("ExecStart");
      assertThat(call(cluster, "SET", "greeting", "hello")).isEqualTo("OK");
      assertThat(cluster.view("shop").path("computeName").asString()).isEqualTo("compute-worker-1");
      cluster.api().post("/tables/shop/suspend", Map.of()).good();
      assertExits(node, 7);

      assertExits(start("ExecStart"), 6);
      assertThat(directive("RestartPreventExitStatus").split(" ")).doesNotContain("6", "7");
      assertExits(start("ExecStartPre"), 0);
      start("ExecStart");
      assertThat(call(cluster, "GET", "greeting")).isEqualTo("hello");
    }
  }

  private void install(String manager, Path secret) throws IOException {
    for (String directory : List.of("opt/pika/bin", "etc/pika", "run/" + directive("RuntimeDirectory"),
        "var/lib/" + directive("StateDirectory"))) {
      Files.createDirectories(root.resolve(directory));
    }
    Files.createSymbolicLink(root.resolve("opt/pika/bin/pika"), Launcher.root().resolve("pika"));
    Files.copy(secret, root.resolve("etc/pika/cluster.secret"));
    Files.writeString(root.resolve("etc/pika/pika-compute.yaml"),
        Files.readString(Launcher.root().resolve("etc/pika-compute.yaml"))
            .replaceAll("(?m)^manager: .*", "manager: " + manager)
            .replaceAll("(?m)^#(peer-bind|advertise-host): .*", "$1: 127.0.0.2") + "request-timeout: 1m\n");
  }

  private String directive(String name) throws IOException {
    return Files.readAllLines(Launcher.root().resolve("etc/systemd/pika-compute@.service")).stream()
        .filter(line -> line.startsWith(name + "=")).findFirst().orElseThrow().replaceFirst("\\w+=\\+?", "")
        .replace("%i", "1").replace("%l", "worker").replaceAll("/(opt|etc|run|var)/", root + "$0");
  }

  private Process start(String command) throws IOException {
    started.add(Launcher.ofCheckout(root, Map.of("PIKA_JAVA_HOME", System.getProperty("java.home")))
        .builder(List.of("sh", "-c", "exec " + directive(command)))
        .directory(new File(directive("WorkingDirectory")))
        .redirectErrorStream(true).redirectOutput(root.resolve("journal").toFile()).start());
    return started.getLast();
  }

  private void assertExits(Process process, int code) throws Exception {
    assertThat(process.waitFor(Launcher.PATIENCE)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(root.resolve("journal"))).isEqualTo(code);
  }

  private static String call(ServerlessCluster cluster, String... command) throws IOException {
    cluster.awaitIdleCompute();
    try (RespConnection client = cluster.connect("shop")) {
      return client.call(command).text();
    }
  }
}
