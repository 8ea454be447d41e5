package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.cli.local.Ports;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pika dev} as a process: its defaults, its guards, its directory and its end. */
@EnabledOnOs(OS.LINUX) // reads /proc
class DevIT {
  private final Launcher pika;

  DevIT(@TempDir Path temporary) throws IOException {
    pika = DevServer.launcher(temporary);
  }

  @Test
  void needsNoSetUpAndLeavesNothingBehind() throws Exception {
    DevServer.checkFirstUse(pika);
  }

  @Test
  void servesBesideAnotherAndKeepsWebPagesOut() throws Exception {
    try (DevServer dev = DevServer.start(pika, "--port", "0"); RespConnection client = dev.connect()) {
      assertThat(client.call("SET", "secret", "mine")).isEqualTo(RespValue.OK);
      Run other = pika.run("dev", "--port", "0", "sh", "-c",
          "redis-cli -u $REDIS_URL exists secret; printf '[%s]' \"$@\"; exit 7", "sh", "@@a", "--port",
          "b\nc");
      assertThat(other.out()).as(other.err()).isEqualTo("0\n[@@a][--port][b\nc]");
      assertThat(other.exitCode()).isEqualTo(7);
      assertThat(DevServer.temporaryFiles(pika)).containsExactly(dev.dir().getFileName().toString());
      pika.assertFails("port " + dev.port() + " is in use by process " + dev.process().pid(), "dev", "--port",
          Integer.toString(dev.port()));

      checkDatabasesAndHistory(client);
      checkWebPages(dev);
      checkCommandLine(dev);
      assertThat(client.call("KEYS", "*").items()).containsExactly(RespValue.bulk("secret"));
    }
  }

  private static void checkDatabasesAndHistory(RespConnection client) throws IOException {
    assertThat(client.call("CONFIG", "GET", "databases").items().getLast().text()).isEqualTo("16");
    assertThat(client.call("SELECT", "16").text()).isEqualTo("ERR DB index is out of range");
    assertThat(client.call("SELECT", "15")).isEqualTo(RespValue.OK);
    assertThat(client.call("JSON.SET", "doc", "$", "{\"a\":1}")).isEqualTo(RespValue.OK);
    assertThat(client.call("PKCHANGES", "0").toString()).contains("doc").doesNotContain("secret");
    assertThat(client.call("RESET").text()).isEqualTo("RESET");
    assertThat(client.call("GET", "secret").text()).isEqualTo("mine");
  }

  private static void checkWebPages(DevServer dev) throws IOException {
    String http = dev.variable("UPSTASH_REDIS_REST_URL");
    String read = "GET /get/secret?_token=" + dev.variable("UPSTASH_REDIS_REST_TOKEN");
    assertThat(request(http, read, "Host: localhost:1", "Origin: http://localhost:3000")).contains("200",
        "mine");
    assertThat(request(http, "GET /get/secret", "Host: 127.0.0.1")).startsWith("401");
    String console = dev.variable("PIKA_MANAGER");
    String token = "Authorization: Bearer " + dev.variable("PIKA_TOKEN");
    assertThat(request(console, "GET /api/v1/tables", "Host: localhost", token)).contains("200", "dev/db0");
    Ports ports = new Ports(dev.port());
    List<String> admins = List.of("http://127.0.0.1:" + ports.admin(0), "http://127.0.0.1:" + ports.admin(1));
    assertThat(request(admins.getFirst(), "GET /metrics", "Host: localhost")).startsWith("200");
    for (String page : List.of("Host: rebound.example", "Host: 127.0.0.1\r\nOrigin: https://other.example")) {
      assertThat(request(http, read, page)).startsWith("403").contains("allowed-hosts");
      assertThat(request(console, "GET /api/v1/tables", page, token)).startsWith("403")
          .contains("allowed-hosts");
      assertThat(request(console, "GET /", page)).startsWith("403");
      for (String admin : admins) {
        assertThat(request(admin, "GET /metrics", page)).startsWith("403").contains("allowed-hosts");
      }
    }
    assertThat(request(http, read, "Host: 127.0.0.1", "Sec-Fetch-Site: cross-site")).startsWith("403");
    for (String method : List.of("POST", "GET", "SET")) {
      try (RespConnection page = dev.connect()) {
        page.sendRaw((method + " /key HTTP/1.1\r\nHost: rebound.example\r\n\r\nFLUSHALL\r\n")
            .getBytes(StandardCharsets.US_ASCII));
        page.flush();
        assertThat(page.readToEnd()).as(method).isEmpty();
      }
    }
    assertThat(request(console, "POST /pipeline", "Host: localhost", "Content-Length: 0",
        "Authorization: Bearer " + dev.variable("UPSTASH_REDIS_REST_TOKEN")))
        .contains("\"error\":\"ERR this is the port of the console", "on port " + URI.create(http).getPort());
  }

