package io.pika.manager.rest.view;

import io.pika.core.model.Acks;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RangeChange;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.control.Activities;
import io.pika.manager.control.Activity;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.plan.Observed;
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
import io.pika.manager.status.Tiering;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Records as the API shows them. Never a password hash, never a token. */
public final class Views {
  private Views() {}

  static ObjectNode table(Term term, TableRecord table) {
    ObjectNode json = Call.object();
    json.put("id", table.id()).put("name", table.name()).put("slots", table.slots())
        .put("state", word(table.state())).put("blocked", table.blocked())
        .put("crossSlot", word(table.crossSlot())).put("replicas", table.replication().replicas())
        .put("acks", acks(table.replication().acks()))
        .put("password", !table.passwordHash().isEmpty()).put("createdAt", time(table.createdAtMs()))
        .put("version", table.changedVersion()).put("etag", Call.etag(table.settingsVersion()));
    json.put("tenant", TenantNames.tenantOf(table.name())).put("database", table.database());
    table.limits().tableLimitsByName().forEach(json.putObject("limits")::put);
    json.put("log", table.isServerless() ? "wal" : word(table.replication().log()));
    addPartitioning(json, table);
    Map<Integer, Integer> led = new TreeMap<>();
    table.ranges().forEach(range -> led.merge(range.leader(), range.slots(), Integer::sum));
    led.remove(SlotRange.NO_LEADER);
    ArrayNode leaders = json.putArray("leaders");
    led.forEach((node, slots) -> leaders.addObject().put("node", node).put("slots", slots));
    Activity activity = term.reports().activities().table(table.id());
    put(json, activity);
    json.put("crossSlotPerSecond", Math.round(activity.crossSlotPerSecond() * 10) / 10.0)
        .put("crossSlotShare", Math.round(activity.crossSlotShare() * 1000) / 1000.0);
    if (table.isReplicated()) {
      Activities.Alone alone = term.reports().activities().alone(table.id());
      json.put("aloneRecords", alone.records()).put("aloneBytes", alone.bytes()).put("aloneMs", alone.ms());
    }
    Activities.Size size = term.reports().activities().size(table);
    if (size != null) {
      json.put("keys", size.keys()).put("bytes", size.bytes());
    }
    Serverless serverless = table.serverless();
    if (serverless != null) {
      if (size == null) {
        json.put("keys", serverless.activation().keys());
      }
      ObjectNode view = ServerlessViews.table(term, table, serverless);
      Tiering.ofTable(term, table.id()).ifPresent(tiering -> {
        json.put("bytes", tiering.getStoredBytes());
        view.set("tiering", ServerlessViews.tiering(tiering));
      });
      json.set("serverless", view);
    }
    Lineage lineage = table.details().lineage();
    if (lineage != null) {
      json.set("lineage", LineageViews.lineage(term.state(), lineage));
    }
    return json;
  }

  /** Adds the partitioning fields to a table's JSON. */
  private static void addPartitioning(ObjectNode json, TableRecord table) {
    KeyRanges ranges = table.keyRanges();
    BalancePolicy policy = table.details().balance();
    json.put("partition", ranges == null ? "hash" : "range");
    if (!policy.equals(BalancePolicy.OFF)) {
      json.putObject("balancing").put("moves", policy.moves())
          .put("splitMegabytes", policy.splitBytes() >> 20)
          .put("splitOps", policy.splitOps());
    }
    if (ranges != null) {
      json.put("keyRanges", ranges.ranges().size()).put("rangeChange", switch (ranges.change()) {
        case null -> "none";
        case RangeChange.Split _ -> table.coming() == 0 ? "split-copy" : "split-commit";
        case RangeChange.Merge merge -> "merge-" + word(merge.phase());
      });
    }
  }

