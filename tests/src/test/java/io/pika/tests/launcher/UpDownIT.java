package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What somebody does in the first ten minutes: {@code ./pika} and a Redis client, nothing else. */
class UpDownIT {
  private static final int NODES = 3;

  private final Launcher pika;
  private int base;

  UpDownIT(@TempDir Path temporary) {
    pika = new Launcher(temporary, Map.of());
  }

  @AfterEach
  void stopEverything() throws Exception {
    pika.run("down", "--purge", "--yes", "--timeout", "10");
  }

  @Test
  void clusterComesUpSurvivesAKillAndGoesDown() throws Exception {
    base = Launcher.freeBase(20_220);
    Run up = pika.run("up", "--nodes", Integer.toString(NODES), "--base-port", Integer.toString(base));
    assertThat(up.exitCode()).as(up.err()).isZero();
    assertThat(up.out()).contains("redis-cli -p " + (base + 1));
    assertThat(
        PosixFilePermissions.toString(Files.getPosixFilePermissions(pika.dir().resolve("cluster.secret"))))
        .isEqualTo("rw-------");
    assertThat(
        PosixFilePermissions
            .toString(Files.getPosixFilePermissions(pika.dir().resolve("manager/admin.token"))))
        .isEqualTo("rw-------");

    Run create = pika.run("table", "create", "shop", "--slots", "64", "--password", "shop-secret");
    assertThat(create.exitCode()).as(create.err()).isZero();
    everyNodeServesTheTable();
    assertThat(pika.run("table", "create", "shop").exitCode()).as("the name is taken").isEqualTo(4);
    assertThat(pika.run("slot", "of", "shop", "user:1", "-o", "tsv").out()).startsWith("user:1\tshop\t26\t");

    assertThat(pika.status().path("nodes")).as("node-N is node N").hasSize(NODES)
        .allMatch(node -> node.path("clientPort").asInt() == base + node.path("id").asInt());
    Run doctor = pika.run("doctor");
    assertThat(doctor.exitCode()).as(doctor.out()).isZero();
    Run again = pika.run("up");
    assertThat(again.exitCode()).as(again.err()).isZero();
    assertThat(again.err()).contains("already running");

    killAndBringBack("node-2");
    try (RespConnection client = onShop(1)) {
      assertThat(client.call("MGET", "user:1", "user:2", "user:3").toString()).contains("ann", "bob", "cleo");
    }

    Run down = pika.run("down");
    assertThat(down.exitCode()).as(down.err()).isZero();
    assertThat(down.err()).contains("data stays");
    assertThat(pika.run("status").exitCode()).as("no manager").isEqualTo(3);
    assertThat(pika.run("doctor").exitCode()).isEqualTo(1);
    assertThat(pika.run("down", "--purge", "--yes").exitCode()).isZero();
    assertThat(pika.dir()).doesNotExist();
  }

  @Test
  void failedStartSaysWhyAndLeavesNothingRunning() throws Exception {
    base = Launcher.freeBase(20_220);
    Path settings = pika.dir().resolve("etc/node-1.yaml");
    Files.createDirectories(pika.dir().resolve("etc"));
    Files.writeString(settings, "# mine\nlogleval: debug\n");
    Run up = pika.run("up", "--nodes", "1", "--base-port", Integer.toString(base));
    assertThat(up.exitCode()).isEqualTo(1);
    assertThat(up.err()).contains("node-1 ended while starting",
        settings + ":2: there is no setting logleval; did you mean loglevel?");
    assertThat(pika.run("status", "-o", "json").out()).doesNotContain("\"running\"");

    Files.writeString(settings, "loglevel: debug\n");
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), base + 1));
      Run busy = pika.run("up");
      assertThat(busy.exitCode()).isEqualTo(1);
      assertThat(busy.err()).contains("port " + (base + 1) + " (node-1, clients) is used by process "
          + ProcessHandle.current().pid(), "--base-port");
    }
  }

  private void everyNodeServesTheTable() throws IOException {
    try (RespConnection first = onShop(1);
        RespConnection second = onShop(2);
        RespConnection third = onShop(3)) {
      assertThat(first.call("SET", "user:1", "ann")).isEqualTo(RespValue.OK);
      assertThat(first.call("SET", "user:2", "bob")).isEqualTo(RespValue.OK);
      assertThat(first.call("SET", "user:3", "cleo")).isEqualTo(RespValue.OK);
      assertThat(second.call("GET", "user:1").toString()).contains("ann");
      assertThat(third.call("GET", "user:2").toString()).contains("bob");
    }
  }

  private void killAndBringBack(String process) throws Exception {
    for (JsonNode row : pika.status().path("processes")) {
      if (row.path("process").asString().equals(process)) {
        ProcessHandle handle = ProcessHandle.of(row.path("pid").asLong()).orElseThrow();
        assertThat(handle.destroyForcibly()).isTrue();
        handle.onExit().get(Launcher.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
    }
    assertThat(pika.run("status").exitCode()).isEqualTo(1);
    Run doctor = pika.run("doctor");
    assertThat(doctor.exitCode()).isEqualTo(1);
    assertThat(doctor.out()).contains("fail  " + process);
    Run up = pika.run("up");
    assertThat(up.exitCode()).as(up.err()).isZero();
    assertThat(up.err()).contains("the cluster is already running; starting " + process);
  }

  private RespConnection onShop(int node) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", base + node, Duration.ofSeconds(30));
    assertThat(client.call("AUTH", "shop-secret")).isEqualTo(RespValue.OK);
    assertThat(client.call("SELECT", "shop")).isEqualTo(RespValue.OK);
    return client;
  }
}
