package io.pika.manager.rest.view;

import io.pika.core.model.Acks;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.HeldWork;
import io.pika.manager.control.Activities;
import io.pika.manager.control.Activity;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.status.JobAdmission;
import io.pika.manager.plan.Observed;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.JobBody;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.TableBody;
import io.pika.manager.rest.http.Call;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Records as the API shows them. Never a password hash, never a token. */
public final class Views {
  private Views() {}

  static TableBody table(Term term, TableRecord table, TableBody.@Nullable Details details) {
    Activities activities = term.reports().activities();
    Activity activity = activities.table(table.id());
    Activities.Alone alone = table.isReplicated() ? activities.alone(table.id()) : null;
    Activities.Size size = activities.size(table);
    Long keys = size == null ? null : size.keys();
    Long bytes = size == null ? null : size.bytes();
    TableBody.Serverless serverless = table.isServerless() ? ServerlessViews.table(term, table) : null;
    if (serverless != null && keys == null) {
      keys = table.asServerless().activation().keys();
    }
    if (serverless != null && serverless.tiering() != null) {
      bytes = serverless.tiering().coldBytes();
    }
    KeyRanges ranges = table.keyRanges();
    Lineage lineage = table.details().lineage();
    return new TableBody(table.id(), table.name(), table.slots(), word(table.state()), table.blocked(),
        word(table.crossSlot()), table.replication().replicas(), acks(table.replication().acks()),
        !table.passwordHash().isEmpty(), time(table.createdAtMs()), table.changedVersion(),
        Call.etag(table.settingsVersion()), TenantNames.tenantOf(table.name()), table.database(),
        table.limits().tableLimitsByName(), table.isServerless() ? "wal" : word(table.replication().log()),
        ranges == null ? "hash" : "range", balancing(table.details().balance()),
        ranges == null ? null : ranges.ranges().size(), ranges == null ? null : rangeChange(table, ranges),
        leaders(table), traffic(activity), Math.round(activity.crossSlotPerSecond() * 10) / 10.0,
        Math.round(activity.crossSlotShare() * 1000) / 1000.0,
        alone == null ? null : new TableBody.Alone(alone.records(), alone.bytes(), alone.ms()), keys, bytes,
        serverless, lineage == null ? null : LineageViews.lineage(term.state(), lineage),
        term.state().evictionPolicy(table).word(), details);
  }

  private static List<TableBody.Leader> leaders(TableRecord table) {
    Map<Integer, Integer> led = new TreeMap<>();
    table.ranges().forEach(range -> led.merge(range.leader(), range.slots(), Integer::sum));
    led.remove(SlotRange.NO_LEADER);
    return led.entrySet().stream().map(each -> new TableBody.Leader(each.getKey(), each.getValue())).toList();
  }

  private static TableBody.@Nullable Balancing balancing(BalancePolicy policy) {
    return policy.equals(BalancePolicy.OFF)
        ? null
        : new TableBody.Balancing(policy.moves(), policy.splitBytes() >> 20, policy.splitOps());
  }

  private static String rangeChange(TableRecord table, KeyRanges ranges) {
    return switch (ranges.change()) {
      case null -> "none";
      case RangeChange.Split _ -> table.coming() == 0 ? "split-copy" : "split-commit";
      case RangeChange.Merge merge -> "merge-" + word(merge.phase());
    };
  }

  /** With its ranges, and the job that makes or removes it. */
  public static TableBody wholeTable(Term term, TableRecord table) {
    JobRecord job = term.state().lifeJob(table.id());
    return table(term, table, new TableBody.Details(
        table.ranges().stream().map(range -> range(term, table, range)).toList(),
        job == null ? null : job(term, job)));
  }

  public static ClusterBody.Traffic traffic(Activity activity) {
    return new ClusterBody.Traffic(Math.round(activity.perSecond() * 10) / 10.0, activity.p50Micros(),
        activity.p99Micros());
  }

