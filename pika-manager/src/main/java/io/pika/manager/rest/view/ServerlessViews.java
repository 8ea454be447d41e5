package io.pika.manager.rest.view;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.core.settings.HostPort;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.SuspendAfter;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.status.Backlog;
import io.pika.manager.status.PoolStatus;
import io.pika.manager.status.ServerlessStatus;
import io.pika.manager.status.StorageHealth;
import io.pika.manager.status.Tiering;
import io.pika.manager.status.WalGroupHealth;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON of serverless tables and services. */
public final class ServerlessViews {
  private ServerlessViews() {}

  static ObjectNode table(Term term, TableRecord table, Serverless serverless) {
    ObjectNode json = Call.object().put("state", Views.word(serverless.phase())).put("epoch", table.epoch())
        .put("error", serverless.activation().error());
    NodeRecord compute = term.state().node(table.computeNode());
    if (compute != null) {
      String name = compute.info().profile().name();
      json.put("computeNode", compute.id()).put("computeName",
          name.isEmpty() ? "node " + compute.id() : name);
    }
    Backlog backlog = Backlog.of(term, table.id(), serverless);
    json.put("storageNode", serverless.storage().node()).put("walGroup", serverless.walGroup())
        .put("objectPrefix", serverless.storage().prefix())
        .put("suspendAfter", SuspendAfter.format(serverless.suspendAfterMs()))
        .put("suspendAfterMs", serverless.suspendAfterMs())
        .put("retention", Durations.format(serverless.retentionMs()))
        .put("retentionMs", serverless.retentionMs())
        .put("descriptorCurrent", table.details().unpublishedVersion() == 0)
        .put("retainedWalBytes", backlog.retainedWalBytes())
        .put("uploadLagBytes", backlog.upload().getLagBytes()).put("uploadLagMs", backlog.upload().getLagMs())
        .put("uploadError", backlog.upload().getError());
    new LayoutViews(term, table).addTo(json);
    endpoint(term).ifPresent(node -> json.put("url", url(node, table)));
    return json;
  }

  /** A gateway, preferably a live one. Data nodes also route to serverless tables, so they are the fallback. */
  private static Optional<NodeInfo> endpoint(Term term) {
    return term.state().nodes().stream().map(NodeRecord::info)
        .filter(node -> node.has(NodeRole.GATEWAY) || node.has(NodeRole.DATA))
        .min(Comparator.comparing((NodeInfo node) -> !node.has(NodeRole.GATEWAY))
            .thenComparing(node -> !term.reports().of(node.id()).isAlive()));
  }

  /** The URL for a login as the tenant. */
  public static Optional<String> tenantUrl(Term term, String tenant) {
    return endpoint(term).map(node -> origin(node, tenant));
  }

  private static String url(NodeInfo node, TableRecord table) {
    if (!table.passwordHash().isEmpty()) {
      return origin(node, table.name().replace("/", "%2F"));
    }
    return origin(node, table.tenant() == Tenant.DEFAULT_ID ? "" : TenantNames.tenantOf(table.name())) + "/"
        + table.database();
  }

  /** The placeholder is needed because redis-cli reads a lone name before the {@code @} as the password. */
  private static String origin(NodeInfo node, String login) {
    boolean tls = node.tlsPort() != 0;
    return (tls ? "rediss://" : "redis://") + (login.isEmpty() ? "" : login + ":PASSWORD@")
        + new HostPort(node.host(), tls ? node.tlsPort() : node.clientPort());
  }

  public static ObjectNode status(Term term) {
    ServerlessStatus status = ServerlessStatus.of(term);
    ObjectNode json = Call.object();
    ObjectNode tables = json.putObject("tables");
    for (Serverless.Phase phase : Serverless.Phase.values()) {
      tables.put(Views.word(phase), status.count(phase));
    }
    json.set("pool", pool(term, status.pool()));
    json.set("tiering", tiering(Tiering.total(status.storage())));
    status.walGroups().stream().map(ServerlessViews::walGroup).forEach(json.putArray("walGroups")::add);
    status.storage().stream().map(server -> storage(term, server)).forEach(json.putArray("storage")::add);
    term.state().nodes().stream().filter(node -> node.info().has(NodeRole.GATEWAY))
        .map(node -> Views.node(term, node).retain("id", "name", "state", "host", "clientPort", "tlsPort",
            "connections"))
        .forEach(json.putArray("gateways")::add);
    return json;
  }

  private static ObjectNode pool(Term term, PoolStatus pool) {
    ObjectNode json = Call.object().put("target", pool.target()).put("max", pool.max()).put("error",
        pool.error());
    for (PoolStatus.State state : PoolStatus.State.values()) {
      json.put(Views.word(state), pool.count(state));
    }
    ArrayNode nodes = json.putArray("nodes");
    for (PoolStatus.Member member : pool.members()) {
      ObjectNode node = nodes.addObject().put("id", member.node().id())
          .put("name", member.node().profile().name())
          .put("state", Views.word(member.state()));
      LayoutViews.addLabels(node, term.state().node(member.node().id()));
      if (!member.tables().isEmpty()) {
        node.put("table", member.tables().getFirst().name()).put("tenant",
            TenantNames.tenantOf(member.tables().getFirst().name()));
        member.tables().stream().map(TableRecord::name).forEach(node.putArray("tables")::add);
      }
    }
    return json;
  }

  private static ObjectNode walGroup(WalGroupHealth health) {
    ObjectNode json = Call.object().put("id", health.group().id()).put("state", Views.word(health.state()));
    if (health.leader() != 0) {
      json.put("leader", health.leader());
    }
    health.group().members().forEach(json.putArray("members")::add);
    health.voters().forEach(json.putArray("voters")::add);
    return json.put("retainedBytes", health.retainedBytes()).put("tables", health.tables()).put("error",
        health.error());
  }

  private static ObjectNode storage(Term term, StorageHealth server) {
    return Call.object().put("id", server.node().id()).put("name", server.node().profile().name())
        .put("state", Views.word(term.reports().of(server.node().id()).health()))
        .put("objectStore", server.report().getObjectStore()).put("error", server.report().getError())
        .put("tables", server.tables()).put("uploadLagBytes", server.uploadLagBytes())
        .put("uploadLagMs", server.uploadLagMs()).set("tiering", tiering(server.report().getTiering()));
  }

  static ObjectNode tiering(TableTiering table) {
    return cacheReads(table.getCacheHits(), table.getCacheMisses()).put("hotBytes", table.getCachedBytes())
        .put("coldBytes", table.getStoredBytes()).put("requestCount", table.getRequests());
  }

  private static ObjectNode tiering(TieringStatus status) {
    ObjectNode json = cacheReads(status.getCacheHits(), status.getCacheMisses())
        .put("hotBytes", status.getCacheBytes()).put("cacheCapacityBytes", status.getCacheCapacityBytes())
        .put("coldBytes", status.getStoredBytes()).put("uploadedBytes", status.getUploadedBytes())
        .put("downloadedBytes", status.getDownloadedBytes())
        .put("requestCount", status.getRequestsMap().values().stream().mapToLong(Long::longValue).sum());
    ObjectNode requests = json.putObject("requests");
    List.of("get", "put", "list", "delete")
        .forEach(operation -> requests.put(operation, status.getRequestsOrDefault(operation, 0)));
    return json;
  }

  private static ObjectNode cacheReads(long hits, long misses) {
    ObjectNode json = Call.object().put("cacheHits", hits).put("cacheMisses", misses);
    return hits + misses == 0 ? json : json.put("cacheHitRate", (double) hits / (hits + misses));
  }
}
