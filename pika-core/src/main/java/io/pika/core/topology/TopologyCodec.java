package io.pika.core.topology;

import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.AttachmentEntry;
import io.pika.core.rpc.AttachmentsEntry;
import io.pika.core.rpc.NodeEntry;
import io.pika.core.rpc.SlotRangeEntry;
import io.pika.core.rpc.TableEntry;
import io.pika.core.rpc.TopologyUpdate;
import java.util.Optional;

/** Between the model and its protobuf form, on the wire and on disk alike. */
public final class TopologyCodec {
  private TopologyCodec() {}

  public static TopologyUpdate encode(TopologyChange change) {
    TopologyUpdate.Builder update = TopologyUpdate.newBuilder().setVersion(change.version())
        .setEra(change.era()).setSnapshot(change.snapshot()).setComplete(true)
        .addAllRemovedNodes(change.removedNodes()).addAllRemovedTables(change.removedTables());
    change.nodes().forEach(node -> update.addNodes(encode(node)));
    change.tables().forEach(table -> update.addTables(encode(table)));
    change.attachments().forEach(set -> update.addAttachments(encode(set)));
    change.tenants().forEach(tenant -> update.addTenants(TenantCodec.encode(tenant)));
    update.addAllRemovedTenants(change.removedTenants());
    if (change.config() != null) {
      update.setConfig(ServerlessCodec.encode(change.config()));
    }
    return update.build();
  }

  public static TopologyChange decode(TopologyUpdate update) {
    return new TopologyChange(update.getVersion(), update.getEra(), update.getSnapshot(),
        update.getNodesList().stream().map(TopologyCodec::decode).toList(),
        update.getTablesList().stream().map(TopologyCodec::decode).toList(), update.getRemovedNodesList(),
        update.getRemovedTablesList(),
        update.getAttachmentsList().stream().flatMap(set -> decode(set).stream()).toList(),
        update.hasConfig() ? ServerlessCodec.decode(update.getConfig()) : null,
        update.getTenantsList().stream().map(TenantCodec::decode).toList(), update.getRemovedTenantsList());
  }

  private static AttachmentsEntry encode(AttachmentsChange change) {
    AttachmentsEntry.Builder set = AttachmentsEntry.newBuilder().setTable(change.table())
        .setKind(change.kind().word()).setVersion(change.version()).addAllRemoved(change.removed());
    change.puts().forEach(attachment -> set.addPuts(encode(attachment)));
    return set.build();
  }

  /** Empty for a kind that only a newer version knows: what it means nobody would ask here. */
  private static Optional<AttachmentsChange> decode(AttachmentsEntry set) {
    return AttachmentKind.of(set.getKind()).map(kind -> new AttachmentsChange(set.getTable(), kind,
        set.getVersion(), set.getPutsList().stream().map(TopologyCodec::decode).toList(),
        set.getRemovedList()));
  }

  public static AttachmentEntry encode(Attachment attachment) {
    return AttachmentEntry.newBuilder().setName(attachment.name()).setVersion(attachment.version())
        .setContent(UnsafeByteOperations.unsafeWrap(attachment.content().array())).build();
  }

  public static Attachment decode(AttachmentEntry entry) {
    return new Attachment(entry.getName(), entry.getVersion(), Bytes.of(entry.getContent().toByteArray()));
  }

  public static NodeEntry encode(NodeInfo node) {
    NodeEntry.Builder entry = NodeEntry.newBuilder().setId(node.id()).setHost(node.host())
        .setClientPort(node.clientPort())
        .setTlsPort(node.tlsPort()).setPeerPort(node.peerPort()).setAdminPort(node.adminPort())
        .setZone(node.zone());
    if (!node.profile().equals(NodeProfile.CLASSIC)) {
      entry.setProfile(ServerlessCodec.encode(node.profile()));
    }
    return entry.build();
  }

  public static NodeInfo decode(NodeEntry entry) {
    return new NodeInfo(entry.getId(), entry.getHost(), entry.getClientPort(), entry.getTlsPort(),
        entry.getPeerPort(),
        entry.getAdminPort(), entry.getZone(), ServerlessCodec.decode(entry.getProfile()));
  }

