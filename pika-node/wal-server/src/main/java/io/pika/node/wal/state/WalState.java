package io.pika.node.wal.state;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalIdRange;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalResume;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.rpc.WalStamp;
import io.pika.core.rpc.WalWriter;
import io.pika.core.topology.Topology;
import io.pika.node.wal.Wal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The state machine of one WAL group. Every command is validated here, in log order, so all members agree on its outcome. Not thread-safe. */
public final class WalState {
  private final RecordStore store;
  private final BitSet streamsInUse = new BitSet();
  private final SortedMap<Integer, TableLog> tables = new TreeMap<>();
  private final SortedMap<Integer, TableLog> backlog = new TreeMap<>();
  /** Kept for good, so that a stale writer cannot recreate a table. */
  private final IdRanges dropped = new IdRanges();
  /** The tables that may be obsolete, so that idle ones cost no periodic work. Not replicated. */
  private final SortedSet<Integer> unchecked = new TreeSet<>();
  /** Since {@link #takeChanges}. A snapshot may be reading any other table, so that one is copied before it changes. */
  private SortedMap<Integer, TableLog> changed = new TreeMap<>();
  private IdRanges newlyDropped = new IdRanges();
  private WalStamp stamp;
  private int recovery;
  private int firstNewTable;

  /** What has changed between two snapshots. Immutable. */
  public static final class Changes {
    final WalSnapshot header;
    final SortedMap<Integer, TableLog> tables;
    final IdRanges dropped;

    private Changes(WalSnapshot header, SortedMap<Integer, TableLog> tables, IdRanges dropped) {
      this.header = header;
      this.tables = tables;
      this.dropped = dropped;
    }
  }

  /**
   * Loads a state.
   *
   * @param snapshot {@linkplain SnapshotBuilder#merge merged} with its base
   * @param store holds the bytes that the snapshot refers to
   */
  public WalState(WalSnapshot snapshot, RecordStore store) {
    this.store = store;
    stamp = snapshot.getStamp();
    recovery = snapshot.getRecovery();
    firstNewTable = snapshot.getFirstNewTable();
    snapshot.getDroppedList().forEach(id -> dropped.add(IdRanges.range(id, id)));
    snapshot.getDroppedRangesList().forEach(dropped::add);
    for (WalSnapshot.Table saved : snapshot.getTablesList().reversed()) {
      if (!tables.containsKey(saved.getId()) && !dropped.contains(saved.getId())) {
        tables.put(saved.getId(), new TableLog(saved, store, streamsInUse));
        unchecked.add(saved.getId());
        updateBacklog(saved.getId());
      }
    }
  }

  /** Whether a client may propose this command. Others must never enter the log. */
  public static boolean isWellFormed(WalCommand command) {
    WalWriter writer = command.getWriter();
    WalFragment fragment = command.getFragment();
    boolean claim = writer.getEpoch() > 0 && writer.getFromSlot() >= 0
        && writer.getFromSlot() <= writer.getToSlot() && writer.getToSlot() < Table.MAX_SLOTS;
    return command.getTable() >= 0 && command.getSerializedSize() <= Wal.FRAGMENT_BYTES + 1024
        && switch (command.getOperationCase()) {
          case FENCE, APPEND, RELEASE -> claim;
          case FRAGMENT ->
            claim && fragment.getUpload() != 0 && fragment.getOffset() >= 0 && !fragment.getData().isEmpty()
                && (long) fragment.getOffset() + fragment.getData().size() <= fragment.getTotalBytes();
          case SEED -> isWellFormed(command.getSeed());
          case RESUME -> isWellFormed(command.getResume().getStored());
          case TRIM, EXTENT -> true;
          case DROP, DROP_UNUSED, OPERATION_NOT_SET -> false;
        };
  }

  private static boolean isWellFormed(WalSeed seed) {
    return seed.getOffset() >= 0 && seed.getEndsList().stream()
        .allMatch(end -> end.getSlot() >= 0 && end.getSlot() < Table.MAX_SLOTS && end.getIndex() > 0);
  }

  /** Whether a command changes nothing. An empty append only checks the writer's fence. */
  public static boolean isQuery(WalCommand command) {
    return command.hasExtent() || (command.hasAppend() && command.getAppend().isEmpty());
  }

