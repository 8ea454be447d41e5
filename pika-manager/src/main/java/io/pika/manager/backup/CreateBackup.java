package io.pika.manager.backup;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.BackupStatus;
import io.pika.core.rpc.BackupProto.Capture;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.JobKind;
import io.pika.manager.state.JobRecord;
import io.pika.manager.state.JobRecord.Origin;
import io.pika.manager.state.JobStatus;
import io.pika.manager.state.TableRecord;
import io.pika.manager.state.TaskState;
import io.pika.manager.state.TenantRecord;
import io.pika.manager.task.Descriptors;
import io.pika.manager.task.NodeChannels;
import io.pika.manager.task.TaskContext;
import io.pika.manager.task.TaskFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** One attempt of a backup job. Each leader uploads an image of its slots; finished images are saved with the job and survive a retry. */
final class CreateBackup {
  private final TaskContext job;
  private final BackupNodes nodes;
  private final TableBackups backups;
  private final String id;

  CreateBackup(TaskContext job) {
    this.job = job;
    nodes = BackupNodes.forJob(job.term());
    backups = new TableBackups(job.term(), job.job().subject());
    id = job.value(BackupJobs.BACKUP);
  }

  void run() throws InterruptedException {
    TableRecord table = job.table();
    JobRecord doubling = job.term().state().runningJob(table.id(), JobKind.DOUBLE_SLOTS);
    if (doubling != null && doubling.status() != JobStatus.PAUSED) {
      throw NodeChannels.unavailable("job " + doubling.id() + " is doubling the table's slots");
    }
    checkQuota(table);
    Backup backup = commit(table, capture(table));
    job.save(Map.of(TaskState.RESULT + "keys", Long.toString(backup.getKeys()), TaskState.RESULT + "bytes",
        Long.toString(backup.getBytes())));
    // The previous archive must reach the new image, or the times between them could not be restored.
    Archiver.catchUp(backups, nodes);
    announce(backup);
    applyRetention(backup);
  }

  /** Without this, a tenant could collect backups without bound: create a table, BGSAVE, drop it. The API checks manual backups. */
  private void checkQuota(TableRecord table) throws InterruptedException {
    ClusterState state = job.term().state();
    TenantRecord tenant = state.tenant(table.tenant());
    if (tenant == null || tenant.id() == Tenant.DEFAULT_ID
        || Trigger.valueOf(job.value(BackupJobs.TRIGGER)) == Trigger.MANUAL
        || !backups.status().getNewest().isEmpty()) {
      return;
    }
    if (BackupQuota.isReached(state,
        new BackupCatalog(nodes).list().ownedBy(tenant, state.cluster().clusterId()).backups())) {
      throw new TaskFailure(BackupQuota.REFUSAL.message());
    }
  }

  /** Returns the manifests' keys. A part is saved as {@code part.SLOTCOUNT.KEY = bitmap of its slots}. */
  private List<String> capture(TableRecord table) throws InterruptedException {
    String part = "part." + table.slots() + ".";
    List<String> manifests = new ArrayList<>();
    BitSet captured = new BitSet();
    job.job().task().values().forEach((name, bitmap) -> {
      if (name.startsWith(part)) {
        manifests.add(name.substring(part.length()));
        captured.or(BitSet.valueOf(Base64.getDecoder().decode(bitmap)));
      }
    });
    Map<Integer, SlotSet> shares = Shares.ofLeaders(table, captured);
    BackupNodes.Listener progress = BackupNodes.progress(job, "keys");
    nodes.onEach(shares, this::captureOrder, (node, answer) -> {
      progress.answered(node, answer);
      if (answer.getState() == State.DONE) {
        job.save(Map.of(part + answer.getManifest(), bitmap(Objects.requireNonNull(shares.get(node)))));
      }
    }).forEach((node, answer) -> manifests.add(BackupNodes.check(node, answer).getManifest()));
    return manifests;
  }

  private BackupOrder.Builder captureOrder(SlotSet share) {
    return BackupNodes.order(id)
        .setCapture(Capture.newBuilder().setSlots(share).setHoldLog(backups.policy().getArchive()));
  }

  private static String bitmap(SlotSet share) {
    BitSet slots = new BitSet();
    share.getSlotsList().forEach(slots::set);
    return Base64.getEncoder().encodeToString(slots.toByteArray());
  }

  private Backup commit(TableRecord table, List<String> manifests) throws InterruptedException {
    TableDescriptor descriptor = Descriptors.of(job.term(), table.id());
    Backup.Builder backup = Backup.newBuilder().setId(id).setClusterId(descriptor.getClusterId())
        .setTable(table.id())
        .setTableName(descriptor.getName()).setServerless(table.isServerless()).setSlotCount(table.slots())
        .setTrigger(Trigger.valueOf(job.value(BackupJobs.TRIGGER))).setStartedMs(job.job().createdAtMs());
    return nodes.onAny(
        BackupNodes.order(id).setCommit(Commit.newBuilder().setBackup(backup).addAllManifests(manifests)
            .setTableDescriptor(descriptor.toByteString())))
        .getBackups(0);
  }

  private void announce(Backup backup) throws InterruptedException {
    Consumer<BackupStatus.Builder> change = status -> {
      status.setBgsaveFailed(false);
      if (backup.getFinishedMs() >= status.getFinishedMs()) {
        status.setNewest(id).setFinishedMs(backup.getFinishedMs()).clearArchiveError();
      }
      if (backup.getTrigger() == Trigger.SCHEDULE) {
        status.setScheduledMs(backup.getStartedMs());
      }
    };
    if (backups.bgsave().equals(Optional.of(job.job().origin().requestId()))) {
      backups.updateStatus(change, AttachmentEdit.remove(BackupAttachments.BGSAVE));
    } else {
      backups.updateStatus(change);
    }
    job.term().awaitNodes(backups.record().attachedVersion(AttachmentKind.BACKUP), Duration.ofSeconds(1));
  }

  /** Counts each trigger separately, so that a client's BGSAVEs cannot displace scheduled backups. */
  private void applyRetention(Backup backup) throws InterruptedException {
    if (backup.getTrigger() == Trigger.MANUAL) {
      return;
    }
    List<Backup> expired = new BackupCatalog(nodes).ofTable(backup.getClusterId(), backup.getTable()).stream()
        .filter(each -> each.getTrigger() == backup.getTrigger()).skip(backups.policy().getKeep()).toList();
    // Fails if the table was dropped: the policy that was just read would be the default.
    job.table();
    for (Backup old : expired) {
      if (BackupJobs.using(job.term(), old.getId()).isEmpty()) {
        job.decide(BackupJobs.delete(old.getId(), Origin.MANAGER));
      }
    }
  }
}
