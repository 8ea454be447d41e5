package io.pika.manager.state;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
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
public record ComputePool(List<Integer> spares, List<Integer> unusable, Sharing sharing) {
  /**
   * The room on shared nodes.
   *
   * @param busy nodes that take a new tenant only if no other has room
   */
  public record Sharing(int maxTenants, List<Integer> busy) {}

  public ComputePool {
    spares = List.copyOf(spares);
    unusable = List.copyOf(unusable);
  }

  public ComputePool withSpares(List<Integer> changed) {
    return new ComputePool(changed, unusable, sharing);
  }

  /** Whether a wake has to wait for a node of the pool: none in use runs the table's revision and can take it. */
  public boolean needsSpare(StateView state, TableRecord table) {
    return inUse(state, table).noneMatch(node -> Revisions.fits(state, table, node));
  }

  /** The tenant's own nodes, and then the other shared nodes with room. */
  private Stream<NodeRecord> inUse(StateView state, TableRecord table) {
    List<TableRecord> tables = state.tablesSharingCompute(table.tenant());
    Stream<Integer> writers = tables.stream().flatMap(other -> SlotRange.leaders(other.ranges()).stream());
    Stream<Integer> followers = tables.stream().flatMap(other -> other.layout().followers().stream());
    Stream<Integer> own = Stream.concat(writers.sorted(Comparator.reverseOrder()),
        followers.sorted(Comparator.reverseOrder()));
    return joinable(state, table,
        ComputeClasses.mayShare(state, table) ? Stream.concat(own, sharedWithRoom(state)) : own);
  }

  /** The emptiest first. */
  private Stream<Integer> sharedWithRoom(StateView state) {
    return state.nodes().stream().filter(NodeRecord::isShared).map(NodeRecord::id)
        .filter(id -> state.tenantsOfCompute(id) < sharing.maxTenants)
        .sorted(Comparator.<Integer, Boolean>comparing(sharing.busy::contains)
            .thenComparingInt(state::tenantsOfCompute));
  }

  private Stream<NodeRecord> joinable(StateView state, TableRecord table, Stream<Integer> nodes) {
    return nodes.distinct().filter(id -> !unusable.contains(id) && mayJoin(state, table, id))
        .map(id -> Objects.requireNonNull(state.node(id)));
  }

  /**
   * The nodes that can take a new role in a table, best first: by class and by revision, then nodes in use, then spares on the machines with
   * the fewest nodes of this table, and of all tables.
   *
   * @param chosen nodes that are about to join the table
   */
  public List<NodeRecord> candidates(StateView state, TableRecord table, List<Integer> chosen) {
    Map<String, Long> ofTable = countByMachine(state, id -> table.hasCompute(id) || chosen.contains(id));
    Map<String, Long> ofAll = countByMachine(state, id -> state.tenantsOfCompute(id) > 0);
    Stream<NodeRecord> idle = joinable(state, table, spares.stream()).filter(node -> !node.isShared())
        .sorted(Comparator.comparing((NodeRecord node) -> ofTable.getOrDefault(node.info().machine(), 0L))
            .thenComparing(node -> ofAll.getOrDefault(node.info().machine(), 0L)));
    return Stream.concat(inUse(state, table), idle).filter(node -> !chosen.contains(node.id()))
        .sorted(Comparator.comparing((NodeRecord node) -> !ComputeClasses.fits(state, table, node))
            .thenComparing(node -> !Revisions.fits(state, table, node)))
        .toList();
  }

  /** Skips the count when there is no choice between spares. */
  private Map<String, Long> countByMachine(StateView state, IntPredicate counted) {
    return spares.size() < 2
        ? Map.of()
        : state.nodes().stream().filter(node -> counted.test(node.id()))
            .collect(Collectors.groupingBy(node -> node.info().machine(), Collectors.counting()));
  }

  /** Falls back to another revision or class, because clients are waiting. */
  public Optional<Integer> nodeFor(StateView state, TableRecord table) {
    return candidates(state, table, List.of()).stream().map(NodeRecord::id).findFirst();
  }

  /** Prefers a node with a warm cache: the range's handover target, or a ready reader. */
  public Optional<Integer> successor(StateView state, TableRecord table, SlotRange lost) {
    ComputeLayout layout = table.layout();
    Stream<Integer> target = layout.targets().stream()
        .filter(range -> range.from() == lost.from() && range.to() == lost.to()).map(SlotRange::leader);
    return Stream.concat(target, layout.readyReaders().stream()).filter(node -> isUsable(state, table, node))
        .findFirst()
        .or(() -> nodeFor(state, table))
        .or(() -> layout.readers().stream().map(ComputeLayout.Reader::node)
            .filter(node -> isUsable(state, table, node)).findFirst());
  }

  private boolean isUsable(StateView state, TableRecord table, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.stays() && !unusable.contains(id)
        && (!node.isShared() || ComputeClasses.mayShare(state, table));
  }

  /** Whether the node may be given a role in the table: it has none yet, and is shared or has never served another tenant. */
  public static boolean mayJoin(StateView state, TableRecord table, int id) {
    NodeRecord node = state.node(id);
    return node != null && node.has(NodeRole.COMPUTE) && node.stays() && !table.hasCompute(id)
        && (node.isShared()
            ? ComputeClasses.mayShare(state, table)
            : state.tablesOfCompute(id).stream()
                .allMatch(other -> other.computeOwner() == table.computeOwner()));
  }
}
