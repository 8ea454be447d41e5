package io.pika.manager.plan.serverless;

import io.pika.core.model.ComputeLayout.Eviction;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Finds why a table has to leave a compute node. */
final class Evacuations {
  /** Leaves a minute to suspend the tables that could not move, so that a drain ends within ten. */
  private static final long DRAIN_TIMEOUT_MS = Duration.ofMinutes(9).toMillis();

  /** Most urgent first. */
  enum Cause {
    SHUTDOWN, DRAIN, REQUEST, CLASS, REVISION
  }

  record Evacuation(Cause cause, Eviction eviction) {}

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;

  Evacuations(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
  }

  Optional<Evacuation> mostUrgent(TableRecord table, Stream<Integer> nodes) {
    return nodes.map(state::node).filter(Objects::nonNull).flatMap(node -> of(table, node).stream())
        .min(Comparator.comparing(Evacuation::cause));
  }

  /** Whether the node is in the last part of its shutdown-timeout. */
  boolean exitsSoon(int node) {
    var heartbeat = statuses.apply(node).heartbeat();
    return heartbeat.getStopping() && !heartbeat.getCanAwaitSuccessor();
  }

  /** Reasons name no nodes, because tenants may see them. */
  private Optional<Evacuation> of(TableRecord table, NodeRecord node) {
    int id = node.id();
    if (statuses.apply(id).heartbeat().getStopping()) {
      return Optional.of(new Evacuation(Cause.SHUTDOWN, new Eviction(id, 0, "its node is shutting down")));
    }
    return drain(node).map(
        job -> new Evacuation(Cause.DRAIN, new Eviction(id, job.successor(), "its node is being drained")))
        .or(() -> node.isShared() && node.draining()
            ? Optional.of(new Evacuation(Cause.DRAIN, new Eviction(id, 0, "its node is no longer needed")))
            : Optional.empty())
        .or(() -> table.layout().eviction(id).map(eviction -> new Evacuation(Cause.REQUEST, eviction)))
        .or(() -> node.isShared() == ComputeClasses.wantsShared(state, table)
            ? Optional.empty()
            : Optional.of(new Evacuation(Cause.CLASS, new Eviction(id, 0, classChange(table, node)))))
        .or(() -> Revisions.fits(state, table, node)
            ? Optional.empty()
            : Optional.of(new Evacuation(Cause.REVISION,
                new Eviction(id, 0, "rollout of revision " + Revisions.wanted(state, table)))));
  }

  private String classChange(TableRecord table, NodeRecord node) {
    if (!node.isShared()) {
      return "it moves to shared compute";
    }
    return ComputeClasses.mayShare(state, table)
        ? "it is busy, and moves to dedicated compute"
        : "it moves to dedicated compute";
  }

  /** Whether the node gives up its tables without waiting for successors. The job's start is durable, so a new manager keeps the deadline. */
  boolean isForced(NodeRecord node, long wallClockMs) {
    return node.leaving()
        || drain(node).filter(job -> wallClockMs - job.createdAtMs() >= DRAIN_TIMEOUT_MS).isPresent();
  }

  private Optional<JobRecord> drain(NodeRecord node) {
    return !node.draining()
        ? Optional.empty()
        : state.runningJobs().stream()
            .filter(job -> job.kind().emptiesANode() && job.subject() == node.id()
                && job.status() == JobStatus.RUNNING)
            .findFirst();
  }
}
