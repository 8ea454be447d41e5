package io.pika.manager.state;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of a serverless table.
 *
 * <pre>
 * SUSPENDED -> WAKING -> ACTIVE -> SUSPENDING -> SUSPENDED
 * compute node lost: ACTIVE -> WAKING on a spare node; otherwise -> SUSPENDED
 * </pre>
 *
 * The transaction that ends an assignment also removes the compute node. So a node without a table has never had one, and a node id
 * identifies one activation. Any assignment may be ended at any time: the WAL fences the old node.
 */
final class Activations {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);
  private static final int MAX_ERROR_CHARS = 500;

  private Activations() {}

  static Decision wake(StateView state, TableRecord table, Request.WakeTable wake) {
    if (table.state() == TableState.CREATING) {
      return new Decision.Rejected(Refusal.conflict("table_not_ready",
          "table " + table.name() + " is being restored", "wait until its job is done"));
    }
    if (table.asServerless().phase() != Phase.SUSPENDED) {
      return NOTHING;
    }
    return spare(state, wake.pool())
        .<Decision>map(node -> new Decision.Accepted(List.of(assign(state, table, node)), table.id()))
        .orElseGet(() -> new Decision.Rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "pool_empty",
            "the compute pool is empty: " + wake.shortage(), "")));
  }

  static Decision suspend(StateView state, TableRecord table) {
    return switch (table.asServerless().phase()) {
      case ACTIVE -> ServerlessTables.put(state, table, inPhase(table, Phase.SUSPENDING, ""));
      case WAKING -> new Decision.Accepted(abort(state, table, ""), table.id());
      case SUSPENDING, SUSPENDED -> NOTHING;
    };
  }

  static Decision advance(StateView state, Request.AdvanceActivation report) {
    TableRecord table = state.tableOfCompute(report.node());
    Activation reached = report.reached();
    Phase expected = switch (reached.phase()) {
      case WAKING, ACTIVE -> Phase.WAKING;
      case SUSPENDING -> Phase.ACTIVE;
      case SUSPENDED -> Phase.SUSPENDING;
    };
    if (table == null || table.asServerless().phase() != expected) {
      return NOTHING;
    }
    if (reached.phase() != Phase.SUSPENDED) {
      return ServerlessTables.put(state, table, inPhase(table, reached.phase(), reached.error()));
    }
    Activation kept = reached.idleWaits().size() <= Activation.MAX_IDLE_WAITS_BYTES
        ? reached
        : Activation.of(Phase.SUSPENDED, reached.keys());
    return new Decision.Accepted(release(state, table, table.asServerless().with(kept)), table.id());
  }

  /** A waking table does not fail over: if loading it crashes nodes, it would use up the pool with no client waiting. */
  static Decision removeCompute(StateView state, Request.RemoveCompute remove) {
    if (state.node(remove.node()) == null) {
      return NOTHING;
    }
    Change gone = new Change.NodeGone(remove.node());
    TableRecord table = state.tableOfCompute(remove.node());
    if (table == null) {
      return new Decision.Accepted(List.of(gone), remove.node());
    }
    Phase phase = table.asServerless().phase();
    Optional<Integer> spare = spare(state, remove.pool());
    return new Decision.Accepted(phase == Phase.ACTIVE && spare.isPresent()
        ? List.of(assign(state, table, spare.get()), gone)
        : abort(state, table, phase == Phase.WAKING ? remove.error() : ""), remove.node());
  }

  /** Suspends a table without waiting for its compute node. */
  static List<Change> abort(StateView state, TableRecord table, String error) {
    return release(state, table, inPhase(table, Phase.SUSPENDED, error));
  }

  private static List<Change> release(StateView state, TableRecord table, Serverless suspended) {
    long version = state.nextVersion();
    TableRecord after = table.with(suspended, version)
        .withRanges(ranges(table.slots(), table.epoch(), SlotRange.NO_LEADER), version);
    return List.of(new Change.TablePut(after), new Change.NodeGone(table.computeNode()));
  }

  private static Change assign(StateView state, TableRecord table, int node) {
    long version = state.nextVersion();
    return new Change.TablePut(table.with(inPhase(table, Phase.WAKING, ""), version)
        .withRanges(ranges(table.slots(), table.epoch() + 1, node), version));
  }

  private static Optional<Integer> spare(StateView state, List<Integer> pool) {
    return pool.stream().filter(id -> {
      NodeRecord node = state.node(id);
      return node != null && node.stays() && state.tableOfCompute(id) == null;
    }).findFirst();
  }

  private static Serverless inPhase(TableRecord table, Phase phase, String error) {
    Serverless before = table.asServerless();
    return before.with(new Activation(phase, error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)),
        before.activation().keys(), Bytes.EMPTY));
  }

  static List<SlotRange> ranges(int slots, long epoch, int node) {
    return List.of(new SlotRange(0, slots - 1, epoch, node, List.of(node)));
  }
}
