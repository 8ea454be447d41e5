package io.pika.manager.rest.backup;

import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.Catalog;
import io.pika.manager.jobs.branch.Catalog.Entry;
import io.pika.manager.jobs.branch.Catalog.Status;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.table.TablesApi;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists, recovers and deletes the tables that other clusters have left in the object store. For admins: it reaches foreign data. */
public final class RecoveryApi {
  private static final String PATH = "/api/v1/recovery";

  private final NodeChannels channels;

  public RecoveryApi(NodeChannels channels) {
    this.channels = channels;
  }

  public List<Route> routes() {
    return List.of(Route.get(PATH, Role.ADMIN, this::list), Route.post(PATH, Role.ADMIN, this::recover),
        Route.delete(PATH, Role.ADMIN, this::delete));
  }

  private void list(Call call) {
    call.allowQuery();
    StorageCalls storage = new StorageCalls(call.term(), channels);
    ObjectNode json = Call.object().put("objectStore", storage.objectStore());
    Catalog catalog = Catalog.read(call.term().state(), storage);
    json.putArray("tables").addAll(catalog.entries().stream().map(entry -> view(catalog, entry)).toList());
    call.answer(200, json);
  }

  private void recover(Call call) throws InterruptedException {
    call.allowQuery("wait");
    Duration timeout = call.patience();
    JsonFields body = call.body();
    List<String> names = body.texts("tables", List.of());
    String newName = body.optionalText("as");
    body.end();
    if (newName != null && names.size() != 1) {
      throw ApiError.badRequest("invalid_field", "a new name needs exactly one table to recover", "");
    }
    Term term = call.term();
    StorageCalls storage = new StorageCalls(term, channels);
    ObjectNode json = Call.object().put("objectStore", storage.objectStore());
    Catalog before = Catalog.read(term.state(), storage);
    List<Entry> chosen = names.isEmpty()
        ? before.entries()
        : names.stream().map(name -> choose(before, name)).distinct().toList();
    Map<String, Long> jobs = new RecoveryPlan(call, before, chosen.stream().filter(entry -> names.isEmpty()
        ? before.status(entry) == Status.RECOVERABLE
        : before.status(entry) != Status.RECOVERED).toList(), newName).start();
    chosen.forEach(entry -> before.recoveredAs(entry).map(table -> term.state().lifeJob(table.id()))
        .ifPresent(job -> jobs.put(entry.prefix(), job.id())));
    boolean done = term.controller().await(() -> jobs.values().stream()
        .map(term.state()::job).noneMatch(job -> job != null && job.isRunning()), timeout);
    Catalog after = before.refreshed();
    ArrayNode tables = json.putArray("tables");
    for (Entry entry : chosen) {
      ObjectNode view = view(after, entry);
      Optional.ofNullable(jobs.get(entry.prefix())).map(term.state()::job)
          .ifPresent(job -> view.set("job", Call.tree(Views.job(term, job))));
      tables.add(view);
    }
    call.answer(done ? 200 : 202, json);
  }

  private static Entry choose(Catalog catalog, String nameOrPrefix) {
    Entry entry = find(catalog, nameOrPrefix);
    String obstacle = catalog.status(entry) == Status.SUPERSEDED && entry.name().equals(nameOrPrefix)
        ? catalog.obstacle(entry)
        : entry.error();
    if (!obstacle.isEmpty() && catalog.status(entry) != Status.RECOVERED) {
      throw new ApiError(409, "not_recoverable",
          "cannot recover " + Call.printable(nameOrPrefix) + ": " + obstacle, "");
    }
    return entry;
  }

  private static Entry find(Catalog catalog, String nameOrPrefix) {
    List<Entry> matches = catalog.find(nameOrPrefix);
    if (matches.isEmpty()) {
      throw new ApiError(404, "table_not_found",
          "the object store has no table " + Call.printable(nameOrPrefix) + " of another cluster",
          catalog.entries().stream().filter(entry -> entry.name().isEmpty()).findFirst()
              .map(entry -> "some tables cannot be read: " + entry.error())
              .orElse("list the tables, and check the object-store setting"));
    }
    if (matches.size() > 1) {
      throw new ApiError(409, "ambiguous_table", "several tables are named " + Call.printable(nameOrPrefix),
          "give one of the prefixes " + matches.stream().map(Entry::prefix).toList());
    }
    return matches.getFirst();
  }

  private void delete(Call call) throws InterruptedException {
    call.allowQuery("prefix", "force", "wait");
    call.refuseBody();
    boolean force = call.flag("force");
    String prefix = call.query("prefix");
    if (prefix == null || !prefix.contains("/")) {
      throw ApiError.badRequest("invalid_parameter", "give the table's prefix, as the list shows it", "");
    }
    Origin origin = StateChanges.origin(call, "delete prefix " + prefix);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    Catalog catalog = Catalog.read(call.term().state(), new StorageCalls(call.term(), channels));
    Entry entry = find(catalog, prefix);
    TablesApi.requireNoReader(call, entry.prefix());
    if (!force && catalog.status(entry) != Status.RECOVERED) {
      throw new ApiError(409, "not_recovered", "this cluster has no copy of " + entry.prefix(),
          "recover it first, or use force to delete its data permanently");
    }
    StateChanges.carryOut(call, BranchTasks.deletionOrder(entry, origin));
  }

  private static ObjectNode view(Catalog catalog, Entry entry) {
    ObjectNode json = Call.object().put("name", entry.name()).put("prefix", entry.prefix())
        .put("clusterId", entry.settings().getClusterId()).put("slots", entry.settings().getSlots())
        .put("keys", entry.data().getKeys()).put("bytes", entry.data().getBytes()).put("users", entry.users())
        .put("libraries", entry.libraries()).put("password", !entry.settings().getPasswordHash().isEmpty())
        .put("status", Views.word(catalog.status(entry))).put("error", catalog.obstacle(entry));
    Optional<TableRecord> recovered = catalog.recoveredAs(entry);
    recovered.ifPresent(table -> json.put("table", table.name()));
    long reachesMs = recovered.map(table -> table.details().lineage()).map(Lineage::atMs)
        .orElse(entry.data().getTimeMs());
    return reachesMs == 0 ? json : json.put("reaches", Views.time(reachesMs));
  }
}
