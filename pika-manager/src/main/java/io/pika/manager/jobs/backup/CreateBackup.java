package io.pika.manager.jobs.backup;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupStatus;
import io.pika.core.rpc.BackupProto.Capture;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.BackupProto.Cut;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** One attempt of a backup job. The leaders snapshot their slots at one consistent cut, and each uploads an image of them. */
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
        Long.toString(backup.getBytes()), TaskState.RESULT + "copiedBytes",
        Long.toString(BackupCatalog.copiedBytes(backup))));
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

  /** Returns the manifests' keys. They survive a retry only together: images of different cuts could hold half of a transaction. */
  private List<String> capture(TableRecord table) throws InterruptedException {
    String saved = "manifests." + table.slots();
    if (job.value(saved).isEmpty()) {
      Map<Integer, SlotSet> shares = Shares.ofLeaders(table);
      String cut = table.isServerless() ? "" : cut(shares);
      // A manual backup shares nothing, so that damage to another backup cannot reach it.
      Capture capture = Capture.newBuilder().setCut(cut)
          .setIncremental(Trigger.valueOf(job.value(BackupJobs.TRIGGER)) != Trigger.MANUAL).build();
      List<String> manifests = new ArrayList<>();
      nodes
          .onEach(shares,
              share -> BackupNodes.order(id).setCapture(capture.toBuilder().setSlots(share)),
              BackupNodes.progress(job, "keys"))
          .forEach((node, answer) -> manifests.add(BackupNodes.check(node, answer).getManifest()));
      job.save(Map.of(saved, String.join(" ", manifests)));
    }
    return List.of(job.value(saved).split(" ", -1));
  }

  /** Returns the id under which the leaders hold their snapshots. */
  private String cut(Map<Integer, SlotSet> shares) throws InterruptedException {
    if (backups.policy().getArchive()) {
      // Nodes that know of the archive log every cross-slot transaction in two phases.
      job.term().awaitNodes(backups.record().attachedVersion(AttachmentKind.BACKUP), Duration.ofSeconds(5));
    }
    Cut cut = Cut.newBuilder().setId(UUID.randomUUID().toString()).setHoldLog(backups.policy().getArchive())
        .build();
    runStep(cut, Cut.Step.FLUSH, shares).forEach(BackupNodes::check);
    try {
      runStep(cut, Cut.Step.SNAPSHOT, shares).forEach(BackupNodes::check);
      runStep(cut, Cut.Step.CONFIRM, shares).forEach(BackupNodes::check);
    } catch (RuntimeException failure) {
      runStep(cut, Cut.Step.RELEASE, shares);
      throw failure;
    }
    return cut.getId();
  }

  private Map<Integer, BackupAnswer> runStep(Cut cut, Cut.Step step, Map<Integer, SlotSet> shares)
      throws InterruptedException {
    return nodes.onEach(shares,
        share -> BackupNodes.order(id).setCut(cut.toBuilder().setStep(step).setSlots(share)),
        BackupNodes.Listener.NONE);
  }

  private Backup commit(TableRecord table, List<String> manifests) throws InterruptedException {
    TableDescriptor descriptor = Descriptors.of(job.term(), table.id());
    if (descriptor.getSlots() != table.slots()) {
      throw NodeChannels.unavailable("the table's slots were doubled during the backup");
    }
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
