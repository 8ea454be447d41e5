package io.pika.manager.plan;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.plan.serverless.WalPlanner;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Plans the graceful shutdown of nodes, and decides when a started node is ready. Both follow from heartbeats alone, so nothing is
 * stored and a new manager continues them. A node waits only for nodes that are up and not stopping: otherwise a whole cluster could
 * neither stop nor start.
 */
public final class NodeLifecycle {
  private final StateView state;
  private final Collection<TableRecord> replicatedTables;
  private final Observations observations;

  private record Group(TableRecord table, SlotRange range) {
    int requiredFollowers() {
      return table.replication().acks().needed(range.counting());
    }

    /** Names the table by id, because a node's /ready may be readable without a token. */
    String describe() {
      return Settlement.slots(range) + " of table " + table.id();
    }
  }

  public NodeLifecycle(StateView state, Collection<TableRecord> replicatedTables, Observations observations) {
    this.state = state;
    this.replicatedTables = replicatedTables;
    this.observations = observations;
  }

  /** The next leadership transfer of each node that is stopping or has a full disk. */
  public List<HandOver> transfers() {
    return state.nodes().stream()
        .filter(node -> (isStopping(node.id()) || isFull(node.id())) && isRunning(node.id()))
        .flatMap(node -> groupsOf(node.id()).filter(group -> mustTransfer(group, node.id()))
            .flatMap(group -> transfer(group, node).stream()).limit(1))
        .toList();
  }

  /**
   * Suspends the tables that stopping compute nodes write and cannot hand over. The next command wakes them elsewhere.
   *
   * @param canStartNodes whether a successor can still be started, for the nodes that have time to wait for one
   */
  public List<Request> suspensions(BooleanSupplier canStartNodes) {
    return stoppingNodes()
        .filter(node -> !observations.status(node.id()).heartbeat().getCanAwaitSuccessor()
            || !canStartNodes.getAsBoolean())
        .flatMap(node -> state.tablesOfCompute(node.id()).stream()
            .filter(table -> table.rangeOf(node.id()).isPresent() && table.layout().handover() == null))
        .filter(this::mustSuspend)
        .<Request>map(table -> new PlacementRequest.AdvanceActivation(table.id(), table.epoch(),
            Serverless.Activation.of(Serverless.Phase.SUSPENDING, 0)))
        .toList();
  }

  /** What a stopping node should wait for; empty if it may exit. */
  public Optional<String> shutdownBlocker(int node) {
    if (state.tablesOfCompute(node).stream().anyMatch(this::mustSuspend)) {
      return Optional.of("its tables to move or suspend");
    }
    return groupsOf(node).filter(group -> mustTransfer(group, node)).findFirst()
        .map(group -> "the leadership transfer of " + group.describe())
        .or(() -> groupsOf(node).filter(this::awaitsFollowers).findFirst()
            .map(group -> "other followers of " + group.describe() + " to catch up"))
        .or(() -> staleRouter(node).map(router -> "node " + router + " to learn the new leaders"));
  }

  /** What a started node should wait for; empty if it is ready. */
  public Optional<String> readinessBlocker(int id) {
    NodeRecord node = state.node(id);
    return groupsOf(id).filter(group -> node != null && isCatchingUp(group, node)).findFirst()
        .map(group -> "its replica of " + group.describe() + " to catch up")
        .or(() -> new WalPlanner(state, observations::status).catchingUpOn(id)
            .map(group -> "its member of WAL group " + group.id() + " to catch up"));
  }

  private boolean mustTransfer(Group group, int node) {
    return group.range.leader() == node && !Elections.isContested(state, group.range)
        && followersUp(group).count() >= Math.max(1, group.requiredFollowers());
  }

