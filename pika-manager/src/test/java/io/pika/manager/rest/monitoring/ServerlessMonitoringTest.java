package io.pika.manager.rest.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.TableUpload;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.state.request.ServerlessRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Status, alerts, metrics and timeline of the serverless services. */
final class ServerlessMonitoringTest {
  private final ServerlessFixture cluster;

  ServerlessMonitoringTest() throws Exception {
    cluster = new ServerlessFixture();
    Term term = cluster.server.term();
    term.submit(new ServerlessRequest.DescriptorPublished(cluster.shop().id(), term.feed().version())).join();
    lookAfter(0);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aSuspendedTableIsHealthyUnlessThePoolStaysEmpty() throws Exception {
    assertThat(cluster.get("/alerts").get("alerts")).isEmpty();
    assertThat(lastingAlerts()).containsOnlyKeys("pool-empty");
    cluster.addCompute();
    assertThat(lastingAlerts()).isEmpty();
    assertThat(cluster.metrics()).contains("pika_serverless_tables{state=\"suspended\"} 1.0",
        "pika_serverless_compute_nodes{state=\"idle\"} 1.0", "pika_slots_without_leader 0.0");
  }

  @Test
  void aWalGroupIsDegradedWithoutAMemberAndUnavailableWithoutALeader() throws Exception {
    cluster.addCompute();
    cluster.serverReports(3, HeartbeatRequest.Builder::clearWalGroups);
    assertThat(lastingAlerts())
        .isEqualTo(Map.of("wal-member-down", "WAL group 1 is degraded (node 3 does not report)"));
    cluster.serverReports(1, heartbeat -> heartbeat.getWalGroupsBuilder(0).setLeader(false));
    assertThat(lastingAlerts()).containsOnlyKeys("wal-quorum-lost");
    assertThat(cluster.metrics()).contains("pika_serverless_wal_groups{state=\"unavailable\"} 1.0");
  }

  @Test
  void theLeaderOfTheNewestTermCounts() throws Exception {
    cluster.serverReports(2, heartbeat -> heartbeat.getWalGroupsBuilder(0).setLeader(true).setTerm(2));
    assertThat(cluster.get("/serverless").at("/walGroups/0/leader").asInt()).isEqualTo(2);
  }

  @Test
  void aBacklogShowsInTheTableTheMetricsAndAnAlert() throws Exception {
    cluster.addCompute();
    int id = cluster.shop().id();
    cluster.serverReports(1, heartbeat -> {
      heartbeat.getWalGroupsBuilder(0).setRetainedBytes(900)
          .addTables(TableBacklog.newBuilder().setTable(id).setRetainedBytes(700));
      heartbeat.getStorageBuilder()
          .addTables(TableUpload.newBuilder().setTable(id).setLagBytes(500).setLagMs(180_000));
    });
    assertThat(cluster.get("/tables/shop").toString()).contains("\"retainedWalBytes\":700",
        "\"uploadLagBytes\":500");
    assertThat(cluster.metrics()).contains("pika_serverless_wal_retained_bytes 900.0",
        "pika_serverless_upload_lag_seconds 180.0");
    assertThat(lastingAlerts()).containsOnlyKeys("upload-lagging");
  }

  @Test
  void storageAndWakeErrorsAreAlertsWithTheirCause() throws Exception {
    cluster.addCompute();
    cluster.addCompute();
    cluster.call("POST", "/tables/shop/wake", "");
    cluster.computeReports(ComputeEvent.COMPUTE_WAKE_ERROR, "bad checksum");
    cluster.serverReports(1, heartbeat -> heartbeat.getStorageBuilder()
        .addTables(TableUpload.newBuilder().setTable(cluster.shop().id()).setError("bad manifest")));
    cluster.serverReports(2, heartbeat -> heartbeat.getStorageBuilder().setError("no such bucket"));
    assertThat(lastingAlerts()).isEqualTo(Map.of("wake-failed", "table shop cannot wake: bad checksum",
        "upload-failed", "table shop has a storage error: bad manifest",
        "object-store-failing", "storage node 2 cannot use s3://bucket/pika: no such bucket"));
  }

  @Test
  void theTimelineTellsAFailoverFromAQuickSuspendAndWake() throws Exception {
    cluster.activate();
    idleOut();
    cluster.activate();
    cluster.computeReports(ComputeEvent.COMPUTE_FAILED, "crashed");
    lookAfter(1000);
    assertThat(timeline()).containsExactly("manager-leads", "table-woke", "table-suspended", "table-woke",
        "compute-failover");
  }

  @Test
  void poolChurnLeavesNoSeriesAndABoundedNumberOfEvents() throws Exception {
    cluster.addCompute();
    List<String> metrics = serverlessMetrics();
    int node = 0;
    for (int i = 0; i < 40; i++) {
      node = cluster.activate();
      lookAfter(10_000);
      idleOut();
    }
    assertThat(lastingAlerts()).isEmpty();
    assertThat(serverlessMetrics()).isNotEmpty().isEqualTo(metrics);
    assertThat(timeline()).hasSize(1 + 60).containsOnly("manager-leads", "table-woke", "table-suspended");
    assertThat(cluster.get("/history?node=1").at("/series/memory")).anyMatch(JsonNode::isNumber);
    assertThat(cluster.get("/history?node=" + node).at("/series/memory")).noneMatch(JsonNode::isNumber);
  }

  @Test
  void theEventStreamReportsARemovedNodeOnce() {
    int node = cluster.activate();
    LivePicture picture = new LivePicture(new CallerViews(cluster.server.term(), Caller.nobody("")),
        term -> Call.object(),
        new HistoryApi(cluster.server.recorder, cluster.server.nowMs::get), 0);
    picture.look();
    idleOut();
    assertThat(picture.look()).filteredOn(event -> event.name().equals("node-gone"))
        .extracting(LivePicture.Event::data).containsExactly("{\"id\":" + node + "}");
    assertThat(picture.look()).extracting(LivePicture.Event::name).doesNotContain("node-gone");
  }

  @Test
  void cachesAddUpOverServersButStoredBytesDoNot() throws Exception {
    for (int node : List.of(1, 2)) {
      cluster.serverReports(node,
          heartbeat -> heartbeat.getStorageBuilder().getTieringBuilder().setCacheBytes(10)
              .putRequests("get", 4).addTablesBuilder().setTable(cluster.shop().id()).setCachedBytes(10)
              .setStoredBytes(500).setCacheHits(3).setCacheMisses(1));
    }

    assertThat(cluster.get("/tables/shop").at("/serverless/tiering").toString())
        .contains("\"hotBytes\":20", "\"coldBytes\":500", "\"cacheHitRate\":0.75");
    assertThat(cluster.get("/serverless").at("/tiering/requests/get").asInt()).isEqualTo(8);
    assertThat(cluster.metrics()).contains("pika_serverless_hot_bytes 20.0");
  }

  @Test
  void historyShowsForTheTableAndItsTenantAndItsLimitIsAnAlert() throws Exception {
    cluster.addCompute();
    int id = cluster.shop().id();
    cluster.serverReports(1,
        heartbeat -> heartbeat.getStorageBuilder().getTieringBuilder().addTablesBuilder().setTable(id));
    cluster.serverReports(2,
        heartbeat -> heartbeat.getStorageBuilder().getTieringBuilder().setHistoryBytes(700)
            .putTenantHistoryBytes(0, 700).addTablesBuilder().setTable(id).setHistoryBytes(700)
            .setHistoryLimitedMs(60_000));

    assertThat(cluster.get("/tables/shop").at("/serverless/tiering/historyBytes").asInt()).isEqualTo(700);
    assertThat(cluster.get("/serverless").at("/tiering/historyBytes").asInt()).isEqualTo(700);
    assertThat(cluster.metrics()).contains("pika_serverless_history_bytes 700.0",
        "pika_serverless_history_limited_tables 1.0",
        "pika_serverless_table_history_bytes{table=\"shop\"} 700.0",
        "pika_serverless_tenant_history_bytes{tenant=\"default\"} 700.0");
    assertThat(lastingAlerts()).isEqualTo(Map.of("history-limited",
        "table shop has reached its history limit, so it can be restored only back to 1970-01-01T00:01:00Z"));
    assertThat(Tiering.historyBytesOfTenant(cluster.server.term(), 0)).isEqualTo(700);
  }

  @Test
  void liveDataAndGarbageAreShownApartAndAShortageOfSpaceIsAnAlert() throws Exception {
    cluster.addCompute();
    int id = cluster.shop().id();
    cluster.serverReports(2,
        heartbeat -> heartbeat.getStorageBuilder().getTieringBuilder().setStoredBytes(900)
            .setGarbageBytes(300)
            .setShortOfSpace(true).setStoreFreeBytes(5).addTablesBuilder().setTable(id).setStoredBytes(900)
            .setGarbageBytes(300).setDataBytes(2000).setHistoryLimitedMs(60_000).setLimitedByDisk(true));

    assertThat(cluster.get("/tables").at("/tables/0/serverless/tiering").toString())
        .contains("\"liveBytes\":600", "\"garbageBytes\":300", "\"dataBytes\":2000");
    assertThat(cluster.get("/serverless").findValuesAsString("storeFreeBytes")).containsExactly("5");
    assertThat(cluster.metrics()).contains("pika_serverless_live_bytes 600.0",
        "pika_serverless_garbage_bytes 300.0", "pika_serverless_table_live_bytes{table=\"shop\"} 600.0",
        "pika_serverless_table_garbage_bytes{table=\"shop\"} 300.0",
        "pika_serverless_short_of_space_servers 1.0");
    assertThat(lastingAlerts()).containsOnlyKeys("store-short-of-space", "history-limited").containsEntry(
        "history-limited",
        "table shop has given up history for disk space, so it can be restored only back to 1970-01-01T00:01:00Z");
  }

  private void idleOut() {
    cluster.computeReports(ComputeEvent.COMPUTE_IDLE, "");
    cluster.computeReports(ComputeEvent.COMPUTE_RELEASED, "");
  }

  private void lookAfter(long ms) {
    cluster.server.nowMs.addAndGet(ms);
    cluster.server.recorder.look();
  }

  /** Texts by code, after the present condition has lasted a minute. */
  private Map<String, String> lastingAlerts() throws Exception {
    lookAfter(0);
    lookAfter(60_000);
    return cluster.get("/alerts").get("alerts").valueStream()
        .collect(
            Collectors.toMap(alert -> alert.get("code").asString(), alert -> alert.get("text").asString()));
  }

  private List<String> timeline() throws Exception {
    return cluster.get("/occurrences?limit=1000").findValuesAsString("kind").reversed();
  }

  private List<String> serverlessMetrics() throws Exception {
    return cluster.metrics().lines().filter(line -> line.startsWith("pika_serverless")).toList();
  }
}
