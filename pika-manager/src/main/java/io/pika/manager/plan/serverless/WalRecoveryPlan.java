package io.pika.manager.plan.serverless;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.TableRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/** Whether a WAL group may continue from one member, and what it would lose. */
public final class WalRecoveryPlan {
  /** What is known of one node's copy of the group's log. */
  public enum Log {
    PRESENT,
    /** The node runs without the log, or a new node has taken its name and address. */
    EMPTY,
    /** The operator has removed the node. */
    REMOVED,
    /** The node is down, or cannot open its log. */
    UNKNOWN
  }

  private final StateView state;
  private final WalGroup group;
  private final Map<Integer, WalGroupStatus> reports = new TreeMap<>();
  private final SortedMap<Integer, Log> logs = new TreeMap<>();

  public WalRecoveryPlan(StateView state, IntFunction<NodeStatus> statuses, WalGroup group) {
    this.state = state;
    this.group = group;
    // During a replacement, the node that is leaving still votes.
    SortedSet<Integer> nodes = new TreeSet<>(group.members());
    for (NodeRecord node : state.nodes()) {
      statuses.apply(node.id()).walGroup(group.id())
          .filter(report -> report.getRecovery() == group.recovery().number()).ifPresent(report -> {
            reports.put(node.id(), report);
            nodes.add(node.id());
            nodes.addAll(report.getVotersList());
          });
    }
    nodes.forEach(node -> logs.put(node, logOf(node, statuses.apply(node))));
  }

  private Log logOf(int id, NodeStatus status) {
    NodeRecord node = state.node(id);
    if (node == null || node.leaving()) {
      return Log.REMOVED;
    }
    return switch (reports.getOrDefault(id, WalGroupStatus.getDefaultInstance()).getLog()) {
      case LOG_PRESENT -> Log.PRESENT;
      case LOG_NONE -> Log.EMPTY;
      case LOG_UNKNOWN, UNRECOGNIZED ->
        status.contact() == NodeStatus.Contact.REPLACED && hasNamesake(node) ? Log.EMPTY : Log.UNKNOWN;
    };
  }

  /** The address alone is no proof: another machine may have been given it. */
  private boolean hasNamesake(NodeRecord node) {
    String name = node.info().profile().name();
    return !name.isEmpty() && state.nodes().stream().anyMatch(
        other -> other.id() > node.id() && other.has(NodeRole.WAL)
            && other.info().profile().name().equals(name));
  }

  public WalGroup group() {
    return group;
  }

  /** By node id. */
  public SortedMap<Integer, Log> logs() {
    return Collections.unmodifiableSortedMap(logs);
  }

  /** The only node that has the log. Empty if a member leads. */
  public Optional<Integer> survivor() {
    List<Integer> present = nodesWith(Log.PRESENT);
    return present.size() == 1 && !hasLeader() ? Optional.of(present.getFirst()) : Optional.empty();
  }

  /** The survivor has every write that was acknowledged before this time; 0 if it does not know. */
  public long completeUntilMs() {
    return survivorReport().getCompleteUntilMs();
  }

  /**
   * Whether the table may have had a writer after {@link #completeUntilMs}.
   *
   * @param suspendedByVersion if the table is suspended, a topology version since which it has been
   */
  public boolean mayLoseWrites(TableRecord table, long suspendedByVersion) {
    boolean wasWoken = table.epoch() > 1;
    return table.isServerless() && table.asServerless().walGroup() == group.id()
        && table.state() == TableState.READY && wasWoken
        && (table.asServerless().phase() != Serverless.Phase.SUSPENDED
            || suspendedByVersion > survivorReport().getCompleteUntilVersion());
  }

  /** Empty if the group may be recovered now. */
  public Optional<Refusal> refusal() {
    String name = "WAL group " + group.id();
    List<Integer> present = nodesWith(Log.PRESENT);
    List<Integer> unknown = nodesWith(Log.UNKNOWN);
    if (state.config().featureLevel() < FeatureLevel.SAFEGUARDS) {
      return refuse("upgrade_not_finalized",
          "recovering a WAL group needs feature level " + FeatureLevel.SAFEGUARDS,
          "upgrade every manager and node, remove the lost nodes, then run ./pika upgrade finalize");
    }
    if (group.recovery().isRunning()) {
      return refuse("wal_recovery_running",
          name + " is being recovered from node " + group.recovery().survivor(),
          "keep that node running; ./pika serverless shows the group's state");
    }
    if (hasLeader()) {
      return refuse("wal_has_quorum", name + " has a quorum", "it replaces lost members by itself");
    }
    if (present.size() > 1 || present.size() == logs.size()) {
      return refuse("wal_has_quorum", name + " has its log on nodes " + present,
          "wait for them to elect a leader, and check that they reach each other's raft-port");
    }
    if (present.isEmpty()) {
      return refuse("wal_no_survivor", "no running node has the log of " + name,
          "start a member that has it; if none has, recover the tables from the object store");
    }
    return unknown.isEmpty()
        ? Optional.empty()
        : refuse("wal_log_may_exist", "nodes " + unknown + " may still have the log of " + name,
            "start them, and nothing is lost; if their disks are gone, start them with an empty wal directory, "
                + "or run ./pika node remove --accept-loss for each");
  }

  private static Optional<Refusal> refuse(String code, String message, String hint) {
    return Optional.of(Refusal.conflict(code, message, hint));
  }

  private boolean hasLeader() {
    return reports.values().stream().anyMatch(WalGroupStatus::getLeader);
  }

  private WalGroupStatus survivorReport() {
    return survivor().map(reports::get).orElse(WalGroupStatus.getDefaultInstance());
  }

  private List<Integer> nodesWith(Log log) {
    return logs.keySet().stream().filter(node -> logs.get(node) == log).toList();
  }
}
