package io.pika.manager.metadatabackup;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.TopologyChange;
import io.pika.manager.metadata.export.TransferRefused;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.rpc.TopologyCollector.Offer;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.Eras;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Brings restored metadata up to the newest topology of any node, so that no table, slot or epoch is lost. It does no I/O. */
final class CatchUp {
  /** A transaction takes fewer ids than this, and ids that nodes have seen cost a topology version. */
  private static final int IDS_PER_VERSION = 128;
  private static final int MAX_SKIPPED_IDS = 1 << 26;

  private final StateEntries metadata;
  private final ClusterState state;
  private final TopologyChange topology;
  private final List<Offer> offers;
  private final long backupMs;
  private final long nowMs;

  /**
   * @param metadata is changed; empty if there is no backup
   * @param backupMs nothing that the backup lacks is older
   */
  CatchUp(StateEntries metadata, long backupMs, TopologyChange topology, List<Offer> offers, long nowMs) {
    this.metadata = metadata;
    this.state = metadata.state();
    this.topology = topology;
    this.offers = offers;
    this.backupMs = Math.max(backupMs, state.cluster().createdAtMs());
    this.nowMs = nowMs;
  }

  /** Returns the operations that were interrupted, and that the operator may want to repeat. */
  List<String> run() throws TransferRefused {
    String clusterId = offers.getFirst().clusterId();
    ClusterRecord cluster = state.cluster().clusterId().isEmpty()
        ? new ClusterRecord(clusterId, nowMs, true, Eras.NONE)
        : state.cluster();
    if (!cluster.clusterId().equals(clusterId)) {
      throw new TransferRefused("the metadata is of cluster " + cluster.clusterId()
          + ", but the nodes belong to cluster " + clusterId);
    }
    state.access().logins().forEach(login -> metadata.apply(new Change.LoginGone(login.id())));
    boolean behind = topology.version() > state.counters().topologyVersion();
    Counters seen = skipIds(state.counters());
    Eras eras = withErasOfNodes(cluster.eras(), seen).begun(nowMs, seen);
    long version = seen.topologyVersion() + 1;
    metadata.apply(new Change.ClusterPut((behind ? cluster.withDefaultTable() : cluster).with(eras)));
    metadata.apply(new Change.CountersPut(seen.withTopologyVersion(version)));
    RestoredTables tables = new RestoredTables(metadata, version, nowMs);
    restoreNodes(behind ? topology.nodes() : state.nodes().stream().map(NodeRecord::info).toList(), version);
    List<String> interrupted = List.of();
    if (behind) {
      ClusterConfig config = Objects.requireNonNullElse(topology.config(), ClusterConfig.CLASSIC);
      if (!config.equals(ClusterConfig.CLASSIC)) {
        metadata.apply(new Change.ConfigPut(config));
      }
      tables.replace(topology, backupMs);
      restoreTenants();
      interrupted = tables.restoreJobs();
    }
    tables.suspendAll();
    return interrupted;
  }

  /** The WAL remembers tables that were created and dropped since the backup, so their ids must not return. */
  private Counters skipIds(Counters backup) {
    long lostVersions = Math.max(0, topology.version() - backup.topologyVersion());
    int gap = (int) Math.min(MAX_SKIPPED_IDS, (lostVersions + 1) * IDS_PER_VERSION);
    return new Counters(backup.topologyVersion() + lostVersions, Math.addExact(backup.nextTable(), gap),
        Math.addExact(backup.nextNode(), gap), backup.nextJob() + gap, backup.nextToken(), backup.nextAudit(),
        // Level 1 has neither tenants nor raft groups.
        isClassic() ? backup.nextTenant() : Math.addExact(backup.nextTenant(), gap),
        isClassic() ? backup.nextRaftGroup() : Math.addExact(backup.nextRaftGroup(), gap));
  }

  private boolean isClassic() {
    return topology.config() == null || topology.config().equals(ClusterConfig.CLASSIC);
  }

