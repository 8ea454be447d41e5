package io.pika.manager.monitoring.history;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Handover;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.ViewNames;
import io.pika.manager.monitoring.history.Occurrence.Kind;
import io.pika.manager.plan.Alert.Severity;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The timeline events between two consecutive versions of a serverless table. */
final class ComputeEvents {
  private final Table table;
  private final List<Occurrence> events = new ArrayList<>();

  private ComputeEvents(Table table) {
    this.table = table;
  }

  /** The earlier version is null if the table was suspended. */
  static List<Occurrence> between(@Nullable Table before, Table after) {
    if (ViewNames.isView(after.name())) {
      return List.of();
    }
    ComputeEvents found = new ComputeEvents(after);
    if (before != null) {
      found.compareWriters(before);
    }
    if (phase(after) == Phase.ACTIVE) {
      if (before == null || phase(before) != Phase.ACTIVE) {
        found.add(Kind.TABLE_WOKE, "is active on compute " + nodes(SlotRange.leaders(after.ranges())));
      } else {
        found.compareSize(before);
        found.compareReaders(before);
      }
    }
    return found.events;
  }

  private void compareWriters(Table before) {
    List<Integer> removed = without(SlotRange.leaders(before.ranges()), SlotRange.leaders(table.ranges()));
    List<Integer> added = without(SlotRange.leaders(table.ranges()), SlotRange.leaders(before.ranges()));
    Handover handover = before.layout().handover();
    if (phase(before) == Phase.SUSPENDING && phase(table) != Phase.SUSPENDING) {
      add(Kind.TABLE_SUSPENDED, "is suspended");
    } else if (handover != null
        && removed.stream().anyMatch(node -> table.layout().departing(node).isPresent())) {
      add(Kind.TABLE_MOVED,
          "moved from compute " + nodes(removed) + " to " + nodes(added) + ": " + handover.reason());
    } else if (phase(before) == Phase.ACTIVE && !removed.isEmpty()) {
      add(Kind.COMPUTE_FAILOVER, "lost compute " + nodes(removed)
          + (added.isEmpty() ? " and is suspended" : "; " + nodes(added) + " takes over"));
    } else if (handover != null && table.layout().handover() == null) {
      add(Kind.TABLE_MOVED, "abandoned its move to compute " + nodes(SlotRange.leaders(handover.targets()))
          + ": " + handover.reason());
    }
  }

  private void compareSize(Table before) {
    ComputeSize from = requireNonNull(before.serverless()).scaling().desired();
    Scaling scaling = requireNonNull(table.serverless()).scaling();
    ComputeSize to = scaling.desired();
    StringJoiner changes = new StringJoiner(" and ");
    if (from.halfUnits() != to.halfUnits()) {
      changes.add("from " + units(from) + " to " + units(to) + " units");
    }
    if (from.readers() != to.readers()) {
      changes.add("from " + from.readers() + " to " + Plural.of(to.readers(), "reader"));
    }
    if (from.writers() != to.writers()) {
      changes.add("from " + from.writers() + " to " + Plural.of(to.writers(), "writer"));
    }
    if (!from.equals(to)) {
      add(Kind.TABLE_SCALED, "scales " + changes + ": " + scaling.reason());
    }
  }

  private void compareReaders(Table before) {
    for (int node : without(table.layout().readyReaders(), before.layout().readyReaders())) {
      add(Kind.READERS_CHANGED, "serves reads on compute node " + node);
    }
    for (int node : without(before.layout().readyReaders(), table.layout().readyReaders())) {
      add(Kind.READERS_CHANGED, "no longer has a reader on compute node " + node
          + before.layout().eviction(node).map(ComputeLayout.Eviction::reason).map(": "::concat).orElse(""));
    }
  }

  private void add(Kind kind, String text) {
    events.add(Occurrence
        .of(kind, kind == Kind.COMPUTE_FAILOVER ? Severity.WARNING : Severity.INFO,
            "table " + table.name() + " " + text)
        .ofTable(table.name()).ofTenant(table.tenant()));
  }

  private static Phase phase(Table table) {
    return requireNonNull(table.serverless()).phase();
  }

  private static String units(ComputeSize size) {
    return size.halfUnits() == 0 ? "unlimited" : Double.toString(size.halfUnits() / 2.0);
  }

  private static String nodes(List<Integer> ids) {
    return ids.stream().map(String::valueOf)
        .collect(Collectors.joining(", ", ids.size() == 1 ? "node " : "nodes ", ""));
  }

  private static List<Integer> without(List<Integer> all, List<Integer> excluded) {
    return all.stream().filter(id -> !excluded.contains(id)).toList();
  }
}
