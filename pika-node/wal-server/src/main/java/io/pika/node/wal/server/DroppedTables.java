package io.pika.node.wal.server;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalIdRange;
import io.pika.core.rpc.WalUnusedIds;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells a running member which tables the topology has dropped. The ids of a group's tables are scattered among those of other tables, so
 * the leader also drops the ids between them. The group then keeps about one range of dropped ids per live table.
 */
final class DroppedTables {
  private static final int MIN_RANGES = 64;
  private static final int MAX_RANGES_PER_COMMAND = 10_000;

  private final int group;
  private final Topology topology;
  private final WalStateMachine machine;
  /** What the topology thread, which must not wait for the state machine, leaves for the next tick. */
  private final Set<Integer> announced = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean topologyReplaced = new AtomicBoolean(true);
  /** Ids are issued in order, so a lower one that the topology lacks is never used again. Guarded by the topology. */
  private int highestId;
  /** Merging reads every table, so it waits until the ranges have doubled. */
  private int mergeAtRanges = MIN_RANGES;

  DroppedTables(int group, Topology topology, WalStateMachine machine) {
    this.group = group;
    this.topology = topology;
    this.machine = machine;
  }

  /** On the topology's thread. */
  void topologyChanged(TopologyChange change) {
    if (change.snapshot()) {
      topologyReplaced.set(true);
      highestId = 0;
    }
    announced.addAll(change.removedTables());
    for (Table table : change.tables()) {
      highestId = Math.max(highestId, table.id());
      if (table.state() == TableState.DROPPING) {
        announced.add(table.id());
      }
    }
  }

  /** On every member, because any may come to lead. */
  void recheck() {
    if (topologyReplaced.getAndSet(false)) {
      machine.recheckAll();
    }
    for (int table : List.copyOf(announced)) {
      announced.remove(table);
      machine.recheck(table);
    }
  }

  /** What the leader should propose. A command that is lost comes again. */
  List<WalCommand> commands() {
    List<WalCommand> commands = new ArrayList<>();
    for (int table : machine.obsoleteTables(topology)) {
      commands.add(WalCommand.newBuilder().setTable(table).setDrop(true).build());
    }
    int ranges = machine.droppedRangeCount();
    if (ranges >= mergeAtRanges && topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS) {
      List<WalIdRange> unused = unused(machine.gapsWithoutLogs());
      mergeAtRanges = Math.max(MIN_RANGES, 2 * (ranges - unused.size()));
      commands.add(WalCommand.newBuilder().setDropUnused(WalUnusedIds.newBuilder()
          .addAllRanges(unused.subList(0, Math.min(unused.size(), MAX_RANGES_PER_COMMAND)))).build());
    }
    return commands;
  }

  private List<WalIdRange> unused(List<WalIdRange> gaps) {
    NavigableSet<Integer> live = new TreeSet<>();
    int known;
    synchronized (topology) {
      for (Table table : topology.tables()) {
        highestId = Math.max(highestId, table.id());
        Serverless serverless = table.serverless();
        if (serverless != null && serverless.walGroup() == group) {
          live.add(table.id());
        }
      }
      known = highestId;
    }
    return gaps.stream()
        .filter(
            gap -> gap.getLast() < known && live.subSet(gap.getFirst(), true, gap.getLast(), true).isEmpty())
        .toList();
  }
}
