package io.pika.manager.rest.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.rpc.WalGroupStatus.Log;
import io.pika.manager.rest.ServerlessFixture;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class WalRecoveryApiTest {
  private static final String RECOVERY = "/wal-groups/1/recovery";

  private ServerlessFixture cluster;
  private long completeUntilVersion;

  @BeforeEach
  void start() throws Exception {
    cluster = new ServerlessFixture();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aRecoveryIsRefusedUnlessExactlyOneLogIsLeft() throws Exception {
    assertThat(refusal()).isEqualTo("wal_has_quorum");
    reportLogs(Log.LOG_PRESENT, Log.LOG_PRESENT, Log.LOG_NONE);
    assertThat(refusal()).isEqualTo("wal_has_quorum");
    reportLogs(Log.LOG_PRESENT, Log.LOG_UNKNOWN, Log.LOG_NONE);
    assertThat(refusal()).isEqualTo("wal_log_may_exist");
    reportLogs(Log.LOG_UNKNOWN, Log.LOG_NONE, Log.LOG_NONE);
    assertThat(refusal()).isEqualTo("wal_no_survivor");
    assertThat(cluster.call("POST", "/wal-groups/x/recovery", "").status()).isEqualTo(404);
    assertThat(group().recovery()).isEqualTo(WalGroup.Recovery.NONE);
  }

  @Test
  void thePreviewListsTheTablesThatHadAWriterAfterTheSurvivorsLastEntry() throws Exception {
    cluster.activate();
    reportLogs(Log.LOG_PRESENT, Log.LOG_NONE, Log.LOG_NONE);
    JsonNode preview = cluster.get(RECOVERY);
    assertThat(preview.get("canRecover").asBoolean()).isTrue();
    assertThat(preview.get("missingAfter").asString()).isEqualTo("1970-01-01T00:01:00Z");
    assertThat(preview.get("tables")).hasToString("[\"shop\"]");
    assertThat(group().recovery()).isEqualTo(WalGroup.Recovery.NONE);

    cluster.server.term().submit(new PlacementRequest.AbortActivation(cluster.shop().id())).join();
    assertThat(cluster.get(RECOVERY).get("tables")).hasSize(1);
    completeUntilVersion = cluster.shop().changedVersion();
    cluster.server.term().submit(new PlacementRequest.AssignStorage(cluster.shop().id(), 2)).join();
    reportLogs(Log.LOG_PRESENT, Log.LOG_NONE, Log.LOG_NONE);
    assertThat(cluster.get(RECOVERY).get("tables")).isEmpty();
  }

  @Test
  void aRecoverySuspendsTheTablesIsAuditedAndEndsWhenTheSurvivorLeads() throws Exception {
    cluster.activate();
    cluster.server.term().submit(new JobRequest.RemoveNode(3, Request.Loss.ACCEPTED, Origin.MANAGER)).join();
    report(1, WalGroupStatus.newBuilder().setLog(Log.LOG_PRESENT));
    report(2, WalGroupStatus.newBuilder().setLog(Log.LOG_NONE));

    assertThat(cluster.call("POST", RECOVERY, "").status()).isEqualTo(202);

    assertThat(cluster.shop().asServerless().phase()).isEqualTo(Phase.SUSPENDED);
    assertThat(group().recovery()).isEqualTo(new WalGroup.Recovery(1, 1, cluster.shop().id() + 1));
    assertThat(cluster.get("/audit").toString()).contains("recover-wal-group", "recovering from node 1");
    assertThat(refusal()).isEqualTo("wal_recovery_running");

    report(1,
        WalGroupStatus.newBuilder().setLog(Log.LOG_PRESENT).setRecovery(1).setLeader(true).addVoters(1));
    assertThat(cluster.server.term().controller().await(() -> !group().recovery().isRunning(),
        Duration.ofMinutes(1)))
        .isTrue();
  }

  private void reportLogs(Log... logs) {
    for (int node = 1; node <= logs.length; node++) {
      report(node, WalGroupStatus.newBuilder().setLog(logs[node - 1]).addAllVoters(List.of(1, 2, 3))
          .setCompleteUntilMs(60_000).setCompleteUntilVersion(completeUntilVersion));
    }
  }

  private void report(int node, WalGroupStatus.Builder status) {
    cluster.serverReports(node, heartbeat -> heartbeat.setWalGroups(0, status.setGroup(1)));
  }

  private String refusal() throws Exception {
    assertThat(cluster.get(RECOVERY).get("canRecover").asBoolean()).isFalse();
    return cluster.call("POST", RECOVERY, "").json().get("code").asString();
  }

  private WalGroup group() {
    return cluster.server.term().state().config().walGroup(1).orElseThrow();
  }
}
