package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.LoadSample;
import io.pika.manager.jobs.scaling.ScalingRounds;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy.Promotion;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where tenants of each compute class run, and when they move. */
final class ComputeClassesTest {
  private static final int MAX_TENANTS = 10;
  private static final int PROMOTE_SECONDS = 5;
  private static final int DEMOTE_SECONDS = 20;
  private static final double NODE_UNITS = 8;
  private static final int MAX_REQUEST_BYTES = 21 << 20;

  private final ServerlessSim sim = new ServerlessSim();
  private final ScalingRounds rounds;
  private final Map<Integer, Double> unitsByTable = new HashMap<>();
  private long seconds;

  ComputeClassesTest() throws Exception {
    sim.sharing = options(SharingOptions.Deployment.CLUSTER);
    sim.restartManager();
    sim.startServers();
    sim.accepted(new ComputeRequest.SetDefaultCompute(ComputeClass.AUTO));
    sim.fillPool(1);
    rounds = new ScalingRounds(sim.term(), Duration.ofSeconds(10));
  }

  private static SharingOptions options(SharingOptions.Deployment deployment) {
    return new SharingOptions(ComputeClass.AUTO, MAX_TENANTS, 1, Duration.ofSeconds(PROMOTE_SECONDS),
        Duration.ofSeconds(DEMOTE_SECONDS), deployment);
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  private int suspended(String tenant) throws Exception {
    sim.createTenant(tenant);
    return sim.create(tenant + "/db0");
  }

  private int awake(String tenant) throws Exception {
    int table = suspended(tenant);
    sim.activate(table);
    return table;
  }

  private Request setClass(int table, ComputeClass setting) {
    return new TenantRequest.UpdateTenant(sim.table(table).tenant(), Map.of(), null, setting, Expected.ANY);
  }

  private int node(int table) {
    return sim.table(table).computeNode();
  }

  private boolean isShared(int table) {
    return Objects.requireNonNull(sim.state().node(node(table))).isShared();
  }

  private List<Integer> tenantsPerSharedNode() {
    return sim.state().nodes().stream().filter(NodeRecord::isShared)
        .map(node -> sim.state().tenantsOfCompute(node.id())).toList();
  }

  /** The nodes report their load and do as they are told, and the autoscaler runs once a second. */
  private void run(int duration) throws Exception {
    for (long end = seconds + duration; seconds < end; seconds++) {
      for (NodeRecord node : sim.state().assignedNodes()) {
        CapacityReport.Builder report = CapacityReport.newBuilder().setNodeUnits(NODE_UNITS)
            .setMaxRequestBytes(MAX_REQUEST_BYTES);
        for (TableRecord table : sim.state().tablesOfCompute(node.id())) {
          double units = table.computeNode() == node.id() ? unitsByTable.getOrDefault(table.id(), 0.0) : 0;
          report
              .putTables(table.id(),
                  LoadSample.newBuilder().setUsedUnits(units).setDemandUnits(units).build())
              .setUsedUnits(report.getUsedUnits() + units);
        }
        sim.node(node.id()).capacity = report.build();
      }
      sim.run(1000);
      for (Request request : rounds.next(seconds * 1000)) {
        sim.accepted(request);
      }
      for (TableRecord table : List.copyOf(sim.state().serverless().assigned())) {
        sim.settle(table.id());
      }
    }
  }

  @Test
  void tenantsAndTablesOfTheDefaultTenantShareANodeThatOutlivesThem() throws Exception {
    int own = sim.create("own");
    int node = sim.activate(own);
    List<Integer> tables = List.of(own, awake("acme"), awake("beta"));
    assertThat(tables).map(this::node).containsOnly(node);
    for (int table : tables) {
      sim.accepted(new ServerlessRequest.SuspendTable(table));
    }
    run(3 * DEMOTE_SECONDS);
    assertThat(tenantsPerSharedNode()).containsExactly(0);
    assertThat(sim.wake(own)).isEqualTo(node);
  }

  @Test
  void aDedicatedTenantNeverJoinsASharedNode() throws Exception {
    awake("small");
    int dedicated = suspended("large");
    sim.accepted(setClass(dedicated, ComputeClass.DEDICATED));
    assertThat(sim.refused(sim.term().serverless().wakeRequest(dedicated)).code()).isEqualTo("pool_empty");
    sim.fillPool(1);
    sim.activate(dedicated);
    assertThat(isShared(dedicated)).isFalse();
    assertThat(node(awake("next"))).isNotEqualTo(node(dedicated));
  }

  @Test
  void aChangeOfClassOrOfSizeMovesAnAwakeTenant() throws Exception {
    int neighbour = awake("neighbour");
    int table = awake("acme");
    sim.fillPool(1);
    sim.accepted(setClass(table, ComputeClass.DEDICATED));
    run(2);
    int dedicated = node(table);
    assertThat(isShared(table)).isFalse();

    sim.accepted(setClass(table, ComputeClass.SHARED));
    run(2);
    assertThat(node(table)).isEqualTo(node(neighbour));
    assertThat(sim.state().node(dedicated)).as("a dedicated process is never reused").isNull();

    sim.maxComputeNodes = 5;
    sim.restartManager();
    sim.fillPool(3);
    sim.fixSize(table, 1, 1);
    sim.run(2000);
    sim.settle(table);
    assertThat(sim.table(table).computeNodes()).hasSize(2).doesNotContain(node(neighbour));
  }

  @Test
  void aBusyTenantIsPromotedAndReturnsWhenItIsQuiet() throws Exception {
    int busy = awake("busy");
    int pinned = awake("pinned");
    sim.accepted(setClass(pinned, ComputeClass.SHARED));
    sim.fillPool(2);
    unitsByTable.putAll(Map.of(busy, 1.5, pinned, 1.5));
    run(PROMOTE_SECONDS - 1);
    assertThat(isShared(busy)).isTrue();
    run(4);
    assertThat(List.of(busy, pinned)).map(this::isShared).containsExactly(false, true);

    unitsByTable.put(busy, 0.5);
    run(3 * DEMOTE_SECONDS);
    assertThat(isShared(busy)).as("between the two thresholds").isFalse();
    unitsByTable.put(busy, 0.1);
    run(DEMOTE_SECONDS + 3);
    assertThat(node(busy)).isEqualTo(node(pinned));
  }

  @Test
  void burstsCauseNoFlapping() throws Exception {
    awake("neighbour");
    int table = awake("acme");
    for (int burst = 0; burst < 10; burst++) {
      sim.fillPool(2);
      unitsByTable.put(table, 2.0);
      run(2 * PROMOTE_SECONDS);
      unitsByTable.put(table, 0.0);
      run(DEMOTE_SECONDS + 5);
    }
    assertThat(sim.term().serverless().promotions(Promotion.LOAD)).isEqualTo(2);
    assertThat(sim.term().serverless().promotions(Promotion.NONE)).isOne();
  }

  @Test
  void aBusyTenantStaysSharedWhileThePoolIsEmpty() throws Exception {
    int table = awake("acme");
    unitsByTable.put(table, 2.0);
    run(3 * PROMOTE_SECONDS);
    assertThat(sim.phase(table)).isEqualTo(Phase.ACTIVE);
    assertThat(sim.activate(sim.create("acme/db1"))).isEqualTo(node(table));
    assertThat(sim.term().serverless().pool().evictions()).isZero();

    sim.fillPool(2);
    run(3);
    assertThat(sim.state().tablesOfCompute(node(table))).hasSize(2);
    assertThat(isShared(table)).isFalse();
  }

  @Test
  void theSuspectOfACrashGoesToADedicatedNodeOrWaits() throws Exception {
    int first = awake("first");
    int suspect = awake("suspect");
    int last = awake("last");
    int crashed = node(suspect);
    sim.fillPool(1);
    sim.node(crashed).capacity = CapacityReport.newBuilder().addSuspects(suspect).build();
    sim.run(1000);
    sim.kill(crashed);
    sim.run(2000);
    assertThat(node(first)).isEqualTo(node(last)).isNotIn(crashed, SlotRange.NO_LEADER);
    assertThat(sim.phase(suspect)).isEqualTo(Phase.SUSPENDED);
    assertThat(sim.refused(sim.term().serverless().wakeRequest(suspect)).code()).isEqualTo("pool_empty");

    sim.restartManager();
    sim.run(1000);
    sim.fillPool(1);
    sim.activate(suspect);
    assertThat(isShared(suspect)).isFalse();
  }

  @Test
  void nodesAreAddedBeforeTheyAreFullAndDrainedWhenTheyAreNotNeeded() throws Exception {
    List<Integer> tables = new ArrayList<>();
    sim.fillPool(2);
    for (int i = 0; i < 8; i++) {
      tables.add(awake("t" + i));
    }
    run(2);
    assertThat(tenantsPerSharedNode()).containsExactly(8, 0);
    for (int i = 8; i < 2 * MAX_TENANTS; i++) {
      tables.add(awake("t" + i));
    }
    assertThat(tenantsPerSharedNode()).containsExactly(MAX_TENANTS, MAX_TENANTS);
    assertThat(sim.refused(sim.term().serverless().wakeRequest(suspended("extra"))).code())
        .isEqualTo("pool_empty");

    for (int table : tables.subList(2, tables.size() - 2)) {
      sim.accepted(new ServerlessRequest.SuspendTable(table));
    }
    run(DEMOTE_SECONDS + 5);
    assertThat(tenantsPerSharedNode()).containsExactly(4);
  }

  @Test
  void aBusyNodeGivesItsBusiestTenantToANewOne() throws Exception {
    sim.accepted(new ComputeRequest.SetDefaultCompute(ComputeClass.SHARED));
    int small = awake("small");
    int large = awake("large");
    int before = node(small);
    sim.fillPool(1);
    unitsByTable.putAll(Map.of(small, 2.0, large, 3.0));
    run(3 * PROMOTE_SECONDS);
    assertThat(tenantsPerSharedNode()).containsExactly(1, 1);
    assertThat(node(small)).isEqualTo(before);
  }

  @Test
  void aFailoverKeepsTheBoundOnTenants() throws Exception {
    for (int i = 0; i < 2 * MAX_TENANTS - 4; i++) {
      sim.fillPool(1);
      awake("t" + i);
    }
    sim.fillPool(1);
    sim.kill(sim.state().assignedNodes().getFirst().id());
    sim.run(2000);
    assertThat(tenantsPerSharedNode()).containsExactlyInAnyOrder(MAX_TENANTS, MAX_TENANTS - 4);
  }

  private SizePromotions.Verdict verdict(int table, long requestBytes) throws Exception {
    run(1);
    return sim.term().serverless().sizePromotions().decide(table, requestBytes);
  }

  @Test
  void aRequestAboveTheLimitOfASharedNodePromotesItsTenant() throws Exception {
    int table = awake("acme");
    sim.fillPool(1);
    assertThat(verdict(table, MAX_REQUEST_BYTES).promotion()).isEmpty();
    SizePromotions.Verdict verdict = verdict(table, MAX_REQUEST_BYTES + 1);
    assertThat(verdict.reply().getRetry()).isTrue();
    sim.accepted(verdict.promotion().orElseThrow());
    run(2);
    assertThat(isShared(table)).isFalse();
  }

  @Test
  void aLargeRequestThatCannotPromoteIsToldTheRemedy() throws Exception {
    int table = awake("acme");
    sim.maxComputeNodes = 2;
    sim.restartManager();
    assertRefusedWith(table, "max-compute-nodes leaves no room");
    sim.maxComputeNodes = 3;
    sim.hasProvisioner = false;
    sim.restartManager();
    run(31);
    assertRefusedWith(table, "add compute nodes");
    sim.accepted(setClass(table, ComputeClass.SHARED));
    assertRefusedWith(table, "set the class to auto or dedicated");
    sim.sharing = options(SharingOptions.Deployment.STANDALONE);
    sim.restartManager();
    assertRefusedWith(table, "raise the server's memory");
  }

  private void assertRefusedWith(int table, String remedy) throws Exception {
    SizePromotions.Verdict verdict = verdict(table, 30 << 20);
    assertThat(verdict.reply().getRefusal()).contains("larger than the 21 MB", remedy);
    assertThat(verdict.promotion()).isEmpty();
  }

  @Test
  void aStandaloneServerRefusesWhatNeedsADedicatedNode() throws Exception {
    int table = awake("acme");
    sim.sharing = options(SharingOptions.Deployment.STANDALONE);
    sim.restartManager();
    ComputeSize withReader = new ComputeSize(0, 1, 1);
    for (Request request : List.of(setClass(table, ComputeClass.DEDICATED),
        new ComputeRequest.SetDefaultCompute(ComputeClass.DEDICATED),
        new ServerlessRequest.SetScaling(table, withReader, withReader))) {
      assertThat(sim.refused(request).code()).isEqualTo("no_dedicated_compute");
    }
  }
}
