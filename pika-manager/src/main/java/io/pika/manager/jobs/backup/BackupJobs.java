package io.pika.manager.jobs.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.Task;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** The requests that start backup jobs, and the tasks that run them. */
public final class BackupJobs {
  static final String BACKUP = TaskState.RESULT + "backup";
  static final String TRIGGER = "trigger";
  static final String AT_MS = "atMs";
  /** The id under which a restore keeps its temporary objects. */
  static final String SCRATCH = "scratch";

  private static final String VERIFIED_BYTES = "verifiedBytes";
  private static final long VERIFY_CHECKPOINT_BYTES = 1L << 30;
  private static final Pattern ID = Pattern.compile("\\d{8}-\\d{6}-[0-9a-f]{8}");
  private static final DateTimeFormatter ID_TIME = DateTimeFormatter
      .ofPattern("uuuuMMdd-HHmmss-", Locale.ROOT).withZone(ZoneOffset.UTC);

  private BackupJobs() {}

  public static Map<JobKind, Task> tasks() {
    return Map.of(JobKind.CREATE_BACKUP, job -> new CreateBackup(job).run(), JobKind.RESTORE_BACKUP,
        job -> new RestoreBackup(job).run(),
        JobKind.VERIFY_BACKUP, BackupJobs::runVerify, JobKind.DELETE_BACKUP, BackupJobs::runDelete);
  }

  public static boolean isBackupId(String text) {
    return ID.matcher(text).matches();
  }

  private static String newId(long nowMs) {
    return ID_TIME.format(Instant.ofEpochMilli(nowMs)) + UUID.randomUUID().toString().substring(0, 8);
  }

  public static JobRequest create(TableRecord table, Trigger trigger, Origin origin, long nowMs) {
    return new JobRequest.StartTask(JobKind.CREATE_BACKUP, table.id(), table.name(),
        Map.of(BACKUP, newId(nowMs), TRIGGER, trigger.name()), origin);
  }

  /** Time 0 restores the image without its archive. */
  public static JobRequest.RestoreTable restore(Backup backup, long atMs, JobRequest.Creation table,
      Origin origin,
      long nowMs) {
    Lineage lineage = new Lineage(Lineage.Kind.BACKUP, backup.getTableName(), backup.getTable(),
        backup.getId(), atMs);
    return new JobRequest.RestoreTable(JobKind.RESTORE_BACKUP, table, lineage,
        Map.of(BACKUP, backup.getId(), AT_MS, Long.toString(atMs), SCRATCH, newId(nowMs)), origin);
  }

  public static JobRequest verify(String id, Origin origin) {
    return new JobRequest.StartTask(JobKind.VERIFY_BACKUP, -1, id, Map.of(BACKUP, id), origin);
  }

  public static JobRequest delete(String id, Origin origin) {
    return new JobRequest.StartTask(JobKind.DELETE_BACKUP, -1, id, Map.of(BACKUP, id), origin);
  }

  /** A running job that reads, writes or deletes a backup. */
  public static Optional<JobRecord> using(Term term, String id) {
    return term.state().runningJobs().stream().filter(job -> job.task().values().containsValue(id))
        .findFirst();
  }

  private static void runVerify(TaskContext job) throws InterruptedException {
    BackupNodes.Listener progress = BackupNodes.progress(job, "bytes");
    BackupOrder.Builder order = BackupNodes.order(job.value(BACKUP)).setVerify(true)
        .setVerifiedBytes(verifiedBytes(job));
    BackupNodes.forJob(job.term()).onAny(order, (node, answer) -> {
      progress.answered(node, answer);
      if (answer.getDone() - verifiedBytes(job) >= VERIFY_CHECKPOINT_BYTES) {
        job.save(Map.of(VERIFIED_BYTES, Long.toString(answer.getDone())));
        // For the next node, if this one fails.
        order.setVerifiedBytes(answer.getDone());
      }
    });
  }

  private static long verifiedBytes(TaskContext job) {
    String saved = job.value(VERIFIED_BYTES);
    return saved.isEmpty() ? 0 : Long.parseLong(saved);
  }

  private static void runDelete(TaskContext job) throws InterruptedException {
    String id = job.value(BACKUP);
    BackupCatalog catalog = new BackupCatalog(BackupNodes.forJob(job.term()));
    // The status changes first, so that archiving moves to another backup.
    for (TableBackups table : TableBackups.all(job.term())) {
      if (table.status().getNewest().equals(id)) {
        Backup previous = catalog.ofTable(job.term().state().cluster().clusterId(), table.table()).stream()
            .filter(each -> !each.getId().equals(id)).findFirst().orElse(Backup.getDefaultInstance());
        table.updateStatus(status -> {
          if (status.getNewest().equals(id)) {
            status.setNewest(previous.getId()).setFinishedMs(previous.getFinishedMs());
          }
        });
      }
    }
    catalog.nodes().onAny(BackupNodes.order(id).setDelete(true));
    if (catalog.list().backups().stream().anyMatch(each -> each.getId().equals(id))) {
      throw NodeChannels.unavailable("its archive was extended concurrently");
    }
  }
}
