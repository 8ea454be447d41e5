package io.pika.manager.plan.serverless;

import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.StorageRanking;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableUpload;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Assigns tables to storage servers. A takeover copies nothing: the new server reads the object store and the WAL. */
public final class StoragePlanner {
  private static final int TABLES_PER_PASS = 100;
  private static final int MOVES_PER_PASS = 25;
  private static final int TOLERATED_TABLES = 4;
  /** The limit of StorageStatus.tables. */
  private static final int MAX_REPORTED_TABLES = 100;

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;

  public StoragePlanner(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
  }

  public Request.Backends backendsForNewTable() {
    Optional<WalGroup> group = new WalPlanner(state, statuses).groupForNewTable();
    if (group.isEmpty()) {
      return missing("no_wal_group", "the cluster has no WAL group",
          "start three nodes with the wal role, or one with wal-mode block; on one machine: ./pika up --serverless");
    }
    SortedMap<Integer, Integer> loads = loads();
    if (loads.isEmpty()) {
      return missing("no_storage_server", "no storage server is available",
          "start a node with the storage role");
    }
    int node = best(loads);
    String error = storage(node).getError();
    return error.isEmpty()
        ? new Request.Backends.Chosen(group.get().id(), node)
        : missing("object_store_unavailable", "storage server " + node + " cannot use the object store "
            + storage(node).getObjectStore() + ": " + error,
            "check its object-store setting and credentials");
  }

  private static Request.Backends missing(String code, String message, String hint) {
    return new Request.Backends.Missing(Refusal.conflict(code, message, hint));
  }

  /** Moves tables off servers that have failed or are leaving, each to its warm follower. Tables with a compute node go first. */
  public List<PlacementRequest.AssignStorage> plan() {
    List<Integer> lost = state.serverless().storageNodes().stream().filter(this::mustHandOver).toList();
    if (lost.isEmpty()) {
      return new ArrayList<>();
    }
    SortedMap<Integer, Integer> loads = loads();
    if (loads.isEmpty()) {
      return new ArrayList<>();
    }
    Set<Integer> tables = new LinkedHashSet<>();
    state.serverless().assigned().stream()
        .filter(table -> lost.contains(table.asServerless().storage().node()))
        .map(TableRecord::id).sorted().forEach(tables::add);
    lost.forEach(node -> state.serverless().tablesOfStorage(node).stream().limit(TABLES_PER_PASS)
        .forEach(tables::add));
    List<PlacementRequest.AssignStorage> steps = new ArrayList<>();
    for (int table : tables) {
      int target = Collections.min(loads.keySet(),
          workingStoreFirst().thenComparing(StorageRanking.forTakeover(table)));
      steps.add(new PlacementRequest.AssignStorage(table, target));
    }
    return steps;
  }

  /**
   * Moves some awake tables from the server with the most to the one with the fewest. Suspended tables cause no work, and a move would
   * cost them requests.
   */
  List<PlacementRequest.AssignStorage> rebalance() {
    SortedMap<Integer, List<Integer>> awake = new TreeMap<>();
    loads().keySet().stream().filter(this::isHealthy).forEach(node -> awake.put(node, new ArrayList<>()));
    if (awake.size() < 2) {
      return List.of();
    }
    for (TableRecord table : state.serverless().assigned()) {
      List<Integer> tables = awake.get(table.asServerless().storage().node());
      if (tables != null && table.state() == TableState.READY
          && table.asServerless().phase() == Serverless.Phase.ACTIVE) {
        tables.add(table.id());
      }
    }
    Comparator<Map.Entry<Integer, List<Integer>>> byCount = Comparator
        .comparingInt(each -> each.getValue().size());
    List<Integer> most = Collections.max(awake.entrySet(), byCount).getValue();
    Map.Entry<Integer, List<Integer>> fewest = Collections.min(awake.entrySet(), byCount);
    int difference = most.size() - fewest.getValue().size();
    // Tables wake and suspend all the time, so small differences are left alone.
    return difference <= Math.max(TOLERATED_TABLES, most.size() / 5)
        ? List.of()
        : most.stream().limit(Math.min(MOVES_PER_PASS, difference / 2))
            .map(table -> new PlacementRequest.AssignStorage(table, fewest.getKey())).toList();
  }

