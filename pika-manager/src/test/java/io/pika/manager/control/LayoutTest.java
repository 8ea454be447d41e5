package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.NodeRole;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readers, handovers and drains. The table has four slots and starts on node 4, with an empty pool. */
final class LayoutTest {
  private static final int FIRST = 4;

  private ServerlessSim sim;
  private int shop;

  @BeforeEach
  void start() throws Exception {
    sim = new ServerlessSim();
    sim.maxComputeNodes = 16;
    sim.restartManager();
    sim.startServers();
    sim.startCompute("", "a");
    shop = sim.create("shop");
    sim.activate(shop);
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  @Test
  void aHandoverPrefersAnotherHostAndSurvivesAManagerRestartAtEveryStep() throws Exception {
    sim.startCompute("", "a");
    int target = sim.startCompute("", "b");
    relocate();
    List<String> steps = new ArrayList<>();
    while (!sim.dueReports(shop).isEmpty()) {
      sim.restartManager();
      sim.run(1000);
      ComputeReport.Builder report = sim.dueReports(shop).getFirst();
      sim.send(report);
      steps.add(report.getNodeId() + " " + report.getEvent() + ": " + sim.phase(shop) + " on " + writers());
    }
    assertThat(steps).containsExactly("4 COMPUTE_PREPARED: ACTIVE on [4]",
        "6 COMPUTE_PREPARED: ACTIVE on [6]",
        "4 COMPUTE_RELEASED: ACTIVE on [6]", "6 COMPUTE_SERVING: ACTIVE on [6]");
    assertThat(sim.table(shop).computeNodes()).containsExactly(target);
    assertThat(layout()).isEqualTo(ComputeLayout.EMPTY);
    assertThat(sim.state().node(FIRST)).isNull();
  }

  @Test
  void aFailedOrStuckTargetIsReplacedAfterABackoffWhileTheSourceServes() throws Exception {
    sim.fillPool(3);
    relocate();
    sim.send(sim.report(shop, 5, ComputeEvent.COMPUTE_FAILED).setError("no memory"));
    sim.run(500);
    assertThat(sim.table(shop).computeNodes()).containsExactly(FIRST);
    assertThat(sim.term().serverless().layouts().error(shop)).isEqualTo("no memory");
    sim.run(130_000);
    assertThat(sim.table(shop).computeNodes()).containsExactly(FIRST, 7);
    sim.settle(shop);
    assertThat(writers()).containsExactly(7);
    assertThat(sim.term().serverless().layouts().error(shop)).isEmpty();
  }

  @Test
  void aLostWriterIsSucceededByItsTargetOrAReadyReader() throws Exception {
    sim.fillPool(4);
    resize(1, 1);
    relocate();
    lose(FIRST);
    assertThat(writers()).containsExactly(6);
    sim.settle(shop);
    lose(6);
    assertThat(writers()).containsExactly(5);
    sim.settle(shop);
    assertThat(layout().readyReaders()).containsExactly(7);
  }

  @Test
  void aReaderThatFailedWithTheWriterIsNotPromoted() throws Exception {
    sim.fillPool(2);
    resize(1, 1);
    sim.kill(5);
    lose(FIRST);
    assertThat(writers()).containsExactly(6);
  }

  @Test
  void aMovedReaderServesUntilItsReplacementIsReady() throws Exception {
    sim.fillPool(3);
    resize(1, 1);
    sim.accepted(new ServerlessRequest.Relocate(shop, 5, 7, "test"));
    sim.run(5000);
    assertThat(layout().readyReaders()).containsExactly(5);
    sim.settle(shop);
    assertThat(sim.table(shop).computeNodes()).containsExactly(FIRST, 7);
  }

  @Test
  void oneOfSeveralWritersFailsOverAloneButNotForever() throws Exception {
    sim.fillPool(6);
    resize(0, 2);
    SlotRange kept = sim.table(shop).ranges().getLast();
    assertThat(List.of(kept.from(), kept.to())).containsExactly(2, 3);
    for (Phase expected : List.of(Phase.ACTIVE, Phase.WAKING)) {
      lose(writers().getFirst());
      assertThat(sim.phase(shop)).isEqualTo(expected);
      assertThat(sim.table(shop).ranges()).hasSize(2).contains(kept);
    }
    lose(writers().getFirst());
    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDED);
  }

