package io.pika.manager.rest.table;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.Table;
import io.pika.core.rpc.SlotLoad;
import io.pika.core.text.KeyText;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.balance.TableLoad;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.rules.RangeTables;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The key ranges of a range table, and the balancing policy of any classic table. */
public final class RangesApi {
  private static final String TABLE = "/api/v1/tables/{table}";

  public List<Route> routes() {
    return List.of(Route.get(TABLE + "/ranges", Role.VIEWER, RangesApi::list),
        Route.post(TABLE + "/ranges/split", Role.OPERATOR,
            call -> change(call, "split",
                (_, _, at) -> new RangeChange.Split(at, KeyRanges.Boundary.MANUAL))),
        Route.post(TABLE + "/ranges/merge", Role.OPERATOR, call -> change(call, "merge", RangesApi::merge)),
        Route.put(TABLE + "/balancing", Role.OPERATOR, RangesApi::setBalancing));
  }

  /** Takes the partitioning fields of a new table. Returns null for a hash table. */
  static @Nullable KeyRanges parse(JsonFields body) {
    String partition = Objects.requireNonNullElse(body.optionalText("partition"), "hash");
    List<String> splitAt = body.texts("splitAt", List.of());
    if (partition.equals("hash")) {
      require(splitAt.isEmpty(), "splitAt needs partition range");
      return null;
    }
    require(partition.equals("range"), "partition must be hash or range");
    require(!body.has("slots"), "a range table takes splitAt instead of slots");
    return valid(() -> KeyRanges.splitAt(splitAt.stream().map(KeyText::parse).toList()));
  }

  private static void list(Call call) throws InterruptedException {
    call.allowQuery();
    TableRecord record = Lookup.table(call);
    KeyRanges ranges = rangesOf(record);
    Table table = record.table();
    TableLoad load = TableLoad.ask(call.term(), table);
    ObjectNode json = Call.object().put("table", table.name());
    ArrayNode rows = json.putArray("ranges");
    for (int index = 0; index < ranges.ranges().size(); index++) {
      KeyRanges.Range range = ranges.ranges().get(index);
      ObjectNode row = rows.addObject().put("slot", range.slot())
          .put("boundary", Views.word(range.boundary()))
          .put("leader", table.range(range.slot()).leader());
      table.range(range.slot()).replicas().forEach(row.putArray("replicas")::add);
      // Boundaries are parts of keys, which viewers may not see.
      if (call.caller().role().includes(Role.OPERATOR)) {
        row.put("start", KeyText.format(range.start())).put("end", KeyText.format(ranges.span(index).end()));
      }
      SlotLoad measured = load.slots().get(range.slot());
      if (measured != null) {
        row.put("keys", measured.getKeys()).put("bytes", measured.getBytes());
      }
      if (measured != null && measured.getOpsPerSecond() >= 0) {
        row.put("operationsPerSecond", measured.getOpsPerSecond());
      }
    }
    call.answer(200, json);
  }

  private interface ChangeAt {
    RangeChange of(Term term, TableRecord table, Bytes key) throws InterruptedException;
  }

  private static void change(Call call, String verb, ChangeAt change) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    Bytes at = valid(() -> {
      Bytes key = KeyText.parse(body.text("at"));
      KeyRanges.checkBoundary(key);
      return key;
    });
    body.end();
    Origin origin = StateChanges.origin(call, verb + " " + call.path("table") + " at " + KeyText.format(at));
    if (!StateChanges.answerRepeated(call, origin)) {
      TableRecord table = Lookup.table(call);
      StateChanges.carryOut(call,
          new JobRequest.ChangeRanges(table.id(), change.of(call.term(), table, at), origin));
    }
  }

  private static RangeChange merge(Term term, TableRecord table, Bytes at) throws InterruptedException {
    KeyRanges ranges = rangesOf(table);
    int index = ranges.indexOf(at);
    if (!ranges.span(index).start().equals(at)) {
      throw new ApiError(404, "boundary_not_found", "no range starts at this key", "see ./pika range list");
    }
    TableLoad load = TableLoad.ask(term, table.table());
    RangeChange.Merge merge = load.mergeAt(ranges, index);
    // This is an estimate. The job checks exactly, but only after it has moved the range.
    if (load.of(merge.source()).getBytes() > 4L * RangeChange.Merge.MAX_BYTES) {
      throw new ApiError(409, "range_too_large",
          "the smaller range has more than " + (RangeChange.Merge.MAX_BYTES >> 20) + " MB", "");
    }
    return merge;
  }

  private static void setBalancing(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    TableRecord table = Lookup.table(call);
    BalancePolicy now = table.details().balance();
    BalancePolicy policy = valid(() -> new BalancePolicy(body.flag("moves", now.moves()),
        (long) body.integer("splitMegabytes", (int) (now.splitBytes() >> 20)) << 20,
        body.integer("splitOps", (int) now.splitOps())));
    body.end();
    StateChanges.carryOut(call,
        new JobRequest.SetBalancing(table.id(), policy,
            StateChanges.origin(call, "balance " + table.id() + " " + policy)));
  }

  private static KeyRanges rangesOf(TableRecord table) {
    KeyRanges ranges = table.keyRanges();
    if (ranges == null) {
      throw ApiError.of(RangeTables.notRangeTable(table));
    }
    if (!table.isPlaced()) {
      throw new ApiError(409, "table_not_ready", "table " + table.name() + " is not ready", "see its job");
    }
    return ranges;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw ApiError.badRequest("invalid_field", message, "");
    }
  }

  private static <T> T valid(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException invalid) {
      throw ApiError.badRequest("invalid_field", String.valueOf(invalid.getMessage()), "");
    }
  }
}
