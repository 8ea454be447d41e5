package io.pika.manager.rest.backup;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.Limits;
import io.pika.core.model.TableState;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Backup.Trigger;
import io.pika.core.rpc.TableDescriptor;
import io.pika.core.topology.TenantCodec;
import io.pika.manager.jobs.backup.Archiver;
import io.pika.manager.jobs.backup.BackupCatalog;
import io.pika.manager.jobs.backup.BackupJobs;
import io.pika.manager.jobs.backup.BackupNodes;
import io.pika.manager.jobs.backup.BackupQuota;
import io.pika.manager.jobs.backup.TableBackups;
import io.pika.manager.jobs.branch.Ancestry;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.input.PointInTime;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.rules.RangeTables;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Creates, lists, verifies, restores and deletes backups. */
public final class BackupsApi {
  public static final String BACKUPS = "/api/v1/backups";
  private static final String BACKUP = BACKUPS + "/{backup}";
  private static final int PAGE_SIZE = 1000;

  private final Passwords passwords;
  private final LongSupplier nowMs;

  public BackupsApi(Passwords passwords, LongSupplier nowMs) {
    this.passwords = passwords;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(
        Route.post("/api/v1/tables/{table}/backups", Role.OPERATOR, checked(this::create)).forTenants(),
        Route.get(BACKUPS, Role.VIEWER, checked(BackupsApi::list)).forTenants(),
        Route.get(BACKUP, Role.VIEWER, checked(BackupsApi::show)).forTenants(),
        Route.post(BACKUP + "/verify", Role.OPERATOR, checked(BackupsApi::verify)).forTenants(),
        Route.post(BACKUP + "/restore", Role.OPERATOR, checked(this::restore)).forTenants(),
        Route.delete(BACKUP, Role.OPERATOR, checked(BackupsApi::delete)).forTenants());
  }

  /** Turns the errors of nodes into API errors. */
  static Route.Handler checked(Route.Handler handler) {
    return call -> {
      try {
        handler.handle(call);
      } catch (TaskFailure e) {
        throw unreadable(String.valueOf(e.getMessage()));
      } catch (StatusRuntimeException e) {
        throw new ApiError(503, "storage_unavailable", NodeChannels.describe(e),
            "check the nodes and the object store");
      }
    };
  }

  private static ApiError unreadable(String message) {
    return new ApiError(409, "backup_unreadable", message, "");
  }

  static ApiError notFound(String source) {
    return new ApiError(404, "backup_not_found",
        "there is no backup " + (BackupJobs.isBackupId(source) ? "" : "of a table ") + Call.printable(source),
        "pika backup list shows the backups");
  }

  /** Refuses the call if the cluster can have no backups. */
  static BackupCatalog requireCatalog(Call call) throws InterruptedException {
    BackupNodes nodes = BackupNodes.forRequest(call.term());
    Optional<Refusal> refusal = nodes.refusal();
    if (refusal.isPresent()) {
      throw ApiError.of(refusal.get());
    }
    return new BackupCatalog(nodes);
  }

  static TableRecord readyTable(Call call) {
    TableRecord table = Lookup.table(call);
    if (table.keyRanges() != null) {
      throw ApiError.of(RangeTables.noBackups());
    }
    if (table.state() != TableState.READY) {
      throw new ApiError(409, "table_not_ready", "table " + table.name() + " is not ready", "see its job");
    }
    return table;
  }

  private void create(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    Origin origin = StateChanges.origin(call, "back up " + call.path("table"));
    if (!StateChanges.answerRepeated(call, origin)) {
      TableRecord table = readyTable(call);
      requireCatalog(call);
      if (call.caller().isTenant() && BackupQuota.isReached(call.term().state(), visible(call).backups())) {
        throw ApiError.of(BackupQuota.REFUSAL);
      }
      StateChanges.carryOut(call, BackupJobs.create(table, Trigger.MANUAL, origin, nowMs.getAsLong()));
    }
  }

