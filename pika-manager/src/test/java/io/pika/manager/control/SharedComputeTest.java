package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.rpc.ComputeEvent;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the tables of a tenant share a compute node, and how tenants share the pool. */
final class SharedComputeTest {
  private ServerlessSim sim;
  private int shop;
  private int cart;
  private int foreign;

  @BeforeEach
  void start() throws Exception {
    sim = new ServerlessSim();
    sim.startServers();
    sim.createTenant("acme");
    sim.createTenant("beta");
    shop = sim.create("acme/shop");
    cart = sim.create("acme/cart");
    foreign = sim.create("beta/shop");
    sim.start(NodeRole.COMPUTE);
    sim.start(NodeRole.COMPUTE);
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  @Test
  void aNodeLastsFromItsTenantsFirstWakeToItsLastSuspend() throws Exception {
    inOneTransaction(wake(shop), wake(foreign), wake(cart));
    assertThat(List.of(node(shop), node(cart), node(foreign))).containsExactly(4, 4, 5);
    sim.accepted(new JobRequest.DropTable(cart, Origin.MANAGER));
    assertThat(sim.state().node(4)).isNotNull();
    sim.accepted(release(shop));
    assertThat(sim.state().node(4)).isNull();
  }

  @Test
  void aWakeThatRacesTheLastSuspendKeepsTheNodeOrGetsANewOne() throws Exception {
    Request lastSuspend = release(shop);
    inOneTransaction(wake(cart), lastSuspend);
    assertThat(node(cart)).isEqualTo(4);
    assertThat(sim.state().node(4)).isNotNull();

    inOneTransaction(release(cart), wake(shop));
    assertThat(node(shop)).isEqualTo(5);
    assertThat(sim.state().node(4)).isNull();
  }

  @Test
  void queuedReportsOfAnEarlierWakeOnTheSameNodeAreIgnored() throws Exception {
    sim.activate(cart);
    Request released = release(shop);
    inOneTransaction(released, wake(shop), report(shop, ComputeEvent.COMPUTE_SERVING),
        report(shop, ComputeEvent.COMPUTE_FAILED));
    assertThat(sim.phase(shop)).isEqualTo(Phase.WAKING);
    assertThat(node(shop)).isEqualTo(4);
  }

  @Test
  void moreTablesThanOneTransactionHoldsFailOverToOneNode() throws Exception {
    for (int i = 0; i < 128; i++) {
      sim.activate(sim.create("acme/t" + i));
    }
    assertThat(sim.refused(wake(shop)).code()).isEqualTo("too_many_active_tables");
    sim.kill(4);
    sim.run(2000);
    assertThat(sim.state().tablesOfCompute(5)).hasSize(128);
    assertThat(sim.state().node(4)).isNull();
  }

  @Test
  void aFailedTableMovesAloneAndLaterWakesJoinIt() throws Exception {
    sim.activate(shop);
    sim.activate(cart);
    sim.accepted(report(shop, ComputeEvent.COMPUTE_FAILED));
    assertThat(List.of(node(shop), node(cart))).containsExactly(5, 4);
    assertThat(sim.wake(sim.create("acme/third"))).isEqualTo(5);
  }

  @Test
  void removingALiveNodeSuspendsItsTablesWhichWakeElsewhere() throws Exception {
    sim.activate(shop);
    sim.activate(cart);
    long job = sim.accepted(new JobRequest.RemoveNode(4, Request.Loss.REFUSED, Origin.MANAGER));
    sim.run(1000);
    for (int table : List.of(shop, cart)) {
      assertThat(sim.state().node(4)).isNotNull();
      assertThat(sim.phase(table)).isEqualTo(Phase.SUSPENDING);
      sim.accepted(report(table, ComputeEvent.COMPUTE_RELEASED));
      assertThat(sim.wake(table)).isEqualTo(5);
    }
    sim.run(1000);
    assertThat(sim.job(job).status()).isEqualTo(JobStatus.DONE);
  }

  @Test
  void aTableThatCannotWakeLeavesTheOthersActive() throws Exception {
    sim.activate(cart);
    sim.wake(shop);
    sim.send(sim.report(shop, ComputeEvent.COMPUTE_WAKE_ERROR).setError("damaged"));
    sim.run(31_000);
    assertThat(List.of(sim.phase(shop), sim.phase(cart))).containsExactly(Phase.SUSPENDED, Phase.ACTIVE);
    assertThat(sim.state().serverless().wakeErrors()).isEqualTo(Map.of(shop, "damaged"));
  }

  @Test
  void waitingTenantsGetNewNodesInTurnWhoeverAsksFirst() throws Exception {
    sim.activate(sim.create("a"));
    sim.activate(sim.create("b"));
    int first = sim.create("c");
    int second = sim.create("d");
    inOneTransaction(wake(first), wake(second), wake(shop), wake(cart), wake(foreign));
    for (int i = 0; i < 4; i++) {
      sim.start(NodeRole.COMPUTE);
      inOneTransaction(wake(first), wake(second), wake(foreign), wake(cart), wake(shop));
    }
    assertThat(Stream.of(first, shop, cart, foreign, second).map(this::node)).containsExactly(6, 7, 7, 8, 9);
  }

  @Test
  void aTenantThatStopsAskingLosesItsTurn() throws Exception {
    sim.activate(sim.create("a"));
    sim.activate(sim.create("b"));
    sim.refused(wake(shop));
    int spare = sim.start(NodeRole.COMPUTE);
    sim.refused(wake(foreign));
    sim.run(2100);
    assertThat(sim.wake(foreign)).isEqualTo(spare);
  }

  private Request wake(int table) {
    return sim.term().serverless().wakeRequest(table);
  }

  private Request report(int table, ComputeEvent event) {
    return sim.term().serverless().requestFor(sim.report(table, event).build()).orElseThrow();
  }

  /** Takes the table up to the last step of a suspend, and returns that step. */
  private Request release(int table) throws Exception {
    sim.activate(table);
    sim.accepted(new ServerlessRequest.SuspendTable(table));
    return report(table, ComputeEvent.COMPUTE_RELEASED);
  }

  private void inOneTransaction(Request... requests) throws Exception {
    List<CompletableFuture<Decision>> decisions = Stream.of(requests).map(sim.term()::submit).toList();
    sim.term().controller().pass();
    assertThat(decisions).allMatch(CompletableFuture::isDone);
  }

  private int node(int table) {
    return sim.table(table).computeNode();
  }
}
