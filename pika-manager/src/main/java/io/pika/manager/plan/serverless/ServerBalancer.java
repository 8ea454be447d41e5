package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Evens out the WAL members, the WAL leaders and the awake tables of storage servers. It waits until the servers have been the same for a
 * while, so that it does not work against a rolling restart. One thread plans; {@link #transfersOf} is thread-safe.
 */
public final class ServerBalancer {
  static final long CALM_MS = 30_000;
  static final long INTERVAL_MS = 5_000;

  private record ServerProcess(int node, long startedAtMs, boolean ready) {}

  private record Transfer(int group, int from, int to) {}

  /** The gains are in {@link WalPlanner#closeness}, and in groups that the member has more than its successor. */
  private record Replacement(WalGroup result, long spreadGain, long loadGain) {}

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;
  private final WalPlanner wal;
  private List<ServerProcess> servers = List.of();
  private long dueMs;
  private volatile List<Transfer> transfers = List.of();

  public ServerBalancer(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
    this.wal = new WalPlanner(state, statuses);
  }

  public List<Request> plan(long monotonicMs) {
    List<ServerProcess> now = state.nodes().stream()
        .filter(node -> node.has(NodeRole.WAL) || node.has(NodeRole.STORAGE))
        .map(node -> new ServerProcess(node.id(), node.startedAtMs(),
            node.stays() && statuses.apply(node.id()).isReady()))
        .toList();
    if (!now.equals(servers)) {
      servers = now;
      dueMs = monotonicMs + CALM_MS;
      transfers = List.of();
    }
    if (servers.isEmpty() || monotonicMs < dueMs) {
      return new ArrayList<>();
    }
    dueMs = monotonicMs + INTERVAL_MS;
    List<Request> steps = new ArrayList<>(new StoragePlanner(state, statuses).rebalance());
    boolean settled = state.config().walGroups().stream().allMatch(wal::isSettled);
    Optional<WalGroup> changed = settled ? bestReplacement() : Optional.empty();
    changed.map(PlacementRequest.PutWalGroup::new).ifPresent(steps::add);
    transfers = settled && changed.isEmpty() ? nextTransfer().stream().toList() : List.of();
    return steps;
  }

  /** By group that the node leads, the node that should lead it instead. */
  public Map<Integer, Integer> transfersOf(int node) {
    Map<Integer, Integer> byGroup = new TreeMap<>();
    transfers.stream().filter(each -> each.from == node).forEach(each -> byGroup.put(each.group, each.to));
    return byGroup;
  }

  /** Each replacement spreads a group further, or keeps its spread and evens out the load, so they come to an end. */
  private Optional<WalGroup> bestReplacement() {
    List<Replacement> options = new ArrayList<>();
    for (WalGroup group : replicatedGroups()) {
      for (NodeRecord member : state.nodes().stream().filter(node -> group.members().contains(node.id()))
          .toList()) {
        wal.candidates()
            .filter(
                node -> !group.members().contains(node.id()) && statuses.apply(node.id()).hasWorkingDisk())
            .forEach(spare -> options.add(replacement(group, member, spare)));
      }
    }
    return options.stream().filter(each -> each.spreadGain > 0 || (each.spreadGain == 0 && each.loadGain > 1))
        .max(Comparator.comparingLong(Replacement::spreadGain).thenComparingLong(Replacement::loadGain))
        .map(Replacement::result);
  }

  private Replacement replacement(WalGroup group, NodeRecord member, NodeRecord spare) {
    List<Integer> others = WalPlanner.others(group, member.id());
    return new Replacement(
        group.withMembers(group.members().stream().map(id -> id == member.id() ? spare.id() : id).toList()),
        wal.closeness(member, others) - wal.closeness(spare, others),
        memberships(member.id()) - memberships(spare.id()));
  }

  private List<WalGroup> replicatedGroups() {
    return state.config().walGroups().stream().filter(group -> group.members().size() > 1).toList();
  }

  private long memberships(int node) {
    return state.config().walGroups().stream().filter(group -> group.members().contains(node)).count();
  }

  /** Three servers on one machine do the same work whichever leads, so their clients are spared the pause. */
  private Optional<Transfer> nextTransfer() {
    List<String> machines = wal.candidates().map(node -> node.info().machine()).toList();
    if (machines.size() <= WalMode.RAFT.members() && machines.stream().distinct().count() == 1) {
      return Optional.empty();
    }
    List<Transfer> options = new ArrayList<>();
    for (WalGroup group : replicatedGroups()) {
      group.members().stream().filter(member -> leads(member, group))
          .forEach(leader -> group.members()
              .forEach(member -> options.add(new Transfer(group.id(), leader, member))));
    }
    return options.stream().filter(each -> gain(each) > 1).max(Comparator.comparingLong(this::gain));
  }

  private long gain(Transfer transfer) {
    return groupsLed(transfer.from) - groupsLed(transfer.to);
  }

  private long groupsLed(int node) {
    return state.config().walGroups().stream().filter(group -> leads(node, group)).count();
  }

  private boolean leads(int node, WalGroup group) {
    return statuses.apply(node).walGroup(group.id()).filter(own -> own.getLeader()).isPresent();
  }
}
