package io.pika.manager.state.rules;

import io.pika.core.model.NodeRole;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Jobs that bring slots to other nodes: how they begin, are held, and end. */
final class Moving {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private Moving() {}

  static Decision order(StateView state, JobRequest.MoveSlots order, long nowMs) {
    Refusal impossible = refusal(state, order.moves());
    if (impossible != null) {
      return new Decision.Rejected(impossible);
    }
    JobRecord job = job(state, order.kind(), order.subject(), order.name(), order.origin(), nowMs)
        .withMoves(order.moves());
    return new Decision.Accepted(
        List.of(new Change.CountersPut(state.counters().jobTaken()), new Change.JobPut(job)), job.id());
  }

  static Decision drain(StateView state, JobRequest.DrainNode drain, long nowMs) {
    NodeRecord node = state.node(drain.node());
    if (node != null && node.draining()) {
      return new Decision.Rejected(Refusal.conflict("node_leaving",
          "node " + node.id() + " is already being drained",
          "see its job; a drained node stays empty until you undrain it"));
    }
    if (node != null && node.has(NodeRole.DATA)
        && !RoleRules.hasSpare(state, NodeRole.DATA, List.of(node.id()))) {
      return new Decision.Rejected(Refusal.conflict("too_few_nodes",
          "no other data node can take over the slots of node " + drain.node(),
          "start another data node first"));
    }
    return emptied(state, JobKind.DRAIN_NODE, drain.node(), 0, drain.moves(), drain.origin(), nowMs);
  }

  /** Also of a node that was drained before. */
  static Decision replace(StateView state, JobRequest.ReplaceNode replace, long nowMs) {
    NodeRecord node = state.node(replace.node());
    NodeRecord successor = state.node(replace.successor());
    if (replace.successor() == replace.node() || successor == null || !successor.stays()) {
      return new Decision.Rejected(Refusal.conflict("no_successor",
          "node " + replace.successor() + " cannot replace node " + replace.node(),
          "choose another node of the cluster that is not being drained or removed"));
    }
    if (node != null && !successor.info().profile().roles().containsAll(node.info().profile().roles())) {
      return new Decision.Rejected(Refusal.conflict("no_successor",
          "node " + successor.id() + " does not have all roles of node " + node.id(),
          "start it with the same roles, or drain node " + node.id() + " instead"));
    }
    return emptied(state, JobKind.REPLACE_NODE, replace.node(), replace.successor(), replace.moves(),
        replace.origin(), nowMs);
  }

  private static Decision emptied(StateView state, JobKind kind, int id, int successor, List<Move> moves,
      JobRecord.Origin origin, long nowMs) {
    NodeRecord node = state.node(id);
    if (node == null) {
      return new Decision.Rejected(Refusal.notFound("node_not_found", "there is no node " + id, ""));
    }
    JobRecord running = drainOf(state, id);
    if (node.leaving() || running != null) {
      return new Decision.Rejected(Refusal.conflict("node_leaving", "node " + id + " is already being "
          + (node.leaving() ? "removed" : "drained"), "see its job"));
    }
    Refusal needed = RoleRules.ofDrain(state, node);
    Refusal impossible = needed != null ? needed : refusal(state, moves);
    if (impossible != null) {
      return new Decision.Rejected(impossible);
    }
    JobRecord job = job(state, kind, id, node.info().host() + ":" + node.info().clientPort(), origin, nowMs)
        .withMoves(moves).withSuccessor(successor);
    return new Decision.Accepted(List.of(new Change.NodePut(node.withDraining(true)),
        new Change.CountersPut(state.counters().jobTaken()), new Change.JobPut(job)), job.id());
  }

  /** The job that brings away what a node has; null: there is none. */
  private static @Nullable JobRecord drainOf(StateView state, int node) {
    JobRecord drain = state.runningJob(node, JobKind.DRAIN_NODE);
    return drain != null ? drain : state.runningJob(node, JobKind.REPLACE_NODE);
  }

  static JobRecord job(StateView state, JobKind kind, int subject, String name,
      JobRecord.Origin origin, long nowMs) {
    return JobRecord.begun(state.counters().nextJob(), kind, subject, name, state.nextVersion(), origin,
        nowMs);
  }

  private static @Nullable Refusal refusal(StateView state, List<Move> moves) {
    if (moves.size() > JobRecord.MOST_MOVES) {
      return Refusal.invalid("too_many_moves", moves.size() + " moves are too many for one job",
          "the limit is " + JobRecord.MOST_MOVES + "; move a few tables at a time");
    }
    for (Move move : moves) {
      TableRecord table = state.table(move.table());
      if (table == null || table.state() != TableState.READY) {
        return Refusal.conflict("table_not_ready", "table " + (table == null ? move.table() : table.name())
            + " is not ready", "wait until it is ready");
      }
      if (table.isServerless()) {
        return ServerlessTables.classicOnly(table);
      }
      NodeRecord target = state.node(move.target());
      if (target != null && !target.has(NodeRole.DATA)) {
        return Refusal.conflict("not_a_data_node", "node " + target.id() + " does not have the data role",
            "choose another one");
      }
      if (!JobSteps.stays(state, move.target())) {
        return Refusal.conflict("node_leaving", "node " + move.target() + " cannot receive slots",
            "it is unknown, or being drained or removed; choose another one");
      }
    }
    return null;
  }

