package io.pika.manager.metadatabackup;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.TopologyChange;
import io.pika.manager.metadata.store.StateEntries;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The tables, attachments and jobs of a {@link CatchUp}. */
final class RestoredTables {
  /** Above any epoch that the lost manager gave to a compute node without telling the other nodes. */
  private static final int EPOCH_GAP = 1024;
  private static final String RESTORED = "the metadata was restored";

  private final StateEntries metadata;
  private final ClusterState state;
  private final long version;
  private final long nowMs;

  RestoredTables(StateEntries metadata, long version, long nowMs) {
    this.metadata = metadata;
    this.state = metadata.state();
    this.version = version;
    this.nowMs = nowMs;
  }

  /** The backup contributes only the fields that nodes are not told. */
  void replace(TopologyChange topology, long backupMs) {
    Map<Integer, TableRecord> before = new TreeMap<>(state.tables());
    List.copyOf(state.attachments().keySet()).forEach(key -> metadata.apply(new Change.AttachmentGone(key)));
    before.keySet().forEach(id -> metadata.apply(new Change.TableGone(id)));
    Map<Integer, Map<AttachmentKind, Long>> attached = new HashMap<>();
    for (AttachmentsChange set : topology.attachments()) {
      attached.computeIfAbsent(set.table(), _ -> new TreeMap<>()).put(set.kind(), set.version());
      set.puts().forEach(attachment -> metadata.apply(
          new Change.AttachmentPut(new AttachmentKey(set.table(), set.kind(), attachment.name()),
              attachment)));
    }
    for (Table table : topology.tables()) {
      metadata.apply(new Change.TablePut(
          merge(table, attached.getOrDefault(table.id(), Map.of()), before.get(table.id()), backupMs)));
    }
  }

  private TableRecord merge(Table table, Map<AttachmentKind, Long> attached, @Nullable TableRecord known,
      long backupMs) {
    TableDetails details = new TableDetails(known == null ? null : known.details().lineage(),
        table.isServerless() ? version : TableDetails.NONE.unpublishedVersion(),
        table.tenancy().withHeld(false),
        table.keyRanges(), known == null ? BalancePolicy.OFF : known.details().balance(),
        table.readConsistency(), known == null ? ComputePolicy.DEDICATED : known.details().compute());
    boolean reshaping = state.runningJob(table.id(), JobKind.SET_REPLICATION) != null;
    TableRecord merged = new TableRecord(table.id(), table.name(), table.slots(), table.state(),
        table.blocked(), table.passwordHash(), table.crossSlot(), replication(table, known, reshaping),
        table.ranges(), known == null ? backupMs : known.createdAtMs(), version, attached,
        known != null && reshaping ? known.earlier() : List.of(), table.coming(), table.serverless(),
        details);
    boolean sameDescriptor = known != null && known.settingsVersion() == merged.settingsVersion()
        && known.attached().equals(attached);
    return known != null && sameDescriptor
        ? merged.with(details.withUnpublished(known.details().unpublishedVersion()))
        : merged;
  }

  /** Nodes know how many replicas a slot has, and not how many it should have. */
  private static Replication replication(Table table, @Nullable TableRecord known, boolean reshaping) {
    int fewest = table.ranges().stream().mapToInt(SlotRange::counting).min().orElse(1);
    int wanted = known == null ? 0 : known.replication().replicas();
    boolean plausible = (reshaping && known != null)
        || table.ranges().stream().anyMatch(range -> range.counting() == wanted);
    return new Replication(Math.max(plausible ? wanted : fewest, table.acks().followers() + 1), table.acks(),
        table.isRaft() ? Replication.Log.RAFT : Replication.Log.BINLOG);
  }

  /** Ends the jobs that may be out of date, and starts those that a table's state needs. Returns what was interrupted. */
  List<String> restoreJobs() {
    List<String> interrupted = new ArrayList<>();
    for (JobRecord job : List.copyOf(state.runningJobs())) {
      if (!canContinue(job)) {
        metadata.apply(new Change.JobPut(job.failed(RESTORED + ", so its outcome is unknown", nowMs)));
        interrupted.add("job " + job.id() + " (" + job.name() + ") may not have finished");
      }
    }
    for (TableRecord table : List.copyOf(state.tables().values())) {
      KeyRanges ranges = table.keyRanges();
      if (table.state() == TableState.CREATING) {
        interrupted.add("table " + table.name() + " was not ready yet, and is dropped");
        metadata.apply(new Change.TablePut(table.withState(TableState.DROPPING, version)));
      }
      if (table.state() != TableState.READY) {
        start(JobKind.DROP_TABLE, table, -1);
      } else if (ranges != null && ranges.change() != null) {
        start(ranges.change() instanceof RangeChange.Split ? JobKind.SPLIT_RANGE : JobKind.MERGE_RANGES,
            table,
            table.slots() + 1);
      } else if (table.coming() > 0) {
        start(JobKind.DOUBLE_SLOTS, table, 2 * Integer.highestOneBit(table.slots()));
      }
    }
    return interrupted;
  }

  /** The planner derives the progress of these jobs from the tables. */
  private boolean canContinue(JobRecord job) {
    if (job.kind().isAboutANode()) {
      return job.kind() != JobKind.RESTART_NODE && state.node(job.subject()) != null;
    }
    TableRecord table = state.table(job.subject());
    return job.kind() == JobKind.REBALANCE || (table != null && table.state() == TableState.READY
        && (job.kind().movesSlots() || job.kind() == JobKind.SET_REPLICATION));
  }

  private void start(JobKind kind, TableRecord table, int cursor) {
    metadata
        .apply(new Change.JobPut(JobRecord.begun(state.counters().nextJob(), kind, table.id(), table.name(),
            version, JobRecord.Origin.because(RESTORED), nowMs).waitingFor(version, cursor)));
    metadata.apply(new Change.CountersPut(state.counters().jobTaken()));
  }

  /** The next wake fences any earlier writer, and reads what is only in the WAL. */
  void suspendAll() {
    for (TableRecord table : List.copyOf(state.tables().values())) {
      if (table.isServerless() && table.isPlaced()) {
        Serverless before = table.asServerless();
        SlotRange all = new SlotRange(0, table.slots() - 1, table.epoch() + EPOCH_GAP, SlotRange.NO_LEADER,
            List.of(SlotRange.NO_LEADER));
        metadata.apply(new Change.TablePut(table.withRanges(List.of(all), version).with(
            before.with(Serverless.Activation.of(Serverless.Phase.SUSPENDED, before.activation().keys()))
                .with(ComputeLayout.EMPTY).with(before.scaling().resized(before.scaling().min(), "")),
            version)));
      }
    }
  }
}
