package io.pika.manager.control;

import io.pika.core.model.Handover;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.manager.plan.serverless.LayoutPlanner;
import io.pika.manager.plan.serverless.LayoutTimers;
import io.pika.manager.plan.serverless.LayoutTimers.Attempt;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.plan.serverless.UnsettledTables;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.LayoutStep;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link LayoutPlanner} and tracks how its attempts end. Public methods are thread-safe; the controller's loop calls the rest. */
public final class LayoutControl {
  private static final Logger LOG = LoggerFactory.getLogger(LayoutControl.class);
  private static final int MAX_ERROR_CHARS = 500;

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;
  private final UnsettledTables unsettled;
  private final LayoutTimers timers = new LayoutTimers();
  private final Map<Integer, String> errors = new ConcurrentHashMap<>();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong abandoned = new AtomicLong();
  private volatile LayoutPlanner.Outcome latest = LayoutPlanner.Outcome.NONE;

  LayoutControl(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
    this.unsettled = new UnsettledTables(state, statuses);
  }

  void beforeApplying(Change change) {
    unsettled.beforeApplying(change);
  }

  /** By table: why a reader or handover that it needs cannot start. */
  public SortedMap<Integer, String> waiting() {
    return latest.waiting();
  }

  /** Why the table's latest reader or handover failed; empty after a success. */
  public String error(int table) {
    return errors.getOrDefault(table, "");
  }

  public long completedHandovers() {
    return completed.get();
  }

  public long abandonedHandovers() {
    return abandoned.get();
  }

  /** By revision, empty for any: the idle nodes that readers and handovers wait for. */
  SortedMap<String, Integer> nodesWanted() {
    return latest.nodesWanted();
  }

  List<Request> plan(LayoutPlanner.Supply supply, long nowMs) {
    timers.advanceTo(nowMs);
    latest = new LayoutPlanner(state, statuses, timers, supply).plan(unsettled.find());
    return latest.steps();
  }

  /** Thread-safe. */
  void noteFailure(Request request) {
    if (request instanceof PlacementRequest.ChangeLayout(int table, LayoutStep.Unassign(int node, String error))
        && !error.isEmpty()) {
      String shortened = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
      errors.put(table, shortened);
      LOG.warn("taking table {} from compute node {}: {}", table, node, shortened);
    }
  }

  void changed(TableRecord before, TableRecord after) {
    int id = after.id();
    Handover handover = before.layout().handover();
    if (handover != null && after.layout().handover() == null) {
      ended(handover, after);
    }
    if (!before.layout().readyReaders().containsAll(after.layout().readyReaders())) {
      succeeded(id, Attempt.READER);
    } else if (before.layout().readers().stream()
        .anyMatch(reader -> !reader.ready() && !after.hasCompute(reader.node()))) {
      timers.failed(id, Attempt.READER);
    }
    if (after.asServerless().phase() == Phase.SUSPENDED) {
      Arrays.stream(Attempt.values()).forEach(attempt -> timers.reset(id, attempt));
      errors.remove(id);
    }
  }

  private void ended(Handover handover, TableRecord table) {
    boolean switched = table.ranges().containsAll(handover.targets());
    LOG.info("table {}: handover to nodes {} {} ({})", table.name(), SlotRange.leaders(handover.targets()),
        switched ? "completed" : "abandoned", handover.reason());
    if (switched) {
      completed.incrementAndGet();
      succeeded(table.id(), Attempt.HANDOVER);
    } else {
      abandoned.incrementAndGet();
      timers.failed(table.id(), Attempt.HANDOVER);
    }
  }

  private void succeeded(int table, Attempt attempt) {
    timers.reset(table, attempt);
    errors.remove(table);
  }
}
