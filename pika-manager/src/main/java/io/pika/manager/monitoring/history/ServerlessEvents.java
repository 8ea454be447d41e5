package io.pika.manager.monitoring.history;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.TableEntry;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.ServerlessCodec;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.control.TopologyFeed;
import io.pika.manager.monitoring.history.Occurrence.Kind;
import io.pika.manager.plan.Alert.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Timeline events for serverless tables, WAL groups and the feature level. It follows the topology feed, because two samples of the
 * state cannot tell a failover from a quick suspend and wake. Used by one thread, for one term.
 */
final class ServerlessEvents {
  /** Wakes and suspends beyond this are dropped, so that they cannot push failures out of the bounded timeline. */
  static final int MAX_ROUTINE_EVENTS_PER_HOUR = 60;
  private static final int MAX_SCALING_EVENTS_PER_HOUR = 600;
  private static final long HOUR_MS = 3_600_000;

  private final TopologyFeed feed;
  /** By table id; suspended tables have no entry. */
  private final Map<Integer, Table> assignments = new HashMap<>();
  private ClusterConfig config = ClusterConfig.CLASSIC;
  private long version;
  private long hour;
  private int routineEvents;
  private int scalingEvents;

  ServerlessEvents(TopologyFeed feed) {
    this.feed = feed;
  }

  /** The events since the last call. Does not block. A snapshot, such as the first result, only sets the baseline. */
  List<Occurrence> poll(long nowMs) {
    List<Occurrence> events = new ArrayList<>();
    try {
      TopologyFeed.Next next = feed.after(version, 0);
      if (next instanceof TopologyFeed.Next.Changes changes) {
        changes.updates().forEach(update -> apply(update, events));
      } else if (next instanceof TopologyFeed.Next.Snapshot snapshot) {
        assignments.clear();
        snapshot.chunks().forEachRemaining(chunk -> apply(chunk, new ArrayList<>()));
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    events.removeIf(event -> !admit(event, nowMs));
    return events;
  }

  private boolean admit(Occurrence event, long nowMs) {
    if (nowMs / HOUR_MS != hour) {
      hour = nowMs / HOUR_MS;
      routineEvents = 0;
      scalingEvents = 0;
    }
    return switch (event.kind()) {
      case TABLE_WOKE, TABLE_SUSPENDED -> routineEvents++ < MAX_ROUTINE_EVENTS_PER_HOUR;
      case TABLE_SCALED, TABLE_MOVED, READERS_CHANGED -> scalingEvents++ < MAX_SCALING_EVENTS_PER_HOUR;
      default -> true;
    };
  }

  private void apply(TopologyUpdate update, List<Occurrence> events) {
    version = update.getVersion();
    if (update.hasConfig()) {
      applyConfig(ServerlessCodec.decode(update.getConfig()), events);
    }
    update.getTablesList().stream().filter(TableEntry::hasServerless)
        .forEach(entry -> applyTable(TopologyCodec.decode(entry), events));
    update.getRemovedTablesList().forEach(assignments::remove);
  }

  private void applyConfig(ClusterConfig next, List<Occurrence> events) {
    if (next.featureLevel() > config.featureLevel()) {
      events.add(Occurrence.of(Kind.UPGRADE_FINALIZED, Severity.INFO,
          "feature level " + next.featureLevel() + " is finalized"));
    }
    for (WalGroup group : next.walGroups()) {
      config.walGroup(group.id()).filter(before -> !before.members().equals(group.members()))
          .ifPresent(before -> events.add(Occurrence.of(Kind.WAL_MEMBERS_CHANGED, Severity.WARNING,
              "WAL group " + group.id() + " moves from nodes " + before.members() + " to "
                  + group.members())));
    }
    config = next;
  }

  private void applyTable(Table table, List<Occurrence> events) {
    Table before = assignments.remove(table.id());
    Serverless serverless = table.serverless();
    if (serverless == null || table.state() == TableState.DROPPING) {
      return;
    }
    if (serverless.phase() != Phase.SUSPENDED) {
      assignments.put(table.id(), table);
    }
    events.addAll(ComputeEvents.between(before, table));
  }
}
