package io.pika.manager.jobs.backup;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.TableState;
import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.core.rpc.BackupProto.BackupStatus;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A table's backup policy and status, which are stored as attachments. Each call reads the current state. */
public record TableBackups(Term term, int table) {
  /** The ready tables that ever had a policy, a backup or a BGSAVE. */
  public static List<TableBackups> all(Term term) {
    return term.state().tablesWithBackups().stream()
        .filter(
            table -> table.state() == TableState.READY)
        .map(table -> new TableBackups(term, table.id())).toList();
  }

  TableRecord record() {
    TableRecord record = term.state().table(table);
    if (record == null) {
      throw new TaskFailure("table " + table + " was dropped");
    }
    return record;
  }

  public BackupPolicy policy() {
    return BackupAttachments.policy(attachment(BackupAttachments.POLICY));
  }

  public BackupStatus status() {
    return BackupAttachments.status(attachment(BackupAttachments.STATUS));
  }

  /** The request id for the job of the pending BGSAVE. */
  Optional<String> bgsave() {
    return Optional.ofNullable(attachment(BackupAttachments.BGSAVE))
        .map(request -> "bgsave " + request.content().utf8());
  }

  private @Nullable Attachment attachment(String name) {
    return term.state().attachments().get(new AttachmentKey(table, AttachmentKind.BACKUP, name));
  }

  /** Empty without a schedule. The first scheduled backup is due at once. */
  public OptionalLong nextScheduledMs() {
    long everyMs = policy().getEveryMs();
    return everyMs == 0 ? OptionalLong.empty() : OptionalLong.of(status().getScheduledMs() + everyMs);
  }

  /** Zero until the schedule has had its first backup. */
  public long overdueMs(long nowMs) {
    return status().getScheduledMs() == 0 ? 0 : Math.max(0, nowMs - nextScheduledMs().orElse(nowMs));
  }

  /** The error of the newest backup job, or else of the archive; empty if there is none. A failure lasts until a later job ends. */
  public String error() {
    String ofJob = jobs().filter(job -> !job.isRunning() || !job.task().waiting().isEmpty())
        .max(Comparator.comparingLong(JobRecord::id))
        .map(job -> job.isRunning() ? job.task().waiting() : job.error()).orElse("");
    return ofJob.isEmpty() && policy().getArchive() ? status().getArchiveError() : ofJob;
  }

  Optional<JobRecord> newestJob() {
    return jobs().max(Comparator.comparingLong(JobRecord::id));
  }

  private Stream<JobRecord> jobs() {
    return term.state().jobs().stream()
        .filter(job -> job.kind() == JobKind.CREATE_BACKUP && job.subject() == table);
  }

  public Request policyRequest(BackupPolicy policy) {
    return new Request.ChangeAttachments(table, AttachmentKind.BACKUP,
        record().attachedVersion(AttachmentKind.BACKUP),
        List.of(AttachmentEdit.put(BackupAttachments.POLICY, Bytes.of(policy.toByteArray()))));
  }

  /** Throws a retryable error after a concurrent change. */
  void updateStatus(Consumer<BackupStatus.Builder> change, AttachmentEdit... others)
      throws InterruptedException {
    long version = record().attachedVersion(AttachmentKind.BACKUP);
    // The state shows a transaction's version before its attachments. An empty change waits for the rest.
    TaskContext
        .await(term.submit(new Request.ChangeAttachments(table, AttachmentKind.BACKUP, version, List.of())));
    BackupStatus.Builder status = status().toBuilder();
    change.accept(status);
    List<AttachmentEdit> edits = new ArrayList<>(List.of(others));
    edits.add(AttachmentEdit.put(BackupAttachments.STATUS, Bytes.of(status.build().toByteArray())));
    TaskContext
        .await(term.submit(new Request.ChangeAttachments(table, AttachmentKind.BACKUP, version, edits)));
  }
}
