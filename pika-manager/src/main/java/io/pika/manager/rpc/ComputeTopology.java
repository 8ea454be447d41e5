package io.pika.manager.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.NodeRole;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.AttachmentEntry;
import io.pika.core.rpc.AttachmentsEntry;
import io.pika.core.rpc.NodeEntry;
import io.pika.core.rpc.TableEntry;
import io.pika.core.rpc.TenantEntry;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.rpc.UserContent;
import io.pika.core.topology.LayoutCodec;
import io.pika.core.topology.TenantCodec;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.control.TopologyFeed.Next;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * One compute node's topology stream: itself, the trusted nodes, and its tenant's serverless tables without password hashes. A shared node
 * sees a table only while it has a role in it, and a tenant only while it has one of its tables. Updates are rebuilt field by field, so a new kind of entry stays hidden until it is added here. For one thread.
 */
final class ComputeTopology implements TopologyWatcher.Source {
  /** Arrivals that make an update larger than this are sent as a snapshot, which has chunks. */
  private static final int MAX_UPDATE_BYTES = 1 << 20;

  private final TopologyFeed feed;
  private final int self;
  private final ComputeKeys keys;
  private final Set<Integer> nodes = new TreeSet<>();
  /** The visible tables, with their tenants. */
  private final Map<Integer, Integer> tables = new HashMap<>();
  /** By visible tenant: the number of its visible tables. */
  private final Map<Integer, Integer> tenants = new HashMap<>();
  /** Tables that a shared node was given, and has not been shown yet. */
  private final Set<Integer> arrivals = new LinkedHashSet<>();
  /** By table: its entry in the credential. */
  private final Map<Integer, Integer> assigned = new LinkedHashMap<>();
  /** Also the default while the node is in the pool. That tenant's tables share no node, so it makes none visible. */
  private int tenant = Tenant.DEFAULT_ID;
  private boolean started;
  private boolean shared;

  ComputeTopology(TopologyFeed feed, int self, ComputeKeys keys) {
    this.feed = feed;
    this.self = self;
    this.keys = keys;
  }

  /** The first answer is a snapshot, because the node's version does not tell what it has been shown. */
  @Override
  public Next after(long known, long timeoutMs) throws InterruptedException {
    if (started) {
      checkMembership();
    }
    return shared ? feed.consistently(() -> next(known, timeoutMs)) : next(known, timeoutMs);
  }

  private Next next(long known, long timeoutMs) throws InterruptedException {
    Next next = feed.after(started ? known : 0, timeoutMs, () -> feed.snapshotOfCompute(self));
    started = true;
    return switch (next) {
      case Next.Snapshot snapshot -> new Next.Changes(restrict(snapshot));
      case Next.Changes(List<TopologyUpdate> updates) ->
        new Next.Changes(isFirstAssignment(updates) ? firstAssignment() : withArrivals(restrict(updates)));
      case Next.Nothing _,Next.Over _ -> next;
    };
  }

  private void checkMembership() {
    if (!nodes.contains(self)) {
      throw Status.PERMISSION_DENIED.withDescription("this compute node was released").asRuntimeException();
    }
  }

  private boolean isFirstAssignment(List<TopologyUpdate> updates) {
    return !shared && tables.isEmpty()
        && updates.stream().flatMap(update -> update.getTablesList().stream()).anyMatch(this::isAssigned);
  }

  private boolean isAssigned(TableEntry table) {
    return table.hasServerless() && TopologyCodec.decode(table).hasCompute(self);
  }

  /** Sent as a change if it fits into one, because a snapshot makes the node rewrite its topology file during the wake. */
  private List<TopologyUpdate> firstAssignment() {
    Set<Integer> removed = new TreeSet<>(nodes);
    List<TopologyUpdate> chunks = restrict(feed.snapshotOfCompute(self));
    removed.removeAll(nodes);
    return chunks.size() > 1
        ? chunks
        : List.of(chunks.getFirst().toBuilder().setSnapshot(false).addAllRemovedNodes(removed).build());
  }

