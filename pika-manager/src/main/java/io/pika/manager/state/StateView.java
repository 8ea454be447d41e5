package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Tenant;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What deciding and planning read: the state, or the state with changes that are about to be written. */
public interface StateView {
  ClusterRecord cluster();

  Counters counters();

  ClusterConfig config();

  /** The tables assigned to a compute node, by id. Unless the node is shared, they have one tenant. */
  List<TableRecord> tablesOfCompute(int node);

  /** The first table of a compute node; null if it has none. */
  default @Nullable TableRecord tableOfCompute(int node) {
    return tablesOfCompute(node).stream().findFirst().orElse(null);
  }

  /** How many tenants a compute node has; see {@link TableRecord#computeOwner}. A draft still counts those that it takes away. */
  int tenantsOfCompute(int node);

  /** Whether it is a compute node that has served nobody yet. */
  default boolean isInPool(NodeRecord node) {
    return node.has(NodeRole.COMPUTE) && !node.isShared() && tableOfCompute(node.id()) == null;
  }

  /** The compute nodes that have left the pool. */
  default List<NodeRecord> assignedNodes() {
    return nodes().stream().filter(node -> node.has(NodeRole.COMPUTE) && !isInPool(node)).toList();
  }

  /** A tenant's tables that have a compute node, by id. Empty for the default tenant, whose tables share none. */
  List<TableRecord> tablesSharingCompute(int tenant);

  /** Covers durable changes only. */
  ServerlessIndex serverless();

  @Nullable
  TableRecord table(int id);

  /** A table that is not being dropped. */
  @Nullable
  TableRecord table(String name);

  /** Those of which some slots have several replicas. */
  List<TableRecord> replicatedTables();

  /** A table's of one kind, by name; a copy. */
  Map<AttachmentKey, Attachment> attachments(int table, AttachmentKind kind);

  @Nullable
  Attachment attachment(AttachmentKey key);

  /** Of all contents in the cluster. */
  default long attachedBytes() {
    return use().total().contentBytes();
  }

  MetadataUse use();

  MemoryBudget budget();

  @Nullable
  NodeRecord node(int id);

  /** Ascending. */
  List<NodeRecord> nodes();

  @Nullable
  NodeRecord nodeOfStore(String storeId);

  /** Slots that the node leads, over all classic tables. */
  long slotsLed(int node);

  /** Slots with several replicas of which the node has one, over all tables. */
  long replicasHeld(int node);

  @Nullable
  JobRecord job(long id);

  @Nullable
  JobRecord jobOfRequest(String requestId);

  /** The running job that makes or removes a table, when there is one. */
  @Nullable
  JobRecord lifeJob(int table);

  /** A running job of a kind about a table. */
  @Nullable
  JobRecord runningJob(int table, JobKind kind);

  Collection<JobRecord> runningJobs();

  /** The oldest finished jobs that must go if one more finishes; a few at a time. */
  List<JobRecord> surplusJobs();

  @Nullable
  TokenRecord token(int id);

  /** Those of the default tenant are the operators'. */
  List<TokenRecord> tokensOf(String tenant);

  /** Also finds the default tenant, and one that is being deleted. */
  @Nullable
  TenantRecord tenant(int id);

  @Nullable
  TenantRecord tenant(String name);

  /** By id, including those being dropped. */
  List<TableRecord> tablesOf(int tenant);

  AccessView access();

  /** The version that topology changes of the next transaction have. */
  default long nextVersion() {
    return counters().topologyVersion() + 1;
  }

  /** The topology version of the last change to the attachments of a table or of a tenant's shared databases; 0 if there was none. */
  default long attachedVersion(int holder, AttachmentKind kind) {
    if (Tenant.isServerScope(holder)) {
      TenantRecord tenant = tenant(Tenant.ofServerScope(holder));
      return tenant == null ? 0 : tenant.attached().getOrDefault(kind, 0L);
    }
    TableRecord table = table(holder);
    return table == null ? 0 : table.attachedVersion(kind);
  }

  /** The table's own policy, or else that of its tenant's shared databases. */
  default EvictionPolicy evictionPolicy(TableRecord table) {
    Attachment own = attachment(
        new AttachmentKey(table.id(), AttachmentKind.SETTING, EvictionPolicy.SETTING));
    return EvictionPolicy.stored(own == null
        ? attachment(new AttachmentKey(table.holder(), AttachmentKind.SETTING, EvictionPolicy.SETTING))
        : own);
  }
}
