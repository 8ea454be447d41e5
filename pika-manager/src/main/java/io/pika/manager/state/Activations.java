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
 * compute node lost: ACTIVE -> WAKING on another node; otherwise -> SUSPENDED
 * </pre>
 *
 * A tenant's tables share a compute node. The transaction that ends the node's last assignment also removes the node. So a node without a
 * table has never had one, and a wake either joins the node before that or gets another. Table and epoch identify an assignment. Any
 * assignment may be ended at any time: the WAL fences the old writer.
 */
final class Activations {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);
  private static final int MAX_ERROR_CHARS = 500;
  /** Bounds the threads and buffers of a compute process. */
  private static final int MAX_ACTIVE_TABLES_PER_TENANT = 128;

  private Activations() {}

  static Decision wake(StateView state, TableRecord table, Request.WakeTable wake) {
    if (table.state() == TableState.CREATING) {
      return new Decision.Rejected(Refusal.conflict("table_not_ready",
          "table " + table.name() + " is being restored", "wait until its job is done"));
    }
    if (table.asServerless().phase() != Phase.SUSPENDED) {
      return NOTHING;
    }
    if (state.tablesSharingCompute(table.tenant()).size() >= MAX_ACTIVE_TABLES_PER_TENANT) {
      return new Decision.Rejected(Refusal.conflict("too_many_active_tables",
          "its tenant already has " + MAX_ACTIVE_TABLES_PER_TENANT + " active tables",
          "suspend one, or lower suspend-after"));
    }
    return wake.pool().nodeFor(state, table)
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
    TableRecord table = state.table(report.table());
    Activation reached = report.reached();
    Phase expected = switch (reached.phase()) {
      case WAKING, ACTIVE -> Phase.WAKING;
      case SUSPENDING -> Phase.ACTIVE;
      case SUSPENDED -> Phase.SUSPENDING;
    };
    if (table == null || table.epoch() != report.epoch() || table.asServerless().phase() != expected) {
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
  static Decision end(StateView state, Request.EndActivation end) {
    TableRecord table = state.table(end.table());
    if (table == null || table.epoch() != end.epoch() || table.computeNode() == SlotRange.NO_LEADER) {
      return NOTHING;
    }
    Phase phase = table.asServerless().phase();
    Optional<Integer> successor = end.pool().nodeFor(state, table);
    return new Decision.Accepted(phase == Phase.ACTIVE && successor.isPresent()
        ? leave(state, table, assign(state, table, successor.get()))
        : abort(state, table, phase == Phase.WAKING ? end.error() : ""), table.id());
  }

  static Decision removeCompute(StateView state, Request.RemoveCompute remove) {
    return state.node(remove.node()) == null || !state.tablesOfCompute(remove.node()).isEmpty()
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.NodeGone(remove.node())), remove.node());
  }

  /** Suspends a table without waiting for its compute node. */
  static List<Change> abort(StateView state, TableRecord table, String error) {
    return release(state, table, inPhase(table, Phase.SUSPENDED, error));
  }

  private static List<Change> release(StateView state, TableRecord table, Serverless suspended) {
    long version = state.nextVersion();
    TableRecord after = table.with(suspended, version)
        .withRanges(ranges(table.slots(), table.epoch(), SlotRange.NO_LEADER), version);
    return leave(state, table, new Change.TablePut(after));
  }

  /** Adds the removal of the compute node if the table was its last. */
  private static List<Change> leave(StateView state, TableRecord table, Change change) {
    return state.tablesOfCompute(table.computeNode()).size() > 1
        ? List.of(change)
        : List.of(change, new Change.NodeGone(table.computeNode()));
  }

  private static Change assign(StateView state, TableRecord table, int node) {
    long version = state.nextVersion();
    return new Change.TablePut(table.with(inPhase(table, Phase.WAKING, ""), version)
        .withRanges(ranges(table.slots(), table.epoch() + 1, node), version));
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