  /** The feed has only the latest attachments of a table, so new tables go into the update that has the latest version. */
  private List<TopologyUpdate> withArrivals(List<TopologyUpdate> updates) {
    if (arrivals.isEmpty() || !nodes.contains(self)) {
      return updates;
    }
    TopologyUpdate.Builder last = updates.getLast().toBuilder();
    for (int id : arrivals) {
      feed.table(id).filter(now -> now.table().hasCompute(self)).ifPresent(now -> addArrival(now, last));
    }
    arrivals.clear();
    updates.set(updates.size() - 1, last.setComputeCredential(credential(last.getVersion())).build());
    return updates.getLast().getSerializedSize() > MAX_UPDATE_BYTES
        ? restrict(feed.snapshotOfCompute(self))
        : updates;
  }

  private void addArrival(TopologyFeed.TableSnapshot arrival, TopologyUpdate.Builder update) {
    TableRecord table = arrival.table();
    if (table.tenant() != Tenant.DEFAULT_ID && !tenants.containsKey(table.tenant())) {
      List<Integer> removed = update.getRemovedTenantsList().stream().filter(id -> id != table.tenant())
          .toList();
      update.clearRemovedTenants().addAllRemovedTenants(removed)
          .addTenants(redact(TenantCodec.encode(arrival.tenant().tenant())));
      addAttachments(Tenant.serverScope(table.tenant()), arrival.tenant().attached(),
          feed.attachmentsOfTenant(table.tenant()), update);
    }
    TableEntry entry = TopologyCodec.encode(table.table());
    noteRole(entry);
    show(entry, update);
    addAttachments(table.id(), table.attached(), arrival.attachments(), update);
  }

  private static void addAttachments(int holder, Map<AttachmentKind, Long> versions,
      Map<AttachmentKey, Attachment> all, TopologyUpdate.Builder update) {
    versions.forEach((kind, version) -> {
      AttachmentsEntry.Builder set = AttachmentsEntry.newBuilder().setTable(holder).setKind(kind.word())
          .setVersion(version);
      all.entrySet().stream().filter(each -> each.getKey().isOf(holder, kind))
          .forEach(each -> set.addPuts(TopologyCodec.encode(each.getValue())));
      update.addAttachments(redact(set.build()));
    });
  }

  private List<TopologyUpdate> restrict(Next.Snapshot snapshot) {
    List<TopologyUpdate> chunks = new ArrayList<>();
    snapshot.chunks().forEachRemaining(chunks::add);
    nodes.clear();
    tables.clear();
    tenants.clear();
    arrivals.clear();
    assigned.clear();
    tenant = chunks.stream().flatMap(chunk -> chunk.getTablesList().stream()).filter(this::isAssigned)
        .map(table -> table.getTenancy().getTenant()).findFirst().orElse(Tenant.DEFAULT_ID);
    List<TopologyUpdate> visible = restrict(chunks);
    checkMembership();
    return visible;
  }

  /** Ends with the update that releases the node. Empty updates are kept, because jobs wait for the versions that nodes report. */
  private List<TopologyUpdate> restrict(List<TopologyUpdate> updates) {
    List<TopologyUpdate> visible = new ArrayList<>();
    for (TopologyUpdate update : updates) {
      visible.add(restrict(update));
      if (!nodes.contains(self)) {
        break;
      }
    }
    return visible;
  }

  private TopologyUpdate restrict(TopologyUpdate update) {
    TopologyUpdate.Builder visible = TopologyUpdate.newBuilder().setVersion(update.getVersion())
        .setEra(update.getEra())
        .setSnapshot(update.getSnapshot()).setComplete(update.getComplete());
    if (update.hasConfig()) {
      visible.setConfig(update.getConfig().toBuilder().clearRegions());
    }
    copyNodes(update, visible);
    copyTables(update, visible);
    // A snapshot has only the node's own tenants, and may name them in an earlier chunk than their tables.
    IntPredicate seesTenant = id -> shared ? update.getSnapshot() || tenants.containsKey(id) : isOwn(id);
    update.getTenantsList().stream().filter(entry -> seesTenant.test(entry.getId()))
        .forEach(entry -> visible.addTenants(redact(entry)));
    update.getAttachmentsList().stream()
        .filter(set -> Tenant.isServerScope(set.getTable())
            ? seesTenant.test(Tenant.ofServerScope(set.getTable()))
            : tables.containsKey(set.getTable()))
        .forEach(set -> visible.addAttachments(redact(set)));
    if (update.getComplete() && (update.getSnapshot() || visible.getTablesCount() > 0)) {
      visible.setComputeCredential(credential(update.getVersion()));
    }
    return visible.build();
  }

