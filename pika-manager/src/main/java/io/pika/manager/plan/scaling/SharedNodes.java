package io.pika.manager.plan.scaling;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Serverless;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.plan.serverless.SharingOptions;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Adds a shared node when all are busy or nearly full, moves tenants off a busy one, and drains one that is not needed. For one term and one thread. */
public final class SharedNodes {
  private static final double NEARLY_FULL = 0.8;
  /** A node is drained only if the others then stay below these parts of their tenants and their CPU. */
  private static final double TENANTS_AFTER_DRAIN = 0.5;
  private static final double CPU_AFTER_DRAIN = 0.2;
  /** Half of the utilization at which a node is busy, so that a tenant is not moved back. */
  private static final double CPU_OF_TARGET = 0.25;

  private final StateView state;
  private final SharingOptions options;
  private final IntFunction<NodeStatus> statuses;
  private final ToDoubleFunction<TableRecord> demandUnits;
  private final Map<Integer, Long> busySinceMs = new HashMap<>();
  private final Map<String, Long> surplusSinceMs = new HashMap<>();

  public SharedNodes(StateView state, SharingOptions options, IntFunction<NodeStatus> statuses,
      ToDoubleFunction<TableRecord> demandUnits) {
    this.state = state;
    this.options = options;
    this.statuses = statuses;
    this.demandUnits = demandUnits;
  }

  /** Call it about once a second, with the idle nodes of the pool and a monotonic time. */
  public List<Request> next(List<Integer> spares, long nowMs) {
    SortedMap<String, List<Integer>> byRevision = state.nodes().stream()
        .filter(node -> node.isShared() && node.stays() && statuses.apply(node.id()).isReady())
        .collect(Collectors.groupingBy(Revisions::of, TreeMap::new,
            Collectors.mapping(NodeRecord::id, Collectors.toList())));
    Set<Integer> busy = byRevision.values().stream().flatMap(List::stream)
        .filter(id -> statuses.apply(id).isBusy() && state.tenantsOfCompute(id) > 1)
        .collect(Collectors.toSet());
    busySinceMs.keySet().retainAll(busy);
    busy.forEach(id -> busySinceMs.putIfAbsent(id, nowMs));
    surplusSinceMs.keySet().retainAll(byRevision.keySet());
    List<Request> steps = new ArrayList<>();
    byRevision
        .forEach((revision, nodes) -> add(revision, nodes, spares, nowMs).or(() -> relieve(nodes, nowMs))
            .or(() -> drain(revision, nodes, nowMs)).ifPresent(steps::add));
    return steps;
  }

  private boolean isBusyForLong(int node, long nowMs) {
    return nowMs - busySinceMs.getOrDefault(node, nowMs) >= options.promoteAfter().toMillis();
  }

  private Optional<Request> add(String revision, List<Integer> nodes, List<Integer> spares, long nowMs) {
    boolean isNeeded = nodes.stream()
        .allMatch(id -> isBusyForLong(id, nowMs)
            || state.tenantsOfCompute(id) >= NEARLY_FULL * options.maxTenants());
    return spares.stream().map(state::node).filter(Objects::nonNull)
        .filter(node -> isNeeded && Revisions.of(node).equals(revision))
        .findFirst().map(node -> new ComputeRequest.AddSharedNode(node.id()));
  }

  /** Moves the busiest table, and then waits to see the effect. */
  private Optional<Request> relieve(List<Integer> nodes, long nowMs) {
    Optional<Integer> source = nodes.stream().filter(id -> isBusyForLong(id, nowMs)).findFirst();
    Optional<Integer> target = nodes.stream()
        .filter(id -> utilization(id) < CPU_OF_TARGET && state.tenantsOfCompute(id) < options.maxTenants())
        .min(Comparator.comparingDouble(this::utilization));
    if (source.isEmpty() || target.isEmpty()) {
      return Optional.empty();
    }
    busySinceMs.remove(source.get());
    return state.tablesOfCompute(source.get()).stream()
        .filter(table -> table.asServerless().phase() == Serverless.Phase.ACTIVE
            && table.layout().equals(ComputeLayout.EMPTY))
        .max(Comparator.comparingDouble(demandUnits))
        .map(table -> new ServerlessRequest.Relocate(table.id(), source.get(), target.get(),
            "its node is busy"));
  }

  /** The last node stays warm, unless no table can be given its revision any more. */
  private Optional<Request> drain(String revision, List<Integer> nodes, long nowMs) {
    int others = nodes.size() - 1;
    int tenants = nodes.stream().mapToInt(state::tenantsOfCompute).sum();
    boolean isObsolete = tenants == 0
        && !state.cluster().rollout().reachable(state.config().regions().local()).contains(revision)
        && !state.cluster().rollout().revisions().isEmpty();
    boolean isSurplus = others > 0 && tenants <= TENANTS_AFTER_DRAIN * options.maxTenants() * others
        && nodes.stream().mapToDouble(this::utilization).sum() <= CPU_AFTER_DRAIN * others;
    if (!isSurplus) {
      surplusSinceMs.remove(revision);
    }
    if (!isObsolete && (!isSurplus
        || nowMs - surplusSinceMs.computeIfAbsent(revision, _ -> nowMs) < options.demoteAfter().toMillis())) {
      return Optional.empty();
    }
    surplusSinceMs.remove(revision);
    return nodes.stream().min(Comparator.comparingInt(state::tenantsOfCompute))
        .map(ComputeRequest.DrainSharedNode::new);
  }

  private double utilization(int node) {
    return statuses.apply(node).utilization();
  }
}