  private static void list(Call call) throws InterruptedException {
    call.allowQuery("table", "limit", "after");
    String table = call.query("table");
    String after = call.query("after");
    int limit = call.query("limit", PAGE_SIZE, 1, PAGE_SIZE);
    BackupCatalog.Listing listing = listing(call);
    List<Backup> rest = listing.backups().stream()
        .filter(each -> table == null || each.getTableName().equals(call.caller().qualify(table)))
        .filter(each -> after == null || cursor(each).compareTo(after) < 0).toList();
    ObjectNode json = Call.object();
    json.putArray("backups").addAll(rest.stream().limit(limit).map(each -> view(call, each)).toList());
    listing.problems().forEach(json.putArray("problems")::add);
    call.answer(200, rest.size() > limit ? json.put("next", cursor(rest.get(limit - 1))) : json);
  }

  private static String cursor(Backup backup) {
    return backup.getFinishedMs() + "-" + backup.getId();
  }

  private static BackupCatalog.Listing visible(Call call) throws InterruptedException {
    BackupCatalog.Listing all = requireCatalog(call).list();
    return call.caller().isTenant()
        ? all.ownedBy(Lookup.callerTenant(call), call.term().state().cluster().clusterId())
        : all;
  }

  /** Backups of a renamed table appear under its current name. They stay with the name through a restore in place. */
  private static BackupCatalog.Listing listing(Call call) throws InterruptedException {
    BackupCatalog.Listing stored = visible(call);
    return new BackupCatalog.Listing(stored.backups().stream()
        .map(each -> liveTable(call, each).map(table -> each.toBuilder().setTableName(table.name()).build())
            .orElse(each))
        .toList(), stored.problems());
  }

  private static Optional<TableRecord> liveTable(Call call, Backup backup) {
    return Optional.ofNullable(call.term().state().table(backup.getTable()))
        .filter(table -> table.state() == TableState.READY
            && TenantNames.tenantOf(table.name()).equals(TenantNames.tenantOf(backup.getTableName()))
            && backup.getClusterId().equals(call.term().state().cluster().clusterId()))
        .map(table -> Ancestry.since(call.term().state(), table, backup.getStartedMs()));
  }

  /** Newest first, and not empty. */
  private static List<Backup> candidates(Call call) throws InterruptedException {
    String given = call.path("backup");
    String source = BackupJobs.isBackupId(given) ? given : call.caller().qualify(given);
    BackupCatalog.Listing listing = listing(call);
    for (String problem : listing.problems()) {
      // An unreadable entry could be the newest backup of any table.
      if (!BackupJobs.isBackupId(source) || problem.contains(source)) {
        throw new ApiError(409, "backup_unreadable", problem,
            "repair or delete that backup, or name another one by its id");
      }
    }
    return RestorePoint.candidates(listing.backups(), source, call.term().state().cluster().clusterId());
  }

  private static void show(Call call) throws InterruptedException {
    call.allowQuery();
    call.answer(200, view(call, candidates(call).getFirst()));
  }

  private static ObjectNode view(Call call, Backup backup) {
    ObjectNode json = Call.object().put("id", backup.getId())
        .put("table", call.caller().visibleName(backup.getTableName()))
        .put("tableId", CallerViews.of(call).tableId(backup.getTable()))
        .put("clusterId", backup.getClusterId()).put("serverless", backup.getServerless())
        .put("slots", backup.getSlotCount())
        .put("trigger", Views.word(backup.getTrigger())).put("startedAt", Views.time(backup.getStartedMs()))
        .put("finishedAt", Views.time(backup.getFinishedMs())).put("keys", backup.getKeys())
        .put("bytes", backup.getBytes()).put("copiedBytes", BackupCatalog.copiedBytes(backup))
        .put("archivedBytes", backup.getArchive().getBytes());
    if (!backup.getSeries().isEmpty()) {
      json.put("series", backup.getSeries());
    }
    return backup.getArchive().getUntilMs() == 0
        ? json
        : json.put("archivedUntil", Views.time(backup.getArchive().getUntilMs()));
  }

