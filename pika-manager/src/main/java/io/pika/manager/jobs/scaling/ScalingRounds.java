package io.pika.manager.jobs.scaling;

import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.manager.control.Term;
import io.pika.manager.plan.scaling.Autoscaler;
import io.pika.manager.plan.scaling.Cooldown;
import io.pika.manager.plan.scaling.DemandWindow;
import io.pika.manager.plan.scaling.HostPlanner;
import io.pika.manager.plan.scaling.Promotions;
import io.pika.manager.plan.scaling.SharedNodes;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Samples the tables that have compute nodes, and turns the planners' decisions into requests. For one term and one thread. */
public final class ScalingRounds {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Term term;
  private final CapacityReports reports;
  private final Duration window;
  private final Promotions promotions;
  private final SharedNodes sharedNodes;
  private Map<Integer, Tracked> tracked = Map.of();

  private record Tracked(DemandWindow samples, Cooldown cooldown) {}

  public ScalingRounds(Term term, Duration window) {
    this.term = term;
    this.reports = new CapacityReports(term);
    this.window = window;
    this.promotions = new Promotions(term.state(), term.serverless().sharing(), reports::demandUnits);
    this.sharedNodes = new SharedNodes(term.state(), term.serverless().sharing(), term.serverless()::status,
        reports::demandUnits);
  }

  /** Call it once per {@link #INTERVAL}, with a monotonic time. */
  public List<Request> next(long nowMs) {
    if (term.reports().isOverloaded()) {
      return new ArrayList<>();
    }
    List<Request> requests = new ArrayList<>();
    Map<Integer, Tracked> updated = new HashMap<>();
    for (TableRecord table : term.state().serverless().assigned()) {
      Scaling scaling = table.asServerless().scaling();
      if (scaling.min().equals(scaling.max())) {
        continue;
      }
      Tracked before = Objects.requireNonNullElseGet(tracked.get(table.id()),
          () -> new Tracked(new DemandWindow((int) window.dividedBy(INTERVAL)),
              Cooldown.start(window.toMillis(), nowMs)));
      Autoscaler.Outcome outcome = new Autoscaler(scaling, reports.processUnits(table),
          before.samples.add(reports.load(table).demand()))
          .decide(before.cooldown, nowMs);
      updated.put(table.id(), new Tracked(before.samples, outcome.cooldown()));
      if (isActive(table) && !outcome.size().equals(scaling.desired())) {
        requests.add(new ServerlessRequest.Resize(table.id(), outcome.size(), outcome.reason()));
      }
    }
    tracked = updated;
    moveOffFullHost().ifPresent(requests::add);
    if (term.serverless().sharing().hasDedicatedNodes()) {
      requests.addAll(promotions.next(nowMs, System.currentTimeMillis()));
      requests.addAll(sharedNodes.next(term.serverless().pool().idle(), nowMs));
    }
    return requests;
  }

  private Optional<Request> moveOffFullHost() {
    List<NodeRecord> idle = term.serverless().pool().idle().stream().map(term.state()::node)
        .filter(Objects::nonNull).toList();
    return HostPlanner.plan(reports.hosts(), (host, reservation) -> target(idle, host.name(), reservation))
        .map(move -> new ServerlessRequest.Relocate(move.reservation().table(), move.reservation().node(),
            move.toNode(), move.reason()));
  }

  private Optional<Integer> target(List<NodeRecord> idle, String host, HostPlanner.Reservation reservation) {
    TableRecord table = term.state().table(reservation.table());
    if (table == null || !isActive(table) || table.layout().handover() != null
        || !table.layout().evictions().isEmpty()) {
      return Optional.empty();
    }
    return idle.stream()
        .filter(node -> node.info().machine().equals(host) && Revisions.fits(term.state(), table, node))
        .map(NodeRecord::id).findFirst();
  }

  private static boolean isActive(TableRecord table) {
    return table.asServerless().phase() == Serverless.Phase.ACTIVE;
  }
}
