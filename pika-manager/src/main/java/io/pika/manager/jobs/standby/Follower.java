package io.pika.manager.jobs.standby;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.ObjectsProto.StandbyCheckpoint;
import io.pika.core.rpc.ObjectsProto.StandbyTable;
import io.pika.core.rpc.TableDescriptor;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * A standby's rounds: checks its tables, reads the primary's newest checkpoint, and replaces the tables that are behind it or unreadable.
 * For one thread and term.
 */
final class Follower implements StandbyRounds.Round {
  /** As many as the jobs of one kind that run at a time. */
  private static final int PARALLEL_COPIES = 4;
  /** Bounds the descriptors in memory. */
  private static final int TABLES_PER_STEP = 64;

  private final Term term;
  private final String source;
  private final StorageCalls storage;
  private final Checkpoints checkpoints;
  private final SettingsCopy settings;
  private final TableChecks checks;
  private final Map<String, TableCopy> byPrefix = new HashMap<>();
  /** By tenant name: the version of the descriptor from which it has its settings. */
  private final Map<String, Long> tenantVersions = new HashMap<>();
  private StandbyCheckpoint checkpoint = StandbyCheckpoint.getDefaultInstance();
  private long completeMs;

  Follower(Term term, NodeChannels channels) {
    this.term = term;
    this.source = term.state().config().role().source();
    this.storage = new StorageCalls(term, channels);
    this.checkpoints = new Checkpoints(StorageObjects.of(term, channels).readingFrom(source));
    this.settings = new SettingsCopy(term);
    this.checks = new TableChecks(term, storage, source);
  }

  @Override
  public StandbyStatus run(StandbyRounds.Depth depth) throws IOException, InterruptedException {
    checks.run(depth);
    if (!checks.unreadable().isEmpty()) {
      // The repair may bring an older state.
      completeMs = 0;
      byPrefix.values().forEach(TableCopy::resetIfUnreadable);
    }
    checkpoint = checkpoints.newestAfter(checkpoint.getTimeMs()).orElse(checkpoint);
    if (checkpoint.getTimeMs() == 0) {
      return new StandbyStatus(0, 0, false, 0, List.of(), checks.unreadable(),
          "the object store has no checkpoint of cluster " + source
              + "; run ./pika standby enable there, and check the bucket's replication");
    }
    List<StandbyTable> tables = checkpoint.getTablesList();
    byPrefix.keySet().retainAll(tables.stream().map(StandbyTable::getPrefix).collect(Collectors.toSet()));
    tables.forEach(
        table -> byPrefix.computeIfAbsent(table.getPrefix(),
            prefix -> new TableCopy(term, storage, checks, prefix)));
    // New tables go first, so that no replacement under its temporary name has their database number.
    List<StandbyTable> due = tables.stream()
        .filter(table -> !copy(table).isCurrent(table)
            || (depth == StandbyRounds.Depth.ALL_THAT_ARRIVED && table.getAwake()))
        .sorted(Comparator.comparing(table -> term.state().table(copy(table).name()) != null)).toList();
    for (List<StandbyTable> step : due.stream().gather(Gatherers.windowFixed(TABLES_PER_STEP)).toList()) {
      update(step);
    }
    if (tables.stream()
        .allMatch(table -> copy(table).descriptorVersion() >= Math.max(1, table.getDescriptorVersion()))) {
      removeWhatThePrimaryLacks(tables);
    }
    return status(tables);
  }

  private StandbyStatus status(List<StandbyTable> tables) {
    List<StandbyTable> behind = tables.stream().filter(table -> !copy(table).isCurrent(table)).toList();
    List<StandbyStatus.Unreadable> unreadable = checks.unreadable();
    // A table that is new to the standby was created after the last time at which it was complete.
    completeMs = Math.max(completeMs,
        tables.stream().mapToLong(table -> copy(table).completeMs(table, checkpoint.getTimeMs())).min()
            .orElse(checkpoint.getTimeMs()));
    return new StandbyStatus(checkpoint.getTimeMs(), unreadable.isEmpty() ? completeMs : 0,
        checkpoint.getFenced() && behind.isEmpty() && unreadable.isEmpty(), tables.size(),
        behind.stream().map(table -> copy(table).behind()).toList(), unreadable, "");
  }

  private TableCopy copy(StandbyTable table) {
    return Objects.requireNonNull(byPrefix.get(table.getPrefix()));
  }

  private void update(List<StandbyTable> tables) throws InterruptedException {
    inParallel(tables, table -> copy(table).look());
    // After a restore in place or a swap, an outdated descriptor still claims a name that another table has now.
    Map<String, TableCopy> byName = byPrefix.values().stream()
        .collect(Collectors.toMap(TableCopy::name, copy -> copy,
            BinaryOperator.maxBy(Comparator.comparingLong(TableCopy::descriptorVersion))));
    List<StandbyTable> ready = new ArrayList<>();
    for (StandbyTable table : tables) {
      TableCopy copy = copy(table);
      if (copy.equals(byName.get(copy.name())) && updateTenant(copy)) {
        ready.add(table);
      }
    }
    inParallel(ready, table -> {
      try {
        copy(table).update(table, settings);
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private boolean updateTenant(TableCopy copy) throws InterruptedException {
    TableDescriptor descriptor = copy.descriptor();
    try {
      if (descriptor != null && descriptor.hasTenant()
          && copy.descriptorVersion() > tenantVersions.getOrDefault(descriptor.getTenant().getName(), 0L)) {
        settings.applyToTenant(descriptor);
        tenantVersions.put(descriptor.getTenant().getName(), copy.descriptorVersion());
      }
      return true;
    } catch (StatusRuntimeException | TaskFailure e) {
      copy.failed(e);
      return false;
    }
  }

  private static void inParallel(List<StandbyTable> tables, Consumer<StandbyTable> work)
      throws InterruptedException {
    var _ = tables.stream().gather(Gatherers.mapConcurrent(PARALLEL_COPIES, table -> {
      work.accept(table);
      return table;
    })).toList();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** A tenant without tables only loses its password. Deleting it would destroy keys that the primary may still use. */
  private void removeWhatThePrimaryLacks(List<StandbyTable> tables) throws InterruptedException {
    PrimaryNames names = new PrimaryNames();
    tables.forEach(table -> names.add(copy(table).claim(), table.getDescriptorVersion()));
    for (TableRecord table : checks.copies()) {
      if (names.lacks(table.name())) {
        TaskContext.await(term.submit(
            new JobRequest.DropTable(table.id(), JobRecord.Origin.because("the primary has no such table"))));
      }
    }
    for (TenantRecord tenant : List.copyOf(term.state().tenants().values())) {
      if (tenant.id() != Tenant.DEFAULT_ID && !names.hasTablesOf(tenant.name())) {
        settings.setPassword(tenant, "");
        tenantVersions.remove(tenant.name());
      }
    }
  }
}
