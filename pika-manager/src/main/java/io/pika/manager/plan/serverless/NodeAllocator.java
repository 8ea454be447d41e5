package io.pika.manager.plan.serverless;

import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Hands out compute nodes during one planning pass, and counts those that are missing. */
final class NodeAllocator {
  /** The {@link #owner} of all tables that want a shared node. */
  private static final int ALL_SHARED = Integer.MIN_VALUE;

  private final StateView state;
  private final ComputePool pool;
  /** The spares taken in this pass, with the {@link #owner} of each. */
  private final Map<Integer, Integer> taken = new HashMap<>();
  /** By node: the tenants that this pass has sent to it. */
  private final Map<Integer, Set<Integer>> arrivals = new HashMap<>();
  /** By revision and owner. */
  private final SortedMap<String, SortedMap<Integer, Integer>> missing = new TreeMap<>();

  /**
   * Nodes that a table needs.
   *
   * @param preferred taken if it is available, whatever its revision; 0: none
   */
  record Need(int count, int preferred, Predicate<NodeRecord> acceptable) {}

  NodeAllocator(StateView state, ComputePool pool) {
    this.state = state;
    this.pool = pool;
  }

  /** The best available nodes; possibly too few. */
  List<Integer> find(TableRecord table, Need need) {
    int owner = owner(table);
    List<Integer> chosen = new ArrayList<>();
    while (chosen.size() < need.count) {
      Optional<Integer> best = pool.candidates(state, table, chosen).stream()
          .filter(node -> node.id() == need.preferred || need.acceptable.test(node)).map(NodeRecord::id)
          .filter(node -> taken.getOrDefault(node, owner) == owner && hasRoom(node, table))
          .min(Comparator.comparing((Integer node) -> node != need.preferred)
              .thenComparing(
                  node -> !ComputeClasses.fits(state, table, Objects.requireNonNull(state.node(node))))
              .thenComparing(this::isSpare));
      if (best.isEmpty()) {
        break;
      }
      chosen.add(best.get());
    }
    return chosen;
  }

  void take(TableRecord table, List<Integer> nodes) {
    nodes.stream().filter(this::isSpare).forEach(node -> taken.put(node, owner(table)));
    nodes.forEach(node -> arrivals.computeIfAbsent(node, _ -> new HashSet<>()).add(table.computeOwner()));
  }

  /** The pool has checked the durable tenants, so this counts only where the pass has added some. */
  private boolean hasRoom(int node, TableRecord table) {
    Set<Integer> added = arrivals.getOrDefault(node, Set.of());
    return added.isEmpty() || added.contains(table.computeOwner())
        || state.tenantsOfCompute(node) + added.size() < pool.sharing().maxTenants();
  }

  /** How many pool nodes a need uses, after the tenant's own nodes among those found. */
  int sparesFor(Need need, List<Integer> found) {
    return need.count - (int) found.stream().filter(node -> !isSpare(node)).count();
  }

  int assignedNodes() {
    return state.assignedNodes().size() + taken.size();
  }

  void recordMissing(TableRecord table, int spares) {
    missing.computeIfAbsent(Revisions.wanted(state, table), _ -> new TreeMap<>()).merge(owner(table), spares,
        Math::max);
  }

  /** By revision. */
  SortedMap<String, Integer> missing() {
    SortedMap<String, Integer> sums = new TreeMap<>();
    missing.forEach(
        (revision, owners) -> owners.values().forEach(count -> sums.merge(revision, count, Integer::sum)));
    return sums;
  }

  private boolean isSpare(int node) {
    return pool.spares().contains(node) && !taken.containsKey(node);
  }

  /** Equal for tables that may share a node. */
  private int owner(TableRecord table) {
    return ComputeClasses.wantsShared(state, table) ? ALL_SHARED : table.computeOwner();
  }
}