  public static TableEntry encode(Table table) {
    TableEntry.Builder entry = TableEntry.newBuilder().setId(table.id()).setName(table.name())
        .setSlots(table.slots()).setState(encode(table.state())).setBlocked(table.blocked())
        .setPasswordHash(table.passwordHash())
        .setServesCrossSlot(table.crossSlot() == CrossSlot.SERVE)
        .setAtomicCrossSlot(table.crossSlot() == CrossSlot.ATOMIC)
        .setAcks(table.acks().followers()).setAcksMajority(table.acks().majority())
        .setComing(table.coming());
    table.ranges().forEach(range -> entry.addRanges(encode(range)));
    if (!table.tenancy().equals(Tenancy.DEFAULT)) {
      entry.setTenancy(TenantCodec.encode(table.tenancy()));
    }
    if (table.keyRanges() != null) {
      entry.setKeyRanges(UnsafeByteOperations.unsafeWrap(table.keyRanges().encode()));
    }
    if (table.readConsistency() != ReadConsistency.STRONG) {
      entry.setReadConsistency(table.readConsistency().word());
    }
    if (table.serverless() != null) {
      entry.setServerless(ServerlessCodec.encode(table.serverless()));
    }
    return entry.build();
  }

  public static Table decode(TableEntry entry) {
    return new Table(entry.getId(), entry.getName(), entry.getSlots(), decode(entry.getState()),
        entry.getBlocked(), entry.getPasswordHash(), crossSlot(entry),
        new Acks(entry.getAcksMajority() ? 0 : entry.getAcks(), entry.getAcksMajority()),
        entry.getRangesList().stream().map(TopologyCodec::decode).toList(), entry.getComing(),
        entry.hasServerless() ? ServerlessCodec.decode(entry.getServerless()) : null,
        entry.hasTenancy() ? TenantCodec.decode(entry.getTenancy()) : Tenancy.DEFAULT,
        entry.getKeyRanges().isEmpty() ? null : KeyRanges.decode(entry.getKeyRanges().toByteArray()),
        ReadConsistency.of(entry.getReadConsistency()).orElse(ReadConsistency.STRONG));
  }

  private static CrossSlot crossSlot(TableEntry entry) {
    if (entry.getAtomicCrossSlot()) {
      return CrossSlot.ATOMIC;
    }
    return entry.getServesCrossSlot() ? CrossSlot.SERVE : CrossSlot.REFUSE;
  }

  private static SlotRangeEntry encode(SlotRange range) {
    SlotRangeEntry.Builder entry = SlotRangeEntry.newBuilder().setFrom(range.from()).setTo(range.to())
        .setEpoch(range.epoch())
        .setLeader(range.leader()).addAllReplicas(range.replicas()).addAllLearners(range.learners())
        .setSince(range.since());
    return (range.isRaft() ? entry.setRaft(RaftCodec.encode(range.asRaft())) : entry).build();
  }

  private static SlotRange decode(SlotRangeEntry entry) {
    return new SlotRange(entry.getFrom(), entry.getTo(), entry.getEpoch(), entry.getLeader(),
        entry.getReplicasList(), entry.getLearnersList(), entry.getSince(),
        entry.hasRaft() ? RaftCodec.decode(entry.getRaft()) : null);
  }

  private static io.pika.core.rpc.TableState encode(TableState state) {
    return switch (state) {
      case CREATING -> io.pika.core.rpc.TableState.TABLE_CREATING;
      case READY -> io.pika.core.rpc.TableState.TABLE_READY;
      case DROPPING -> io.pika.core.rpc.TableState.TABLE_DROPPING;
    };
  }

  private static TableState decode(io.pika.core.rpc.TableState state) {
    return switch (state) {
      case TABLE_CREATING -> TableState.CREATING;
      case TABLE_READY -> TableState.READY;
      case TABLE_DROPPING -> TableState.DROPPING;
      case TABLE_UNSPECIFIED, UNRECOGNIZED ->
        throw new IllegalArgumentException("table state " + state + " is from a newer version");
    };
  }
}
