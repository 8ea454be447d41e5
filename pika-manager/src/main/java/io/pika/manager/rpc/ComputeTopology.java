package io.pika.manager.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.grpc.ComputeKeys;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.NodeRole;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.AttachmentEntry;
import io.pika.core.rpc.AttachmentsEntry;
import io.pika.core.rpc.NodeEntry;
import io.pika.core.rpc.TableEntry;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.rpc.UserContent;
import io.pika.core.topology.LayoutCodec;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.control.TopologyFeed.Next;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * One compute node's topology stream: itself, the trusted nodes, and its tenant's serverless tables without password hashes. Updates are
 * rebuilt field by field, so a new kind of entry stays hidden until it is added here. For one thread.
 */
final class ComputeTopology implements TopologyWatcher.Source {
  private final TopologyFeed feed;
  private final int self;
  private final ComputeKeys keys;
  private final Set<Integer> nodes = new TreeSet<>();
  private final Set<Integer> tables = new HashSet<>();
  /** By table: its entry in the credential. */
  private final Map<Integer, Integer> assigned = new LinkedHashMap<>();
  /** Also the default while the node is in the pool. That tenant's tables share no node, so it makes none visible. */
  private int tenant = Tenant.DEFAULT_ID;
  private boolean started;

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
    Next next = feed.after(started ? known : 0, timeoutMs, () -> feed.snapshotOfCompute(self));
    started = true;
    return switch (next) {
      case Next.Snapshot snapshot -> new Next.Changes(restrict(snapshot));
      case Next.Changes(List<TopologyUpdate> updates) ->
        new Next.Changes(isFirstAssignment(updates) ? firstAssignment() : restrict(updates));
      case Next.Nothing _,Next.Over _ -> next;
    };
  }

  private void checkMembership() {
    if (!nodes.contains(self)) {
      throw Status.PERMISSION_DENIED.withDescription("this compute node was released").asRuntimeException();
    }
  }

  private boolean isFirstAssignment(List<TopologyUpdate> updates) {
    return tables.isEmpty()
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

  private List<TopologyUpdate> restrict(Next.Snapshot snapshot) {
    List<TopologyUpdate> chunks = new ArrayList<>();
    snapshot.chunks().forEachRemaining(chunks::add);
    nodes.clear();
    tables.clear();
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
    update.getTenantsList().stream().filter(entry -> isOwn(entry.getId()))
        .forEach(
            entry -> visible.addTenants(entry.toBuilder().setPasswordHash(redact(entry.getPasswordHash()))));
    update.getAttachmentsList().stream().filter(set -> tables.contains(set.getTable()))
        .forEach(set -> visible.addAttachments(redact(set)));
    if (update.getComplete() && (update.getSnapshot() || visible.getTablesCount() > 0)) {
      visible.setComputeCredential(
          keys.sign(new ComputeCredential(self, update.getVersion(), List.copyOf(assigned.values()))));
    }
    return visible.build();
  }

  private void copyNodes(TopologyUpdate update, TopologyUpdate.Builder visible) {
    for (NodeEntry node : update.getNodesList()) {
      if (node.getId() == self || !node.getProfile().getRolesList().contains(NodeRole.COMPUTE.word())) {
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
      if (isAssigned(table)) {
        boolean follows = LayoutCodec.decode(table.getServerless().getLayout()).followers().contains(self);
        assigned.put(table.getId(), follows ? ComputeCredential.readOnly(table.getId()) : table.getId());
      } else {
        assigned.remove(table.getId());
      }
      if (assigned.containsKey(table.getId()) || tables.contains(table.getId())
          || (table.hasServerless() && isOwn(table.getTenancy().getTenant()))) {
        tables.add(table.getId());
        visible.addTables(table.toBuilder().setPasswordHash(redact(table.getPasswordHash())));
      }
    }
    for (int table : update.getRemovedTablesList()) {
      assigned.remove(table);
      if (tables.remove(table)) {
        visible.addRemovedTables(table);
      }
    }
  }

  private boolean isOwn(int owner) {
    return owner == tenant && owner != Tenant.DEFAULT_ID;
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
