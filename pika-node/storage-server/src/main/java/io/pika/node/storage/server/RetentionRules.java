package io.pika.node.storage.server;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.storage.table.HistoryLimit;

/** How history may expire, given the settings, the feature level and the storage quotas. Thread-safe. */
final class RetentionRules {
  private final Topology topology;
  private final HistoryLimit configured;

  RetentionRules(Topology topology, HistoryLimit configured) {
    this.topology = topology;
    this.configured = configured;
  }

  /** Earlier releases learn of an expiry only from the head, so their branches would not notice one that is unpublished. */
  boolean mayExpireWithoutWrites() {
    return isFinalized();
  }

  /** An upgraded cluster keeps its restore windows until the operator finalizes. */
  boolean limitsHistory() {
    return configured.ratio() > 0 && isFinalized() && !keepsAll();
  }

  /** Release 0.3.0 keeps its history on a disk that fills, so a server must not give that up while it can still be rolled back. */
  boolean limitsHistoryToDisk() {
    return limitsHistory() && topology.config().featureLevel() >= FeatureLevel.LARGE_TABLES;
  }

  /** A tenant's tables share its quota equally. */
  HistoryLimit limitOf(Table table) {
    if (!limitsHistory()) {
      return HistoryLimit.NONE;
    }
    HistoryLimit limit = configured.forQuota(table.limits().storedBytes());
    Tenant tenant = topology.tenant(table.tenant());
    if (tenant == null || tenant.limits().storedBytes() == 0) {
      return limit;
    }
    // Counting the default tenant's tables would scan those of the whole cluster.
    int tables = tenant.id() == Tenant.DEFAULT_ID ? 1 : Math.max(1, topology.tablesOf(tenant.id()).size());
    return limit.forQuota(Math.ceilDiv(tenant.limits().storedBytes(), tables));
  }

  /** A fenced region's deletes could still be replicated to its successor, whose tables share these objects. */
  boolean keepsAll() {
    return topology.config().role().kind() == RegionRole.Kind.FENCED;
  }

  private boolean isFinalized() { return topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS; }
}