  /** With its ranges, and the job that makes or removes it. */
  public static ObjectNode wholeTable(Term term, TableRecord table) {
    ObjectNode json = table(term, table);
    json.set("ranges", ranges(term, table));
    JobRecord job = term.state().lifeJob(table.id());
    if (job != null) {
      json.set("job", job(term, job));
    }
    return json;
  }

  public static void put(ObjectNode json, Activity activity) {
    json.put("operationsPerSecond", Math.round(activity.perSecond() * 10) / 10.0)
        .put("latencyP50Us", activity.p50Micros()).put("latencyP99Us", activity.p99Micros());
  }

  /** Which followers are in step is what the leader last said, if it has said anything yet. */
  public static ArrayNode ranges(Term term, TableRecord table) {
    ArrayNode ranges = Call.object().putArray("ranges");
    for (SlotRange range : table.ranges()) {
      ObjectNode json = ranges.addObject().put("from", range.from()).put("to", range.to())
          .put("epoch", range.epoch()).put("leader", range.leader());
      range.replicas().stream().filter(node -> node != SlotRange.NO_LEADER)
          .forEach(json.putArray("replicas")::add);
      if (range.isRaft()) {
        json.put("group", range.asRaft().group().id()).put("term", RaftEpoch.term(range.epoch()));
      }
      if (!range.learners().isEmpty()) {
        range.learners().forEach(json.putArray("learners")::add);
      }
      Observed leader = term.reports().of(range.leader());
      if (range.isReplicated() && leader.replicas().containsKey(table.id())) {
        range.replicas().stream()
            .filter(node -> node != range.leader() && leader.saysInStep(table.id(), range, node))
            .forEach(json.putArray("inStep")::add);
      }
    }
    return ranges;
  }

  public static ObjectNode node(Term term, NodeRecord node) {
    Observed observed = term.reports().of(node.id());
    NodeReports.Report report = term.reports().report(node.id());
    ObjectNode json = Call.object();
    json.put("id", node.id()).put("host", node.info().host()).put("clientPort", node.info().clientPort())
        .put("tlsPort", node.info().tlsPort())
        .put("peerPort", node.info().peerPort()).put("adminPort", node.info().adminPort())
        .put("zone", node.info().zone()).put("state", word(observed.health())).put("leaving", node.leaving())
        .put("draining", node.draining())
        .put("softwareVersion", node.softwareVersion()).put("storeId", node.storeId())
        .put("registeredAt", time(node.registeredAtMs())).put("slots", term.state().slotsLed(node.id()))
        .put("silentMs", observed.silentMs()).put("appliedVersion", observed.appliedVersion());
    NodeProfile profile = node.info().profile();
    json.put("name", profile.name()).put("servicePort", profile.servicePort())
        .put("raftPort", profile.raftPort())
        .put("featureLevel", term.upgrade().levelOf(node.id()));
    profile.roles().stream().map(NodeRole::word).forEach(json.putArray("roles")::add);
    TableRecord assigned = term.state().tableOfCompute(node.id());
    if (assigned != null) {
      json.put("table", assigned.name()).put("slots", assigned.slots());
    }
    if (report != null && report.heartbeat().getStartedAtMs() != 0) {
      HeartbeatRequest heartbeat = report.heartbeat();
      json.put("startedAt", time(heartbeat.getStartedAtMs())).put("keys", heartbeat.getKeys())
          .put("operations", heartbeat.getOperations()).put("connections", heartbeat.getConnections())
          .put("memoryUsedBytes", heartbeat.getMemoryUsedBytes())
          .put("diskUsedBytes", heartbeat.getDiskUsedBytes())
          .put("diskFreeBytes", heartbeat.getDiskFreeBytes())
          .put("trouble", heartbeat.getTrouble());
      put(json, term.reports().activities().node(node.id()));
    }
    return json;
  }

