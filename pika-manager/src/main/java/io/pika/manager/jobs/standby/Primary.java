package io.pika.manager.jobs.standby;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.RegionRole;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HistoryProto.Uploaded;
import io.pika.core.rpc.ObjectsProto.StandbyCheckpoint;
import io.pika.core.rpc.ObjectsProto.StandbyTable;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.branch.StorageCalls;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.TaskContext;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Writes a checkpoint in each round. A suspended table that has not changed costs nothing. For one thread, term and role. */
final class Primary implements StandbyRounds.Round {
  private static final int PARALLEL_CALLS = 8;
  private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(20);

  /** @param record as it was before the entry was read */
  private record Known(TableRecord record, StandbyTable entry, long completeMs, String error) {}

  private final Term term;
  private final StorageCalls storage;
  private final Checkpoints checkpoints;
  private final LongSupplier nowMs;
  private final boolean fenced;
  /** By table, the epochs of the writers that may not know of the fence yet. Any later one does. */
  private final Map<Integer, Long> unfencedEpochs = new HashMap<>();
  private Map<Integer, Known> known = Map.of();
  private @Nullable List<String> written;

  Primary(Term term, NodeChannels channels, LongSupplier nowMs) {
    this.term = term;
    this.storage = new StorageCalls(term, channels);
    this.checkpoints = new Checkpoints(StorageObjects.of(term, channels));
    this.nowMs = nowMs;
    this.fenced = term.state().config().role().kind() == RegionRole.Kind.FENCED;
    if (fenced) {
      term.state().serverless().assigned().forEach(table -> unfencedEpochs.put(table.id(), table.epoch()));
    }
  }

  @Override
  public StandbyStatus run(StandbyRounds.Depth depth) throws IOException, InterruptedException {
    boolean quiet = fenced && suspendWriters();
    long startMs = nowMs.getAsLong();
    List<Known> tables = followedTables().stream()
        .gather(Gatherers.mapConcurrent(PARALLEL_CALLS, table -> examine(table, startMs))).toList();
    known = tables.stream().collect(Collectors.toMap(each -> each.record.id(), each -> each));
    boolean last = quiet && tables.stream().allMatch(each -> each.entry.getCompleteMs() == 0);
    if (written == null) {
      written = new ArrayList<>(checkpoints.namesAfter(0));
    }
    StandbyCheckpoint checkpoint = StandbyCheckpoint.newBuilder().setTimeMs(startMs).setFenced(last)
        .addAllTables(tables.stream().map(Known::entry).toList()).build();
    written.add(checkpoints.put(checkpoint, term.state().config().featureLevel()));
    checkpoints.prune(written);
    return new StandbyStatus(startMs, tables.stream().mapToLong(Known::completeMs).min().orElse(startMs),
        last, tables.size(), List.of(), List.of(),
        tables.stream().map(Known::error).filter(error -> !error.isEmpty()).findFirst().orElse(""));
  }

  /** One look can fall into a restore in place and see neither table. The standby would then drop its copy. */
  private Collection<TableRecord> followedTables() throws InterruptedException {
    Map<Integer, TableRecord> tables = new TreeMap<>();
    Runnable look = () -> term.state().tables().values().stream().filter(Primary::isFollowed)
        .forEach(table -> tables.put(table.id(), table));
    look.run();
    TaskContext.await(term.submit(new Request.Barrier()));
    look.run();
    return tables.values();
  }

  /** A branch with a TTL is left out, because its copy would never expire. */
  private static boolean isFollowed(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return table.isServerless() && table.state() == TableState.READY && !table.isView()
        && (lineage == null || lineage.expiresAtMs() == 0);
  }

  /** A suspend also uploads at once. Returns whether all those writers have ended. */
  private boolean suspendWriters() throws InterruptedException {
    unfencedEpochs.keySet().removeIf(this::hasLostWriter);
    unfencedEpochs.keySet().forEach(table -> {
      var _ = term.submit(new ServerlessRequest.SuspendTable(table));
    });
    return term.controller().await(() -> unfencedEpochs.keySet().stream().allMatch(this::hasLostWriter),
        SUSPEND_TIMEOUT);
  }

  private boolean hasLostWriter(int id) {
    TableRecord table = term.state().table(id);
    return table == null || table.ranges().stream()
        .allMatch(
            range -> table.computeNodes().isEmpty() || range.epoch() > unfencedEpochs.getOrDefault(id, 0L));
  }

  private boolean hasLostName(TableRecord listed) {
    TableRecord now = term.state().table(listed.id());
    return now == null || !now.name().equals(listed.name());
  }

  @SuppressWarnings("ReferenceEquality") // Every change stores a new instance, also one that leaves it equal in the end.
  private Known examine(TableRecord table, long startMs) {
    Known before = known.get(table.id());
    boolean unchanged = before != null && before.record == table && before.error.isEmpty();
    boolean awake = !table.computeNodes().isEmpty();
    if (before != null && unchanged && !awake && before.entry.getCompleteMs() == 0) {
      return new Known(table, before.entry, startMs, "");
    }
    StandbyTable.Builder entry = before == null
        ? StandbyTable.newBuilder().setPrefix(table.asServerless().storage().prefix())
        : before.entry.toBuilder();
    long completeMs = Math.max(1, before == null ? table.createdAtMs() : before.completeMs);
    try {
      Uploaded uploaded = unchanged ? storage.uploaded(table) : storage.uploadedWithDescriptor(table);
      if (hasLostName(table)) {
        // The descriptor may be newer than the list of tables, which may lack the table that has the name now.
        return new Known(table, entry.setCompleteMs(completeMs).setAwake(true).build(), completeMs, "");
      }
      boolean complete = uploaded.getComplete() && !table.needsDescriptor();
      completeMs = complete
          ? startMs
          : Math.max(completeMs, table.needsDescriptor() ? 0 : uploaded.getState().getTimeMs());
      entry.setWalEnd(uploaded.getState().getWalEnd()).setCompleteMs(complete ? 0 : completeMs)
          .setDescriptorVersion(unchanged
              ? entry.getDescriptorVersion()
              : uploaded.getDescriptorVersion() + (table.needsDescriptor() ? 1 : 0));
      return new Known(table, entry.setAwake(awake || !complete).build(), completeMs, "");
    } catch (StatusRuntimeException e) {
      return new Known(table, entry.setCompleteMs(completeMs).setAwake(true).build(), completeMs,
          "table " + table.name() + ": " + NodeChannels.describe(e));
    }
  }
}
