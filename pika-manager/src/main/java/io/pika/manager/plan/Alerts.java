package io.pika.manager.plan;

import io.pika.core.model.NodeRole;
import io.pika.core.model.RaftGroup;
import io.pika.manager.plan.Alert.Code;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** What is wrong with the cluster, from what is written down and what nodes say. */
public final class Alerts {
  private static final long LITTLE_DISK_BYTES = 1L << 30;
  private static final double LITTLE_DISK_SHARE = 0.1;
  /** A manager that has just begun to lead has not heard anybody yet. */
  private static final long SILENT_MS = 2_000;

  private final StateView state;
  private final Sources sources;
  private final List<Alert> found = new ArrayList<>();

  /**
   * What a node says of itself.
   *
   * @param diskFreeBytes negative: not known
   * @param trouble in words; empty: none
   */
  public record Vitals(long diskUsedBytes, long diskFreeBytes, String trouble) {}

  /** Writes to a table that only one node has; the oldest is so old. */
  public record Alone(long records, long ms) {}

  /**
   * What alerts are made from, beside the state.
   *
   * @param alone by table
   * @param vitals of a node by its id; null: it has not said anything
   * @param waiting what a job waits for; null: it does not
   */
  public record Sources(Observations observations, IntFunction<@Nullable Vitals> vitals,
      SortedMap<Integer, Alone> alone,
      Failover.Outcome failover, Collection<JobRecord> runningJobs,
      LongFunction<@Nullable String> waiting) {}

  private Alerts(StateView state, Sources sources) {
    this.state = state;
    this.sources = sources;
  }

  public static List<Alert> of(StateView state, Sources sources) {
    Alerts alerts = new Alerts(state, sources);
    state.nodes().forEach(alerts::lookAt);
    alerts.lookAtLeaders();
    alerts.lookAtRaftGroups();
    alerts.lookAtFollowers();
    alerts.lookAtWrites();
    alerts.lookAtJobs();
    return List.copyOf(alerts.found);
  }

  private void add(Code code, int node, String text, String hint) {
    found.add(new Alert(code, text, hint, node, Alert.NO_TABLE));
  }

  private void lookAt(NodeRecord node) {
    Observed observed = sources.observations.of(node.id());
    if (node.info().has(NodeRole.COMPUTE)
        && (!observed.isAlive() || state.tableOfCompute(node.id()) == null)) {
      return; // the manager replaces these by itself; POOL_EMPTY reports when it cannot
    }
    String name = node.label() + " at " + node.info().host() + ":" + node.info().clientPort();
    String silent = name + " has sent no heartbeat for " + observed.silentMs() / 1000 + " s";
    switch (observed.health()) {
      case DEAD -> add(Code.NODE_DEAD, node.id(), silent + ": slots with no other replica are unavailable",
          "restart it; if it is permanently lost: pika node remove " + node.id());
      case SUSPECT -> {
        if (observed.silentMs() > SILENT_MS) {
          add(Code.NODE_SILENT, node.id(), silent, "check that it is running and can reach the manager");
        }
      }
      case ALIVE -> lookAtLiving(node, name, observed);
    }
  }

  private void lookAtLiving(NodeRecord node, String name, Observed observed) {
    if (observed.appliedVersion() < state.counters().topologyVersion()) {
      add(Code.NODE_OUTDATED, node.id(), name + " has not applied the latest topology",
          "check its log; table changes wait for this node");
    }
    Vitals vitals = sources.vitals.apply(node.id());
    if (vitals == null) {
      return;
    }
    if (!vitals.trouble.isEmpty()) {
      add(Code.NODE_TROUBLE, node.id(), name + " reports: " + vitals.trouble, "check its log");
    }
    long all = vitals.diskUsedBytes + vitals.diskFreeBytes;
    if (all > 0 && vitals.diskFreeBytes >= 0
        && (vitals.diskFreeBytes < LITTLE_DISK_BYTES || vitals.diskFreeBytes < all * LITTLE_DISK_SHARE)) {
      add(Code.DISK_NEARLY_FULL, node.id(),
          "the disk of " + name + " has " + (vitals.diskFreeBytes >> 20) + " MB left",
          "free space or enlarge the disk; a node with a full disk refuses writes");
    }
  }

