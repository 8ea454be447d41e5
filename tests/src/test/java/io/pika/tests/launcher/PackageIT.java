package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.PortOwner;
import io.pika.cli.local.Ports;
import io.pika.cli.local.Probe;
import io.pika.core.settings.NodeMemory;
import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Soak;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What a new user does with the package: the README, the quick start, rollouts, several managers and foreground servers. */
@EnabledOnOs(OS.LINUX) // reads /proc
class PackageIT {
  @SuppressWarnings("NullAway.Init") // JUnit
  private static InstalledPackage installed;

  private final int base = Launcher.freeBase(10_120);
  private final List<Process> servers = new ArrayList<>();
  private final Probe probe = new Probe();
  private final Launcher pika;

  PackageIT(@TempDir Path userHome) throws IOException {
    pika = installed.user(userHome);
  }

  @BeforeAll
  static void install(@TempDir Path directory) throws Exception {
    installed = InstalledPackage.create(directory);
  }

  @AfterEach
  void stopEverything() throws Exception {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    pika.run("down", "--purge", "--yes", "--kill");
  }

  @Test
  @Soak
  void readmeWorksAndItsTableSurvivesTheDeathOfEveryProcess() throws Exception {
    Walkthrough readme = new Walkthrough("README.md", pika, base);
    readme.runThrough("table suspend");
    assertThat(pika.status().path("processes")).noneMatch(row -> row.has("table"));
    assertThat(pika.processes()).singleElement().satisfies(this::assertUsesRuntimeAndCache);
    consoleIsServed();
    readme.runUntil("./pika down");
    assertThat(pika.status().path("processes"))
        .anyMatch(row -> row.path("process").asString().equals("gateway-1"))
        .anyMatch(row -> row.path("process").asString().startsWith("compute-"));
    consoleIsServed();
    for (ProcessHandle process : pika.processes()) {
      assertUsesRuntimeAndCache(process);
    }
    pika.assertFails("cannot switch the object store", "up", "--object-store", "elsewhere");

    try (RespConnection gateway = onShop(0)) {
      assertThat(gateway.call("SET", "last", "acknowledged")).isEqualTo(RespValue.OK);
    }
    await().atMost(Launcher.PATIENCE).until(() -> {
      pika.processes().forEach(ProcessHandle::destroyForcibly);
      return pika.processes().isEmpty();
    });
    pika.succeed("up");
    try (RespConnection gateway = onShop(0)) {
      assertThat(gateway.call("MGET", "greeting", "last").toString()).contains("hello", "acknowledged");
    }

    List<ProcessHandle> running = pika.processes();
    readme.runRest();
    assertThat(running).hasSizeGreaterThan(5).noneMatch(ProcessHandle::isAlive);
    pika.succeed("down", "--purge", "--yes");
    assertThat(pika.dir()).doesNotExist();
  }

  /** With AOTMode=on, the JVM fails instead of running without a cache. */
  @Test
  void devNeedsNoSetUpAndLeavesNothingBehind(@TempDir Path directory, @TempDir Path userHome)
      throws Exception {
    Launcher untrained = installed.unpackInto(directory).user(userHome);
    for (Launcher each : List.of(untrained, pika)) {
      DevServer.checkFirstUse(DevServer.withTemporaryFiles(each.with("JAVA_TOOL_OPTIONS=-XX:AOTMode=on")));
      assertThat(each.dir()).doesNotExist();
    }
  }

