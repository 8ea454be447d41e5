package io.pika.manager.state;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Tenant;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the manager has observed of the compute nodes, for choosing a table's node.
 *
 * @param spares healthy nodes in order of preference; some may have been assigned since
 * @param unusable nodes that are stopping or lost, and take no more tables
 */
public record ComputePool(List<Integer> spares, List<Integer> unusable) {
  public ComputePool {
    spares = List.copyOf(spares);
    unusable = List.copyOf(unusable);
  }

  /** A node of the table's tenant that runs the table's revision and has no role in it. */
  public Optional<Integer> sharedNode(StateView state, TableRecord table) {
    return shared(state, table).filter(node -> Revisions.fits(state, table, node)).map(NodeRecord::id)
        .findFirst();
  }

  /** Nodes with writers come before those that only follow, and newer nodes before older ones. */
  private Stream<NodeRecord> shared(StateView state, TableRecord table) {
    List<TableRecord> tables = state.tablesSharingCompute(table.tenant());
    Stream<Integer> writers = tables.stream().flatMap(other -> SlotRange.leaders(other.ranges()).stream());
    Stream<Integer> followers = tables.stream().flatMap(other -> other.layout().followers().stream());
    return joinable(state, table, Stream.concat(writers.sorted(Comparator.reverseOrder()),
        followers.sorted(Comparator.reverseOrder())));
  }

  private Stream<NodeRecord> joinable(StateView state, TableRecord table, Stream<Integer> nodes) {
    return nodes.distinct().filter(id -> !unusable.contains(id) && mayJoin(state, table, id))
        .map(id -> Objects.requireNonNull(state.node(id)));
  }

  /**
   * The nodes that can take a new role in a table, best first: by revision, then the tenant's own nodes, then spares on the machines with
   * the fewest nodes of this table, and of all tables.
   *
   * @param chosen nodes that are about to join the table
   */
  public List<NodeRecord> candidates(StateView state, TableRecord table, List<Integer> chosen) {
    Map<String, Long> ofTable = countByMachine(state, id -> table.hasCompute(id) || chosen.contains(id));
    Map<String, Long> ofAll = countByMachine(state, id -> state.tableOfCompute(id) != null);
    Stream<NodeRecord> idle = joinable(state, table, spares.stream())
        .sorted(Comparator.comparing((NodeRecord node) -> ofTable.getOrDefault(node.info().machine(), 0L))
            .thenComparing(node -> ofAll.getOrDefault(node.info().machine(), 0L)));
    return Stream.concat(shared(state, table), idle).filter(node -> !chosen.contains(node.id()))
        .sorted(Comparator.comparing(node -> !Revisions.fits(state, table, node))).toList();
  }

  /** Skips the count when there is no choice between spares. */
  private Map<String, Long> countByMachine(StateView state, IntPredicate counted) {
    return spares.size() < 2
        ? Map.of()
        : state.nodes().stream().filter(node -> counted.test(node.id()))
            .collect(Collectors.groupingBy(node -> node.info().machine(), Collectors.counting()));
  }

  /** Falls back to another revision, because clients are waiting. */
  public Optional<Integer> nodeFor(StateView state, TableRecord table) {
    return candidates(state, table, List.of()).stream().map(NodeRecord::id).findFirst();
  }

  /** Prefers a node with a warm cache: the range's handover target, or a ready reader. */
  public Optional<Integer> successor(StateView state, TableRecord table, SlotRange lost) {
    ComputeLayout layout = table.layout();
    Stream<Integer> target = layout.targets().stream()
        .filter(range -> range.from() == lost.from() && range.to() == lost.to()).map(SlotRange::leader);
    return Stream.concat(target, layout.readyReaders().stream()).filter(node -> isUsable(state, node))
        .findFirst()
        .or(() -> nodeFor(state, table))
        .or(() -> layout.readers().stream().map(ComputeLayout.Reader::node)
            .filter(node -> isUsable(state, node)).findFirst());
  }

  private boolean isUsable(StateView state, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.stays() && !unusable.contains(id);
  }

  /** Whether the node may be given a role in the table: it has none yet, and has never served another tenant. */
  public static boolean mayJoin(StateView state, TableRecord table, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.has(NodeRole.COMPUTE) && node.stays() && !table.hasCompute(id)
        && state.tablesOfCompute(id).stream()
            .allMatch(other -> other.tenant() == table.tenant() && other.tenant() != Tenant.DEFAULT_ID);
  }
}