  @Test
  void aTableSuspendsOnlyWhenAllItsNodesAreIdle() throws Exception {
    sim.fillPool(3);
    sim.accepted(new ServerlessRequest.SetScaling(shop, ComputeSize.DEFAULT, new ComputeSize(0, 1, 2)));
    sim.accepted(new ServerlessRequest.Resize(shop, new ComputeSize(0, 9, 9), "load"));
    sim.settle(shop);
    sim.send(sim.report(shop, 7, ComputeEvent.COMPUTE_FOLLOWING).setReady(true).setReads(1));
    sim.send(sim.report(shop, 5, ComputeEvent.COMPUTE_IDLE));
    sim.send(sim.report(shop, 6, ComputeEvent.COMPUTE_IDLE));
    sim.run(2000);
    sim.send(sim.report(shop, 5, ComputeEvent.COMPUTE_IDLE));
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);
    sim.send(sim.report(shop, 6, ComputeEvent.COMPUTE_IDLE));
    for (int writer : List.of(5, 5, 6)) {
      assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDING);
      sim.send(sim.report(shop, writer, ComputeEvent.COMPUTE_RELEASED).setKeys(10));
    }
    assertThat(sim.table(shop).asServerless().activation()).isEqualTo(Activation.of(Phase.SUSPENDED, 20));
    assertThat(sim.table(shop).asServerless().scaling().desired()).isEqualTo(ComputeSize.DEFAULT);
    assertThat(sim.state().nodes()).hasSize(3);
  }

  @Test
  void growthAsksForNodesButLeavesTheLastWhichIsEnoughToShrink() throws Exception {
    resize(0, 4);
    assertThat(sim.provisioner.target).isGreaterThanOrEqualTo(5);
    sim.fillPool(12);
    sim.settle(shop);
    resize(15, 4);
    assertThat(layout().readers()).hasSize(11);
    resize(11, 3);
    assertThat(sim.table(shop).ranges()).extracting(SlotRange::slots).containsExactly(2, 1, 1);
  }

  @Test
  void aWaitingWakeGetsANodeBeforeAReader() throws Exception {
    int other = sim.create("other");
    resize(1, 1);
    sim.refused(sim.term().serverless().wakeRequest(other));
    int spare = sim.start(NodeRole.COMPUTE);
    sim.run(500);
    assertThat(sim.wake(other)).isEqualTo(spare);
  }

  @Test
  void aDrainMovesATenantsTablesToOneNodeAFewAtATime() throws Exception {
    sim.fillPool(3);
    sim.createTenant("acme");
    for (int i = 0; i < 20; i++) {
      sim.activate(sim.create("acme/t" + i));
    }
    long job = drain(5);
    sim.run(1000);
    assertThat(sim.state().tablesOfCompute(6)).hasSize(16);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.RUNNING);
    for (TableRecord table : sim.state().tablesOfCompute(5)) {
      sim.settle(table.id());
    }
    assertThat(sim.state().tablesOfCompute(6)).hasSize(20);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.DONE);
  }

  @Test
  void aDrainWithoutASpareEndsWithinTenMinutesAcrossManagers() throws Exception {
    long job = drain(FIRST);
    sim.pauseManager(500_000);
    sim.restartManager();
    sim.run(30_000);
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);
    sim.run(60_000);
    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDED);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.DONE);
  }

  @Test
  void anUndrainAbandonsTheHandoverAndADrainedSpareIsRemoved() throws Exception {
    sim.fillPool(2);
    drain(FIRST);
    assertThat(layout().followers()).containsExactly(5);
    sim.accepted(new Request.UndrainNode(FIRST));
    assertThat(layout()).isEqualTo(ComputeLayout.EMPTY);
    drain(6);
    assertThat(sim.state().node(6)).isNull();
  }

  @Test
  void aStoppingReaderGoesAndAStoppingWriterHandsOverOrElseSuspends() throws Exception {
    sim.fillPool(1);
    resize(1, 1);
    terminate(5);
    assertThat(sim.table(shop).computeNodes()).containsExactly(FIRST);
    resize(0, 1);
    sim.fillPool(1);
    terminate(FIRST);
    assertThat(writers()).containsExactly(6);
    terminate(6);
    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDED);
  }

  @Test
  void aSlowSpareTakesOverColdFromAStoppingWriter() throws Exception {
    sim.fillPool(1);
    sim.node(FIRST).stopping = true;

    sim.run(14_000);

    assertThat(writers()).containsExactly(5);
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void aSlowSpareMayPrewarmWhileTheStoppingWriterHasTime() throws Exception {
    sim.fillPool(1);
    sim.node(FIRST).canAwaitSuccessor = true;
    sim.node(FIRST).stopping = true;
    sim.run(60_000);
    assertThat(writers()).containsExactly(FIRST);

    sim.node(FIRST).canAwaitSuccessor = false;
    sim.run(2_000);

    assertThat(writers()).containsExactly(5);
  }

  @Test
  void aStoppingWriterWithTimeToSpareServesUntilASuccessorHasStarted() throws Exception {
    sim.node(FIRST).canAwaitSuccessor = true;
    sim.node(FIRST).stopping = true;
    sim.run(30_000);
    assertThat(writers()).containsExactly(FIRST);
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);

    sim.fillPool(1);
    terminate(FIRST);

    assertThat(writers()).containsExactly(5);
  }

  @Test
  void aStoppingWriterServesWhileStartsFailAndSuspendsWhenItsTimeIsUp() throws Exception {
    sim.provisioner.error = "the pod is unschedulable";
    sim.node(FIRST).canAwaitSuccessor = true;
    sim.node(FIRST).stopping = true;
    sim.run(30_000);
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);

    sim.node(FIRST).canAwaitSuccessor = false;
    terminate(FIRST);

    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDED);
  }

  @Test
  void wakesFallBackToAnotherRevisionAndARolloutMovesFourTablesAtATime() throws Exception {
    sim.accepted(new DeploymentRequest.AddRevision(new Rollout.Revision("v2", "")));
    sim.accepted(new DeploymentRequest.RollOut(new Rollout.Rule("v2", 100, "", "")));
    for (int i = 0; i < 5; i++) {
      sim.fillPool(1);
      sim.activate(sim.create("t" + i));
    }
    assertThat(sim.term().serverless().layouts().nodesWanted()).isEqualTo(Map.of("v2", 4));
    for (int i = 0; i < 6; i++) {
      sim.startCompute("v2", "");
    }
    assertThat(sim.state().serverless().assigned()).filteredOn(table -> table.layout().handover() != null)
        .hasSize(4);
    sim.accepted(new DeploymentRequest.RollBack("v2"));
    assertThat(sim.state().serverless().assigned()).allMatch(table -> table.layout().handover() == null);
  }

  @Test
  void aRecoveredTableKeepsItsBoundsAndReadConsistency() throws Exception {
    resize(2, 4);
    sim.accepted(new ServerlessRequest.SetReadConsistency(shop, ReadConsistency.SESSION));
    Request creation = Descriptors.recovered(
        Descriptors.of(sim.term(), shop).toBuilder().setName("copy").build(),
        sim.term().serverless().backends());
    TableRecord recovered = sim.table(sim.job(sim.accepted(creation)).subject());
    assertThat(recovered.asServerless().scaling().min()).isEqualTo(new ComputeSize(0, 2, 4));
    assertThat(recovered.table().readConsistency()).isEqualTo(ReadConsistency.SESSION);
  }

  private void terminate(int node) throws Exception {
    sim.node(node).stopping = true;
    sim.run(600);
    sim.settle(shop);
  }

  private void lose(int node) throws Exception {
    sim.kill(node);
    sim.run(1500);
  }

  private long drain(int node) throws Exception {
    return sim.accepted(new JobRequest.DrainNode(node, List.of(), Origin.MANAGER));
  }

  private void relocate() throws Exception {
    sim.accepted(new ServerlessRequest.Relocate(shop, 0, 0, "test"));
  }

  private void resize(int readers, int writers) throws Exception {
    sim.fixSize(shop, readers, writers);
    sim.settle(shop);
  }

  private ComputeLayout layout() {
    return sim.table(shop).layout();
  }

  private List<Integer> writers() {
    return SlotRange.leaders(sim.table(shop).ranges());
  }
}
