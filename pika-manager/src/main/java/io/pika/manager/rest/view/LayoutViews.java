package io.pika.manager.rest.view;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Handover;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.manager.control.LayoutControl;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.Call;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON of a serverless table's compute nodes and its handover. */
public final class LayoutViews {
  private final Term term;
  private final TableRecord table;

  LayoutViews(Term term, TableRecord table) {
    this.term = term;
    this.table = table;
  }

  /** Whether a requested move is outstanding, or a new writer of the active table does not serve yet. */
  public static boolean isRelocating(TableRecord table) {
    return !table.layout().evictions().isEmpty()
        || (table.asServerless().phase() == Phase.ACTIVE && !table.layout().pending().isEmpty());
  }

  void addTo(ObjectNode json) {
    ComputeLayout layout = table.layout();
    LayoutControl control = term.serverless().layouts();
    json.put("readConsistency", table.details().readConsistency().word())
        .put("relocating", isRelocating(table))
        .put("layoutWaiting", control.waiting().getOrDefault(table.id(), ""))
        .put("layoutError", control.error(table.id()));
    boolean active = table.asServerless().phase() == Phase.ACTIVE;
    ArrayNode nodes = json.putArray("compute");
    table.ranges().stream().filter(range -> range.leader() != SlotRange.NO_LEADER)
        .forEach(range -> nodes.add(
            withRange(range, "writer").put("ready", active && !layout.pending().contains(range.leader()))));
    layout.readers().forEach(reader -> nodes.add(node(reader.node(), "reader").put("ready", reader.ready())));
    layout.targets().forEach(range -> nodes.add(withRange(range, "target")));
    layout.departing().forEach(range -> nodes.add(withRange(range, "departing")));
    Handover handover = layout.handover();
    if (handover != null) {
      json.putObject("handover").put("stage", Views.word(handover.stage())).put("reason", handover.reason());
    }
  }

  private ObjectNode withRange(SlotRange range, String role) {
    return node(range.leader(), role).put("fromSlot", range.from()).put("toSlot", range.to()).put("epoch",
        range.epoch());
  }

  private ObjectNode node(int id, String role) {
    ObjectNode json = Call.object().put("node", id).put("role", role).put("ready", false);
    addLabels(json, term.state().node(id));
    if (table.layout().followers().contains(id)) {
      term.serverless().computeReports().progress(table.id(), id)
          .ifPresent(progress -> json.put("lagBytes", progress.lagBytes()).put("lagMs", progress.lagMs())
              .put("reads", progress.reads()));
    }
    return json;
  }

  /** Adds nothing for a node that was removed a moment ago. */
  static void addLabels(ObjectNode json, @Nullable NodeRecord node) {
    if (node != null) {
      json.put("name", node.info().profile().name()).put("host", node.info().machine())
          .put("revision", Revisions.of(node))
          .put("draining", node.draining());
    }
  }
}
