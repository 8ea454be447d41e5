package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.manager.plan.serverless.IdleTenants;
import io.pika.manager.state.request.ServerlessRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A wake that finds the pool full takes the node of the longest-idle tenant. */
final class FullPoolTest {
  private static final long IDLE_MS = IdleTenants.MIN_IDLE_MS;

  private final ServerlessSim sim = new ServerlessSim();

  FullPoolTest() throws Exception {
    sim.startServers();
  }

  @AfterEach
  void stop() {
    sim.close();
  }

  private int active(String name, long idleMs) throws Exception {
    int table = sim.create(name);
    sim.fillPool(1);
    sim.node(sim.activate(table)).idleMs = idleMs;
    return table;
  }

  /** Repeats the wakes for two seconds, as gateways do. */
  private void askFor(int... tables) throws Exception {
    for (int round = 0; round < 10; round++) {
      for (int table : tables) {
        assertThat(sim.refused(sim.term().serverless().wakeRequest(table)).code()).isEqualTo("pool_empty");
      }
      sim.run(200);
    }
  }

  private List<String> suspending() {
    return sim.state().serverless().assigned().stream()
        .filter(table -> sim.phase(table.id()) == Phase.SUSPENDING)
        .map(table -> table.name()).sorted().toList();
  }

  @Test
  void onlyTheLongestIdleIsSuspendedAndTheWaitingTableGetsItsPlace() throws Exception {
    active("a", IDLE_MS);
    int oldest = active("b", 3 * IDLE_MS);
    active("c", 2 * IDLE_MS);
    sim.createTenant("acme");
    int waiting = sim.create("acme/waiting");
    sim.run(5000);
    assertThat(suspending()).as("while nobody waits").isEmpty();

    askFor(waiting);
    assertThat(suspending()).containsExactly("b");
    sim.settle(oldest);
    askFor(waiting);
    assertThat(suspending()).as("while the new process starts").isEmpty();
    assertThat(sim.term().serverless().pool().evictions()).isOne();

    int spare = sim.start(NodeRole.COMPUTE);
    sim.refused(sim.term().serverless().wakeRequest(oldest));
    assertThat(sim.wake(waiting)).isEqualTo(spare);
  }

  @Test
  void eachWaitingTableFreesOneNode() throws Exception {
    active("a", IDLE_MS);
    active("b", 3 * IDLE_MS);
    active("c", 2 * IDLE_MS);
    askFor(sim.create("first"), sim.create("second"));
    assertThat(suspending()).containsExactly("b", "c");
  }

  @Test
  void aWakeWaitsUntilABusyTableIsIdle() throws Exception {
    int busy = active("busy", IDLE_MS - 1);
    sim.accepted(new ServerlessRequest.SetSuspendAfter(active("never", 100 * IDLE_MS), 0));
    active("busier", 0);
    int waiting = sim.create("waiting");
    askFor(waiting);
    assertThat(suspending()).isEmpty();
    assertThat(sim.term().serverless().expectsRefill()).isTrue();

    sim.node(sim.table(busy).computeNode()).idleMs = IDLE_MS;
    askFor(waiting);
    assertThat(suspending()).containsExactly("busy");
  }

  @Test
  void aTenantsTablesSuspendTogetherUnlessItsReaderIsBusy() throws Exception {
    sim.createTenant("acme");
    int first = active("acme/first", IDLE_MS);
    sim.activate(sim.create("acme/second"));
    sim.fillPool(1);
    sim.fixSize(first, 1, 1);
    sim.run(1000);
    sim.settle(first);
    active("busy", 0);
    int waiting = sim.create("waiting");
    askFor(waiting);
    assertThat(suspending()).isEmpty();

    sim.node(sim.table(first).layout().readyReaders().getFirst()).idleMs = IDLE_MS;
    askFor(waiting);
    assertThat(suspending()).containsExactly("acme/first", "acme/second");
  }

  @Test
  void nothingIsSuspendedWhileTheLimitLeavesRoom() throws Exception {
    active("a", IDLE_MS);
    active("b", IDLE_MS);
    askFor(sim.create("waiting"));
    assertThat(suspending()).isEmpty();
  }

  @Test
  void nothingIsSuspendedWhileProcessesFailToStart() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      active(name, IDLE_MS);
    }
    sim.provisioner.error = "out of memory";
    askFor(sim.create("waiting"));
    assertThat(suspending()).isEmpty();
    assertThat(sim.term().serverless().expectsRefill()).isFalse();
  }

  @Test
  void withoutAProvisionerARestartingProcessIsAwaited() throws Exception {
    sim.hasProvisioner = false;
    sim.restartManager();
    sim.run(1000);
    active("a", IDLE_MS);
    int oldest = active("b", 2 * IDLE_MS);
    sim.run(31_000);
    int waiting = sim.create("waiting");
    askFor(waiting);
    assertThat(suspending()).containsExactly("b");
    sim.settle(oldest);
    askFor(waiting);
    assertThat(suspending()).isEmpty();

    sim.start(NodeRole.COMPUTE);
    sim.activate(waiting);
    askFor(oldest);
    assertThat(suspending()).containsExactly("a");
  }
}