  public static ObjectNode job(Term term, JobRecord job) {
    ObjectNode json = Call.object();
    json.put("id", job.id()).put("kind", word(job.kind())).put("status", word(job.status()));
    if (job.kind().isAboutATable()) {
      json.put("table", job.name()).put("tableId", job.subject());
    } else if (job.kind().isAboutANode()) {
      json.put("node", job.name()).put("nodeId", job.subject());
    } else {
      json.put("tables", job.name());
    }
    json.put("by", job.origin().by()).put("createdAt", time(job.createdAtMs()));
    if (!job.isRunning()) {
      json.put("finishedAt", time(job.finishedAtMs()));
    }
    json.put("error", job.error());
    String waiting = job.isRunning() ? term.controller().waiting(job.id()) : null;
    json.put("waiting", waiting == null ? "" : waiting);
    ArrayNode steps = json.putArray("steps");
    for (JobStep step : job.kind().steps()) {
      ObjectNode one = steps.addObject().put("name", word(step)).put("text", step.text());
      JobRecord.StepTimes times = job.steps().stream().filter(known -> known.step() == step).findFirst()
          .orElse(null);
      one.put("status", times == null ? "pending" : times.finishedAtMs() == 0 ? "running" : "done");
      if (times != null) {
        one.put("startedAt", time(times.startedAtMs()));
      }
      if (times != null && times.finishedAtMs() != 0) {
        one.put("finishedAt", time(times.finishedAtMs()));
      }
    }
    long finished = job.steps().stream().filter(step -> step.finishedAtMs() != 0).count();
    json.put("progress", finished + "/" + job.kind().steps().size());
    if (job.kind().canBeHeld()) {
      moves(json, term, job);
    } else if (job.kind().runsTask()) {
      task(json, job);
    }
    return json;
  }

  private static void task(ObjectNode json, JobRecord job) {
    ArrayNode controls = json.putArray("controls");
    if (job.isRunning() && job.step() != JobStep.ANNOUNCE) {
      controls.add("cancel");
    }
    ObjectNode result = json.putObject("result");
    job.task().values().forEach((name, value) -> {
      if (name.startsWith(TaskState.RESULT)) {
        result.put(name.substring(TaskState.RESULT.length()), value);
      }
    });
    TaskState.Progress work = job.task().progress();
    if (!work.unit().isEmpty()) {
      json.putObject("work").put("done", work.done()).put("total", work.total()).put("unit", work.unit());
      putEta(json, job, work.done(), work.total() - work.done());
    }
  }

  /** How far the slots are, and how long it takes at the speed so far. */
  private static void moves(ObjectNode json, Term term, JobRecord job) {
    ArrayNode controls = json.putArray("controls");
    switch (job.status()) {
      case RUNNING -> controls.add("pause").add("cancel");
      case PAUSED -> controls.add("resume").add("cancel");
      case CANCELLING, DONE, FAILED, CANCELLED -> {
      }
    }
    if (!job.isRunning() && job.status() != JobStatus.DONE) {
      return; // what became of the slots stands in the error, and nobody knows what others did with them since
    }
    if (job.kind() == JobKind.DOUBLE_SLOTS) {
      TableRecord table = term.state().table(job.subject());
      progress(json, job, table == null || !job.isRunning() ? 0 : job.cursor() - table.slots(),
          job.cursor() / 2);
      return;
    }
    if (!job.kind().movesSlots()) {
      return;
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
    progress(json, job, left, total);
  }

  private static void progress(ObjectNode json, JobRecord job, int left, int total) {
    int done = total - left;
    json.putObject("slots").put("done", done).put("total", total);
    putEta(json, job, done, left);
  }

  private static void putEta(ObjectNode json, JobRecord job, long done, long left) {
    long sinceMs = System.currentTimeMillis() - job.steps().getLast().startedAtMs();
    if (job.status() == JobStatus.RUNNING && done > 0 && left > 0) {
      json.put("etaSeconds", Math.ceilDiv((long) ((double) sinceMs * left / done), 1000L));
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

  public static String time(long ms) {
    return Instant.ofEpochMilli(ms).toString();
  }
}
