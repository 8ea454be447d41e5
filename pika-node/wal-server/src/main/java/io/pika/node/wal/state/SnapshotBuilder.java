package io.pika.node.wal.state;

import io.pika.core.rpc.WalIdRange;
import io.pika.core.rpc.WalSnapshot;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Builds snapshots from a {@link WalState}'s changes, without access to the state itself. A snapshot lists only the tables that differ from
 * a <em>base</em>, which is the whole state at an earlier index and is shared by many snapshots. One thread.
 */
public final class SnapshotBuilder {
  /** A file takes a disk block anyway. */
  private static final long MIN_BASE_BYTES = 4096;

  /** Shared with the state, which copies a table before it changes it. */
  private final SortedMap<Integer, TableLog> tables;
  private final IdRanges dropped = new IdRanges();
  private final SortedMap<Integer, WalSnapshot.Table> changedSinceBase = new TreeMap<>();
  private IdRanges droppedSinceBase = new IdRanges();
  private WalSnapshot header;
  private OptionalLong baseIndex;
  private long baseBytes;
  /** What snapshots have repeated since the base was written, and what it holds of dropped tables. */
  private long wastedBytes;

  /** The state must have just been loaded from this snapshot and base. */
  public SnapshotBuilder(WalState state, WalSnapshot snapshot, WalSnapshot base) {
    tables = new TreeMap<>(state.tables());
    state.droppedRanges().forEach(dropped::add);
    header = state.header();
    snapshot.getTablesList().forEach(table -> changedSinceBase.put(table.getId(), table));
    snapshot.getDroppedRangesList().forEach(droppedSinceBase::add);
    baseIndex = snapshot.hasBaseIndex() ? OptionalLong.of(snapshot.getBaseIndex()) : OptionalLong.empty();
    baseBytes = base.getSerializedSize();
  }

  /** The whole state that a snapshot and its base describe. A table that is listed twice has its later entry. */
  public static WalSnapshot merge(WalSnapshot snapshot, WalSnapshot base) {
    return snapshot.toBuilder().clearTables().addAllTables(base.getTablesList())
        .addAllTables(snapshot.getTablesList()).addAllDroppedRanges(base.getDroppedRangesList()).build();
  }

  /** Must be given every result of {@link WalState#takeChanges}, in order. */
  public void update(WalState.Changes changes) {
    header = changes.header;
    changedSinceBase.keySet().removeAll(changes.tables.keySet());
    changedSinceBase.values().forEach(unchanged -> wastedBytes += unchanged.getSerializedSize());
    droppedSinceBase.toList().forEach(unchanged -> wastedBytes += unchanged.getSerializedSize());
    tables.putAll(changes.tables);
    changes.tables.forEach((id, table) -> changedSinceBase.put(id, table.save()));
    for (WalIdRange range : changes.dropped.toList()) {
      dropped.add(range);
      droppedSinceBase.add(range);
      SortedMap<Integer, TableLog> gone = WalState.within(tables, range);
      gone.values().forEach(table -> wastedBytes += table.save().getSerializedSize());
      gone.clear();
      WalState.within(changedSinceBase, range).clear();
    }
  }

  /** Empty until the first base is built. */
  public OptionalLong baseIndex() {
    return baseIndex;
  }

  /** A new base is due when keeping the old one has cost as much as writing it, so bases at most double the bytes written. */
  public boolean isBaseDue() {
    return baseIndex.isEmpty() || wastedBytes >= Math.max(MIN_BASE_BYTES, baseBytes);
  }

  /** Later snapshots refer to the result. */
  public WalSnapshot newBase(long index) {
    WalSnapshot base = withAllTables(WalSnapshot.newBuilder()).setBaseIndex(index)
        .addAllDroppedRanges(dropped.toList()).build();
    changedSinceBase.clear();
    droppedSinceBase = new IdRanges();
    baseIndex = OptionalLong.of(index);
    baseBytes = base.getSerializedSize();
    wastedBytes = 0;
    return base;
  }

  /** Format version 2. There must be a base. */
  public WalSnapshot.Builder sinceBase() {
    return header.toBuilder().setBaseIndex(baseIndex.orElseThrow()).addAllTables(changedSinceBase.values())
        .addAllDroppedRanges(droppedSinceBase.toList());
  }

  /** Format version 1, which has no base and lists every id. */
  public WalSnapshot.Builder whole() {
    WalSnapshot.Builder snapshot = withAllTables(header.toBuilder());
    dropped.toList()
        .forEach(
            range -> IntStream.rangeClosed(range.getFirst(), range.getLast()).forEach(snapshot::addDropped));
    return snapshot;
  }

  private WalSnapshot.Builder withAllTables(WalSnapshot.Builder snapshot) {
    tables.values().forEach(table -> snapshot.addTables(table.save()));
    return snapshot;
  }
}
