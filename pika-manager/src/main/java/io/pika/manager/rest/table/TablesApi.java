package io.pika.manager.rest.table;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.Activities;
import io.pika.manager.control.Activity;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Tables: what there is, and orders about them, each of which becomes a job. */
public final class TablesApi {
  private static final String TABLE = "/api/v1/tables/{table}";
  private static final int MOST_A_PAGE = 1000;
  private static final int USUAL_A_PAGE = 1000;

  private final Passwords passwords;

  public TablesApi(Passwords passwords) {
    this.passwords = passwords;
  }

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/tables", Role.VIEWER, TablesApi::list).forTenants(),
        Route.post("/api/v1/tables", Role.OPERATOR, this::create).forTenants(),
        Route.get(TABLE, Role.VIEWER, TablesApi::show).forTenants(),
        Route.get(TABLE + "/slots", Role.VIEWER, TablesApi::slots),
        Route.delete(TABLE, Role.OPERATOR, TablesApi::drop).forTenants(),
        Route.post(TABLE + "/rename", Role.OPERATOR, TablesApi::rename).forTenants(),
        Route.put(TABLE + "/password", Role.OPERATOR, this::setPassword).forTenants(),
        Route.delete(TABLE + "/password", Role.OPERATOR, TablesApi::removePassword).forTenants(),
        Route.put(TABLE + "/cross-slot", Role.OPERATOR, TablesApi::setCrossSlot).forTenants(),
        Route.put(TABLE + "/eviction", Role.OPERATOR, EvictionApi::set).forTenants(),
        Route.put(TABLE + "/replication", Role.OPERATOR, TablesApi::setReplication),
        Route.post(TABLE + "/double", Role.OPERATOR, TablesApi::doubleSlots),
        Route.post(TABLE + "/block", Role.OPERATOR, TablesApi::block),
        Route.post(TABLE + "/unblock", Role.OPERATOR, TablesApi::unblock));
  }

  /** By name; those that are being dropped have none any more and are listed by id with state=dropping. */
  private static void list(Call call) {
    call.allowQuery("limit", "after", "prefix", "state", "order", "tenant");
    int limit = call.query("limit", USUAL_A_PAGE, 1, MOST_A_PAGE);
    String tenant = call.query("tenant");
    if (tenant != null || call.caller().isTenant()) {
      listOfTenant(call, tenant == null ? Lookup.callerTenant(call) : Lookup.tenant(call, tenant), limit);
      return;
    }
    if (isBusiestFirst(call)) {
      busiest(call, limit);
      return;
    }
    String prefix = text(call.query("prefix"));
    String after = text(call.query("after"));
    ClusterState state = call.term().state();
    TableState wanted = state(call.query("state"));
    Collection<TableRecord> candidates = wanted == TableState.DROPPING
        ? state.tables().tailMap(after.isEmpty() ? -1 : number(after), false).values()
        : after.isEmpty() || after.compareTo(prefix) < 0
            ? state.tablesByName().tailMap(prefix, true).values()
            : state.tablesByName().tailMap(after, false).values();
    List<TableRecord> page = new ArrayList<>();
    for (TableRecord table : candidates) {
      if (wanted != TableState.DROPPING && !table.name().startsWith(prefix) || page.size() > limit) {
        break;
      }
      if ((wanted == null || table.state() == wanted) && table.name().startsWith(prefix) && !table.isView()) {
        page.add(table);
      }
    }
    Pages.answer(call, "tables", page,
        table -> wanted == TableState.DROPPING ? Integer.toString(table.id()) : table.name(),
        CallerViews.of(call)::table);
  }

  /** Here prefix and after may be local or qualified names. */
  private static void listOfTenant(Call call, TenantRecord tenant, int limit) {
    UnaryOperator<String> qualified = name -> TenantNames.isQualified(name)
        ? name
        : TenantNames.qualify(tenant.name(), name);
    String prefix = qualified.apply(text(call.query("prefix")));
    String after = qualified.apply(text(call.query("after")));
    TableState wanted = state(call.query("state"));
    Stream<TableRecord> tables = call.term().state().tablesOf(tenant.id()).stream()
        .filter(table -> wanted == null ? table.state() != TableState.DROPPING : table.state() == wanted)
        .filter(
            table -> !table.isView() && table.name().startsWith(prefix) && table.name().compareTo(after) > 0)
        .sorted(Comparator.comparing(TableRecord::name));
    if (isBusiestFirst(call)) {
      Map<Integer, Activity> busy = call.term().reports().activities().tables();
      tables = tables
          .sorted(
              Comparator.comparingDouble(table -> -busy.getOrDefault(table.id(), Activity.NONE).perSecond()))
          .limit(limit);
    }
    Pages.answer(call, "tables", tables.toList(), table -> call.caller().visibleName(table.name()),
        CallerViews.of(call)::table);
  }

  private static boolean isBusiestFirst(Call call) {
    String order = text(call.query("order"));
    if (order.isEmpty() || order.equals("name")) {
      return false;
    }
    if (!order.equals("busiest") || call.query("after") != null || call.query("prefix") != null
        || call.query("state") != null) {
      throw ApiError.badRequest("invalid_parameter",
          "order must be name or busiest; busiest can be combined only with limit",
          "");
    }
    return true;
  }

  /** Those that clients use, and then others by name. There is no next page: the order is another one by then. */
  private static void busiest(Call call, int limit) {
    ClusterState state = call.term().state();
    Map<Integer, Activity> activities = call.term().reports().activities().tables();
    Stream<TableRecord> used = activities.entrySet().stream()
        .sorted(Comparator.comparingDouble(table -> -table.getValue().perSecond()))
        .map(table -> state.table(table.getKey())).filter(Objects::nonNull);
    Stream<TableRecord> others = state.tablesByName().values().stream()
        .filter(table -> !activities.containsKey(table.id()));
    call.answer(200,
        Map.of("tables", Stream.concat(used, others).filter(table -> !table.isView()).limit(limit)
            .map(CallerViews.of(call)::table).toList()));
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery("wait", "dry-run");
    NewTable table = NewTable.parse(call.body(), call.caller());
    SelfService.checkCreation(call.caller(), table.order(call.term(), "", Origin.MANAGER));
    SelfService.checkRetention(call.caller(), table.retentionMs());
    call.patience();
    if (call.flag("dry-run")) {
      ObjectNode preview = TablePreview.of(call.term(), table).put("table",
          call.caller().visibleName(table.name()));
      if (call.caller().isTenant()) {
        preview.putArray("nodes");
      }
      call.answer(200, preview);
      return;
    }
    if (answeredForTheSame(call, table)) {
      return;
    }
    String hash = table.password() == null ? "" : passwords.hash(table.password());
    StateChanges.carryOut(call,
        table.order(call.term(), hash, StateChanges.origin(call, table.fingerprint())));
  }

  /** A table that is exactly what is asked for already is shown, not refused: asking twice is asking once. */
  private boolean answeredForTheSame(Call call, NewTable wanted) throws InterruptedException {
    String name = wanted.name();
    String password = wanted.password();
    TableRecord known = call.term().state().table(name);
    if (known == null || !call.caller().maySee(known.tenant()) || !call.header("Idempotency-Key").isEmpty()
        || !wanted.hasSettingsOf(known)
        || password != null && (password.length() > Passwords.MAX_CHARS
            || !passwords.matches(password, known.passwordHash()))) {
      return false;
    }
    JobRecord creating = call.term().state().jobs().stream()
        .filter(job -> job.kind() == JobKind.CREATE_TABLE && job.subject() == known.id()).findFirst()
        .orElse(null);
    if (creating == null) {
      call.answer(200, Call.object().put("kind", "create-table").put("status", "done")
          .put("table", call.caller().visibleName(name))
          .put("tableId", CallerViews.of(call).tableId(known.id())));
    } else {
      StateChanges.awaitJob(call, creating.id());
    }
    return true;
  }

  private static void show(Call call) {
    call.allowQuery();
    TableRecord table = Lookup.table(call);
    call.answerVersion(table.settingsVersion());
    call.answer(200, CallerViews.of(call).wholeTable(table));
  }

  private static void slots(Call call) {
    call.allowQuery("slot");
    TableRecord table = Lookup.table(call);
    int slot = call.query("slot", -1, 0, table.slots() - 1);
    ObjectNode json = Call.object().put("table", table.name()).put("tableId", table.id()).put("slots",
        table.slots());
    table.ranges().stream().filter(range -> slot < 0 || (range.from() <= slot && slot <= range.to()))
        .map(range -> Call.tree(Views.range(call.term(), table, range)))
        .forEach(json.putArray("ranges")::add);
    call.answer(200, json);
  }

  private static void drop(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseBody();
    order(call, "drop", (id, origin) -> {
      Serverless serverless = Lookup.table(call).serverless();
      if (serverless != null) {
        requireNoReader(call, serverless.storage().prefix());
      }
      return new JobRequest.DropTable(id, origin);
    });
  }

  /** Deleting the source of an unfinished branch or recovery would lose both copies. */
  public static void requireNoReader(Call call, String prefix) {
    BranchTasks.jobReading(call.term().state(), prefix).ifPresent(job -> {
      throw new ApiError(409, "table_in_use",
          "job " + job.id() + " is creating table " + job.name() + " from this table",
          "wait for the job, or cancel it");
    });
  }

  private static void rename(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String name = body.text("name");
    body.end();
    order(call, "rename to " + name, (table, origin) -> new JobRequest.RenameTable(table,
        call.caller().qualifyBeside(Lookup.table(call).name(), name), origin));
  }

  private void setPassword(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String password = body.text("password");
    body.end();
    String hash = passwords.hash(password);
    order(call, "set password", (table, origin) -> new JobRequest.SetPassword(table, hash, origin));
  }

  private static void removePassword(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseBody();
    order(call, "remove password", JobRequest.RemovePassword::new);
  }

  private static void setCrossSlot(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    CrossSlot crossSlot = crossSlot(body.text("crossSlot"));
    body.end();
    order(call, "cross-slot " + Views.word(crossSlot),
        (table, origin) -> new JobRequest.SetCrossSlot(table, crossSlot, origin));
  }

  /** What is not given stays as it is. */
  private static void setReplication(Call call) throws InterruptedException {
    call.allowQuery("wait", "dry-run");
    JsonFields body = call.body();
    Replication now = Lookup.table(call).replication();
    int replicas = body.integer("replicas", now.replicas());
    String word = body.optionalText("acks");
    body.end();
    Replication wanted = new Replication(replicas, word == null ? now.acks() : acks(word), now.log());
    if (call.flag("dry-run")) {
      call.answer(200, TablePreview.of(call.term(),
          new JobRequest.SetReplication(Lookup.table(call).id(), wanted, Origin.MANAGER)));
      return;
    }
    order(call, "replicas " + replicas + " acks " + Views.acks(wanted.acks()),
        (table, origin) -> new JobRequest.SetReplication(table, wanted, origin));
  }

  private static void doubleSlots(Call call) throws InterruptedException {
    call.allowQuery("wait", "dry-run");
    call.refuseFields();
    if (!call.flag("dry-run")) {
      order(call, "double slots", JobRequest.DoubleSlots::new);
      return;
    }
    TableRecord table = Lookup.table(call);
    if (call.term().controller()
        .tryOut(
            new JobRequest.DoubleSlots(table.id(), Origin.MANAGER)) instanceof Decision.Rejected refused) {
      throw ApiError.of(refused.refusal());
    }
    ObjectNode json = Call.object().put("table", table.name()).put("slots", table.slots()).put("slotsAfter",
        2 * Integer.highestOneBit(table.slots()));
    Activities.Size size = call.term().reports().activities().size(table);
    if (size != null) {
      json.put("keys", size.keys()).put("bytes", size.bytes());
    }
    call.answer(200, json);
  }

  public static Acks acks(@Nullable String word) {
    if (word == null) {
      return Acks.NONE;
    }
    if (word.equals("majority")) {
      return Acks.MAJORITY;
    }
    if (!word.matches("\\d")) {
      throw ApiError.badRequest("invalid_field", "acks must be a number of followers, or majority", "");
    }
    return Acks.of(Integer.parseInt(word));
  }

  static CrossSlot crossSlot(String word) {
    for (CrossSlot each : CrossSlot.values()) {
      if (Views.word(each).equals(word)) {
        return each;
      }
    }
    throw ApiError.badRequest("invalid_field", "crossSlot must be atomic, refuse or serve", "");
  }

  private static void block(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    order(call, "block", JobRequest.BlockTable::new);
  }

  private static void unblock(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    order(call, "unblock", JobRequest.UnblockTable::new);
  }

  /** @param what is ordered, without secrets; together with the table it tells one order from another */
  private static void order(Call call, String what, BiFunction<Integer, Origin, JobRequest> order)
      throws InterruptedException {
    Origin origin = StateChanges.origin(call, what + " " + call.path("table"));
    if (!StateChanges.answerRepeated(call, origin)) {
      TableRecord table = Lookup.table(call);
      StateChanges.carryOut(call, order.apply(table.id(), origin), table.id());
    }
  }

  private static @Nullable TableState state(@Nullable String word) {
    if (word == null) {
      return null;
    }
    for (TableState state : TableState.values()) {
      if (Views.word(state).equals(word)) {
        return state;
      }
    }
    throw ApiError.badRequest("invalid_parameter", "state must be creating, ready or dropping", "");
  }

  private static int number(String text) {
    if (!text.matches("\\d{1,9}")) {
      throw ApiError.badRequest("invalid_parameter", "after must be the next value of an earlier page", "");
    }
    return Integer.parseInt(text);
  }

  private static String text(@Nullable String value) {
    return value == null ? "" : value;
  }
}
