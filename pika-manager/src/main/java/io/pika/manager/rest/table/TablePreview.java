package io.pika.manager.rest.table;

import io.pika.core.model.SlotRange;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.Change;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Where slots of a table would go if it were created now, or got another number of copies, and what each node would have then. */
final class TablePreview {
  private TablePreview() {}

  static ObjectNode of(Term term, NewTable create) {
    JobRequest order = create.order(term, "", Origin.MANAGER);
    if (term.controller().tryOut(order) instanceof Decision.Rejected rejected) {
      throw ApiError.of(rejected.refusal());
    }
    boolean serverless = order instanceof JobRequest.CreateServerlessTable;
    List<SlotRange> ranges = serverless
        ? List.of()
        : term.controller().placement(create.slots(), create.replication());
    ObjectNode json = Call.object().put("table", create.name()).put("slots", create.slots());
    ArrayNode list = json.putArray("ranges");
    Map<Integer, Integer> led = new TreeMap<>();
    Map<Integer, Integer> held = new TreeMap<>();
    for (SlotRange range : ranges) {
      range.replicas().forEach(list.addObject().put("from", range.from()).put("to", range.to())
          .put("leader", range.leader()).putArray("replicas")::add);
      led.merge(range.leader(), range.slots(), Integer::sum);
      range.replicas().forEach(node -> held.merge(node, range.slots(), Integer::sum));
    }
    Views.putNodeChanges(term, json, led, held);
    ArrayNode notes = json.putArray("notes");
    if (serverless) {
      notes.add("the table can be created; it starts suspended and puts no slots on data nodes");
    } else if (ranges.isEmpty()) {
      notes.add("too few nodes are alive now; the table would wait for them");
    }
    return json;
  }

  /** Copies only: a change of their number changes no leader. */
  static ObjectNode of(Term term, JobRequest.SetReplication set) {
    TableRecord wanted = switch (term.controller().tryOut(set)) {
      case Decision.Rejected rejected -> throw ApiError.of(rejected.refusal());
      case Decision.Accepted accepted -> accepted.changes().stream()
          .flatMap(change -> change instanceof Change.TablePut put ? Stream.of(put.table()) : Stream.empty())
          .findFirst().orElseThrow();
    };
    Map<Integer, Integer> held = new TreeMap<>();
    int slots = 0;
    for (Step.Reshaped change : term.controller().reshaping(wanted)) {
      SlotRange before = change.before();
      // One that is to go becomes a learner first.
      List<Integer> going = change.after().learners().stream()
          .filter(node -> before.replicas().contains(node) && !before.learners().contains(node)).toList();
      change.after().replicas().stream().filter(node -> !before.replicas().contains(node))
          .forEach(node -> held.merge(node, before.slots(), Integer::sum));
      going.forEach(node -> held.merge(node, -before.slots(), Integer::sum));
      slots += before.slots();
    }
    ObjectNode json = Call.object().put("table", wanted.name()).put("slots", slots);
    Views.putNodeChanges(term, json, Map.of(), held);
    ArrayNode notes = json.putArray("notes");
    if (slots < wanted.slots()) {
      notes.add(slots == 0
          ? "nothing would change now: the replicas already exist, or too few nodes are alive"
          : "the other slots already have this number of replicas, or must wait for more nodes");
    }
    return json;
  }
}
