package io.pika.manager.state.rules;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The state machine of a serverless table.
 *
 * <pre>
 * SUSPENDED -> WAKING -> ACTIVE -> SUSPENDING -> SUSPENDED
 * writer lost: ACTIVE -> WAKING on another node; otherwise -> SUSPENDED
 * </pre>
 *
 * A tenant's tables share a compute node. The transaction that ends a dedicated node's last assignment also removes the node. So such a node
 * without a table has never had one, and a wake either joins the node before that or gets another. Table and epoch identify a writer. Any
 * assignment may be ended at any time: the WAL fences the old writer.
 */
final class Activations {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);
  private static final int MAX_ERROR_CHARS = 500;
  /** Bounds the threads and buffers of a compute process. */
  private static final int MAX_ACTIVE_TABLES_PER_TENANT = 128;

  private Activations() {}

  static Decision wake(StateView state, TableRecord table, ServerlessRequest.WakeTable wake) {
    if (table.state() == TableState.CREATING && !Reshards.isFilling(state, table)) {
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
        .<Decision>map(
            node -> new Decision.Accepted(assign(state, table, table.ranges().getFirst(), node), table.id()))
        .orElseGet(() -> new Decision.Rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "pool_empty",
            "the compute pool is empty: " + wake.shortage(), "")));
  }

  static Decision suspend(StateView state, TableRecord table) {
    return switch (table.asServerless().phase()) {
      case ACTIVE -> new Decision.Accepted(beginSuspend(state, table), table.id());
      case WAKING -> new Decision.Accepted(abort(state, table, ""), table.id());
      case SUSPENDING, SUSPENDED -> NOTHING;
    };
  }

  private static List<Change> beginSuspend(StateView state, TableRecord table) {
    ComputeLayout writersOnly = ComputeLayout.EMPTY.withPending(SlotRange.leaders(table.ranges()))
        .withDeparting(table.layout().departing());
    return Layouts.changes(state, table, table.ranges(),
        inPhase(table, Phase.SUSPENDING, "").with(writersOnly));
  }

  static Decision advance(StateView state, PlacementRequest.AdvanceActivation report) {
    TableRecord table = state.table(report.table());
    return table == null
        ? NOTHING
        : new Decision.Accepted(
            writer(table, report.epoch())
                .map(range -> advance(state, table, range.leader(), report.reached())).orElse(List.of()),
            table.id());
  }

  private static List<Change> advance(StateView state, TableRecord table, int node, Activation reached) {
    Phase phase = table.asServerless().phase();
    return switch (reached.phase()) {
      case WAKING -> phase == Phase.WAKING
          ? Layouts.changes(state, table, table.ranges(), inPhase(table, phase, reached.error()))
          : List.of();
      case ACTIVE -> phase == Phase.SUSPENDING ? List.of() : serving(state, table, node);
      case SUSPENDING -> phase == Phase.ACTIVE ? beginSuspend(state, table) : List.of();
      case SUSPENDED -> phase == Phase.SUSPENDING ? released(state, table, node, reached) : List.of();
    };
  }

  private static List<Change> serving(StateView state, TableRecord table, int node) {
    List<Integer> pending = Layouts.except(table.layout().pending(), node);
    Serverless after = pending.isEmpty() ? inPhase(table, Phase.ACTIVE, "") : table.asServerless();
    return Layouts.changes(state, table, table.ranges(), after.with(table.layout().withPending(pending)));
  }

  /** Several writers add up their key counts. Their lists of idle waits are dropped, because each knows only its own slots. */
  private static List<Change> released(StateView state, TableRecord table, int node, Activation reported) {
    Serverless before = table.asServerless();
    Activation reached = reported.withNextExpiry(state.config().featureLevel() < FeatureLevel.SAFEGUARDS
        ? 0
        : LongStream.of(before.activation().nextExpiryMs(), reported.nextExpiryMs()).filter(ms -> ms > 0)
            .min().orElse(0));
    if (table.ranges().size() == 1) {
      // Idle waits only save wakes, so a table without room for them suspends without them.
      List<Change> withWaits = release(state, table, before.with(reached));
      boolean fits = reached.idleWaits().size() <= Activation.MAX_IDLE_WAITS_BYTES && MemoryAdmission
          .ofTable(state, table, new Decision.Accepted(withWaits, 0)) instanceof Decision.Accepted;
      return fits
          ? withWaits
          : release(state, table, before
              .with(Activation.of(Phase.SUSPENDED, reached.keys()).withNextExpiry(reached.nextExpiryMs())));
    }
    List<Integer> pending = table.layout().pending();
    if (!pending.contains(node)) {
      return List.of();
    }
    long keys = reached.keys() + (pending.size() == table.ranges().size() ? 0 : before.activation().keys());
    return pending.size() == 1
        ? release(state, table,
            before.with(Activation.of(Phase.SUSPENDED, keys).withNextExpiry(reached.nextExpiryMs())))
        : Layouts.changes(state, table, table.ranges(),
            before.with(Activation.of(Phase.SUSPENDING, keys).withNextExpiry(reached.nextExpiryMs()))
                .with(table.layout().withPending(Layouts.except(pending, node))));
  }

  static Decision end(StateView state, PlacementRequest.EndActivation end) {
    TableRecord table = state.table(end.table());
    return table == null
        ? NOTHING
        : new Decision.Accepted(
            writer(table, end.epoch()).map(range -> end(state, table, range, end)).orElse(List.of()),
            table.id());
  }

  /** A waking table does not fail over: if loading it crashes nodes, it would use up the pool with no client waiting. */
  private static List<Change> end(StateView state, TableRecord table, SlotRange lost,
      PlacementRequest.EndActivation end) {
    Phase phase = table.asServerless().phase();
    Optional<Integer> successor = end.pool().successor(state, table, lost);
    return phase == Phase.ACTIVE && successor.isPresent()
        ? assign(state, table, lost, successor.get())
        : abort(state, table, phase == Phase.WAKING ? end.error() : "");
  }

  private static Optional<SlotRange> writer(TableRecord table, long epoch) {
    return table.ranges().stream()
        .filter(range -> range.epoch() == epoch && range.leader() != SlotRange.NO_LEADER).findFirst();
  }

  static Decision removeCompute(StateView state, PlacementRequest.RemoveCompute remove) {
    return state.node(remove.node()) == null || !state.tablesOfCompute(remove.node()).isEmpty()
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.NodeGone(remove.node())), remove.node());
  }

  /** Suspends a table without waiting for its compute nodes. */
  static List<Change> abort(StateView state, TableRecord table, String error) {
    Serverless suspended = inPhase(table, Phase.SUSPENDED, error);
    // A table that failed to wake is left alone until a client asks for it.
    return release(state, table,
        error.isEmpty() ? suspended.with(withUnknownExpiry(state, suspended.activation())) : suspended);
  }

  /** For a table whose last writer has not said when its next key expires: that may be at any time. */
  static Activation withUnknownExpiry(StateView state, Activation suspended) {
    return suspended.withNextExpiry(
        state.config().featureLevel() < FeatureLevel.SAFEGUARDS ? 0 : Activation.UNKNOWN_EXPIRY);
  }

  private static List<Change> release(StateView state, TableRecord table, Serverless suspended) {
    Scaling scaling = suspended.scaling();
    return Layouts.changes(state, table, ranges(table.slots(), table.epoch(), SlotRange.NO_LEADER),
        suspended.with(ComputeLayout.EMPTY).with(scaling.resized(scaling.min(), "")));
  }

  /** With several writers the table stays active, unless the replaced one never served. A handover is abandoned, which frees its epochs. */
  private static List<Change> assign(StateView state, TableRecord table, SlotRange replaced, int node) {
    boolean staysActive = table.ranges().size() > 1 && !table.layout().pending().contains(replaced.leader());
    List<Integer> pending = new ArrayList<>(Layouts.except(table.layout().pending(), replaced.leader()));
    pending.add(node);
    List<SlotRange> ranges = table.ranges().stream()
        .map(range -> range.equals(replaced)
            ? Layouts.range(range.from(), range.to(), table.epoch() + 1, node)
            : range)
        .toList();
    return Layouts.changes(state, table, ranges, inPhase(table, staysActive ? Phase.ACTIVE : Phase.WAKING, "")
        .with(Layouts.without(table.layout(), node).withHandover(null).withPending(pending)));
  }

  private static Serverless inPhase(TableRecord table, Phase phase, String error) {
    Serverless before = table.asServerless();
    return before.with(new Activation(phase, error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)),
        before.activation().keys(), Bytes.EMPTY));
  }

  static List<SlotRange> ranges(int slots, long epoch, int node) {
    return List.of(Layouts.range(0, slots - 1, epoch, node));
  }
}
