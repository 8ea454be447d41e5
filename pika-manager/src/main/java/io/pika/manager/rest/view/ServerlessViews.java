package io.pika.manager.rest.view;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Handover;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.manager.control.LayoutControl;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.status.Backlog;
import io.pika.manager.monitoring.status.PoolStatus;
import io.pika.manager.monitoring.status.PoolStatus.State;
import io.pika.manager.monitoring.status.ServerlessStatus;
import io.pika.manager.monitoring.status.StorageHealth;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.monitoring.status.WalGroupHealth;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.TableBody;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.SuspendAfter;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON of serverless tables and services. */
public final class ServerlessViews {
  private enum Duty {
    WRITER, READER, TARGET, DEPARTING
  }

  private ServerlessViews() {}

  static TableBody.Serverless table(Term term, TableRecord table) {
    Serverless serverless = table.asServerless();
    NodeRecord compute = term.state().node(table.computeNode());
    Backlog backlog = Backlog.of(term, table.id(), serverless);
    LayoutControl layouts = term.serverless().layouts();
    Handover handover = table.layout().handover();
    ComputePolicy policy = ComputeClasses.policy(term.state(), table);
    return new TableBody.Serverless(Views.word(serverless.phase()), table.epoch(),
        serverless.activation().error(), compute == null ? null : compute.id(),
        compute == null ? null : NodeBody.label(compute.info().profile().name(), compute.id()),
        serverless.storage().node(), serverless.walGroup(), serverless.storage().prefix(),
        SuspendAfter.format(serverless.suspendAfterMs()), serverless.suspendAfterMs(),
        Durations.format(serverless.retentionMs()), serverless.retentionMs(),
        table.details().unpublishedVersion() == 0, backlog.retainedWalBytes(), backlog.upload().getLagBytes(),
        backlog.upload().getLagMs(), backlog.upload().getError(), table.details().readConsistency().word(),
        isRelocating(table), layouts.waiting().getOrDefault(table.id(), ""),
        layouts.error(table.id()), compute(term, table),
        handover == null ? null : new TableBody.Handover(Views.word(handover.stage()), handover.reason()),
        Endpoint.of(term).map(endpoint -> endpoint.url(table)).orElse(null),
        Tiering.ofTable(term, table.id()).map(ServerlessViews::tiering).orElse(null),
        ComputeClasses.scales(table) ? ComputeClass.DEDICATED.word() : policy.setting().word(),
        Views.word(policy.promotion()),
        compute == null ? null : classOf(compute));
  }

  private static String classOf(NodeRecord node) {
    return (node.isShared() ? ComputeClass.SHARED : ComputeClass.DEDICATED).word();
  }

  /** Whether a requested move is outstanding, or a new writer of the active table does not serve yet. */
  public static boolean isRelocating(TableRecord table) {
    return !table.layout().evictions().isEmpty()
        || (table.asServerless().phase() == Phase.ACTIVE && !table.layout().pending().isEmpty());
  }

  private static List<TableBody.Compute> compute(Term term, TableRecord table) {
    ComputeLayout layout = table.layout();
    List<TableBody.Compute> nodes = new ArrayList<>();
    table.ranges().stream().filter(range -> range.leader() != SlotRange.NO_LEADER)
        .forEach(range -> nodes.add(node(term, table, range.leader(), Duty.WRITER, range)));
    layout.readers().forEach(reader -> nodes.add(node(term, table, reader.node(), Duty.READER, null)));
    layout.targets().forEach(range -> nodes.add(node(term, table, range.leader(), Duty.TARGET, range)));
    layout.departing().forEach(range -> nodes.add(node(term, table, range.leader(), Duty.DEPARTING, range)));
    return nodes;
  }

  private static TableBody.Compute node(Term term, TableRecord table, int id, Duty duty,
      @Nullable SlotRange range) {
    boolean ready = switch (duty) {
      case WRITER -> table.asServerless().phase() == Phase.ACTIVE && !table.layout().pending().contains(id);
      case READER -> table.layout().readers().stream().anyMatch(each -> each.node() == id && each.ready());
      case TARGET, DEPARTING -> false;
    };
    NodeRecord node = term.state().node(id);
    TableBody.Lag lag = term.serverless().computeReports().progress(table.id(), id)
        .filter(_ -> table.layout().followers().contains(id))
        .map(last -> new TableBody.Lag(last.lagBytes(), last.lagMs(), last.reads())).orElse(null);
    return new TableBody.Compute(id, Views.word(duty), ready,
        node == null ? null : node.info().profile().name(), labels(term, node), lag,
        range == null ? null : new TableBody.Slots(range.from(), range.to(), range.epoch()));
  }

