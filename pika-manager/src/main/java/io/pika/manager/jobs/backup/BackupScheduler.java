package io.pika.manager.jobs.backup;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leading manager's periodic backup work. */
public final class BackupScheduler implements Workers.Work<BackupScheduler.Duty> {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration ARCHIVE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration IDLE_ARCHIVE_INTERVAL = Duration.ofMinutes(1);
  private static final Duration RETRY_AFTER_FAILURE = Duration.ofMinutes(1);
  /** Longer than a node continues an abandoned operation. */
  private static final Duration SWEEP_DELAY = Duration.ofMinutes(1);
  private static final int MAX_PARALLEL_ARCHIVES = 16;
  private static final int MAX_BACKUP_JOBS = 64;
  private static final int MAX_ERROR_CHARS = 500;

  /** Each has its own thread. */
  public enum Duty {
    START_BACKUPS, ARCHIVE, SWEEP
  }

  private final LongSupplier nowMs;

  public BackupScheduler(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  @Override
  public Set<Duty> due(Term term) {
    return EnumSet.allOf(Duty.class);
  }

  /** Runs until the term ends. */
  @Override
  public void attempt(Term term, Duty duty) throws InterruptedException {
    switch (duty) {
      case START_BACKUPS -> startBackups(term);
      case ARCHIVE -> archiveTables(term);
      case SWEEP -> sweep(term);
    }
  }

  private void startBackups(Term term) throws InterruptedException {
    while (true) {
      for (TableBackups table : TableBackups.all(term)) {
        try {
          serveBgsave(table);
          // The job is checked first: it updates the status before it ends.
          if (table.policy().getEveryMs() != 0 && hasRoom(table)
              && table.nextScheduledMs().orElse(Long.MAX_VALUE) <= nowMs.getAsLong()
              && !failedRecently(table)) {
            start(table, Trigger.SCHEDULE, Origin.MANAGER);
          }
        } catch (TaskFailure | StatusRuntimeException e) {
          LOG.debug("cannot start a backup of table {}", table.table(), e);
        }
      }
      Thread.sleep(TICK);
    }
  }

  private void serveBgsave(TableBackups table) throws InterruptedException {
    Optional<String> request = table.bgsave();
    if (request.isEmpty()) {
      return;
    }
    JobRecord job = table.term().state().jobOfRequest(request.get());
    if (job == null && hasRoom(table)) {
      start(table, Trigger.BGSAVE, new Origin("BGSAVE", request.get(), "bgsave"));
    } else if (job != null && hasFailed(job) && table.bgsave().equals(request)) {
      table.updateStatus(status -> status.setBgsaveFailed(true),
          AttachmentEdit.remove(BackupAttachments.BGSAVE));
    }
  }

  private static boolean hasRoom(TableBackups table) {
    List<Integer> busy = table.term().state().runningJobs().stream()
        .filter(job -> job.kind() == JobKind.CREATE_BACKUP).map(JobRecord::subject).toList();
    return busy.size() < MAX_BACKUP_JOBS && !busy.contains(table.table());
  }

  private static boolean hasFailed(JobRecord job) {
    return !job.isRunning() && job.status() != JobStatus.DONE;
  }

  private boolean failedRecently(TableBackups table) {
    return table.newestJob()
        .filter(
            job -> hasFailed(job) && nowMs.getAsLong() - job.finishedAtMs() < RETRY_AFTER_FAILURE.toMillis())
        .isPresent();
  }

  private void start(TableBackups table, Trigger trigger, Origin origin) throws InterruptedException {
    TaskContext
        .await(table.term().submit(BackupJobs.create(table.record(), trigger, origin, nowMs.getAsLong())));
  }

  private record Round(Thread thread, long startedNanos) {
    boolean isOver() {
      return !thread.isAlive() && System.nanoTime() - startedNanos >= ARCHIVE_INTERVAL.toNanos();
    }
  }

  private void archiveTables(Term term) throws InterruptedException {
    Map<Integer, Round> rounds = new HashMap<>();
    Semaphore permits = new Semaphore(MAX_PARALLEL_ARCHIVES);
    try {
      while (true) {
        rounds.values().removeIf(Round::isOver);
        for (TableBackups table : TableBackups.all(term)) {
          if (table.policy().getArchive() && !rounds.containsKey(table.table())) {
            permits.acquire();
            rounds.put(table.table(),
                new Round(Thread.startVirtualThread(() -> runRound(table, permits)), System.nanoTime()));
          }
        }
        Thread.sleep(TICK);
      }
    } finally {
      rounds.values().forEach(round -> round.thread.interrupt());
    }
  }

  private void runRound(TableBackups table, Semaphore permits) {
    try {
      String error = archive(table);
      // Only a change between working and failing is stored, because every node hears of it.
      if (error.isEmpty() != table.status().getArchiveError().isEmpty()) {
        LOG.info("archive of table {}: {}", table.table(), error.isEmpty() ? "recovered" : error);
        table.updateStatus(
            status -> status.setArchiveError(error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS))));
      }
    } catch (TaskFailure | StatusRuntimeException e) {
      LOG.debug("cannot store the archive status of table {}", table.table(), e);
    } catch (InterruptedException termEnded) {
      Thread.currentThread().interrupt();
    } finally {
      permits.release();
    }
  }

  /** Returns the error, or an empty string. A damaged archive is replaced like one with a gap. */
  private String archive(TableBackups table) throws InterruptedException {
    String newest = table.status().getNewest();
    String error = "";
    try {
      if (new Archiver(table, BackupNodes.forJob(table.term())).round(newest,
          IDLE_ARCHIVE_INTERVAL) != Archiver.Outcome.NEEDS_IMAGE) {
        return "";
      }
    } catch (StatusRuntimeException e) {
      return NodeChannels.describe(e);
    } catch (TaskFailure e) {
      error = String.valueOf(e.getMessage());
    }
    boolean scheduled = table.nextScheduledMs().orElse(Long.MAX_VALUE) <= nowMs.getAsLong();
    if (!scheduled && hasRoom(table) && table.status().getNewest().equals(newest) && !failedRecently(table)) {
      start(table, Trigger.ARCHIVE, Origin.MANAGER);
    }
    return error;
  }

  /** Deletes the objects that ended jobs have left. It makes no request unless such a job has ended since the last sweep. */
  private static void sweep(Term term) throws InterruptedException {
    BackupNodes nodes = BackupNodes.forJob(term);
    long sweptMs = 0;
    while (true) {
      long endedMs = term.state().jobs().stream()
          .filter(job -> job.task().values().containsKey(BackupJobs.BACKUP))
          .mapToLong(JobRecord::finishedAtMs).max().orElse(0);
      try {
        List<String> abandoned = endedMs == sweptMs
            ? List.of()
            : nodes.onAny(BackupOrder.newBuilder().setListPending(true)).getPendingList().stream()
                .filter(id -> BackupJobs.isBackupId(id) && BackupJobs.using(term, id).isEmpty()).toList();
        Thread.sleep(SWEEP_DELAY);
        for (String id : abandoned) {
          nodes.onAny(BackupNodes.order(id).setDiscard(true));
        }
        sweptMs = endedMs;
      } catch (TaskFailure | StatusRuntimeException e) {
        LOG.warn("cannot delete the objects of unfinished backups: {}", e.getMessage());
        Thread.sleep(SWEEP_DELAY);
      }
    }
  }
}
