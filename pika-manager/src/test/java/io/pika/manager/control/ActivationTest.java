package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.rpc.ComputeEvent;
import io.pika.core.rpc.ComputeReport;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ActivationTest {
  private ServerlessSim sim;
  private int shop;

  @BeforeEach
  void createTableAndPoolOfTwo() throws Exception {
    sim = new ServerlessSim();
    sim.startServers();
    sim.start(NodeRole.COMPUTE);
    sim.start(NodeRole.COMPUTE);
    shop = sim.create("shop");
    sim.run(1000);
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void aCycleUsesOneNodeAndLeavesNoJobOrAuditEntry() throws Exception {
    Counters before = sim.state().counters();
    assertThat(sim.state().runningJobs()).isEmpty();
    assertThat(sim.provisioner.target).isEqualTo(2);
    int node = sim.activate(shop);
    assertThat(sim.phase(shop)).isEqualTo(Phase.ACTIVE);
    assertThat(sim.provisioner.target).as("the refill waits while a spare is left").isEqualTo(2);
    sim.run(200);
    assertThat(sim.provisioner.target).isEqualTo(3);

    sim.send(sim.report(shop, ComputeEvent.COMPUTE_IDLE));
    sim.send(sim.report(shop, ComputeEvent.COMPUTE_RELEASED).setKeys(7)
        .setIdleWaits(ByteString.copyFromUtf8("w")));

    assertThat(activation()).isEqualTo(new Activation(Phase.SUSPENDED, "", 7, Bytes.of("w")));
    assertThat(sim.state().node(node)).isNull();
    assertThat(sim.node(node).toldToEnd).isTrue();
    assertThat(sim.wake(shop)).isNotEqualTo(node);
    assertThat(activation()).isEqualTo(Activation.of(Phase.WAKING, 7));
    assertThat(sim.state().counters().nextJob()).isEqualTo(before.nextJob());
    assertThat(sim.state().counters().nextAudit()).isEqualTo(before.nextAudit());
  }

  @Test
  void wakesInOneTransactionNeverShareANode() throws Exception {
    int second = sim.create("second");
    int third = sim.create("third");
    List<? extends CompletableFuture<?>> wakes = List.of(shop, shop, second).stream()
        .map(table -> sim.term().submit(sim.term().serverless().wakeRequest(table))).toList();
    assertThat(sim.refused(sim.term().serverless().wakeRequest(third)).code()).isEqualTo("pool_empty");
    assertThat(wakes).allSatisfy(wake -> assertThat(wake).isCompleted());
    assertThat(List.of(sim.table(shop).computeNode(), sim.table(second).computeNode())).containsExactly(4, 5);
  }

  @Test
  void anEmptyPoolNamesItsCauseAndSaysWhetherToRetry() throws Exception {
    ServerlessControl control = sim.term().serverless();
    sim.activate(sim.create("a"));
    sim.activate(sim.create("b"));
    assertThat(sim.refused(control.wakeRequest(shop)).message()).contains("still starting");
    assertThat(control.expectsRefill()).isTrue();

    sim.provisioner.error = "out of memory";
    assertThat(sim.refused(control.wakeRequest(shop)).message()).contains("fail to start");
    assertThat(control.expectsRefill()).isFalse();

    sim.provisioner.error = "";
    sim.start(NodeRole.COMPUTE);
    sim.activate(sim.create("c"));
    assertThat(sim.refused(control.wakeRequest(shop)).message()).contains("max-compute-nodes (3)");
    assertThat(control.expectsRefill()).as("a table may become idle").isTrue();
    for (TableRecord active : List.copyOf(sim.state().serverless().assigned())) {
      sim.accepted(new ServerlessRequest.SetSuspendAfter(active.id(), 0));
    }
    assertThat(control.expectsRefill()).isFalse();
    assertThat(sim.provisioner.target).isEqualTo(3);
  }

  @Test
  void aPausedNodeFailsOverAndItsLateReportIsIgnored() throws Exception {
    int node = sim.activate(shop);
    long epoch = sim.table(shop).epoch();
    ComputeReport.Builder late = sim.report(shop, ComputeEvent.COMPUTE_SERVING);
    sim.node(node).silent = true;
    sim.run(1000);
    assertThat(sim.table(shop).computeNode()).isEqualTo(node);
    sim.run(800);
    sim.send(late);

    assertThat(sim.phase(shop)).isEqualTo(Phase.WAKING);
    assertThat(sim.table(shop).epoch()).isEqualTo(epoch + 1);
    sim.run(3000);
    assertThat(sim.provisioner.replaced).containsExactly(sim.node(node).info.profile().name());
  }

  @Test
  void aClosedConnectionShortensTheTimeoutAndWithoutASpareTheTableSuspends() throws Exception {
    sim.kill(sim.activate(shop));
    sim.run(1000);
    assertThat(sim.phase(shop)).isEqualTo(Phase.WAKING);
    sim.kill(sim.activate(shop));
    sim.run(1200);
    assertThat(activation())
        .isEqualTo(Activation.of(Phase.SUSPENDED, 0).withNextExpiry(Activation.UNKNOWN_EXPIRY));
  }

  @Test
  void aRegistrationAtTheSameAddressEndsTheGraceOfANewTerm() throws Exception {
    int node = sim.activate(shop);
    sim.kill(node);
    sim.restartManager();
    sim.run(5000);
    assertThat(sim.table(shop).computeNode()).isEqualTo(node);

    sim.start(sim.newNode(sim.node(node).info.host(), "", NodeRole.COMPUTE));
    assertThat(sim.phase(shop)).isEqualTo(Phase.WAKING);
  }

  @Test
  void aPausedOrIsolatedManagerChangesNothing() throws Exception {
    sim.activate(shop);
    long version = sim.state().counters().topologyVersion();
    for (long pauseMs : List.of(900L, 2000L, 60_000L)) {
      sim.pauseManager(pauseMs);
      sim.run(2000);
    }
    sim.nodes.keySet().forEach(sim::kill);
    sim.run(60_000);
    for (ServerlessSim.Node node : sim.nodes.values()) {
      node.silent = false;
      sim.run(1500);
    }
    assertThat(sim.state().counters().topologyVersion()).isEqualTo(version);
  }

  @Test
  void aSlowWakeKeepsItsNodeAndAFailingOneFreesIt() throws Exception {
    int node = sim.wake(shop);
    sim.run(60_000);
    sim.send(sim.report(shop, ComputeEvent.COMPUTE_WAKE_ERROR).setError("timeout"));
    sim.run(20_000);
    sim.send(sim.report(shop, ComputeEvent.COMPUTE_WAKE_ERROR).setError("damaged object"));
    assertThat(sim.table(shop).computeNode()).isEqualTo(node);
    sim.run(11_000);
    assertThat(activation()).isEqualTo(new Activation(Phase.SUSPENDED, "damaged object", 0, Bytes.EMPTY));
  }

  @Test
  void aSuspendThatHangsFreesItsNode() throws Exception {
    int node = sim.activate(shop);
    sim.accepted(new ServerlessRequest.SuspendTable(shop));
    sim.send(sim.report(shop, ComputeEvent.COMPUTE_SERVING));
    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDING);
    sim.run(16_000);
    assertThat(sim.phase(shop)).isEqualTo(Phase.SUSPENDED);
    assertThat(sim.state().node(node)).isNull();
  }

  @Test
  void classicOperationsAreRefused() throws Exception {
    int compute = sim.activate(shop);
    Move move = new Move(shop, 0, 3, compute, sim.start(NodeRole.DATA), Move.Part.REPLICA);
    for (Request request : List.of(new JobRequest.DoubleSlots(shop, Origin.MANAGER),
        new JobRequest.SetReplication(shop, Replication.NONE, Origin.MANAGER),
        new JobRequest.MoveSlots(JobKind.MOVE_SLOTS, shop, "shop", List.of(move), Origin.MANAGER))) {
      assertThat(sim.refused(request).code()).isEqualTo("serverless_table");
    }
    assertThat(sim.refused(new JobRequest.RestartNode(compute, Origin.MANAGER)).code())
        .isEqualTo("compute_node");
  }

  private Activation activation() {
    return sim.table(shop).asServerless().activation();
  }
}