  /** Empty while the table is in the middle of a reconfiguration or split, or no follower is in sync. */
  private Optional<HandOver> transfer(Group group, NodeRecord leader) {
    SlotRange range = group.range;
    if (!group.table.earlier().isEmpty() || group.table.coming() > 0) {
      return Optional.empty();
    }
    return followersUp(group).filter(node -> observations.status(node).isReady() && isInSync(group, node))
        .filter(node -> isStopping(leader.id()) || observations.status(node).hasWorkingDisk())
        .min(Comparator.comparingLong(state::slotsLed)).map(state::node)
        .map(transferee -> new HandOver(group.table.id(),
            List.of(new LeadershipRequest.SlotSpan(range.from(), range.to())),
            range.epoch() + 1, process(leader), process(transferee)));
  }

  /** Whether enough followers remain for the table's acks, but too few of them are in sync yet. */
  private boolean awaitsFollowers(Group group) {
    return isUp(group.range.leader()) && followersUp(group).count() >= group.requiredFollowers()
        && followersUp(group).filter(node -> isInSync(group, node)).count() < group.requiredFollowers();
  }

  /** A node that may still forward to the stopping one; or that one itself, which has blocked clients to send on. */
  private Optional<Integer> staleRouter(int stopping) {
    long version = groupsOf(stopping).mapToLong(group -> group.range.since()).max().orElse(0);
    return state.nodes().stream().filter(node -> node.has(NodeRole.DATA) || node.has(NodeRole.GATEWAY))
        .map(NodeRecord::id)
        .filter(node -> (node == stopping || isUp(node)) && observations.of(node).appliedVersion() < version)
        .findFirst();
  }

  /** A suspend commits the last writes, which takes a WAL majority. */
  private boolean mustSuspend(TableRecord table) {
    return table.asServerless().phase() != Serverless.Phase.WAKING
        && state.config().walGroup(table.asServerless().walGroup())
            .filter(group -> group.members().stream().filter(this::isUp).count() > group.members().size() / 2)
            .isPresent();
  }

  private boolean isCatchingUp(Group group, NodeRecord node) {
    if (Elections.isContested(state, group.range)) {
      return PreviousConfiguration.counting(group.range).stream().allMatch(this::isUp);
    }
    int leader = group.range.leader();
    // An older report describes the node's previous process.
    boolean isCurrent = observations.of(leader).appliedVersion() >= node.registeredVersion();
    return leader != node.id() && isUp(leader) && !(isCurrent && isInSync(group, node.id()));
  }

  private boolean isInSync(Group group, int follower) {
    Observed leader = observations.of(group.range.leader());
    return leader.appliedVersion() >= group.range.since()
        && leader.saysInStep(group.table.id(), group.range, follower);
  }

  private Stream<Group> groupsOf(int voter) {
    return replicatedTables.stream().filter(table -> table.state() == TableState.READY)
        .flatMap(table -> table.ranges().stream()
            .filter(range -> range.isReplicated() && PreviousConfiguration.counting(range).contains(voter))
            .map(range -> new Group(table, range)));
  }

  private Stream<Integer> followersUp(Group group) {
    return PreviousConfiguration.counting(group.range).stream()
        .filter(node -> node != group.range.leader() && isUp(node));
  }

  private Stream<NodeRecord> stoppingNodes() {
    return state.nodes().stream().filter(node -> isStopping(node.id()) && isRunning(node.id()));
  }

  private boolean isUp(int node) {
    return isRunning(node) && !isStopping(node);
  }

  private boolean isFull(int node) {
    return observations.status(node).heartbeat().getDiskFull();
  }

  private boolean isStopping(int node) {
    return observations.status(node).heartbeat().getStopping();
  }

  /** A node that is merely slow counts until its lease ends. */
  private boolean isRunning(int node) {
    NodeStatus status = observations.status(node);
    return !status.hasFailed()
        || (status.contact() == NodeStatus.Contact.OVERDUE && observations.of(node).isAlive());
  }

  private static Request.Voter process(NodeRecord node) {
    return new Request.Voter(node.id(), node.startedAtMs());
  }
}