  /** Grants the requests of servers that have to expire history in a full object store. */
  public List<ServerlessRequest.ExpireHistory> expiries() {
    List<ServerlessRequest.ExpireHistory> steps = new ArrayList<>();
    for (int node : state.serverless().storageNodes()) {
      for (TableUpload reported : storage(node).getTablesList()) {
        TableRecord table = state.table(reported.getTable());
        if (table != null && table.state() == TableState.READY && table.isServerless()
            && table.asServerless().storage().node() == node
            && reported.getHistoryFromMs() > table.asServerless().historyFromMs()) {
          steps.add(new ServerlessRequest.ExpireHistory(table.id(), reported.getHistoryFromMs()));
        }
      }
    }
    return steps;
  }

  private boolean mustHandOver(int id) {
    return isGone(id) || (statuses.apply(id).hasFailedDisk()
        && state.nodes().stream().map(NodeRecord::id).anyMatch(this::isHealthy));
  }

  private boolean isHealthy(int id) {
    return !isGone(id) && isReporting(statuses.apply(id)) && statuses.apply(id).hasWorkingDisk()
        && storage(id).getError().isEmpty();
  }

  private boolean isGone(int id) {
    NodeRecord node = state.node(id);
    return node == null || !node.stays() || !node.has(NodeRole.STORAGE) || statuses.apply(id).hasFailed();
  }

  /** Table counts of the servers that may get more. */
  private SortedMap<Integer, Integer> loads() {
    SortedMap<Integer, Integer> loads = new TreeMap<>();
    state.nodes().stream().map(NodeRecord::id)
        .filter(id -> !mustHandOver(id) && isReporting(statuses.apply(id)))
        .forEach(id -> loads.put(id, state.serverless().countOfStorage(id)));
    return loads;
  }

  /** A server for calls that any of them can answer. */
  public Optional<Integer> anyServer() {
    return loads().keySet().stream().min(workingStoreFirst());
  }

  private Comparator<Integer> workingStoreFirst() {
    return Comparator.comparing(id -> !storage(id).getError().isEmpty());
  }

  private int best(SortedMap<Integer, Integer> loads) {
    return Collections.min(loads.keySet(),
        workingStoreFirst()
            .thenComparing(id -> loads.getOrDefault(id, 0)));
  }

  /** What the drop of a table waits for; empty once its objects are deleted. */
  public Optional<String> pendingDeletion(TableRecord table) {
    int node = table.asServerless().storage().node();
    NodeStatus status = statuses.apply(node);
    if (!isReporting(status)) {
      return Optional.of("a live storage server to delete the table's objects");
    }
    List<TableUpload> listed = status.heartbeat().getStorage().getTablesList();
    Optional<String> error = listed.stream().filter(entry -> entry.getTable() == table.id())
        .map(TableUpload::getError).findFirst();
    // Dropped tables are listed first, so one can be cut off only by other dropped tables.
    boolean mayBeCutOff = listed.size() >= MAX_REPORTED_TABLES && listed.stream()
        .map(entry -> state.table(entry.getTable()))
        .allMatch(other -> other == null || other.state() == TableState.DROPPING);
    if (error.isEmpty() && !mayBeCutOff && status.heartbeat().getAppliedVersion() >= table.changedVersion()) {
      return Optional.empty();
    }
    return Optional.of("storage server " + node + " to delete the table's objects"
        + error.filter(text -> !text.isEmpty()).map(text -> ": " + text).orElse(""));
  }

  private static boolean isReporting(NodeStatus status) {
    return status.isReady() && status.heartbeat().hasStorage();
  }

  private StorageStatus storage(int node) {
    return statuses.apply(node).heartbeat().getStorage();
  }
}