  /** Which followers are in step is what the leader last said, if it has said anything yet. */
  public static TableBody.Range range(Term term, TableRecord table, SlotRange range) {
    Observed leader = term.reports().of(range.leader());
    List<Integer> inStep = range.replicas().stream()
        .filter(node -> node != range.leader() && leader.saysInStep(table.id(), range, node)).toList();
    return new TableBody.Range(range.from(), range.to(), range.epoch(), range.leader(),
        range.replicas().stream().filter(node -> node != SlotRange.NO_LEADER).toList(),
        range.isRaft() ? range.asRaft().group().id() : null,
        range.isRaft() ? RaftEpoch.term(range.epoch()) : null,
        range.learners().isEmpty() ? null : range.learners(),
        range.isReplicated() && leader.replicas().containsKey(table.id()) ? inStep : null);
  }

  public static NodeBody node(Term term, NodeRecord node) {
    Observed observed = term.reports().of(node.id());
    NodeInfo info = node.info();
    NodeProfile profile = info.profile();
    TableRecord assigned = node.isShared() ? null : term.state().tableOfCompute(node.id());
    return new NodeBody(node.id(), info.host(), info.clientPort(), info.tlsPort(), info.peerPort(),
        info.adminPort(), info.zone(), word(observed.health()), node.leaving(), node.draining(),
        node.softwareVersion(), node.storeId(), time(node.registeredAtMs()),
        assigned == null ? term.state().slotsLed(node.id()) : assigned.slots(), observed.silentMs(),
        observed.appliedVersion(), profile.name(), profile.servicePort(), profile.raftPort(),
        term.upgrade().levelOf(node.id()), profile.roles().stream().map(NodeRole::word).toList(),
        assigned == null ? null : assigned.name(), report(term, node.id()));
  }

  private static NodeBody.@Nullable Report report(Term term, int node) {
    NodeReports.Report report = term.reports().report(node);
    if (report == null || report.heartbeat().getStartedAtMs() == 0) {
      return null;
    }
    HeartbeatRequest last = report.heartbeat();
    return new NodeBody.Report(time(last.getStartedAtMs()), last.getKeys(), last.getOperations(),
        last.getConnections(), last.getMemoryUsedBytes(), last.getDiskUsedBytes(), last.getDiskFreeBytes(),
        last.getTrouble(), traffic(term.reports().activities().node(node)));
  }

  public static JobBody job(Term term, JobRecord job) {
    JobKind kind = job.kind();
    boolean table = kind.isAboutATable();
    boolean node = kind.isAboutANode();
    boolean yields = job.isRunning() && !kind.backgroundWork().isEmpty();
    boolean task = !kind.canBeHeld() && kind.runsTask();
    String waiting = job.isRunning() ? term.controller().waiting(job.id()) : null;
    long finished = job.steps().stream().filter(step -> step.finishedAtMs() != 0).count();
    JobBody.Work work = task ? work(job.task().progress()) : null;
    JobBody.Work slots = kind.canBeHeld() ? slots(term, job) : null;
    return new JobBody(job.id(), word(kind), word(job.status()), table ? job.name() : null,
        table ? job.subject() : null, node ? job.name() : null, node ? job.subject() : null,
        table || node ? null : job.name(), job.origin().by(), time(job.createdAtMs()),
        job.isRunning() ? null : time(job.finishedAtMs()), job.error(), waiting == null ? "" : waiting,
        kind.steps().stream().map(step -> step(job, step)).toList(), finished + "/" + kind.steps().size(),
        task || kind.canBeHeld() ? controls(job) : null, task || !result(job).isEmpty() ? result(job) : null,
        work, slots,
        etaSeconds(job, task ? work : slots), yields ? word(job.priority()) : null,
        yields ? JobAdmission.heldBack(term, job).stream().map(Views::heldBack).toList() : null);
  }

  private static JobBody.HeldBack heldBack(JobAdmission.Held held) {
    HeldWork work = held.work();
    return new JobBody.HeldBack(held.node(), work.getKind(),
        work.getBytesPerSecond() > 0 ? "rate-limit" : "clients",
        work.getDurationMs() / 1000, work.getCpuPercent(), work.getLoopDelayMicros(),
        work.getBytesPerSecond());
  }

  private static JobBody.Step step(JobRecord job, JobStep step) {
    return job.steps().stream().filter(known -> known.step() == step).findFirst()
        .map(run -> new JobBody.Step(word(step), step.text(), run.finishedAtMs() == 0 ? "running" : "done",
            time(run.startedAtMs()), timeUnlessZero(run.finishedAtMs())))
        .orElseGet(() -> new JobBody.Step(word(step), step.text(), "pending", null, null));
  }

