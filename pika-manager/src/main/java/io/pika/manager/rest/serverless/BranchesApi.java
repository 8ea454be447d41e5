package io.pika.manager.rest.serverless;

import io.pika.core.model.TableState;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.TableTiering;
import io.pika.manager.jobs.branch.Ancestry;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.input.PointInTime;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.LineageViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.rules.ReplacedStates;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Branches of serverless tables, and the window of time in which one can start. */
public final class BranchesApi {
  private static final String TABLE = "/api/v1/tables/{table}";

  private final Passwords passwords;
  private final NodeChannels channels;
  private final LongSupplier nowMs;

  public BranchesApi(Passwords passwords, NodeChannels channels, LongSupplier nowMs) {
    this.passwords = passwords;
    this.channels = channels;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.post(TABLE + "/branches", Role.OPERATOR, this::create).forTenants(),
        Route.post(TABLE + "/restore", Role.OPERATOR, this::restore).forTenants(),
        Route.post(TABLE + "/reset", Role.OPERATOR, this::reset).forTenants(),
        Route.put(TABLE + "/ttl", Role.OPERATOR, this::setTtl).forTenants(),
        Route.get(TABLE + "/branches", Role.VIEWER, BranchesApi::tree).forTenants(),
        Route.get(TABLE + "/timeline", Role.VIEWER, this::timeline).forTenants());
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String name = body.text("name");
    String at = body.optionalText("at");
    String password = body.optionalText("password");
    String ttl = body.optionalText("ttl");
    body.end();
    OptionalLong atMs = PointInTime.parse(at, nowMs.getAsLong());
    Origin origin = StateChanges.origin(call, "branch " + call.path("table") + " " + name + " at "
        + Objects.requireNonNullElse(at, "now") + (password == null ? "" : " password")
        + (ttl == null ? "" : " ttl " + ttl));
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    TableRecord source = source(call);
    atMs.ifPresent(ms -> requireInWindow(call, source, ms));
    JobRequest.Creation branch = like(call, source, call.caller().qualifyBeside(source.name(), name),
        password == null ? source.passwordHash() : passwords.hash(password), origin);
    StateChanges.carryOut(call, BranchTasks.branchOrder(source, branch, atMs.orElse(0), origin).with(Map.of(),
        InPlace.expiresAtMs(ttl, nowMs.getAsLong())));
  }

  private static JobRequest.Creation like(Call call, TableRecord source, String name, String passwordHash,
      Origin origin) {
    return new JobRequest.CreateServerlessTable(name, source.slots(), passwordHash, source.crossSlot(),
        source.asServerless().suspendAfterMs(),
        source.asServerless().retentionMs(), call.term().serverless().backends(), origin);
  }

  private void restore(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String at = body.optionalText("at");
    String from = body.optionalText("from");
    InPlace options = InPlace.parse(body);
    body.end();
    if (at == null && from == null) {
      throw ApiError.badRequest("invalid_field", "give at, from or both",
          "at is a time such as 10m; from is another table");
    }
    replace(call, options, at, "from " + from,
        target -> from == null
            ? target
            : checked(Lookup.table(call,
                call.caller().visibleName(call.caller().qualifyBeside(target.name(), from)))));
  }

  private void reset(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String at = body.optionalText("at");
    InPlace options = InPlace.parse(body);
    body.end();
    replace(call, options, at, "from its parent",
        target -> checked(Ancestry.parent(call.term().state(), target)
            .orElseThrow(() -> new ApiError(409, "no_parent",
                "table " + target.name() + " is not a branch of an existing table",
                "restore it from a table"))));
  }

  private void replace(Call call, InPlace options, @Nullable String at, String what,
      UnaryOperator<TableRecord> sourceOf) throws InterruptedException {
    long now = nowMs.getAsLong();
    OptionalLong atMs = PointInTime.parse(at, now);
    Origin origin = StateChanges.origin(call,
        "restore " + call.path("table") + " " + what + " at " + at + " " + options);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    TableRecord target = Lookup.table(call);
    String kept = options.keptName(call, target, now);
    TableRecord source = Ancestry.asOf(call.term().state(), sourceOf.apply(target),
        atMs.orElse(Long.MAX_VALUE));
    atMs.ifPresent(ms -> requireInWindow(call, source, ms));
    options.carryOut(call, BranchTasks.branchOrder(source,
        like(call, source, kept, target.passwordHash(), origin), atMs.orElse(0), origin), target, now);
  }

  private void setTtl(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    long expiresAtMs = InPlace.expiresAtMs(body.text("ttl"), nowMs.getAsLong());
    body.end();
    TableRecord branch = Lookup.table(call);
    List<TableRecord> states = ReplacedStates.expiringWith(call.term().state(), branch);
    StateChanges.decideIfUnchanged(call, new IdentityRequest.ExpireBranch(branch.id(), expiresAtMs),
        branch.id());
    // One by one, because they may be too many for a transaction.
    for (TableRecord state : states) {
      StateChanges.decide(call, new IdentityRequest.ExpireBranch(state.id(), expiresAtMs));
    }
    call.answer(200, CallerViews.of(call).wholeTable(Lookup.table(call)));
  }

  private void requireInWindow(Call call, TableRecord source, long atMs) {
    Window window = new StorageCalls(call.term(), channels).window(source);
    if (atMs < window.getFromMs() || atMs > window.getToMs()) {
      throw new ApiError(409, "outside_window", BranchTasks.outsideWindow(source.name(), atMs, window),
          "its retention is " + Durations.format(source.asServerless().retentionMs())
              + "; choose a time in the window, or none for the present; a time without an offset is UTC");
    }
  }

  private static void tree(Call call) {
    call.allowQuery();
    call.answer(200, Map.of("tables", LineageViews.family(CallerViews.of(call), Lookup.table(call))));
  }

  private void timeline(Call call) {
    call.allowQuery();
    TableRecord table = source(call);
    Window window = new StorageCalls(call.term(), channels).window(table);
    long retentionMs = table.asServerless().retentionMs();
    ObjectNode json = Call.object().put("table", call.caller().visibleName(table.name()))
        .put("retention", Durations.format(retentionMs))
        .put("retentionMs", retentionMs).put("earliest", Views.time(window.getFromMs()))
        .put("latest", Views.time(window.getToMs())).put("storedBytes", window.getUploaded().getBytes())
        .put("historyBytes", window.getUploaded().getHistoryBytes())
        .put("liveBytes", window.getUploaded().getBytes() - window.getUploaded().getGarbageBytes())
        .put("garbageBytes", window.getUploaded().getGarbageBytes());
    ShortWindow
        .of(window, retentionMs, table.createdAtMs(), table.asServerless().historyFromMs(),
            Tiering.ofTable(call.term(), table.id()).orElse(TableTiering.getDefaultInstance()))
        .ifPresent(reason -> json.put("shortenedBy", Views.word(reason)));
    // A restore in place can reach further back than a branch: into the state that an earlier restore has replaced.
    TableRecord oldest = Ancestry.asOf(call.term().state(), table, 0);
    json.put("earliestRestore",
        Views.time(oldest.id() == table.id()
            ? window.getFromMs()
            : new StorageCalls(call.term(), channels).window(oldest).getFromMs()));
    if (window.getUploaded().getTimeMs() != 0) {
      json.put("uploadedUntil", Views.time(window.getUploaded().getTimeMs()));
    }
    ArrayNode points = json.putArray("points");
    window.getTimelineList().forEach(point -> points.addObject().put("at", Views.time(point.getTimeMs()))
        .put("writtenBytes", point.getWrittenBytes()));
    json.set("branches", Call.JSON.valueToTree(LineageViews.children(CallerViews.of(call), table)));
    call.answer(200, json);
  }

  static TableRecord source(Call call) {
    return checked(Lookup.table(call));
  }

  private static TableRecord checked(TableRecord table) {
    if (!table.isServerless()) {
      throw new ApiError(409, "not_serverless",
          "table " + table.name() + " is not serverless and keeps no history",
          "to copy a classic table, create a backup and restore it");
    }
    if (table.state() != TableState.READY) {
      throw new ApiError(409, "table_not_ready", "table " + table.name() + " is not ready", "see its job");
    }
    return table;
  }
}