  static Decision undrain(StateView state, Request.UndrainNode undrain) {
    NodeRecord node = state.node(undrain.node());
    if (node == null) {
      return new Decision.Rejected(
          Refusal.notFound("node_not_found", "there is no node " + undrain.node(), ""));
    }
    List<Change> changes = new ArrayList<>();
    if (node.draining()) {
      changes.add(new Change.NodePut(node.withDraining(false)));
    }
    JobRecord job = drainOf(state, node.id());
    if (job != null) {
      changes.add(new Change.JobPut(job.withStatus(JobStatus.CANCELLING)));
    }
    return new Decision.Accepted(changes, node.id());
  }

  /** Saying it twice is saying it once; what is being cancelled does not go on any more. */
  static Decision hold(StateView state, Request.HoldJob hold, long nowMs) {
    JobRecord job = state.job(hold.job());
    if (job == null || !job.isRunning()) {
      return notRunning(state, hold.job());
    }
    if (job.kind().runsTask()) {
      return TaskJobs.hold(state, job, hold.hold(), nowMs);
    }
    if (!job.kind().canBeHeld()) {
      return new Decision.Rejected(Refusal.conflict("job_cannot_be_held",
          "job " + job.id() + " cannot be paused or cancelled",
          "this works for jobs that move slots, double slots or restart a node"));
    }
    JobStatus wanted = switch (hold.hold()) {
      case PAUSE -> JobStatus.PAUSED;
      case RESUME -> JobStatus.RUNNING;
      case CANCEL -> JobStatus.CANCELLING;
    };
    if (job.status() == wanted) {
      return new Decision.Accepted(List.of(), job.id());
    }
    if (job.status() == JobStatus.CANCELLING) {
      return new Decision.Rejected(Refusal.conflict("job_cancelling",
          "job " + job.id() + " is being cancelled", "wait for it to finish, then start a new job"));
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.JobPut(job.withStatus(wanted)));
    NodeRecord node = job.kind().emptiesANode() ? state.node(job.subject()) : null;
    if (node != null && wanted == JobStatus.CANCELLING) {
      changes.add(new Change.NodePut(node.withDraining(false)));
    }
    return new Decision.Accepted(changes, job.id());
  }

  static Decision more(JobRecord job, Step.MoreMoves more) {
    return !job.step().moves() || job.status() != JobStatus.RUNNING
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.JobPut(job.withMoves(more.moves()))), job.id());
  }

  /**
   * Why a move or a rebalance with nothing left to do has not done what was asked; empty if it has. A source also loses its slots by a
   * failover, a removal or a drop.
   */
  static String shortfall(StateView state, JobRecord job) {
    if (job.status() == JobStatus.CANCELLING
        || (job.kind() != JobKind.MOVE_SLOTS && job.kind() != JobKind.REBALANCE)) {
      return "";
    }
    for (Move move : job.moves()) {
      TableRecord table = state.table(move.table());
      if (table == null || table.state() != TableState.READY) {
        if (job.kind() == JobKind.MOVE_SLOTS) {
          return "the table was dropped";
        }
      } else if (!move.hasArrived(table)) {
        return "slots " + move.from() + "-" + move.to() + " of " + table.name() + " left node "
            + move.source()
            + ", but not all went to node " + move.target() + "; repeat the command";
      }
    }
    return job.kind() == JobKind.REBALANCE && job.moves().size() >= JobRecord.MOST_MOVES
        ? "it stopped at the limit of " + JobRecord.MOST_MOVES + " moves for one job; rebalance again"
        : "";
  }

  static JobRecord ended(JobRecord job, String leftOver, long nowMs) {
    JobStatus how = job.status() == JobStatus.CANCELLING
        ? JobStatus.CANCELLED
        : leftOver.isEmpty() ? JobStatus.DONE : JobStatus.FAILED;
    return job.over(how, leftOver, nowMs);
  }

  static Decision prioritize(StateView state, Request.PrioritizeJob request) {
    JobRecord job = state.job(request.job());
    if (job == null || !job.isRunning()) {
      return notRunning(state, request.job());
    }
    return job.kind().backgroundWork().isEmpty()
        ? new Decision.Rejected(
            Refusal.conflict("job_has_no_priority", "job " + job.id() + " does not yield to clients",
                "this works for jobs that copy slots, and for backups and restores"))
        : new Decision.Accepted(List.of(new Change.JobPut(job.withPriority(request.priority()))), job.id());
  }

  private static Decision notRunning(StateView state, long job) {
    return new Decision.Rejected(state.job(job) == null
        ? Refusal.notFound("job_not_found", "there is no job " + job, "")
        : Refusal.conflict("job_over", "job " + job + " has already finished", ""));
  }
}