  private String credential(long version) {
    return keys.sign(new ComputeCredential(self, version, List.copyOf(assigned.values())));
  }

  private void copyNodes(TopologyUpdate update, TopologyUpdate.Builder visible) {
    for (NodeEntry node : update.getNodesList()) {
      if (node.getId() == self || !node.getProfile().getRolesList().contains(NodeRole.COMPUTE.word())) {
        shared |= node.getId() == self && node.getProfile().getShared();
        nodes.add(node.getId());
        visible.addNodes(node);
      }
    }
    for (int node : update.getRemovedNodesList()) {
      if (nodes.remove(node)) {
        visible.addRemovedNodes(node);
      }
    }
  }

  private void copyTables(TopologyUpdate update, TopologyUpdate.Builder visible) {
    for (TableEntry table : update.getTablesList()) {
      boolean isVisible = tables.containsKey(table.getId());
      if (!shared) {
        if (noteRole(table) || isVisible
            || (table.hasServerless() && isOwn(table.getTenancy().getTenant()))) {
          show(table, visible);
        }
      } else if (!isAssigned(table)) {
        hide(table.getId(), visible);
      } else if (isVisible || update.getSnapshot()) {
        noteRole(table);
        show(table, visible);
      } else {
        arrivals.add(table.getId());
      }
    }
    update.getRemovedTablesList().forEach(table -> hide(table, visible));
  }

  /** Returns whether the node has a role in the table. */
  private boolean noteRole(TableEntry table) {
    if (!isAssigned(table)) {
      assigned.remove(table.getId());
      return false;
    }
    boolean follows = LayoutCodec.decode(table.getServerless().getLayout()).followers().contains(self);
    assigned.put(table.getId(), follows ? ComputeCredential.readOnly(table.getId()) : table.getId());
    return true;
  }

  private void show(TableEntry table, TopologyUpdate.Builder visible) {
    if (tables.put(table.getId(), table.getTenancy().getTenant()) == null) {
      tenants.merge(table.getTenancy().getTenant(), 1, Integer::sum);
    }
    visible.addTables(table.toBuilder().setPasswordHash(redact(table.getPasswordHash())));
  }

  private void hide(int table, TopologyUpdate.Builder visible) {
    assigned.remove(table);
    Integer owner = tables.remove(table);
    if (owner == null) {
      return;
    }
    visible.addRemovedTables(table);
    if (tenants.computeIfPresent(owner, (_, count) -> count == 1 ? null : count - 1) == null && shared
        && owner != Tenant.DEFAULT_ID) {
      visible.addRemovedTenants(owner);
    }
  }

  private boolean isOwn(int owner) {
    return owner == tenant && owner != Tenant.DEFAULT_ID;
  }

  private static TenantEntry redact(TenantEntry entry) {
    return entry.toBuilder().setPasswordHash(redact(entry.getPasswordHash())).build();
  }

  private static String redact(String hash) {
    return hash.isEmpty() ? hash : PasswordHash.REDACTED;
  }

  /** Scripts need the rules of users, but not their passwords. A user without hashes cannot log in. */
  private static AttachmentsEntry redact(AttachmentsEntry set) {
    if (!set.getKind().equals(AttachmentKind.USER.word())) {
      return set;
    }
    AttachmentsEntry.Builder redacted = set.toBuilder();
    for (AttachmentEntry.Builder entry : redacted.getPutsBuilderList()) {
      try {
        entry.setContent(UserContent.parseFrom(entry.getContent()).toBuilder().clearPasswordHashes().build()
            .toByteString());
      } catch (InvalidProtocolBufferException damaged) {
        entry.clearContent();
      }
    }
    return redacted.build();
  }
}
