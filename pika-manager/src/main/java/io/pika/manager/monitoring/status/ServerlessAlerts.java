package io.pika.manager.monitoring.status;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TableUpload;
import io.pika.manager.plan.Alert;
import io.pika.manager.plan.Alert.Code;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Alerts about the pool, the WAL, uploads and wakes. A suspended table is healthy. */
public final class ServerlessAlerts {
  private static final long MAX_UPLOAD_LAG_MS = 120_000;
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|[0:]+:1");

  private final StateView state;
  private final ServerlessStatus status;
  private final List<Alert> alerts = new ArrayList<>();

  private ServerlessAlerts(StateView state, ServerlessStatus status) {
    this.state = state;
    this.status = status;
  }

  public static List<Alert> of(StateView state, ServerlessStatus status) {
    ServerlessAlerts checks = new ServerlessAlerts(state, status);
    checks.checkPool();
    checks.checkDescriptors();
    checks.checkWal(WalGroupHealth.State.UNAVAILABLE, Code.WAL_QUORUM_LOST, "has no quorum",
        "its tables cannot serve or wake; start the WAL servers that are down. If their disks are lost, "
            + "see ./pika wal recover GROUP --dry-run");
    checks.checkWal(WalGroupHealth.State.DEGRADED, Code.WAL_MEMBER_DOWN, "is degraded",
        "one more failure stops its tables; start the server, or add a node with the wal role to replace it");
    status.storage().forEach(checks::checkStorage);
    Tiering.tables(status.storage()).filter(TableTiering::hasHistoryLimitedMs).forEach(checks::reportHistory);
    status.wakeErrors().forEach((table, error) -> checks.addForTable(Code.WAKE_FAILED, table,
        "cannot wake: " + error, "fix the cause, then check with pika table wake"));
    return List.copyOf(checks.alerts);
  }

  /** Servers on loopback without a host label are a local cluster, where this is expected. */
  public static List<Alert> ofSharedMachines(StateView state) {
    for (WalGroup group : state.config().walGroups()) {
      List<String> machines = group.members().stream().flatMap(id -> Stream.ofNullable(state.node(id)))
          .map(node -> node.info().machine()).filter(machine -> !LOOPBACK.matcher(machine).matches())
          .toList();
      for (String machine : machines) {
        if (Collections.frequency(machines, machine) > 1) {
          return List.of(new Alert(Code.WAL_SAME_MACHINE,
              "most members of WAL group " + group.id() + " run on " + machine
                  + ", so its failure would stop their tables and could lose acknowledged writes",
              "run the WAL servers on three machines; for a trial, set wal-allow-same-machine", 0,
              Alert.NO_TABLE));
        }
      }
    }
    return List.of();
  }

  private void checkPool() {
    PoolStatus pool = status.pool();
    boolean onDemand = pool.target() == 0 && pool.error().isEmpty();
    if (status.tables().isEmpty() || onDemand || pool.count(PoolStatus.State.IDLE) > 0) {
      return;
    }
    alerts.add(new Alert(Code.POOL_EMPTY,
        "the compute pool has no idle node for a wake or failover"
            + (pool.error().isEmpty() ? "" : ": " + pool.error()),
        pool.members().size() >= pool.max()
            ? "raise max-compute-nodes (" + pool.max() + "), or suspend tables"
            : "start nodes with the compute role, or check the provisioner in the manager's log",
        0, Alert.NO_TABLE));
  }

  /** One alert for all groups in that state: they usually share the failed server. */
  private void checkWal(WalGroupHealth.State bad, Code code, String condition, String hint) {
    String text = status.walGroups().stream().filter(health -> health.state() == bad)
        .map(health -> "WAL group " + health.group().id() + " " + condition + " (" + health.error() + ")")
        .collect(Collectors.joining(", "));
    if (!text.isEmpty()) {
      alerts.add(new Alert(code, text, hint, 0, Alert.NO_TABLE));
    }
  }

  private void checkDescriptors() {
    state.serverless().needingDescriptor().stream().findFirst().ifPresent(table -> addForTable(
        Code.DESCRIPTOR_OUTDATED,
        table, "has settings or users that are not in the object store, so a recovery would miss them",
        "check the object store, and that the manager can reach the service-port of the storage servers"));
  }

  private void checkStorage(StorageHealth server) {
    int node = server.node().id();
    String name = "storage " + NodeRecord.label(server.node());
    if (server.report().getTiering().getShortOfSpace()) {
      alerts.add(new Alert(Code.STORE_SHORT_OF_SPACE,
          "the object store of " + name + " is short of disk space, so the largest histories expire early",
          "enlarge the disk, shorten retentions, or drop tables and backups", node, Alert.NO_TABLE));
    }
    if (!server.report().getError().isEmpty()) {
      alerts.add(new Alert(Code.OBJECT_STORE_FAILING, name + " cannot use "
          + server.report().getObjectStore() + ": " + server.report().getError(),
          "check the mount, or the bucket, endpoint and credentials; writes continue up to wal-table-limit",
          node, Alert.NO_TABLE));
      return; // its lag and its tables' errors have the same cause
    }
    if (!server.report().getWarning().isEmpty()) {
      alerts.add(new Alert(Code.BUCKET_KEEPS_VERSIONS, server.report().getWarning(),
          "add the lifecycle rule from docs/s3.md, or suspend versioning", node, Alert.NO_TABLE));
    }
    if (server.uploadOverdueMs() > MAX_UPLOAD_LAG_MS) {
      alerts.add(new Alert(Code.UPLOAD_LAGGING,
          "uploads of " + name + " are " + server.uploadLagMs() / 1000 + " s behind",
          "check its load and the object store; writes continue up to wal-table-limit", node,
          Alert.NO_TABLE));
    }
    for (TableUpload upload : server.report().getTablesList()) {
      if (!upload.getError().isEmpty()) {
        addForTable(Code.UPLOAD_FAILED, upload.getTable(), "has a storage error: " + upload.getError(),
            "see the log of " + name);
      }
    }
  }

  private void reportHistory(TableTiering table) {
    addForTable(Code.HISTORY_LIMITED, table.getTable(),
        (table.getLimitedByDisk() ? "has given up history for disk space" : "has reached its history limit")
            + ", so it can be restored only back to " + Instant.ofEpochMilli(table.getHistoryLimitedMs()),
        table.getLimitedByDisk()
            ? "an operator can enlarge the disk of the object store"
            : "shorten its retention or take backups; an operator can raise history-ratio or history-allowance");
  }

  private void addForTable(Code code, int id, String condition, String hint) {
    TableRecord table = state.table(id);
    if (table != null) {
      alerts.add(new Alert(code, "table " + table.name() + " " + condition, hint, 0, id));
    }
  }
}
