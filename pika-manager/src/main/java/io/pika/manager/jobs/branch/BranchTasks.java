package io.pika.manager.jobs.branch;

import io.pika.core.model.TableState;
import io.pika.core.rpc.HistoryProto.BranchReply;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.Task;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.rules.RegionRoles;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The jobs that branch and recover tables. Both copy a descriptor, then have a storage server share the source's objects. */
public final class BranchTasks {
  private static final String AT_MS = "atMs";
  private static final String PAGE = "page";
  private static final String PREFIX = "prefix";
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(1);

  private final NodeChannels channels;

  public BranchTasks(NodeChannels channels) {
    this.channels = channels;
  }

  public Map<JobKind, Task> byKind() {
    return Map.of(JobKind.BRANCH_TABLE, this::branch, JobKind.RECOVER_TABLE, this::recover,
        JobKind.DELETE_PREFIX, context -> storage(context).deletePrefix(context.value(PREFIX)));
  }

  /** A time of 0 includes every write that is acknowledged by now. */
  public static JobRequest.RestoreTable branchOrder(TableRecord source, JobRequest.Creation branch, long atMs,
      Origin origin) {
    Lineage lineage = new Lineage(Lineage.Kind.BRANCH, source.name(), source.id(),
        source.asServerless().storage().prefix(), atMs);
    return new JobRequest.RestoreTable(JobKind.BRANCH_TABLE, branch, lineage,
        Map.of(AT_MS, Long.toString(atMs)),
        origin).withLimits(source.limits());
  }

  public static JobRequest recoveryOrder(Term term, Catalog.Entry source, String name, Origin origin) {
    JobRequest.Creation table = Descriptors.recovered(source.settings().toBuilder().setName(name).build(),
        term.serverless().backends());
    Lineage lineage = new Lineage(Lineage.Kind.RECOVERY, source.name(), source.settings().getTable(),
        source.prefix(), source.data().getTimeMs());
    return new JobRequest.RestoreTable(JobKind.RECOVER_TABLE, table, lineage, Map.of(PAGE, source.page()),
        origin, TenantCodec.decode(source.settings().getTenancy()));
  }

  public static JobRequest deletionOrder(Catalog.Entry entry, Origin origin) {
    return new JobRequest.StartTask(JobKind.DELETE_PREFIX, -1, entry.prefix(), Map.of(PREFIX, entry.prefix()),
        origin);
  }

  public static String outsideWindow(String table, long atMs, Window window) {
    return Instant.ofEpochMilli(atMs) + " is outside the retention window of table " + table + ": "
        + Instant.ofEpochMilli(window.getFromMs()) + " to " + Instant.ofEpochMilli(window.getToMs());
  }

  /** A running job that still needs the objects under a prefix. */
  public static Optional<JobRecord> jobReading(ClusterState state, String prefix) {
    return state.runningJobs().stream().filter(job -> job.kind().restoresTable() && job.step() == JobStep.RUN)
        .filter(job -> {
          TableRecord table = state.table(job.subject());
          return table != null && lineage(table).location().equals(prefix);
        })
        .findFirst();
  }

  private void branch(TaskContext context) throws InterruptedException {
    Lineage lineage = lineage(context.table());
    TableRecord source = context.term().state().table(lineage.sourceId());
    if (source == null || source.state() == TableState.DROPPING) {
      throw new TaskFailure("table " + lineage.sourceName() + " was dropped before the branch was complete");
    }
    if (!context.table().isView()) {
      context.restoreAttachments(Descriptors.of(context.term(), source.id()));
    }
    StoredState data = share(context, source, BranchRequest.newBuilder().setSourceTable(source.id())
        .setSourceCreatedMs(source.createdAtMs()).setAtMs(Long.parseLong(context.value(AT_MS))));
    context.restored(data.getEpoch(), data.getKeys(), data.getOriginTimeMs());
  }

  private void recover(TaskContext context) throws InterruptedException {
    String prefix = lineage(context.table()).location();
    String follows = context.value(RegionRoles.FOLLOWS);
    BranchRequest.Builder request = BranchRequest.newBuilder().setSourcePrefix(prefix);
    TableDescriptor descriptor;
    if (follows.isEmpty()) {
      descriptor = Catalog.descriptor(storage(context), prefix, context.value(PAGE));
    } else {
      request.setFollowMinWalEnd(Long.parseLong(follows));
      descriptor = Descriptors.parse(storage(context).arrived(prefix)
          .orElseThrow(() -> new TaskFailure("the primary has dropped the table"))
          .getTableDescriptor().getContent());
    }
    context.restoreAttachments(descriptor);
    if (descriptor.getBlocked() && !context.table().blocked()) {
      context.decide(new JobRequest.BlockTable(context.job().subject(), Origin.MANAGER));
    }
    StoredState data = share(context, context.table(), request);
    context.restored(data.getEpoch(), data.getKeys(), data.getTimeMs());
  }

  /** Sends the new table's descriptor along, so that the table can be recovered as soon as it has data. */
  private StoredState share(TaskContext context, TableRecord calledFor, BranchRequest.Builder request)
      throws InterruptedException {
    StorageCalls storage = storage(context);
    TableRecord target = context.table();
    request.setTargetTable(target.id()).setTargetPrefix(target.asServerless().storage().prefix());
    context.term().feed().table(target.id()).map(storage::descriptor).ifPresent(request::setTargetDescriptor);
    if (!target.isView()) {
      // This takes a heartbeat. A client waits for a view, so that risks a retry instead.
      context.term().awaitNodes(context.job().version(), TOPOLOGY_WAIT);
    }
    BranchReply reply = storage.branch(calledFor, request.build());
    if (!reply.hasCreated()) {
      throw new TaskFailure(
          outsideWindow(lineage(target).sourceName(), request.getAtMs(), reply.getOutsideWindow()));
    }
    return reply.getCreated();
  }

  private StorageCalls storage(TaskContext context) {
    return new StorageCalls(context.term(), channels);
  }

  private static Lineage lineage(TableRecord table) {
    return Objects.requireNonNull(table.details().lineage());
  }
}