  /** Answers a {@linkplain #isQuery query} outside the log. */
  public WalReply query(WalCommand command) throws IOException {
    if (!isQuery(command)) {
      throw new IllegalArgumentException(command.getOperationCase() + " must go through the log");
    }
    return apply(command);
  }

  /**
   * One reply per command. After an exception the state must be rebuilt from a snapshot. If a write failed, it can still be queried and
   * read, because a log's end moves only after its bytes are written.
   */
  public List<WalReply> apply(WalEntry entry) throws IOException {
    List<WalReply> replies = new ArrayList<>(entry.getCommandsCount());
    for (WalCommand command : entry.getCommandsList()) {
      replies.add(apply(command));
    }
    if (entry.hasStamp()) {
      stamp = entry.getStamp();
    }
    return replies;
  }

  WalReply apply(WalCommand command) throws IOException {
    int id = command.getTable();
    if (!command.hasDropUnused() && dropped.contains(id)) {
      return refuseDropped(id);
    }
    WalReply reply = awaitsResume(id) ? applyBeforeResume(id, command) : execute(id, command);
    updateBacklog(id);
    return reply;
  }

  private WalReply execute(int id, WalCommand command) throws IOException {
    WalWriter writer = command.getWriter();
    return switch (command.getOperationCase()) {
      case FENCE -> command.getIfReleased()
          ? created(id).fenceIfReleased(writer, command.getFence())
          : created(id).fence(writer, command.getFence());
      case APPEND ->
        (command.getAppend().isEmpty() ? table(id) : changing(id)).append(writer, command.getAppend());
      case FRAGMENT -> changing(id).stage(writer, command.getFragment());
      case RELEASE -> changing(id).release(writer);
      case TRIM -> changing(id).trim(command.getTrim());
      case SEED -> seed(id, command.getSeed());
      case EXTENT, RESUME -> table(id).ok();
      case DROP -> drop(id);
      case DROP_UNUSED -> {
        command.getDropUnused().getRangesList().stream().filter(this::hasNoLog).forEach(this::markDropped);
        yield table(id).ok();
      }
      case OPERATION_NOT_SET ->
        throw new IOException("the WAL holds a command that this release does not know");
    };
  }

  /** Every table that existed at the recovery, also one of which the surviving member knew nothing. */
  private boolean awaitsResume(int id) {
    return id < firstNewTable && table(id).recovery() < recovery;
  }

  /** Nothing may read or extend the log before it has been compared with the object store. */
  private WalReply applyBeforeResume(int id, WalCommand command) throws IOException {
    return switch (command.getOperationCase()) {
      case RESUME -> command.getResume().getRecovery() == recovery
          ? created(id).resume(command.getResume())
          : refuseUntilResumed(id);
      case SEED ->
        created(id).resume(WalResume.newBuilder().setRecovery(recovery).setStored(command.getSeed()).build());
      case EXTENT -> WalReply.newBuilder().setStatus(Status.OK)
          .addExtents(table(id).extent().toBuilder().setAwaitsResume(true)).build();
      case APPEND, FRAGMENT, RELEASE ->
        table(id).refusal(Status.FENCED, "its group was recovered from one member");
      case FENCE, TRIM -> refuseUntilResumed(id);
      case DROP, DROP_UNUSED, OPERATION_NOT_SET -> execute(id, command);
    };
  }

  /** Each table with a lower id than the first new one then waits for a resume command. */
  public void beginRecovery(WalGroup.Recovery begun) {
    recovery = begun.number();
    firstNewTable = begun.firstNewTable();
  }

  private WalReply seed(int id, WalSeed seed) {
    if (!tables.containsKey(id)) {
      put(id, new TableLog(WalSnapshot.Table.newBuilder().setId(id)
          .setStart(seed.getOffset()).setEnd(seed.getOffset()).addAllEnds(seed.getEndsList())
          .setTopologyVersion(seed.getTopologyVersion()).build(), store, streamsInUse));
    }
    unchecked.add(id);
    TableLog table = table(id);
    return table.hasReached(seed)
        ? table.ok()
        : table.refusal(Status.OUT_OF_ORDER, "the log is in use and cannot be seeded");
  }

  private WalReply drop(int id) throws IOException {
    TableLog table = changing(id);
    tables.remove(id);
    changed.remove(id);
    unchecked.remove(id);
    markDropped(IdRanges.range(id, id));
    table.drop();
    return table.ok();
  }

