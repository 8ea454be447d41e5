package io.pika.manager.jobs.task;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.model.Acks;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.DescribedAttachment;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.LayoutCodec;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.control.Term;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.SharedDatabases;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Converts between tables and the descriptors that are stored with their data. */
public final class Descriptors {
  static final List<AttachmentKind> KINDS = SharedDatabases.KINDS;
  private static final int FORMAT_VERSION = 1;
  private static final long DEFAULT_SUSPEND_AFTER_MS = Duration.ofMinutes(5).toMillis();

  private Descriptors() {}

  /** Throws {@link TaskFailure} if the table has been dropped. */
  public static TableDescriptor of(Term term, int tableId) {
    TopologyFeed.TableSnapshot snapshot = term.feed().table(tableId)
        .filter(found -> found.table().state() != TableState.DROPPING)
        .orElseThrow(() -> new TaskFailure("table " + tableId + " was dropped"));
    return of(term.state().cluster().clusterId(), snapshot);
  }

  public static TableDescriptor of(String clusterId, TopologyFeed.TableSnapshot snapshot) {
    TableRecord table = snapshot.table();
    Acks acks = table.replication().acks();
    TableDescriptor.Builder descriptor = TableDescriptor.newBuilder().setFormatVersion(FORMAT_VERSION)
        .setClusterId(clusterId).setTable(table.id()).setName(table.name()).setSlots(table.slots())
        .setPasswordHash(table.passwordHash()).setServesCrossSlot(table.crossSlot() == CrossSlot.SERVE)
        .setAtomicCrossSlot(table.crossSlot() == CrossSlot.ATOMIC)
        .setBlocked(table.blocked()).setReplicas(table.replication().replicas())
        .setAckFollowers(acks.followers()).setAckMajority(acks.majority())
        .setRaft(table.replication().isRaft());
    if (table.isServerless()) {
      descriptor.setServerless(true).setSuspendAfterMs(table.asServerless().suspendAfterMs())
          .setRetentionMs(table.asServerless().retentionMs());
      Scaling scaling = table.asServerless().scaling();
      if (!scaling.max().equals(ComputeSize.DEFAULT)) {
        descriptor.setScaling(LayoutCodec.encode(scaling.resized(scaling.min(), "")));
      }
      if (table.details().readConsistency() != ReadConsistency.STRONG) {
        descriptor.setReadConsistency(table.details().readConsistency().word());
      }
    }
    if (!table.details().tenancy().equals(Tenancy.DEFAULT)) {
      descriptor.setTenancy(TenantCodec.encode(table.details().tenancy()));
    }
    if (table.tenant() != Tenant.DEFAULT_ID) {
      descriptor.setTenant(TenantCodec.encode(snapshot.tenant().tenant()))
          .setTenantCreatedMs(snapshot.tenant().createdAtMs());
      ComputeClass compute = snapshot.tenant().compute().setting();
      descriptor.setTenantCompute(compute == ComputeClass.DEDICATED ? "" : compute.word());
    }
    // A shared database's own attachment takes the place of its server's.
    Map<AttachmentKey, Attachment> effective = new TreeMap<>();
    snapshot.attachments().forEach((key, attachment) -> {
      if (KINDS.contains(key.kind())
          && (key.table() == table.holder() || SharedDatabases.staysWithTable(key.kind(), key.name()))) {
        effective.put(new AttachmentKey(table.id(), key.kind(), key.name()), attachment);
      }
    });
    effective.forEach(
        (key, attachment) -> descriptor.addAttachmentsBuilder().setKind(key.kind().word()).setName(key.name())
            .setContent(ByteString.copyFrom(attachment.content().array())));
    return descriptor.build();
  }

  /** Throws {@link TaskFailure} if the bytes are damaged or from a newer release. */
  public static TableDescriptor parse(ByteString bytes) {
    TableDescriptor descriptor;
    try {
      descriptor = TableDescriptor.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new TaskFailure("the table descriptor is damaged");
    }
    if (descriptor.getFormatVersion() != FORMAT_VERSION) {
      throw new TaskFailure(bytes.isEmpty()
          ? "the table descriptor is missing"
          : "the table descriptor has format version " + descriptor.getFormatVersion()
              + "; upgrade the manager");
    }
    return descriptor;
  }

  /** For {@link JobRequest.RestoreTable}. To use another name or password, change the descriptor first. */
  public static JobRequest.CreateTable classic(TableDescriptor table) {
    Acks acks = table.getAckMajority() ? Acks.MAJORITY : Acks.of(table.getAckFollowers());
    return new JobRequest.CreateTable(table.getName(), table.getSlots(), table.getPasswordHash(),
        crossSlot(table),
        new Replication(table.getReplicas(), acks,
            table.getRaft() ? Replication.Log.RAFT : Replication.Log.BINLOG),
        Origin.MANAGER);
  }

  /** Like {@link #classic}. The descriptor of a classic table gives the default serverless settings. */
  public static JobRequest.CreateServerlessTable serverless(TableDescriptor table,
      Request.Backends backends) {
    return new JobRequest.CreateServerlessTable(table.getName(), table.getSlots(), table.getPasswordHash(),
        crossSlot(table), table.getServerless() ? table.getSuspendAfterMs() : DEFAULT_SUSPEND_AFTER_MS,
        table.getServerless() ? table.getRetentionMs() : Serverless.DEFAULT_RETENTION_MS, backends,
        Origin.MANAGER);
  }

  /** A recovered table also keeps its size and read consistency. Copies do not: a tenant could multiply the nodes that it was granted. */
  public static JobRequest.CreateServerlessTable recovered(TableDescriptor table, Request.Backends backends) {
    return serverless(table, backends).with(
        table.hasScaling() ? LayoutCodec.decode(table.getScaling()) : Scaling.DEFAULT,
        ReadConsistency.of(table.getReadConsistency()).orElse(ReadConsistency.STRONG));
  }

  public static List<DescribedAttachment> attachments(TableDescriptor table, AttachmentKind kind) {
    return table.getAttachmentsList().stream().filter(each -> each.getKind().equals(kind.word())).toList();
  }

  private static CrossSlot crossSlot(TableDescriptor table) {
    if (table.getAtomicCrossSlot()) {
      return CrossSlot.ATOMIC;
    }
    return table.getServesCrossSlot() ? CrossSlot.SERVE : CrossSlot.REFUSE;
  }
}