  @Test
  void quickStartWorks() throws Exception {
    Walkthrough page = new Walkthrough("docs/classic.md", pika, base);
    assertThat(page.runThrough("./pika up").out()).contains("redis-cli -p " + (base + 1));
    for (String secret : List.of("cluster.secret", "manager/admin.token")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(pika.dir().resolve(secret))))
          .isEqualTo("rw-------");
    }
    assertThat(pika.status().path("nodes")).as("node-N is node N").hasSize(3)
        .allMatch(node -> node.path("clientPort").asInt() == base + node.path("id").asInt());

    page.runUntil("--kill");
    everyNodeServesTheTable();
    assertThat(pika.run("table", "create", "shop").exitCode()).as("the name is taken").isEqualTo(4);
    assertThat(pika.run("slot", "of", "shop", "user:1", "-o", "tsv").out()).startsWith("user:1\tshop\t26\t");
    pika.succeed("doctor");
    assertThat(pika.succeed("up").err()).contains("already running");

    assertThat(page.runThrough("./pika doctor").out()).contains("fail  node-2");
    assertThat(pika.run("status").exitCode()).isEqualTo(1);
    assertThat(page.runThrough("./pika up").err()).contains("already running; starting node-2");
    try (RespConnection client = onShop(1)) {
      assertThat(client.call("MGET", "user:1", "user:2", "user:3").toString()).contains("ann", "bob", "cleo");
    }

    page.runUntil("./pika down");
    // The tenants guide shares this cluster. QuickStartPageIT runs the quick start, which needs a standalone server.
    new Walkthrough("docs/tenants.md", pika, base).runUntil("./pika status");

    assertThat(page.runThrough("./pika down").err()).contains("data stays");
    assertThat(pika.run("status").exitCode()).as("no manager").isEqualTo(3);
    assertThat(pika.run("doctor").exitCode()).isEqualTo(1);
    page.runRest();
    assertThat(pika.dir()).doesNotExist();
  }

  /** Starts dozens of JVMs, so without the optimizing compiler. The other tests cover the production options. */
  @Test
  void rolloutAndRegionsWorkAsDocumented() throws Exception {
    try {
      new RolloutAndRegions(pika.with(Launcher.SHORT_LIVED), base).run();
    } finally {
      pika.run("down", "--purge", "--yes", "--kill", "--dir", ".pika-us");
    }
  }

  @Test
  @Soak
  void standbyManagerTakesOverAndARestartReplacesAll(@TempDir Path etcdData) throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed");
    pika.assertFails("cannot connect to etcd", "up", "--etcd", "http://127.0.0.1:" + FreePort.any(),
        "--base-port=" + base);
    try (EtcdCluster etcd = EtcdCluster.start(etcdData, 1)) {
      pika.succeed("up", "--etcd", etcd.endpoints(), "--managers", "3", "--nodes", "1",
          "--base-port=" + base);
      pika.succeed("down", "manager", "--kill");
      await().atMost(Launcher.PATIENCE)
          .until(() -> pika.status().path("leadingManager").asString("").matches("manager-[23]"));
      pika.succeed("table", "create", "after-failover", "--slots", "1");
      pika.succeed("meta", "export", "metadata.jsonl");
      assertThat(pika.temporary().resolve("metadata.jsonl")).content().contains("after-failover");

      pika.succeed("up");
      List<ProcessHandle> before = pika.processes();
      pika.succeed("restart", "--accept-pause");
      List<ProcessHandle> after = pika.processes();
      assertThat(after).hasSize(4).doesNotContainAnyElementsOf(before);
      assertThat(pika.succeed("down", "--purge", "--yes").err()).contains("remains in etcd");
      assertThat(after).noneMatch(ProcessHandle::isAlive);
      assertThat(pika.dir()).doesNotExist();
    }
  }

  /** With AOTMode=on, the JVM fails instead of running without a cache that it rejects. */
  @Test
  void commandLineUsesItsCacheWhereverItIsUnpacked() throws Exception {
    assertThat(installed.home().resolve("aot/pika.aot")).exists();
    pika.with("JAVA_TOOL_OPTIONS=-XX:AOTMode=on").succeed("--version");
  }

  @Test
  void serversRunInPlaceOfTheScript() throws Exception {
    Ports ports = new Ports(base);
    write("metrics.token", "a-token-for-the-probe\n");
    write("my manager.yaml", "port: %d\nrpc-port: %d\n".formatted(ports.managerRest(), ports.managerRpc()));
    write("my node.yaml", """
        dir: node data
        memory: 800mb
        admin-token-file: metrics.token
        manager: 127.0.0.1:%d
        port: %d
        peer-port: %d
        admin-port: %d
        """.formatted(ports.managerRpc(), ports.client(1), ports.peer(1), ports.admin(1)));
    Process manager = serve("manager", ports.managerRest());
    Process node = serve("node", ports.admin(1));
    consoleIsServed();
    assertThat(isReady(ports.admin(1), "/dev/null")).as("without the token").isFalse();
    assertUsesRuntimeAndCache(node.toHandle());
    assertThat(proc(node.toHandle(), "cmdline")).contains("-Xmx320m", "-XX:MaxDirectMemorySize=160m");
    String environment = proc(node.toHandle(), "environ");
    NodeMemory.planned(800L << 20).environment()
        .forEach((name, value) -> assertThat(environment).contains(name + "=" + value));

    Run second = pika.run("server", "manager", "--config", "my manager.yaml");
    assertThat(second.exitCode()).as("directory in use: %s", second).isEqualTo(3);
    Run invalid = pika.run("server", "node", "--config", "my node.yaml", "--set", "memory=a *");
    assertThat(invalid.err()).contains("\"a *\"");
    assertThat(invalid.exitCode()).isEqualTo(2);
    assertThat(pika.succeed("server", "--help").out()).contains("--config");
    assertThat(pika.run("test").err()).contains("needs a source checkout");

    for (Process server : List.of(node, manager)) {
      server.destroy();
      assertThat(server.waitFor(Launcher.PATIENCE)).isTrue();
      assertThat(server.exitValue()).isIn(0, 143);
    }
    assertThat(List.of(ports.client(1), ports.managerRest())).allMatch(PortOwner::isFree);
  }

  @Test
  void theImagesDefaultCommandServesTenantsOnly() throws Exception {
    String line = Files.readAllLines(Launcher.root().resolve("etc/docker/Dockerfile")).getLast();
    List<String> command = new ArrayList<>(List.of("./pika"));
    // Tests listen on loopback only.
    JsonMapper.shared().readTree(line.substring("CMD ".length())).valueStream()
        .forEach(word -> command.add(word.asString().replace("/data/", "").replace("0.0.0.0", "127.0.0.1")));
    command.addAll(List.of("--set", "port=" + base));
    Path log = pika.temporary().resolve("standalone.log");
    Process server = pika.builder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    servers.add(server);
    await().atMost(Launcher.PATIENCE)
        .until(() -> !server.isAlive() || Files.readString(log).contains("standalone server is ready"));
    assertThat(server.isAlive()).as(Files.readString(log)).isTrue();
    String created = pika.with("PIKA_DIR=standalone")
        .succeed("tenant", "create", "acme", "--generate-password").out();
    String url = created.lines().filter(each -> each.startsWith("redis://")).findFirst().orElseThrow();
    assertThat(pika.execute(List.of("redis-cli", "-u", url, "incr", "n")).out()).isEqualTo("1\n");
    assertThat(pika.execute(List.of("redis-cli", "-p", Integer.toString(base), "get", "n")).out())
        .startsWith("NOAUTH");
    server.destroy();
    assertThat(server.waitFor(Launcher.PATIENCE)).isTrue();
    assertThat(server.exitValue()).isIn(0, 143);
  }

  private void write(String name, String text) throws IOException {
    Files.setPosixFilePermissions(Files.writeString(pika.temporary().resolve(name), text),
        PosixFilePermissions.fromString("rw-r--r--"));
  }

  private Process serve(String kind, int healthPort) throws IOException {
    Path log = pika.temporary().resolve(kind + ".log");
    Process server = pika.builder(List.of("./pika", "server", kind, "--config", "my " + kind + ".yaml"))
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    servers.add(server);
    await().atMost(Launcher.PATIENCE).until(() -> !server.isAlive() || isReady(healthPort, "metrics.token"));
    assertThat(server.isAlive()).as(Files.readString(log)).isTrue();
    return server;
  }

  private boolean isReady(int port, String tokenFile) throws Exception {
    return pika.execute(List.of(installed.home().resolve("etc/docker/ready.sh").toString(),
        Integer.toString(port), tokenFile)).exitCode() == 0;
  }

  /** The JVM unmaps a cache that it rejects. A compute process may still be starting, or may have exited. */
  private void assertUsesRuntimeAndCache(ProcessHandle process) {
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
      String maps = proc(process, "maps");
      if (process.isAlive()) {
        assertThat(maps).contains(installed.home() + "/runtime/bin/java", ".aot\n");
      }
    });
  }

  private String proc(ProcessHandle process, String file) throws Exception {
    return pika.execute(List.of("cat", "/proc/" + process.pid() + "/" + file)).out();
  }

  private void consoleIsServed() {
    Matcher script = Pattern.compile("src=\"(/assets/[^\"]+)\"").matcher(fetch("/"));
    assertThat(script.find()).as("the console's page names its script").isTrue();
    assertThat(fetch(script.group(1))).contains("/api/v1");
  }

  private String fetch(String path) {
    Probe.Answer answer = await().atMost(Launcher.PATIENCE)
        .until(() -> probe.get(new Ports(base).managerRest(), path), Optional::isPresent).orElseThrow();
    assertThat(answer.status()).as(path).isEqualTo(200);
    return answer.body();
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

  private RespConnection onShop(int node) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", base + node, Launcher.PATIENCE);
    assertThat(client.call("AUTH", "shop-secret")).isEqualTo(RespValue.OK);
    assertThat(client.call("SELECT", "shop")).isEqualTo(RespValue.OK);
    return client;
  }
}
