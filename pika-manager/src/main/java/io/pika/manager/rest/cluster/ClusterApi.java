package io.pika.manager.rest.cluster;

import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.status.ResourceTotals;
import io.pika.manager.plan.Health;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** The cluster as a whole, and which version this is. */
public final class ClusterApi {
  private final String version;
  private final ManagerProcess self;
  private final String grafana;

  public ClusterApi(String version, ManagerProcess self, String grafana) {
    this.version = version;
    this.self = self;
    this.grafana = grafana;
  }

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/cluster", Role.VIEWER, this::show),
        Route.get("/api/v1/version", Role.VIEWER, this::version).forTenants());
  }

  private void show(Call call) {
    call.allowQuery();
    call.answer(200, view(call.term()));
  }

  public ClusterBody view(Term term) {
    ClusterState state = term.state();
    List<Health> health = state.nodes().stream().map(node -> term.reports().of(node.id()).health()).toList();
    List<HeartbeatRequest> heartbeats = state.nodes().stream().map(node -> term.reports().report(node.id()))
        .filter(Objects::nonNull).map(report -> report.heartbeat()).toList();
    long topology = state.counters().topologyVersion();
    var nodes = new ClusterBody.Nodes(Collections.frequency(health, Health.ALIVE),
        Collections.frequency(health, Health.DEAD), Collections.frequency(health, Health.SUSPECT),
        heartbeats.stream().filter(each -> each.getAppliedVersion() < topology).count());
    ResourceTotals totals = ResourceTotals.of(term);
    return new ClusterBody(state.cluster().clusterId(), self.url(), Views.time(self.startedAtMs()),
        Views.time(state.cluster().createdAtMs()), version, topology, state.tables().size(),
        state.tenants().size(), state.runningJobs().size(), state.config().featureLevel(),
        grafana.isEmpty() ? null : grafana, nodes,
        state.nodes().stream().mapToLong(node -> state.slotsLed(node.id())).sum(),
        heartbeats.stream().mapToLong(HeartbeatRequest::getKeys).sum(),
        heartbeats.stream().mapToLong(HeartbeatRequest::getOperations).sum(),
        heartbeats.stream().mapToLong(HeartbeatRequest::getConnections).sum(),
        Views.traffic(term.reports().activities().cluster()),
        !term.serverless().sharing().hasDedicatedNodes(),
        totals.memoryUsedBytes(), totals.diskUsedBytes(), totals.diskFreeBytes());
  }

  private void version(Call call) {
    call.allowQuery();
    call.answer(200, Call.object().put("softwareVersion", version).put("api", "v1"));
  }
}
