package io.pika.cli.command.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What the commands say about a cluster with one table, one key and one named node. */
final class HealthCommandsTest {
  private final FakeManager manager;
  private final String url;
  private final Path checkout;
  private final StringWriter output = new StringWriter();

  HealthCommandsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    this.manager = new FakeManager();
    this.url = manager.url();
    manager.otherwise = "{}";
    manager.answer("GET /cluster", 200, """
        {"tables": 1, "keys": 1, "connections": 1, "nodes": {"alive": 1, "suspect": 0, "dead": 0}}""")
        .answer("GET /nodes", 200, """
            {"nodes": [{"id": 6, "name": "gateway-1", "state": "alive", "keys": 1}]}""")
        .answer("GET /alerts", 200, """
            {"alerts": [{"node": 6, "severity": "warning", "text": "the disk is almost full"}]}""");
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  @Test
  void statusCountsInTheSingularAndNamesTheNode() {
    assertThat(run("status")).isZero();
    assertThat(output.toString()).contains("1 table, 1 key\n").containsPattern("gateway-1 +6 +alive");

    assertThat(run("status -o tsv")).isZero();
    assertThat(output.toString()).startsWith("6\talive\t");
  }

  @Test
  void statusDoesNotSuggestItself() {
    manager.close();

    assertThat(run("status")).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(output.toString()).contains("./pika up", "--manager").doesNotContain("status");
  }

  @Test
  void topCountsInTheSingularAndNamesTheNode() {
    assertThat(run("top --once")).isZero();
    assertThat(output.toString()).contains("1 of 1 node alive, 1 table, 1 key, 1 client; 1 alert",
        "gateway-1");
  }

  @Test
  void doctorNamesTheNodeAndKeepsItsIdInJson() {
    run("doctor");
    assertThat(output.toString()).containsPattern("ok +gateway-1 +is alive and holds 1 key\n")
        .containsPattern("warn +gateway-1 +the disk is almost full").doesNotContain("node 6");

    run("doctor -o json");
    assertThat(JsonMapper.shared().readTree(output.toString()).findValuesAsString("subject"))
        .contains("node 6").doesNotContain("gateway-1");
  }

  @Test
  void doctorFailsBeforeAnAlertFires() throws IOException {
    try (FakeManager starting = new FakeManager()) {
      starting.otherwise = "{}";
      starting.answer("GET /nodes", 200, """
          {"nodes": [{"id": 1, "state": "alive", "roles": ["wal", "storage"]}]}""")
          .answer("GET /serverless", 200,
              """
                  {"walGroups": [{"id": 1, "state": "unavailable"}], "storage": [{"id": 1, "state": "alive"}]}""");
      assertThat(run("doctor --manager " + starting.url())).isEqualTo(ExitCode.FAILED);
    }
    assertThat(output.toString()).containsPattern("fail +WAL +group 1 is unavailable")
        .containsPattern("fail +store +no storage server has checked");
  }

  @Test
  void doctorComparesTheLargestTablesWithTheirServers() throws IOException {
    String table = """
        {"name": "%s", "state": "ready", "keys": %d, "serverless": {"storageNode": %d,
         "tiering": {"dataBytes": %4$d, "liveBytes": %4$d, "coldBytes": %4$d}}}""";
    try (FakeManager large = new FakeManager()) {
      large.otherwise = "{}";
      large.answer("GET /nodes", 200, """
          {"nodes": [{"id": 1, "state": "alive", "roles": ["storage"]}]}""")
          .answer("GET /serverless", 200,
              """
                  {"storage": [{"id": 1, "name": "local", "tiering": {"indexCacheBytes": 104857600, "storeFreeBytes": 1024}},
                   {"id": 2, "name": "remote", "tiering": {"indexCacheBytes": 209715200, "cacheCapacityBytes": 2147483648}}]}""")
          .answer("GET /tables?limit=1000", 200,
              "{\"tables\": [%s, %s, %s]}".formatted(table.formatted("tiny", 1, 1, 100L),
                  table.formatted("shop", 10 << 20, 1, 10L << 30),
                  table.formatted("logs", 1 << 30, 2, 1L << 40)));
      run("doctor --manager " + large.url());
    }
    assertThat(output.toString()).contains("a table of 100 GiB needs 404 MiB of index memory")
        .containsPattern(
            "ok +sizing +table shop of 10.0 GiB needs 40.4 MiB of index memory, and local has 100 MiB")
        .containsPattern("warn +sizing +table shop .* 10.0 GiB more in the store .* 1.0 KiB free")
        .containsPattern("warn +sizing +table logs .* 4.0 GiB of index memory, and remote has 200 MiB")
        .containsPattern("warn +sizing +table logs .* 6.1 GiB of disk cache, and remote has 2.0 GiB")
        .doesNotContain("tiny");
  }

  @Test
  void restartNamesTheNodeThatItCannotRestart() {
    manager.answer("POST /nodes/6/restart?dry-run=true", 200, """
        {"slots": 1, "waiting": [{"table": "shop", "slots": 1}]}""");

    assertThat(run("restart 6")).isEqualTo(ExitCode.REFUSED);
    assertThat(output.toString()).contains("(gateway-1: 1 slot of shop)", "--accept-pause");
  }

  private int run(String line) {
    output.getBuffer().setLength(0);
    return new InProcessCli(Map.of("PIKA_MANAGER", url), checkout, output, output).run(line.split(" "));
  }
}
