package io.pika.cli.command.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

final class ServerlessCommandsTest {
  private static final String SUSPEND = "POST /tables/shop/suspend?wait=10";
  private static final String WAKE = "POST /tables/shop/wake?wait=10";
  private static final String URL = "redis://shop:PASSWORD@127.0.0.1:9220";
  private static final String ON_NODE_7 = """
      {"serverless": {"state": "active", "compute": [{"node": 7, "role": "writer"}]}}""";

  private final FakeManager manager;
  private final Path checkout;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  ServerlessCommandsTest(@TempDir Path checkout) throws IOException {
    this.checkout = checkout;
    this.manager = new FakeManager();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  @Test
  void createAsksForOneSlotAndPrintsTheUrl() {
    String job = "{\"id\": 7, \"status\": \"done\"}";
    manager.answer("POST /tables", 200, job).answer("GET /tables/shop", 200, table("suspended", 1, ""));
    assertThat(run("table create shop --serverless --suspend-after 30s --password s3cret")).isZero();
    assertThat(manager.asked.getFirst()).contains("\"slots\":1,\"serverless\":true,\"suspendAfter\":\"30s\"");
    assertThat(out).hasToString("serverless table shop is ready\n" + URL + "\n");
    assertThat(run("table create shop --serverless -o json")).isZero();
    assertThat(JsonMapper.shared().readTree(out.toString())).isEqualTo(JsonMapper.shared().readTree(job));
  }

  @Test
  void anOldManagerIsNotAskedForAClassicTableInstead() {
    manager.answer("POST /tables", 400,
        "{\"code\": \"unknown_field\", \"message\": \"there is no field serverless\"}");
    assertThat(run("table create shop --serverless")).isEqualTo(ExitCode.REFUSED);
    assertThat(err.toString()).contains("too old for serverless tables");
    assertThat(manager.asked).hasSize(1);
  }

  @Test
  void scaleSendsOnlyTheGivenBounds() {
    manager.answer("PUT /tables/shop/scaling", 200, """
        {"min": {"units": 0.5, "readers": 2, "writers": 1}, "max": {"units": 8.0, "readers": 2, "writers": 1},
         "desired": {"units": 1.5, "readers": 2, "writers": 1}, "reason": "",
         "load": {"usedUnits": 1, "demandUnits": 1, "readShare": 0.9, "cacheBytes": 0, "connections": 3}}""");
    assertThat(run("table scale shop --units 1-")).isEqualTo(ExitCode.USAGE);
    assertThat(run("table scale shop --units 0.5-8 --readers 2")).isZero();
    assertThat(manager.asked.getFirst()).contains("\"min\":{\"units\":0.5,\"readers\":2}",
        "\"max\":{\"units\":8,\"readers\":2}");
    assertThat(out.toString()).contains("1.5 (0.5 to 8.0)", "90 %");
  }

  @Test
  void conflictingOptionsSendNothing() {
    assertThat(run("table create shop --suspend-after 1m")).isEqualTo(ExitCode.USAGE);
    assertThat(run("table set shop --suspend-after 1m --dry-run")).isEqualTo(ExitCode.USAGE);
    assertThat(run("table create shop --retention 1h")).isEqualTo(ExitCode.USAGE);
    assertThat(run("recover a b --as c")).isEqualTo(ExitCode.USAGE);
    assertThat(run("export shop " + checkout)).isEqualTo(ExitCode.USAGE);
    assertThat(run("export shop " + checkout + "/absent/dump.rdb")).isEqualTo(ExitCode.USAGE);
    assertThat(manager.asked).isEmpty();
  }

  @Test
  void branchShowsProgressAndFailsIfItIsCancelled() {
    manager.answer("POST /tables/shop/branches", 202, """
        {"id": 7, "status": "running", "work": {"done": 1024, "total": 4096, "unit": "bytes"}}""")
        .answer("GET /jobs/7?wait=1", 200, "{\"status\": \"cancelled\"}");

    assertThat(run("table branch shop copy --at 10m --password p")).isEqualTo(ExitCode.FAILED);
    assertThat(manager.asked.getFirst()).endsWith("{\"name\":\"copy\",\"at\":\"10m\",\"password\":\"p\"}");
    assertThat(err.toString()).contains("1.0 KiB of 4.0 KiB", "was cancelled");
  }

  @Test
  void branchesStandBelowTheirSource() {
    manager.answer("GET /tables/b/branches", 200, """
        {"tables": [{"id": 1, "name": "root"}, {"id": 2, "name": "a", "parentId": 1},
                    {"id": 3, "name": "b", "parentId": 1}, {"id": 4, "name": "a2", "parentId": 2}]}""");

    assertThat(run("table branches b")).isZero();
    assertThat(out.toString()).containsSubsequence("\nroot", "\n└ a ", "\n  └ a2", "\n└ b");
  }

  @Test
  void aTenantSeesTheBranchesOfADroppedSource() {
    manager.answer("GET /tables/b/branches", 200,
        """
            {"tables": [{"id": -1, "name": "root", "dropped": true}, {"id": 16, "name": "b", "parentId": -1}]}""");
    assertThat(run("table branches b")).isZero();
    assertThat(out.toString()).containsSubsequence("\nroot", "dropped", "\n└ b");
  }

  @Test
  void recoverReportsEveryTableWhenOneFails() {
    manager.answer("POST /recovery", 200, """
        {"tables": [{"name": "a", "job": {"status": "failed", "error": "object x is missing"}},
                    {"name": "b", "job": {"status": "done", "result": {"at": "2026-01-02T10:00:00Z"}}}]}""");

    assertThat(run("recover")).isEqualTo(ExitCode.FAILED);
    assertThat(out.toString()).containsPattern("a +failed")
        .containsPattern("b +recovered +2026-01-02T10:00:00Z");
    assertThat(err.toString()).contains("object x is missing");
  }

  @Test
  void suspendIsSentOnceAndSucceedsIfTheTableWokeAgain() {
    manager.answer(SUSPEND, 202, table("suspending", 2, "committing"))
        .answer("GET /tables/shop", 200, table("suspending", 2, ""))
        .answer("GET /tables/shop", 200, table("active", 3, ""));
    assertThat(run("table suspend shop")).isZero();
    assertThat(out.toString()).contains("a client woke it again");
    assertThat(manager.asked).hasSize(3).filteredOn(request -> request.startsWith("POST")).hasSize(1);
  }

  @Test
  void wakeRepeatsUntilTheTableIsActive() {
    manager.answer(WAKE, 202, table("suspended", 1, "the pool is empty")).answer(WAKE, 200,
        table("active", 2, ""));
    assertThat(run("table wake shop")).isZero();
    assertThat(out).hasToString("table shop is active\n");
    assertThat(manager.asked).hasSize(2);
  }

  @Test
  void wakeFailsWithTheCause() {
    manager
        .answer(WAKE, 503,
            "{\"code\": \"wake_failed\", \"message\": \"table shop cannot wake: no such bucket\"}")
        .answer("POST /tables/shop/wake?wait=0", 202, table("suspended", 1, "the pool is empty"));
    assertThat(run("table wake shop")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("no such bucket");
    assertThat(run("table wake shop --timeout 0")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("still suspended: the pool is empty");
  }

  @Test
  void relocateAsksOnceAndThenPolls() {
    manager.answer("POST /tables/shop/relocate", 202, """
        {"serverless": {"relocating": true, "layoutWaiting": "waiting for an idle compute node"}}""")
        .answer("GET /tables/shop", 200, table("active", 3, ""));
    assertThat(run("table relocate shop --to 9")).isZero();
    assertThat(manager.asked).hasSize(3).element(1).asString().contains("\"to\":9");
    assertThat(run("table relocate shop --timeout 0")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("continues: waiting for an idle compute node");
  }

  @Test
  void relocateFailsIfTheNewNodeCannotOpenTheTable() {
    assertThat(relocate("{\"serverless\": {\"state\": \"waking\"}}",
        "{\"serverless\": {\"state\": \"suspended\", \"error\": \"no such bucket\"}}"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("did not open on its new node: no such bucket");
  }

  @Test
  void relocateFailsIfTheTableWakesOnItsOldNode() {
    assertThat(relocate("{\"serverless\": {\"state\": \"suspending\"}}", ON_NODE_7))
        .isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("is on node 7 again");
  }

  @Test
  void relocateFailsIfTheTableIsDropped() {
    assertThat(relocate("{\"state\": \"dropping\", \"serverless\": {\"state\": \"suspended\"}}"))
        .isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("dropped or replaced during the move");
  }

  private int relocate(String... polls) {
    manager.answer("GET /tables/shop", 200, ON_NODE_7).answer("POST /tables/shop/relocate", 202,
        "{\"serverless\": {\"relocating\": true}}");
    for (String poll : polls) {
      manager.answer("GET /tables/shop", 200, poll);
    }
    return run("table relocate shop");
  }

  @Test
  void showListsReadersWithTheirLag() {
    manager.answer("GET /tables/shop", 200,
        """
            {"serverless": {"compute": [{"node": 6, "role": "reader", "ready": true, "lagMs": 3}, {"node": 7, "role": "reader"}]}}""");
    assertThat(run("table show shop")).isZero();
    assertThat(out.toString()).containsPattern("readers +node 6, lag 3 ms; node 7, catching up");
  }

  @Test
  void aServerlessTableShowsItsDurabilityInsteadOfReplicasAndAcks() {
    String shop = """
        {"name": "shop", "id": 3, "slots": 1, "replicas": 1, "acks": "0", "serverless": {"state": "suspended"}}""";
    manager.answer("GET /tables/shop", 200, shop).answer("GET /tables?limit=1000", 200, """
        {"tables": [%s, {"name": "old", "id": 4, "slots": 8, "replicas": 3, "acks": "1"}]}"""
        .formatted(shop));

    assertThat(run("table show shop")).isZero();
    assertThat(out.toString()).containsOnlyOnce("durability").doesNotContain("replicas", "acks");
    assertThat(run("table list")).isZero();
    assertThat(out.toString()).containsPattern("shop +3 +1 +- +- ").containsPattern("old +4 +8 +3 +1");
    for (String line : new String[]{"table show shop -o tsv", "table list -o tsv"}) {
      assertThat(run(line)).isZero();
      assertThat(out.toString()).startsWith("shop\t3\t1\t1\t0\t");
    }
  }

  @Test
  void showSeparatesTheStoredBytesAndExplainsAShortWindow() {
    manager.answer("GET /tables/shop", 200, table("suspended", 1, "")).answer("GET /tables/shop/timeline",
        200,
        """
            {"earliest": "then", "latest": "now", "liveBytes": 3072, "garbageBytes": 1024, "historyBytes": 2048,
             "shortenedBy": "disk-space"}""");

    assertThat(run("table show shop")).isZero();
    assertThat(out.toString()).containsPattern("stored +3.0 KiB live, 1.0 KiB garbage, 2.0 KiB history")
        .contains("then to now, shortened for lack of disk space");
  }

  @Test
  void showCallsComputeNodesByTheirNames() {
    manager.answer("GET /tables/shop", 200,
        """
            {"ranges": [{"from": 0, "to": 0, "leader": 6}], "serverless": {"compute": [{"node": 6, "name": "compute-1"},
             {"node": 7, "name": "compute-2", "role": "reader", "ready": true}]}}""");

    assertThat(run("table show shop")).isZero();
    assertThat(out.toString()).contains("slots 0-0 on compute-1").containsPattern("readers +compute-2")
        .doesNotContain("node 6", "node 7");
  }

  @Test
  void showPrintsTheStateAndNoNodeZero() {
    manager.answer("GET /tables/shop", 200, table("suspended", 1, ""));
    assertThat(run("table show shop")).isZero();
    assertThat(out.toString()).containsPattern("serverless +suspended").contains(URL)
        .doesNotContain("node 0");
  }

  @Test
  void statusHasASectionPerServiceAndTagsTsvRows() {
    manager.answer("GET /serverless", 200,
        """
            {"tables": {"active": 1}, "pool": {"nodes": [{"id": 5, "name": "compute-1", "state": "assigned", "table": "shop"}]},
             "walGroups": [{"id": 1, "state": "unavailable", "error": "no leader"}], "storage": [], "gateways": []}""");
    assertThat(run("serverless")).isZero();
    assertThat(out.toString()).contains("1 active", "compute-1", "no leader", "storage: none");
    assertThat(run("serverless -o tsv")).isZero();
    assertThat(out.toString()).startsWith("compute\t5\tcompute-1\tassigned\tshop\nwal\t1\tunavailable")
        .hasLineCount(2);
  }

  @Test
  void upgradeStatusNamesTheObstacleOrTheNextStep() {
    manager.answer("GET /upgrade", 200, "{\"featureLevel\": 1, \"reason\": \"node 2 is too old\"}")
        .answer("GET /upgrade", 200, "{\"featureLevel\": 1, \"maxFeatureLevel\": 2, \"canFinalize\": true}");
    assertThat(run("upgrade status")).isZero();
    assertThat(out.toString()).startsWith("feature level 1; node 2 is too old");
    assertThat(run("upgrade status")).isZero();
    assertThat(out.toString()).contains("level 2 is available: ./pika upgrade finalize");
  }

  @Test
  void theShellDoesNotConnectToComputeNodes() {
    manager.answer("GET /tables/shop", 200, table("active", 2, "")).answer("GET /nodes", 200, """
        {"nodes": [{"roles": ["compute"], "host": "127.0.0.1", "clientPort": %d}]}"""
        .formatted(URI.create(manager.url()).getPort()));
    assertThat(run("shell shop")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("the cluster has no node");
  }

  private static String table(String state, int epoch, String waiting) {
    return """
        {"name": "shop", "done": %s, "waiting": "%s", "ranges": [{"from": 0, "to": 0, "leader": 0}],
         "serverless": {"state": "%s", "epoch": %d, "url": "%s"}}""".formatted(waiting.isEmpty(), waiting,
        state, epoch, URL);
  }

  private int run(String line) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), checkout, out, err).run(line.split(" "));
  }
}
