package io.pika.manager.plan.scaling;

import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.ComputePolicy.Promotion;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Promotes busy {@code auto} tenants to dedicated nodes, and demotes quiet ones. Against flapping, the quiet threshold is a quarter of the
 * busy one, and each promotion that soon follows a demotion doubles the quiet time. For one term and one thread.
 */
public final class Promotions {
  private static final int QUIET_DIVISOR = 4;
  private static final int MAX_DOUBLINGS = 3;
  /** Multiples of demote-after: how long a demotion is remembered, and how long a suspect of a crash stays isolated. */
  private static final int MEMORY_PERIODS = 6;

  private final StateView state;
  private final SharingOptions options;
  private final ToDoubleFunction<TableRecord> demandUnits;
  /** By {@link TableRecord#computeOwner}. Only tenants that are or were recently busy have an entry. */
  private final Map<Integer, History> histories = new HashMap<>();
  private long lastRoundMs = -1;

  private static final class History {
    /** Grows while the tenant is busy and shrinks while it is not, so that a short dip does not start the wait again. */
    long busyMs;
    long quietMs;
    int doublings;
    long forgetAtMs;
  }

  public Promotions(StateView state, SharingOptions options, ToDoubleFunction<TableRecord> demandUnits) {
    this.state = state;
    this.options = options;
    this.demandUnits = demandUnits;
  }

  /** Call it about once a second, with a monotonic time and the wall clock's. */
  public List<Request> next(long nowMs, long wallClockMs) {
    long elapsedMs = lastRoundMs < 0 ? 0 : Math.min(nowMs - lastRoundMs, 2_000);
    lastRoundMs = nowMs;
    SortedMap<Integer, TableRecord> owners = new TreeMap<>();
    Map<Integer, Double> units = new HashMap<>();
    for (TableRecord table : state.serverless().assigned()) {
      ComputePolicy policy = ComputeClasses.policy(state, table);
      double demand = policy.setting() == ComputeClass.DEDICATED || ComputeClasses.scales(table)
          ? 0
          : demandUnits.applyAsDouble(table);
      if (demand > 0 || policy.promotion() != Promotion.NONE || histories.containsKey(table.computeOwner())) {
        owners.putIfAbsent(table.computeOwner(), table);
        units.merge(table.computeOwner(), demand, Double::sum);
      }
    }
    histories.values().removeIf(history -> nowMs >= history.forgetAtMs);
    List<Request> steps = new ArrayList<>();
    owners.forEach((owner, table) -> {
      ComputePolicy policy = ComputeClasses.policy(state, table);
      double used = units.getOrDefault(owner, 0.0);
      if (policy.promotion() != Promotion.NONE) {
        if (hasCalmedDown(history(owner, nowMs), policy, used, elapsedMs, wallClockMs)) {
          steps.add(new ComputeRequest.Promote(table.id(), Promotion.NONE));
        }
      } else if (policy.setting() == ComputeClass.AUTO && isBusyForLong(owner, used, elapsedMs, nowMs)) {
        steps.add(new ComputeRequest.Promote(table.id(), Promotion.LOAD));
      }
    });
    return steps;
  }

  private History history(int owner, long nowMs) {
    History history = histories.computeIfAbsent(owner, _ -> new History());
    history.forgetAtMs = nowMs + MEMORY_PERIODS * options.demoteAfter().toMillis();
    return history;
  }

  private boolean isBusyForLong(int owner, double units, long elapsedMs, long nowMs) {
    boolean busy = units >= options.promoteUnits();
    History history = busy ? history(owner, nowMs) : histories.get(owner);
    if (history == null) {
      return false;
    }
    history.quietMs = 0;
    history.busyMs = Math.max(0, history.busyMs + (busy ? elapsedMs : -elapsedMs));
    return busy && history.busyMs >= options.promoteAfter().toMillis();
  }

  private boolean hasCalmedDown(History history, ComputePolicy policy, double units, long elapsedMs,
      long wallClockMs) {
    long periodMs = options.demoteAfter().toMillis();
    history.busyMs = 0;
    history.quietMs = units < options.promoteUnits() / QUIET_DIVISOR ? history.quietMs + elapsedMs : 0;
    boolean isQuiet = history.quietMs >= periodMs << history.doublings;
    if (policy.promotion() == Promotion.CRASH) {
      // The quiet time is short, because a tenant that suspends before it is over would never return.
      return wallClockMs - policy.sinceMs() >= MEMORY_PERIODS * periodMs
          && (policy.setting() == ComputeClass.SHARED
              || history.quietMs >= options.promoteAfter().toMillis());
    }
    if (isQuiet) {
      history.quietMs = 0;
      history.doublings = Math.min(MAX_DOUBLINGS, history.doublings + 1);
    }
    return isQuiet;
  }
}
