package io.pika.manager.jobs.standby;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.TableState;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.ObjectsProto.StandbyTable;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.rules.Exchanges;
import io.pika.manager.state.rules.RegionRoles;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A standby's copy of one table of the primary. Newer data becomes a new table that shares the replicated objects and has copies of them.
 * It takes the place of the previous one as in a restore in place. One thread at a time.
 */
final class TableCopy {
  private static final Duration JOB_TIMEOUT = Duration.ofMinutes(1);

  private final Term term;
  private final StorageCalls storage;
  private final TableChecks checks;
  private final String prefix;
  /** The newest that has arrived. Its attachments, which may take megabytes, are dropped after each update. */
  private @Nullable TableDescriptor descriptor;
  /** Whether the last look has read it, with its attachments. */
  private boolean isWhole;
  private long descriptorVersion;
  private NameClaim claim;
  private long appliedVersion;
  private long arrivedEnd;
  /** The time of the newest write in the local table. */
  private long lastWriteMs;
  private long completeMs;
  private String problem = "";

  TableCopy(Term term, StorageCalls storage, TableChecks checks, String prefix) {
    this.checks = checks;
    this.term = term;
    this.storage = storage;
    this.prefix = prefix;
    this.claim = new NameClaim(prefix, 0);
  }

  @Nullable
  TableDescriptor descriptor() {
    return descriptor;
  }

  long descriptorVersion() {
    return descriptorVersion;
  }

  String name() {
    return claim.name();
  }

  NameClaim claim() {
    return claim;
  }

  boolean isCurrent(StandbyTable wanted) {
    return lastCheck() instanceof TableChecks.Intact local && local.walEnd() >= wanted.getWalEnd()
        && appliedVersion >= Math.max(1, wanted.getDescriptorVersion());
  }

  /** Null unless the table with this name is a copy of this one, and ready. */
  private @Nullable TableRecord local() {
    TableRecord local = term.state().table(name());
    return local != null && local.state() == TableState.READY && isCopy(local) ? local : null;
  }

  private TableChecks.@Nullable Result lastCheck() {
    TableRecord local = local();
    return local == null ? null : checks.last(local);
  }

  void resetIfUnreadable() {
    if (lastCheck() instanceof TableChecks.Unreadable) {
      lastWriteMs = 0;
      completeMs = 0;
    }
  }

  /** Reads what has arrived. */
  void look() {
    problem = "";
    arrivedEnd = -1;
    isWhole = false;
    try {
      BucketTable found = storage.arrived(prefix).orElse(BucketTable.getDefaultInstance());
      isWhole = found.hasTableDescriptor() && found.getTableDescriptor().getVersion() >= descriptorVersion;
      if (isWhole) {
        TableDescriptor newest = Descriptors.parse(found.getTableDescriptor().getContent());
        descriptor = newest;
        descriptorVersion = found.getTableDescriptor().getVersion();
        claim = claim.after(newest.getName(), descriptorVersion);
      }
      problem = found.getError();
      arrivedEnd = found.hasState() && problem.isEmpty() ? found.getState().getWalEnd() : -1;
    } catch (StatusRuntimeException | TaskFailure e) {
      failed(e);
    }
  }

  /** After {@link #look}: brings the local table up to what has arrived. */
  void update(StandbyTable wanted, SettingsCopy settings) throws InterruptedException {
    TableDescriptor source = descriptor;
    if (source == null) {
      return;
    }
    try {
      followRename(source);
      requireNoRunningCopy();
      long localEnd = measureLocal();
      // A table without a manifest looks empty, also when the manifest is only late.
      long minEnd = Math.max(localEnd + 1, Math.min(1, wanted.getWalEnd()));
      if (arrivedEnd >= minEnd) {
        if (localEnd < 0) {
          appliedVersion = 0;
        }
        copy(source, minEnd);
        localEnd = measureLocal();
      }
      TableRecord local = local();
      if (local != null && localEnd >= 0 && isWhole && appliedVersion < descriptorVersion) {
        settings.applyToTable(local, source, descriptorVersion);
        appliedVersion = descriptorVersion;
      }
    } catch (StatusRuntimeException | TaskFailure e) {
      failed(e);
    }
    descriptor = source.toBuilder().clearAttachments().build();
  }

