package io.pika.manager.state.rules;

import io.pika.core.model.NodeRole;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Nodes that are restarted while clients work: one at a time, so that copies of everything are there. */
final class Restarts {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private Restarts() {}

  static Decision order(StateView state, JobRequest.RestartNode restart, long nowMs) {
    NodeRecord node = state.node(restart.node());
    if (node == null) {
      return new Decision.Rejected(
          Refusal.notFound("node_not_found", "there is no node " + restart.node(), ""));
    }
    if (node.has(NodeRole.COMPUTE)) {
      return new Decision.Rejected(RoleRules.managedByPool(node));
    }
    JobRecord other = running(state);
    if (other != null) {
      return new Decision.Rejected(Refusal.conflict("restart_running",
          "node " + other.subject() + " is being restarted (job " + other.id() + ")",
          "nodes restart one at a time: wait until that job is done, or cancel it"));
    }
    JobRecord job = Moving.job(state, JobKind.RESTART_NODE, node.id(),
        node.info().host() + ":" + node.info().clientPort(), restart.origin(), nowMs);
    return new Decision.Accepted(
        List.of(new Change.CountersPut(state.counters().jobTaken()), new Change.JobPut(job)), job.id());
  }

  private static @Nullable JobRecord running(StateView state) {
    return state.nodes().stream().map(node -> state.runningJob(node.id(), JobKind.RESTART_NODE))
        .filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** It leads again what it led. */
  static Decision back(JobRecord job, long nowMs) {
    if (job.step() != JobStep.RESTART) {
      return NOTHING;
    }
    List<Move> back = job.moves().stream().map(move -> new Move(move.table(), move.from(), move.to(),
        move.target(), move.source(), Move.Part.LEADERSHIP)).toList();
    return new Decision.Accepted(
        List.of(new Change.JobPut(job.next(JobStep.TAKE_BACK, job.version(), nowMs).withMoves(back))),
        job.id());
  }
}