  /** Adds the terms that began after the backup, so that the manager recognizes what the nodes have seen. */
  private Eras withErasOfNodes(Eras known, Counters seen) throws TransferRefused {
    List<Eras.Era> all = new ArrayList<>(known.all());
    long before = state.counters().topologyVersion();
    for (Offer offer : offers.stream()
        .sorted(Comparator.comparingLong(Offer::era).thenComparingLong(Offer::version)).toList()) {
      if (offer.era() > (all.isEmpty() ? 0 : all.getLast().id())) {
        all.add(new Eras.Era(offer.era(), before, seen.nextTable()));
      }
      before = Math.max(before, offer.version());
    }
    Eras eras = new Eras(all);
    for (Offer offer : offers) {
      if (eras.haveLost(offer.era(), offer.version(), seen)) {
        throw new TransferRefused("node " + offer.node() + " has a topology (version " + offer.version()
            + ") that contradicts the backup or the other nodes, so a manager has run on an old copy of the"
            + " metadata; stop the nodes that accepted that copy, and repeat this with --accept-loss");
      }
    }
    return eras;
  }

  /** No process counts as registered, so each registers again. Compute nodes are replaced. */
  private void restoreNodes(List<NodeInfo> nodes, long version) {
    Map<Integer, NodeRecord> before = state.nodes().stream()
        .collect(Collectors.toMap(NodeRecord::id, Function.identity()));
    state.nodes().forEach(node -> metadata.apply(new Change.NodeGone(node.id())));
    for (NodeInfo info : nodes) {
      if (info.has(NodeRole.COMPUTE)) {
        continue;
      }
      NodeRecord known = before.get(info.id());
      String storeId = offers.stream().filter(offer -> offer.node() == info.id()).map(Offer::storeId)
          .findFirst().orElse(NodeRecord.UNKNOWN_STORE + info.id());
      metadata.apply(new Change.NodePut(known == null
          ? new NodeRecord(info, storeId, "", nowMs, false, false, 0, version, version)
          : new NodeRecord(info, known.storeId(), known.softwareVersion(), known.registeredAtMs(),
              known.leaving(), known.draining(), 0, version, version)));
    }
  }

  private void restoreTenants() {
    Set<Integer> ids = topology.tenants().stream().map(Tenant::id).collect(Collectors.toSet());
    for (TenantRecord tenant : List.copyOf(state.tenants().values())) {
      if (tenant.id() != Tenant.DEFAULT_ID && !ids.contains(tenant.id())) {
        // The ordinary deletion also removes its tokens, accounts and keys.
        boolean nameReused = topology.tenants().stream()
            .anyMatch(other -> other.name().equals(tenant.name()));
        if (nameReused) {
          removeAtOnce(tenant);
        } else {
          metadata.apply(new Change.TenantPut(tenant.asDeleting()));
        }
      }
    }
    topology.tenants().forEach(this::restoreTenant);
  }

  /** Credentials belong to a tenant by name, and must not pass to its namesake. */
  private void removeAtOnce(TenantRecord tenant) {
    state.tokensOf(tenant.name()).forEach(token -> metadata.apply(new Change.TokenGone(token.id())));
    state.access().accountsOf(tenant.name())
        .forEach(account -> metadata.apply(new Change.AccountGone(account.name())));
    metadata.apply(new Change.TenantGone(tenant.id()));
  }

  private void restoreTenant(Tenant tenant) {
    List<TableRecord> tables = state.tablesOf(tenant.id());
    TenantRecord known = state.tenant(tenant.id());
    TenantRecord base = known != null
        ? known
        : TenantRecord.created(tenant, backupMs,
            tables.stream().mapToInt(TableRecord::id).min().orElse(state.counters().nextTable()));
    TenantRecord.Sequences numbers = base.sequences();
    int nextDatabase = tables.stream().map(TableRecord::table).mapToInt(Table::database).max().orElse(0) + 1;
    // It may have made backups since, which its deletion has to find.
    metadata.apply(new Change.TenantPut(new TenantRecord(tenant, base.createdAtMs(), base.deleting(),
        new TenantRecord.Sequences(numbers.firstTable(), Math.max(numbers.nextDatabase(), nextDatabase),
            numbers.nextJob(), Math.max(1, numbers.backupJobs())),
        tenant.equals(base.tenant()) ? base.descriptorCursor() : 1, base.compute(),
        topology.attachments().stream().filter(set -> set.table() == Tenant.serverScope(tenant.id()))
            .collect(Collectors.toMap(AttachmentsChange::kind, AttachmentsChange::version, Math::max)),
        base.bounds())));
  }
}