  private void markDropped(WalIdRange range) {
    dropped.add(range);
    newlyDropped.add(range);
  }

  private boolean hasNoLog(WalIdRange range) {
    return within(tables, range).isEmpty();
  }

  static <V> SortedMap<Integer, V> within(SortedMap<Integer, V> byId, WalIdRange range) {
    SortedMap<Integer, V> from = byId.tailMap(range.getFirst());
    return range.getLast() == Integer.MAX_VALUE ? from : from.headMap(range.getLast() + 1);
  }

  public WalReply read(int table, long offset) throws IOException {
    if (dropped.contains(table)) {
      return refuseDropped(table);
    }
    return awaitsResume(table) ? refuseUntilResumed(table) : table(table).read(offset);
  }

  /** Leaves out the logs that wait for their resume, which may discard their records. */
  public List<WalExtent> backlog() {
    return backlog.values().stream().map(TableLog::extent).filter(extent -> !awaitsResume(extent.getTable()))
        .toList();
  }

  /** The state has every write that was acknowledged before this. All zero if unknown. */
  public WalStamp stamp() {
    return stamp;
  }

  public int droppedRangeCount() {
    return dropped.rangeCount();
  }

  /** The ids between two ranges of dropped ids, where the group has no log among them. */
  public List<WalIdRange> gapsWithoutLogs() {
    return dropped.gaps().stream().filter(this::hasNoLog).toList();
  }

  /** Must be called when a table is dropped or removed in the topology, or {@link #obsoleteTables} may miss it. */
  public void recheck(int table) {
    if (tables.containsKey(table)) {
      unchecked.add(table);
    }
  }

  /** Must be called after a topology snapshot. */
  public void recheckAll() {
    unchecked.addAll(tables.keySet());
  }

  /** Tables that the topology proves dropped. Absence is proof only in a topology newer than one that had the table. */
  public List<Integer> obsoleteTables(Topology topology) {
    long version = topology.version();
    List<Integer> obsolete = new ArrayList<>();
    for (int id : List.copyOf(unchecked)) {
      TableLog log = table(id);
      Table table = topology.table(id);
      boolean removed = table == null && log.topologyVersion() > 0 && version > log.topologyVersion();
      if (removed || (table != null && table.state() == TableState.DROPPING)) {
        obsolete.add(id);
      } else if (table != null) {
        unchecked.remove(id);
      }
    }
    return obsolete;
  }

  /** What has changed since the last call. Takes constant time. */
  public Changes takeChanges() {
    Changes changes = new Changes(header(), changed, newlyDropped);
    changed = new TreeMap<>();
    newlyDropped = new IdRanges();
    return changes;
  }

  /** What belongs to no table. */
  WalSnapshot header() {
    WalSnapshot.Builder header = WalSnapshot.newBuilder().setRecovery(recovery)
        .setFirstNewTable(firstNewTable);
    return (stamp.getTimeMs() == 0 ? header : header.setStamp(stamp)).build();
  }

  SortedMap<Integer, TableLog> tables() {
    return tables;
  }

  List<WalIdRange> droppedRanges() {
    return dropped.toList();
  }

  /** Like {@link #changing}, and keeps the log of a table that had none. */
  private TableLog created(int id) {
    unchecked.add(id);
    return put(id, changing(id));
  }

  /** The log to which a command may write. */
  private TableLog changing(int id) {
    TableLog table = table(id);
    return changed.containsKey(id) || !tables.containsKey(id) ? table : put(id, table.copy(streamsInUse));
  }

  private TableLog put(int id, TableLog table) {
    tables.put(id, table);
    changed.put(id, table);
    return table;
  }

  private TableLog table(int id) {
    TableLog table = tables.get(id);
    return table != null
        ? table
        : new TableLog(WalSnapshot.Table.newBuilder().setId(id).build(), store, streamsInUse);
  }

  private WalReply refuseDropped(int id) {
    return table(id).refusal(Status.FENCED, "the table was dropped");
  }

  private WalReply refuseUntilResumed(int id) {
    return table(id).refusal(Status.UNAVAILABLE, Wal.AWAITS_RESUME);
  }

  private void updateBacklog(int id) {
    TableLog table = tables.get(id);
    if (table != null && table.retainedBytes() > 0) {
      backlog.put(id, table);
    } else {
      backlog.remove(id);
    }
  }
}