  private static String request(String url, String line, String... headers) throws IOException {
    try (HttpSocket socket = new HttpSocket(URI.create(url).getPort())) {
      return socket.send(line + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n").read()
          .toString();
    }
  }

  private void checkCommandLine(DevServer dev) throws Exception {
    Launcher cli = pika.with("PIKA_MANAGER=" + dev.variable("PIKA_MANAGER"))
        .with("PIKA_TOKEN=" + dev.variable("PIKA_TOKEN"));
    assertThat(cli.succeed("changes", "dev/0").out()).contains("secret");
    String branch = cli.succeed("table", "test-branch", "dev/db0").out().strip();
    try (RespConnection client = DevServer.connect(branch)) {
      assertThat(client.call("GETDEL", "secret").text()).isEqualTo("mine");
    }
    cli.assertFails("that port does not use TLS", "shell", "rediss://127.0.0.1:" + dev.port(), "PING");
    cli.assertFails("answers like the HTTP API", "table", "list", "--manager",
        dev.variable("UPSTASH_REDIS_REST_URL"));
  }

  @Test
  void keepsItsDirectoryAndLoadsTheSeedOnce() throws Exception {
    try (SeedFile seed = new SeedFile(pika.temporary().resolve("dump.rdb"))) {
      seed.set("k", "zero").select(3).set("k", "three");
    }
    String[] arguments = {"--port", "0", "--dir", "data", "--seed", "dump.rdb", "--password", "p@ss word"};
    Map<String, String> first;
    try (DevServer dev = DevServer.start(pika, arguments);
        RespConnection client = dev.connect();
        RespConnection stranger = RespConnection.open("127.0.0.1", dev.port(), DevServer.TIMEOUT)) {
      assertThat(client.call("GETSET", "k", "changed").text()).isEqualTo("zero");
      assertThat(stranger.call("GET", "k").text()).startsWith("NOAUTH");
      assertThat(stranger.call("AUTH", "wrong").text()).startsWith("WRONGPASS");
      assertThat(stranger.call("AUTH", "p@ss word")).isEqualTo(RespValue.OK);
      assertThat(stranger.call("SELECT", "3")).isEqualTo(RespValue.OK);
      assertThat(stranger.call("GET", "k").text()).isEqualTo("three");
      pika.assertFails("another pika dev is using", "dev", "--port", "0", "--dir", "data");
      first = Map.of("http", dev.variable("UPSTASH_REDIS_REST_TOKEN"), "console", dev.variable("PIKA_TOKEN"));
      assertThat(dev.interrupt()).isEqualTo(130);
    }
    // On other ports, as --port 0 chooses them anew.
    try (DevServer dev = DevServer.start(pika, arguments);
        RespConnection client = dev.connect();
        AdminApi earlier = new AdminApi(URI.create(dev.variable("PIKA_MANAGER")),
            first.getOrDefault("console", ""))) {
      assertThat(client.call("GET", "k").text()).isEqualTo("changed");
      assertThat(dev.log()).content().contains("dump.rdb is not loaded");
      assertThat(dev.variable("UPSTASH_REDIS_REST_TOKEN")).isEqualTo(first.get("http"));
      assertThat(earlier.get("/tables").status()).isEqualTo(401);
    }
  }

  @Test
  void aDamagedSeedRunsNoCommand() throws Exception {
    Files.writeString(pika.temporary().resolve("dump.rdb"), "REDIS0009");
    pika.assertFails("cannot load dump.rdb", "dev", "--port", "0", "--seed", "dump.rdb", "--", "touch",
        "ran");
    assertThat(pika.temporary().resolve("ran")).doesNotExist();
    assertThat(DevServer.temporaryFiles(pika)).isEmpty();
  }

  @Test
  void aSeedThatLoadedInPartIsNotServedLater() throws Exception {
    try (SeedFile seed = new SeedFile(pika.temporary().resolve("dump.rdb"))) {
      seed.set("k", "zero").select(16).set("k", "beyond");
    }
    pika.assertFails("database 16", "dev", "--port", "0", "--dir", "data", "--seed", "dump.rdb");
    try (DevServer dev = DevServer.start(pika, "--port", "0", "--dir", "data");
        RespConnection client = dev.connect()) {
      assertThat(client.call("GET", "k").isNull()).isTrue();
    }
  }

  @Test
  void aSignalEndsTheCommandWhileTheServerStillAnswers() throws Exception {
    Path url = pika.temporary().resolve("url");
    Process dev = pika.builder(List.of(pika.script().toString(), "dev", "--port", "0", "--", "sh", "-c",
        "trap 'redis-cli -u $REDIS_URL ping > last; exit' TERM; sleep 600 & echo $REDIS_URL > url; wait"))
        .redirectErrorStream(true).redirectOutput(pika.temporary().resolve("log").toFile()).start();
    try {
      await().atMost(DevServer.TIMEOUT).until(() -> Files.exists(url) && Files.size(url) > 0);
      List<ProcessHandle> family = dev.descendants().toList();
      dev.destroy();
      assertThat(dev.waitFor(DevServer.TIMEOUT)).isTrue();
      assertThat(dev.exitValue()).isEqualTo(143);
      assertThat(family).hasSize(2).allMatch(process -> process.info().command().isEmpty());
      assertThat(pika.temporary().resolve("last")).hasContent("PONG");
      assertThat(DevServer.temporaryFiles(pika)).isEmpty();
    } finally {
      dev.descendants().forEach(ProcessHandle::destroyForcibly);
      dev.destroyForcibly();
    }
  }
}