  /** A new copy could not have the table's database number while the old one exists. */
  private void followRename(TableDescriptor source) throws InterruptedException {
    TenantRecord tenant = source.hasTenant() ? term.state().tenant(source.getTenant().getName()) : null;
    if (tenant == null || term.state().table(source.getName()) != null) {
      return;
    }
    int database = TenantCodec.decode(source.getTenancy()).database();
    for (TableRecord table : TenantTables.live(term.state(), tenant.id())) {
      if (table.database() == database && isCopy(table)) {
        TaskContext.await(
            term.submit(new JobRequest.RenameTable(table.id(), source.getName(), JobRecord.Origin.MANAGER)));
      }
    }
  }

  private boolean isCopy(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return lineage != null && lineage.location().equals(prefix);
  }

  /** How far the local table reaches; -1 if there is no readable copy, so that any state that has arrived replaces it. */
  private long measureLocal() {
    TableRecord local = local();
    if (local == null) {
      return -1;
    }
    return switch (checks.lastOrCheck(local)) {
      case TableChecks.Intact intact -> {
        lastWriteMs = Objects.requireNonNull(local.details().lineage()).atMs();
        yield intact.walEnd();
      }
      case TableChecks.Unreadable _ -> -1;
      case TableChecks.Unknown(String reason) -> throw new TaskFailure("it could not be checked: " + reason);
    };
  }

  /** The first copy of a large table takes many rounds. */
  private void requireNoRunningCopy() {
    JobRecord job = BranchTasks.jobReading(term.state(), prefix).orElse(null);
    if (job != null) {
      String waiting = job.task().waiting();
      throw new TaskFailure(
          "job " + job.id() + " is still copying it" + (waiting.isEmpty() ? "" : "; " + waiting));
    }
  }

  private void copy(TableDescriptor source, long minEnd) throws InterruptedException {
    TableRecord old = term.state().table(source.getName());
    Map<String, String> values = new TreeMap<>(Map.of(RegionRoles.FOLLOWS, Long.toString(minEnd)));
    TableDescriptor.Builder table = source.toBuilder();
    Lineage lineage = new Lineage(Lineage.Kind.RECOVERY, source.getName(), source.getTable(), prefix, 0);
    if (old != null) {
      values.put(Exchanges.REPLACES, Integer.toString(old.id()));
      table.setName(TenantNames.qualify(TenantNames.tenantOf(old.name()),
          "standby-" + UUID.randomUUID().toString().substring(24)));
      // The replaced state has expired from the start.
      lineage = lineage.expiringAt(1);
    }
    Decision decision = TaskContext.await(term.submit(new JobRequest.RestoreTable(JobKind.RECOVER_TABLE,
        Descriptors.recovered(table.build(), term.serverless().backends()), lineage, values,
        JobRecord.Origin.MANAGER,
        TenantCodec.decode(source.getTenancy()))));
    awaitJob(((Decision.Accepted) decision).answer());
  }

  private void awaitJob(long id) throws InterruptedException {
    if (!term.controller().await(() -> term.state().runningJobs().stream().noneMatch(job -> job.id() == id),
        JOB_TIMEOUT)) {
      throw new TaskFailure("job " + id + " is still copying it");
    }
    JobRecord job = term.state().job(id);
    if (job != null && job.status() == JobStatus.FAILED) {
      throw new TaskFailure(job.error());
    }
  }

  void failed(RuntimeException cause) {
    problem = cause instanceof StatusRuntimeException status
        ? NodeChannels.describe(status)
        : Objects.toString(cause.getMessage(), "");
  }

  /** The time before which the local table has every acknowledged write, given a checkpoint. */
  long completeMs(StandbyTable wanted, long checkpointMs) {
    if (isCurrent(wanted)) {
      completeMs = Math.max(completeMs, wanted.getCompleteMs() == 0 ? checkpointMs : wanted.getCompleteMs());
    }
    // Data can arrive before the descriptor that gives it another name, and before a checkpoint that lists a new table.
    // A manager that has just started knows no earlier time.
    if (completeMs == 0 || appliedVersion >= Math.max(1, wanted.getDescriptorVersion())) {
      completeMs = Math.max(completeMs, Math.min(lastWriteMs, checkpointMs));
    }
    return completeMs;
  }

  StandbyStatus.Behind behind() {
    return new StandbyStatus.Behind(name(), completeMs,
        problem.isEmpty() ? "its newest objects have not arrived yet" : problem);
  }
}
