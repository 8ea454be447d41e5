package io.pika.manager.jobs.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.Load;
import io.pika.core.rpc.BackupProto.Replay;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.job.TaskState;
import java.util.Map;

/** One attempt of a restore job. Every replica loads its slots from the object store, so the table opens fully replicated. */
final class RestoreBackup {
  private static final String MANIFEST = "manifest";
  private static final String KEYS = TaskState.RESULT + "keys";

  private final TaskContext job;
  private final BackupNodes nodes;
  private final String id;
  private final long atMs;

  RestoreBackup(TaskContext job) {
    this.job = job;
    nodes = BackupNodes.forJob(job.term());
    id = job.value(BackupJobs.BACKUP);
    atMs = Long.parseLong(job.value(BackupJobs.AT_MS));
  }

  void run() throws InterruptedException {
    BackupCatalog.Described source = new BackupCatalog(nodes).find(id, atMs)
        .orElseThrow(() -> new TaskFailure("backup " + id + " was deleted"));
    if (job.value(MANIFEST).isEmpty()) {
      chooseImage(source.backup());
    }
    job.restoreAttachments(Descriptors.parse(source.descriptor()));
    Map<Integer, SlotSet> shares = Shares.ofReplicas(job.table());
    nodes.onEach(shares,
        share -> BackupNodes.order(id)
            .setLoad(Load.newBuilder().setManifest(job.value(MANIFEST)).setSlots(share)
                .setScratch(job.value(BackupJobs.SCRATCH))),
        BackupNodes.progress(job, "keys")).forEach(BackupNodes::check);
    // An election during the load may have heard that the replicas are incomplete.
    job.term().orders().forgetAnswers(job.job().subject());
    job.restored(1, Long.parseLong(job.value(KEYS)), atMs == 0 ? source.backup().getFinishedMs() : atMs);
    if (!shares.equals(Shares.ofReplicas(job.table()))) {
      throw NodeChannels.unavailable("slots have moved to other nodes");
    }
  }

  /** The choice is saved, because all replicas must load the same image. */
  private void chooseImage(Backup backup) throws InterruptedException {
    if (atMs == 0 || backup.getArchive().getSegments() == 0) {
      job.save(Map.of(MANIFEST, backup.getManifest(), KEYS, Long.toString(backup.getKeys())));
      return;
    }
    Replay replay = Replay.newBuilder().setAtMs(atMs).setTable(job.job().subject())
        .setScratch(job.value(BackupJobs.SCRATCH)).build();
    BackupAnswer replayed = nodes.onAny(BackupNodes.order(id).setReplay(replay),
        BackupNodes.progress(job, "bytes"));
    job.save(Map.of(MANIFEST, replayed.getManifest(), KEYS, Long.toString(replayed.getKeys())));
  }
}