  private static List<String> controls(JobRecord job) {
    if (!job.kind().canBeHeld()) {
      return job.isRunning() && job.step() != JobStep.ANNOUNCE ? List.of("cancel") : List.of();
    }
    return switch (job.status()) {
      case RUNNING -> List.of("pause", "cancel");
      case PAUSED -> List.of("resume", "cancel");
      case CANCELLING, DONE, FAILED, CANCELLED -> List.of();
    };
  }

  private static Map<String, String> result(JobRecord job) {
    Map<String, String> result = new TreeMap<>();
    job.task().values().forEach((name, value) -> {
      if (name.startsWith(TaskState.RESULT)) {
        result.put(name.substring(TaskState.RESULT.length()), value);
      }
    });
    return result;
  }

  private static JobBody.@Nullable Work work(TaskState.Progress work) {
    return work.unit().isEmpty() ? null : new JobBody.Work(work.done(), work.total(), work.unit());
  }

  private static JobBody.@Nullable Work slots(Term term, JobRecord job) {
    if (!job.isRunning() && job.status() != JobStatus.DONE) {
      return null; // what became of the slots stands in the error, and nobody knows what others did with them since
    }
    if (job.kind() == JobKind.DOUBLE_SLOTS) {
      TableRecord table = term.state().table(job.subject());
      long left = table == null || !job.isRunning() ? 0 : job.cursor() - table.slots();
      return new JobBody.Work(job.cursor() / 2 - left, job.cursor() / 2, null);
    }
    if (!job.kind().movesSlots()) {
      return null;
    }
    int total = job.moves().stream().mapToInt(Move::slots).sum();
    int left = 0;
    for (Move move : job.moves()) {
      TableRecord table = term.state().table(move.table());
      left += table == null || !job.isRunning()
          ? 0
          : move.pieces(table).stream().filter(piece -> !move.isDone(table, piece)).mapToInt(SlotRange::slots)
              .sum();
    }
    return new JobBody.Work(total - left, total, null);
  }

  /** At the speed so far. */
  private static @Nullable Long etaSeconds(JobRecord job, JobBody.@Nullable Work work) {
    if (work == null || job.status() != JobStatus.RUNNING || work.done() <= 0
        || work.done() >= work.total()) {
      return null;
    }
    long sinceMs = System.currentTimeMillis() - job.steps().getLast().startedAtMs();
    return Math.ceilDiv((long) ((double) sinceMs * (work.total() - work.done()) / work.done()), 1000L);
  }

  /** Adds to a dry run's answer how each data node's count of led slots and of replicas would change. */
  public static void putNodeChanges(Term term, ObjectNode json, Map<Integer, Integer> led,
      Map<Integer, Integer> held) {
    ArrayNode nodes = json.putArray("nodes");
    for (NodeRecord node : term.state().nodes()) {
      if (!node.info().has(NodeRole.DATA)) {
        continue;
      }
      long before = term.state().slotsLed(node.id());
      nodes.addObject().put("node", node.id()).put("slotsBefore", before)
          .put("slotsAfter", before + led.getOrDefault(node.id(), 0))
          .put("replicasChange", held.getOrDefault(node.id(), 0));
    }
  }

  public static ObjectNode token(TokenRecord token, long nowMs) {
    ObjectNode json = Call.object();
    json.put("id", token.id()).put("name", token.name()).put("role", word(token.role()))
        .put("createdAt", time(token.createdAtMs())).put("expired", token.isExpired(nowMs));
    if (token.expiresAtMs() != 0) {
      json.put("expiresAt", time(token.expiresAtMs()));
    }
    return withTenant(json, token.name());
  }

  /** Names the tenant that a token or account is confined to, if any. */
  public static ObjectNode withTenant(ObjectNode json, String qualifiedName) {
    return TenantNames.isQualified(qualifiedName)
        ? json.put("tenant", TenantNames.tenantOf(qualifiedName))
        : json;
  }

  /** As the command line and the API take it. */
  public static String acks(Acks acks) {
    return acks.majority() ? "majority" : Integer.toString(acks.followers());
  }

  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static @Nullable String timeUnlessZero(long ms) {
    return ms == 0 ? null : time(ms);
  }

  public static String time(long ms) {
    return Instant.ofEpochMilli(ms).toString();
  }
}