  /** Null for a node that was removed a moment ago. */
  private static ServerlessBody.@Nullable Labels labels(Term term, @Nullable NodeRecord node) {
    return node == null
        ? null
        : new ServerlessBody.Labels(node.info().machine(), Revisions.of(node), node.draining(),
            term.state().isInPool(node) ? null : classOf(node));
  }

  public static ServerlessBody status(Term term) {
    ServerlessStatus status = ServerlessStatus.of(term);
    PoolStatus pool = status.pool();
    return new ServerlessBody(
        new ServerlessBody.Phases(status.count(Phase.SUSPENDED), status.count(Phase.WAKING),
            status.count(Phase.ACTIVE), status.count(Phase.SUSPENDING)),
        new ServerlessBody.Pool(pool.target(), pool.max(), pool.error(), pool.count(State.IDLE),
            pool.count(State.STARTING), pool.count(State.ASSIGNED), pool.count(State.SILENT),
            pool.members().stream().map(member -> member(term, member)).toList()),
        tiering(Tiering.total(status.storage())),
        status.walGroups().stream().map(ServerlessViews::walGroup).toList(),
        status.storage().stream().map(server -> storage(term, server)).toList(),
        term.state().nodes().stream().filter(node -> node.info().has(NodeRole.GATEWAY))
            .map(node -> gateway(Views.node(term, node))).toList(),
        term.state().config().objectStoreId());
  }

  private static ServerlessBody.Member member(Term term, PoolStatus.Member member) {
    List<String> tables = member.tables().stream().map(TableRecord::name).toList();
    int id = member.node().id();
    boolean shared = member.node().profile().shared();
    String first = tables.isEmpty() || shared ? null : tables.getFirst();
    return new ServerlessBody.Member(member.node().id(), member.node().profile().name(),
        Views.word(member.state()), labels(term, term.state().node(id)), first,
        first == null ? null : TenantNames.tenantOf(first), tables.isEmpty() ? null : tables,
        shared
            ? new ServerlessBody.Shared(term.state().tenantsOfCompute(id),
                term.serverless().sharing().maxTenants(),
                term.serverless().status(id).utilization())
            : null);
  }

  private static ServerlessBody.WalGroup walGroup(WalGroupHealth health) {
    return new ServerlessBody.WalGroup(health.group().id(), Views.word(health.state()),
        health.leader() == 0 ? null : health.leader(), health.group().members(), health.voters(),
        health.retainedBytes(), health.tables(), health.error());
  }

  private static ServerlessBody.Storage storage(Term term, StorageHealth server) {
    return new ServerlessBody.Storage(server.node().id(), server.node().profile().name(),
        Views.word(term.reports().of(server.node().id()).health()), server.report().getObjectStore(),
        server.report().getError(), server.tables(), server.uploadLagBytes(), server.uploadLagMs(),
        tiering(server.report().getTiering()));
  }

  private static ServerlessBody.Gateway gateway(NodeBody node) {
    return new ServerlessBody.Gateway(node.id(), node.host(), node.clientPort(), node.tlsPort(), node.state(),
        node.name(), node.report() == null ? null : node.report().connections());
  }

  private static ServerlessBody.Tiering tiering(TableTiering table) {
    return new ServerlessBody.Tiering(table.getCacheHits(), table.getCacheMisses(),
        hitRate(table.getCacheHits(), table.getCacheMisses()), table.getCachedBytes(), null,
        table.getStoredBytes(), table.getHistoryBytes(), null, null, table.getRequests(), null,
        table.getStoredBytes() - table.getGarbageBytes(), table.getGarbageBytes(), table.getDataBytes(), null,
        null);
  }

  private static ServerlessBody.Tiering tiering(TieringStatus all) {
    return new ServerlessBody.Tiering(all.getCacheHits(), all.getCacheMisses(),
        hitRate(all.getCacheHits(), all.getCacheMisses()), all.getCacheBytes(), all.getCacheCapacityBytes(),
        all.getStoredBytes(), all.getHistoryBytes(), all.getUploadedBytes(), all.getDownloadedBytes(),
        all.getRequestsMap().values().stream().mapToLong(Long::longValue).sum(),
        new ServerlessBody.Requests(all.getRequestsOrDefault("get", 0), all.getRequestsOrDefault("put", 0),
            all.getRequestsOrDefault("list", 0), all.getRequestsOrDefault("delete", 0)),
        all.getStoredBytes() - all.getGarbageBytes(), all.getGarbageBytes(), null, all.getIndexCacheBytes(),
        all.hasStoreFreeBytes() ? all.getStoreFreeBytes() : null);
  }

  private static @Nullable Double hitRate(long hits, long misses) {
    return hits + misses == 0 ? null : (double) hits / (hits + misses);
  }
}
