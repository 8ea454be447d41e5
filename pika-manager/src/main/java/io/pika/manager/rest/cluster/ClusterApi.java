package io.pika.manager.rest.cluster;

import io.pika.manager.control.Term;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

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

  public ObjectNode view(Term term) {
    ClusterState state = term.state();
    ObjectNode json = Call.object();
    json.put("clusterId", state.cluster().clusterId()).put("manager", self.url())
        .put("managerStartedAt", Instant.ofEpochMilli(self.startedAtMs()).toString())
        .put("createdAt", Instant.ofEpochMilli(state.cluster().createdAtMs()).toString())
        .put("softwareVersion", version).put("topologyVersion", state.counters().topologyVersion())
        .put("tables", state.tables().size()).put("tenants", state.tenants().size())
        .put("runningJobs", state.runningJobs().size())
        .put("featureLevel", state.config().featureLevel());
    if (!grafana.isEmpty()) {
      json.put("grafanaUrl", grafana);
    }
    Map<String, Integer> byState = new TreeMap<>(Map.of("alive", 0, "suspect", 0, "dead", 0));
    long slots = 0;
    long keys = 0;
    long operations = 0;
    long connections = 0;
    int behind = 0;
    for (NodeRecord node : state.nodes()) {
      byState.merge(Views.word(term.reports().of(node.id()).health()), 1, Integer::sum);
      slots += state.slotsLed(node.id());
      var report = term.reports().report(node.id());
      if (report != null) {
        keys += report.heartbeat().getKeys();
        operations += report.heartbeat().getOperations();
        connections += report.heartbeat().getConnections();
        behind += report.heartbeat().getAppliedVersion() < state.counters().topologyVersion() ? 1 : 0;
      }
    }
    ObjectNode nodes = json.putObject("nodes");
    byState.forEach(nodes::put);
    nodes.put("behind", behind);
    json.put("slots", slots).put("keys", keys).put("operations", operations).put("connections", connections);
    Views.put(json, term.reports().activities().cluster());
    return json;
  }

  private void version(Call call) {
    call.allowQuery();
    call.answer(200, Call.object().put("softwareVersion", version).put("api", "v1"));
  }
}
