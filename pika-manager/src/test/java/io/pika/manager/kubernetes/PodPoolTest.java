package io.pika.manager.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.pika.core.grpc.ComputeTicket;
import io.pika.manager.control.provision.Provisioner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PodPoolTest {
  private final FakeApiServer server = new FakeApiServer();
  private final PodPool.Nodes nodes = new PodPool.Nodes(new HashSet<>(), new HashSet<>());
  private PodPool pool = new PodPool(server);
  private long nowMs;

  private static final class FakeApiServer implements PodPool.Actions {
    final Map<String, Pod> pods = new TreeMap<>();
    final List<String> tickets = new ArrayList<>();
    boolean refusesTickets;
    int created;

    @Override
    public Pod create(Provisioner.Pool pool) {
      created++;
      Pod pod = new PodBuilder().withNewMetadata().withName("p" + created)
          .addToAnnotations(ComputePods.REVISION, pool.revision())
          .endMetadata().withNewStatus().withPhase("Pending").endStatus().build();
      pods.put(PodStates.name(pod), pod);
      return pod;
    }

    @Override
    public void ensureTicket(Pod pod) {
      if (refusesTickets) {
        throw new KubernetesClientException("exceeded quota");
      }
      tickets.add(PodStates.name(pod));
    }

    @Override
    public void delete(Pod pod) {
      pods.remove(PodStates.name(pod));
    }
  }

  @Test
  void laggingWatchCausesNoSecondPod() {
    List<Provisioner.Pool> one = List.of(new Provisioner.Pool("", "", 1));
    pool.reconcile(one, List.of(), nodes, 0);
    pool.reconcile(one, List.of(), nodes, PodPool.WATCH_LAG_MS - 1);
    assertThat(server.created).isEqualTo(1);
    assertThatThrownBy(() -> pool.reconcile(one, List.of(), nodes, PodPool.WATCH_LAG_MS))
        .hasMessageContaining("watch");
    assertThat(server.tickets).containsExactly("p1");
  }

  @Test
  void anEvictedPodCountsUntilItsNodeIsGone() {
    reconcile(1, 0);
    nodes.registered().add("p1");
    Objects.requireNonNull(server.pods.get("p1")).getMetadata().setDeletionTimestamp("2027-01-01T00:00:00Z");
    reconcile(1, 0);
    assertThat(server.created).isEqualTo(1);
    nodes.registered().clear();
    reconcile(1, 0);
    assertThat(server.created).isEqualTo(2);
  }

  @Test
  void releasedAndRemovedPodsAreReplacedAtOnce() {
    reconcile(2, 0);
    nodes.registered().addAll(List.of("p1", "p2"));
    reconcile(2, 0);
    nodes.registered().clear();
    exit("p1", 7);
    nodes.removed().add("p2");
    reconcile(2, 0);
    assertThat(server.pods).containsOnlyKeys("p3", "p4");
    assertThat(pool.error()).isEmpty();
  }

  @Test
  void onlyTheUnregisteredPodIsDeletedWhenTicketsExpire() {
    reconcile(1, 1);
    nodes.registered().add("p2");
    nodes.removed().add("p2");
    reconcile(0, 0);
    assertThat(server.pods).hasSize(2);
    nowMs += ComputeTicket.LIFETIME.toMillis() + 1;
    reconcile(0, 0);
    assertThat(server.pods).containsOnlyKeys("p2");
  }

  @Test
  void crashingRevisionBacksOffAloneUntilAPodRegisters() {
    reconcile(0, 1);
    exit("p1", 2);
    reconcile(0, 1);
    assertThat(pool.error()).isEqualTo("pod p1 exited with code 2: unknown setting");
    nowMs += PodPool.MIN_BACKOFF_MS;
    reconcile(0, 1);
    exit("p2", 2);
    reconcile(0, 1);
    nowMs += PodPool.MIN_BACKOFF_MS;
    reconcile(1, 1);
    assertThat(server.pods.values()).extracting(PodStates::revision).containsExactly("");
    nowMs += PodPool.MIN_BACKOFF_MS;
    reconcile(1, 1);
    assertThat(pool.error()).isNotEmpty();
    nodes.registered().add("p4");
    reconcile(1, 1);
    assertThat(pool.error()).isEmpty();
  }

  @Test
  void nextManagerAdoptsAPodAndSuppliesItsMissingTicket() {
    server.refusesTickets = true;
    reconcile(1, 0);
    assertThat(pool.error()).contains("exceeded quota");
    server.refusesTickets = false;
    pool = new PodPool(server);
    reconcile(1, 0);
    reconcile(1, 0);
    assertThat(server.tickets).containsExactly("p1");
  }

  @Test
  void unschedulablePodWaitsOnlyWhileItIsWanted() {
    reconcile(1, 0);
    server.pods.computeIfPresent("p1",
        (_, pod) -> pod.edit().editStatus().addNewCondition().withReason("Unschedulable")
            .withMessage("Insufficient memory").endCondition().endStatus().build());
    reconcile(1, 0);
    assertThat(pool.error()).isEqualTo("pod p1 cannot be scheduled: Insufficient memory");
    reconcile(0, 0);
    assertThat(server.pods).isEmpty();
    assertThat(pool.error()).isEmpty();
  }

  private void reconcile(int base, int next) {
    pool.reconcile(
        List.of(new Provisioner.Pool("", "", base), new Provisioner.Pool("next", "pika:next", next)),
        List.copyOf(server.pods.values()), nodes, nowMs);
  }

  private void exit(String name, int code) {
    server.pods.computeIfPresent(name,
        (_, pod) -> pod.edit().editStatus().withPhase("Running").addNewContainerStatus()
            .withName("compute").withNewState().withNewTerminated().withExitCode(code)
            .withMessage("starting\nunknown setting\n\tat Main\n").endTerminated().endState()
            .endContainerStatus().endStatus().build());
  }
}
