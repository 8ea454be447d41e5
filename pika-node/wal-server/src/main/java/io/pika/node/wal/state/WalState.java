package io.pika.node.wal.state;

import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalSeed;
import io.pika.core.rpc.WalSnapshot;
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
  private final SortedSet<Integer> dropped;
  /** The tables that may be obsolete, so that idle ones cost no periodic work. Not replicated. */
  private final SortedSet<Integer> unchecked = new TreeSet<>();

  /** @param store holds the bytes that the snapshot refers to */
  public WalState(WalSnapshot snapshot, RecordStore store) {
    this.store = store;
    dropped = new TreeSet<>(snapshot.getDroppedList());
    for (WalSnapshot.Table saved : snapshot.getTablesList()) {
      tables.put(saved.getId(), new TableLog(saved, store, streamsInUse));
      unchecked.add(saved.getId());
      updateBacklog(saved.getId());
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
          case SEED -> command.getSeed().getOffset() >= 0 && command.getSeed().getEndsList().stream()
              .allMatch(end -> end.getSlot() >= 0 && end.getSlot() < Table.MAX_SLOTS && end.getIndex() > 0);
          case TRIM, EXTENT -> true;
          case DROP, OPERATION_NOT_SET -> false;
        };
  }

  /** After an exception the state is undefined and must be rebuilt from a snapshot. */
  public WalReply apply(WalCommand command) throws IOException {
    int id = command.getTable();
    TableLog table = table(id);
    if (dropped.contains(id)) {
      return refuseDropped(id);
    }
    WalReply reply = switch (command.getOperationCase()) {
      case FENCE -> {
        tables.put(id, table);
        unchecked.add(id);
        yield command.getIfReleased()
            ? table.fenceIfReleased(command.getWriter(), command.getFence())
            : table.fence(command.getWriter(), command.getFence());
      }
      case APPEND -> table.append(command.getWriter(), command.getAppend());
      case FRAGMENT -> table.stage(command.getWriter(), command.getFragment());
      case RELEASE -> table.release(command.getWriter());
      case TRIM -> table.trim(command.getTrim());
      case SEED -> seed(id, command.getSeed());
      case EXTENT -> table.ok();
      case DROP -> {
        tables.remove(id);
        unchecked.remove(id);
        dropped.add(id);
        table.drop();
        yield table.ok();
      }
      case OPERATION_NOT_SET ->
        throw new IOException("the WAL holds a command that this release does not know");
    };
    updateBacklog(id);
    return reply;
  }

  private WalReply seed(int id, WalSeed seed) {
    TableLog table = tables.computeIfAbsent(id, _ -> new TableLog(WalSnapshot.Table.newBuilder().setId(id)
        .setStart(seed.getOffset()).setEnd(seed.getOffset()).addAllEnds(seed.getEndsList())
        .setTopologyVersion(seed.getTopologyVersion()).build(), store, streamsInUse));
    unchecked.add(id);
    return table.hasReached(seed)
        ? table.ok()
        : table.refusal(Status.OUT_OF_ORDER, "the log is in use and cannot be seeded");
  }

  public WalReply read(int table, long offset) throws IOException {
    return dropped.contains(table) ? refuseDropped(table) : table(table).read(offset);
  }

  public List<WalExtent> backlog() {
    return backlog.values().stream().map(TableLog::extent).toList();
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

  public WalSnapshot.Builder save() {
    return WalSnapshot.newBuilder().addAllTables(tables.values().stream().map(TableLog::save).toList())
        .addAllDropped(dropped);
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

  private void updateBacklog(int id) {
    TableLog table = tables.get(id);
    if (table != null && table.retainedBytes() > 0) {
      backlog.put(id, table);
    } else {
      backlog.remove(id);
    }
  }
}
