package io.pika.manager.rest.backup;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.pika.core.model.RegionRole;
import io.pika.core.model.TableState;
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
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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
    json.putArray("tables").addAll(catalog.entries().stream()
        .map(entry -> view(catalog, entry, catalog.recoveredAs(entry).orElse(null))).toList());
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
    requireNoStandby(term);
    StorageCalls storage = new StorageCalls(term, channels);
    ObjectNode json = Call.object().put("objectStore", storage.objectStore());
    Catalog before = Catalog.read(term.state(), storage);
    List<Entry> chosen = names.isEmpty()
        ? before.entries()
        : names.stream().map(name -> choose(before, name, newName)).distinct().toList();
    Map<String, Long> jobs = new RecoveryPlan(call, before, chosen.stream().filter(entry -> names.isEmpty()
        ? before.status(entry) == Status.RECOVERABLE
        : result(call, before, entry, newName).isEmpty()).toList(), newName).start();
    chosen
        .forEach(entry -> result(call, before, entry, newName).map(table -> term.state().lifeJob(table.id()))
            .ifPresent(job -> jobs.putIfAbsent(entry.prefix(), job.id())));
    boolean done = term.controller().await(() -> jobs.values().stream()
        .map(term.state()::job).noneMatch(job -> job != null && job.isRunning()), timeout);
    Catalog after = before.refreshed();
    ArrayNode tables = json.putArray("tables");
    for (Entry entry : chosen) {
      TableRecord table = result(call, after, entry, newName).orElse(null);
      JobRecord job = Optional.ofNullable(jobs.get(entry.prefix())).map(term.state()::job).orElse(null);
      ObjectNode view = view(after, entry, table);
      if (job != null) {
        addJob(view, term, job);
      } else if (table != null) {
        damage(storage, table).ifPresent(error -> view.put("status", Views.word(Status.DAMAGED))
            .put("error", error + "; recover it again under a new name"));
      }
      tables.add(view);
    }
    call.answer(done ? 200 : 202, json);
  }

  /** A standby drops the tables that its primary lacks, and needs all of the primary's objects. */
  private static void requireNoStandby(Term term) {
    if (term.state().config().role().kind() == RegionRole.Kind.STANDBY) {
      throw new ApiError(409, "wrong_region_role", "this cluster's role is standby", "promote it first");
    }
  }

  /** The table that the request asks for, if it exists. Under a new name, a recovery under any other name does not count. */
  private static Optional<TableRecord> result(Call call, Catalog catalog, Entry entry,
      @Nullable String newName) {
    if (newName == null) {
      return catalog.recoveredAs(entry);
    }
    return Optional.ofNullable(call.term().state().table(call.caller().qualifyBeside(entry.name(), newName)))
        .filter(table -> {
          Lineage lineage = table.details().lineage();
          return lineage != null && lineage.kind() == Lineage.Kind.RECOVERY
              && lineage.location().equals(entry.prefix());
        });
  }

  private static void addJob(ObjectNode view, Term term, JobRecord job) {
    view.set("job", Call.tree(Views.job(term, job)));
    if (!job.isRunning() && job.status() != JobStatus.DONE) {
      view.put("status", "failed").put("error", job.error().isEmpty() ? "its job was cancelled" : job.error())
          .remove("table");
    }
  }

  /** Why a table that was recovered earlier cannot be read now, if it cannot. */
  private static Optional<String> damage(StorageCalls storage, TableRecord table) {
    try {
      var _ = storage.verifyRecovered(table);
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Code.DATA_LOSS) {
        throw e;
      }
      return Optional.of("table " + table.name() + " cannot be read: " + NodeChannels.describe(e));
    }
  }

  private static Entry choose(Catalog catalog, String nameOrPrefix, @Nullable String newName) {
    Entry entry = find(catalog, nameOrPrefix);
    String obstacle = catalog.status(entry) == Status.SUPERSEDED && entry.name().equals(nameOrPrefix)
        ? catalog.obstacle(entry)
        : entry.error();
    if (!obstacle.isEmpty() && (newName != null || catalog.status(entry) != Status.RECOVERED)) {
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
    requireNoStandby(call.term());
    StorageCalls storage = new StorageCalls(call.term(), channels);
    Catalog catalog = Catalog.read(call.term().state(), storage);
    Entry entry = find(catalog, prefix);
    TablesApi.requireNoReader(call, entry.prefix());
    Optional<String> loss = force ? Optional.empty() : lossByDeleting(catalog, entry, storage);
    if (loss.isPresent()) {
      throw new ApiError(409, "not_recovered", loss.get(),
          "recover it first, or use force to delete its data permanently");
    }
    StateChanges.carryOut(call, BranchTasks.deletionOrder(entry, origin));
  }

  private static Optional<String> lossByDeleting(Catalog catalog, Entry entry, StorageCalls storage) {
    TableRecord table = catalog.recoveredAs(entry).orElse(null);
    if (table == null || table.state() != TableState.READY) {
      return Optional.of("this cluster has no copy of " + entry.prefix());
    }
    return reachesMs(table) < entry.data().getTimeMs()
        ? Optional.of(entry.prefix() + " has newer writes than table " + table.name() + " was recovered with")
        : damage(storage, table);
  }

  private static long reachesMs(TableRecord recovered) {
    return Objects.requireNonNull(recovered.details().lineage()).atMs();
  }

  private static ObjectNode view(Catalog catalog, Entry entry, @Nullable TableRecord recovered) {
    ObjectNode json = Call.object().put("name", entry.name()).put("prefix", entry.prefix())
        .put("clusterId", entry.settings().getClusterId()).put("slots", entry.settings().getSlots())
        .put("keys", entry.data().getKeys()).put("bytes", entry.data().getBytes()).put("users", entry.users())
        .put("libraries", entry.libraries()).put("password", !entry.settings().getPasswordHash().isEmpty())
        .put("status", Views.word(catalog.status(entry))).put("error", catalog.obstacle(entry));
    if (recovered != null) {
      json.put("table", recovered.name());
    }
    long reachesMs = recovered == null ? entry.data().getTimeMs() : reachesMs(recovered);
    return reachesMs == 0 ? json : json.put("reaches", Views.time(reachesMs));
  }
}