  private static void verify(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    Origin origin = StateChanges.origin(call, "verify backup " + call.path("backup"));
    if (!StateChanges.answerRepeated(call, origin)) {
      StateChanges.carryOut(call, BackupJobs.verify(candidates(call).getFirst().getId(), origin));
    }
  }

  private static void delete(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseBody();
    String id = call.path("backup");
    Origin origin = StateChanges.origin(call, "delete backup " + id);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    if (!BackupJobs.isBackupId(id)) {
      throw ApiError.badRequest("invalid_parameter", Call.printable(id) + " is not a backup id",
          "pika backup list shows the ids");
    }
    BackupCatalog.Listing listing = visible(call);
    if (Stream.concat(listing.backups().stream().map(Backup::getId), listing.problems().stream())
        .noneMatch(text -> text.contains(id))) {
      throw notFound(id);
    }
    Optional<JobRecord> user = BackupJobs.using(call.term(), id);
    if (user.isPresent()) {
      throw new ApiError(409, "backup_in_use", "job " + user.get().id() + " uses backup " + id,
          "wait for it, or cancel it");
    }
    StateChanges.carryOut(call, BackupJobs.delete(id, origin));
  }

  private void restore(Call call) throws InterruptedException {
    call.allowQuery("wait");
    RestoreOptions options = RestoreOptions.parse(call.body());
    OptionalLong atMs = PointInTime.parse(options.at(), nowMs.getAsLong());
    Origin origin = StateChanges.origin(call, "restore " + call.path("backup") + " " + options);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    RestorePoint point = options.at() == null && BackupJobs.isBackupId(call.path("backup"))
        ? new RestorePoint(candidates(call).getFirst(), 0)
        : archivedPoint(call, atMs);
    Backup backup = point.backup();
    BackupCatalog.Described source = requireCatalog(call).find(backup.getId(), point.atMs())
        .orElseThrow(() -> notFound(backup.getId()));
    TableDescriptor.Builder table = Descriptors.parse(source.descriptor()).toBuilder()
        .setSlots(backup.getSlotCount());
    if (options.replace() != null) {
      TableRecord target = Lookup.table(call, options.replace());
      long now = nowMs.getAsLong();
      table.setName(options.inPlace().keptName(call, target, now)).setPasswordHash(target.passwordHash());
      options.inPlace().carryOut(call,
          BackupJobs.restore(backup, point.atMs(),
              Descriptors.serverless(table.build(), call.term().serverless().backends()), origin, now),
          target, now);
      return;
    }
    table.setName(call.caller().qualifyBeside(backup.getTableName(), options.name()));
    if (options.password() != null) {
      table.setPasswordHash(passwords.hash(options.password()));
    }
    JobRequest.Creation creation = options.creation(call.term(), table);
    SelfService.checkCreation(call.caller(), creation);
    Limits limits = liveTable(call, backup).map(TableRecord::limits)
        .orElse(TenantCodec.decode(table.getTenancy()).limits());
    StateChanges.carryOut(call,
        BackupJobs.restore(backup, point.atMs(), creation, origin, nowMs.getAsLong()).withLimits(limits));
  }

  /** A time that the archive has not reached yet makes it catch up first. */
  private static RestorePoint archivedPoint(Call call, OptionalLong atMs) throws InterruptedException {
    List<Backup> candidates = candidates(call);
    Optional<TableRecord> source = liveTable(call, candidates.getFirst());
    if (source.isPresent()
        && atMs.orElse(Long.MAX_VALUE) > BackupCatalog.windowEndMs(candidates.getFirst())) {
      Archiver.catchUp(new TableBackups(call.term(), source.get().id()), BackupNodes.forRequest(call.term()));
      candidates = candidates(call);
    }
    return atMs.isPresent() ? RestorePoint.at(candidates, atMs.getAsLong()) : RestorePoint.latest(candidates);
  }
}