  private void lookAtLeaders() {
    if (sources.failover.brake() != null) {
      add(Code.FAILOVER_HELD_BACK, 0, sources.failover.brake(),
          "restart the nodes; if they have failed and the manager's network is healthy: pika failover release");
    }
    sources.failover.alarms().stream().sorted().forEach(
        alarm -> add(Code.REPLICAS_DIFFER, 0, alarm,
            "this indicates a bug or disk corruption; keep both nodes' data directories for analysis"));
    SortedMap<Integer, Integer> slots = new TreeMap<>();
    SortedMap<Integer, String> reasons = new TreeMap<>();
    for (Failover.Stuck stuck : sources.failover.stuck()) {
      slots.merge(stuck.table(), stuck.to() - stuck.from() + 1, Integer::sum);
      reasons.putIfAbsent(stuck.table(), stuck.why());
    }
    slots.forEach((table, count) -> found.add(new Alert(Code.SLOTS_WITHOUT_LEADER,
        Plural.of(count, "slot") + " of table " + name(table) + (count == 1 ? " has" : " have")
            + " no leader: "
            + reasons.get(table),
        "restart the missing nodes; if they are permanently lost: pika failover accept-loss", 0,
        table)));
  }

  private void lookAtRaftGroups() {
    for (TableRecord table : RaftTables.all(state)) {
      table.ranges().stream().map(range -> range.asRaft().group()).filter(this::lacksMajority).findFirst()
          .ifPresent(group -> found.add(new Alert(
              Code.SLOTS_WITHOUT_LEADER, "raft group " + group.id() + " of table " + table.name()
                  + " has no majority among nodes " + group.members(),
              "restart the missing nodes; see pika raft", 0, table.id())));
    }
  }

  private boolean lacksMajority(RaftGroup group) {
    return group.members().stream().map(sources.observations::of)
        .filter(node -> node.isAlive() || node.silentMs() <= SILENT_MS).count() < group.majority();
  }

  private String name(int table) {
    TableRecord known = state.table(table);
    return known == null ? Integer.toString(table) : known.name();
  }

  private void lookAtFollowers() {
    SortedMap<Integer, SortedMap<Integer, Integer>> behind = new TreeMap<>();
    for (NodeRecord leader : state.nodes()) {
      Observed observed = sources.observations.of(leader.id());
      if (observed.isAlive()) {
        observed.replicas().forEach((table, late) -> late.forEach(
            each -> behind.computeIfAbsent(table, id -> new TreeMap<>())
                .merge(each.node(), each.to() - each.from() + 1, Integer::sum)));
      }
    }
    Function<SortedMap<Integer, Integer>, String> words = nodes -> String.join(", ", nodes.entrySet().stream()
        .map(node -> Plural.of(node.getValue(), "slot") + " on node " + node.getKey()).toList());
    behind.forEach((table, nodes) -> found.add(new Alert(Code.REPLICAS_BEHIND,
        "replicas of table " + name(table) + " are behind their leaders: " + words.apply(nodes),
        "they catch up automatically; if the lag grows, check those nodes' disks and network", 0, table)));
  }

  private void lookAtWrites() {
    sources.alone.forEach((table, alone) -> found.add(new Alert(Code.WRITES_ON_ONE_NODE,
        "table " + name(table) + " has " + Plural.of(alone.records, "unreplicated write") + " from the last "
            + alone.ms / 1000 + " s",
        "a disk failure would lose them; restart the nodes that hold the other replicas", 0, table)));
  }

  private void lookAtJobs() {
    for (JobRecord job : sources.runningJobs) {
      String waiting = sources.waiting.apply(job.id());
      if (waiting != null) {
        found.add(new Alert(Code.JOB_WAITS, "job " + job.id() + " (" + job.name() + "): " + waiting,
            "pika job show " + job.id(), 0, job.kind().isAboutATable() ? job.subject() : Alert.NO_TABLE));
      }
    }
  }
}
