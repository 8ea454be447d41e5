package io.pika.manager.plan.serverless;

import io.pika.core.model.Serverless.Phase;
import io.pika.manager.state.StateView;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Chooses the tenants that give up their dedicated nodes when the pool is full. A node is freed only with its last table, so all of a
 * tenant's tables suspend together. Each table of the default tenant counts as a tenant.
 */
public final class IdleTenants {
  /** A tenant that was used more recently would likely be back before its successor's process has started. */
  public static final long MIN_IDLE_MS = 5_000;

  private final StateView state;
  private final IntFunction<NodeStatus> statuses;

  /** A tenant's tables that have dedicated nodes. */
  public record Holder(List<TableRecord> tables, long idleMs) {
    private long nodes() {
      return tables.stream().flatMap(table -> table.computeNodes().stream()).distinct().count();
    }

    private boolean isSuspending() {
      return tables.stream().allMatch(table -> table.asServerless().phase() == Phase.SUSPENDING);
    }

    private boolean maySuspend() {
      return tables.stream().allMatch(table -> table.asServerless().suspendAfterMs() > 0);
    }
  }

  public IdleTenants(StateView state, IntFunction<NodeStatus> statuses) {
    this.state = state;
    this.statuses = statuses;
  }

  /** Whether a node could be freed, now or once its tenant is idle. */
  public boolean anyMaySuspend() {
    return holders().stream().anyMatch(Holder::maySuspend);
  }

  /** The longest-idle tenants that free this many nodes, less those that running suspends will free. */
  public List<Holder> choose(int nodes) {
    if (nodes <= 0) {
      return new ArrayList<>();
    }
    List<Holder> holders = holders();
    long missing = nodes - holders.stream().filter(Holder::isSuspending).mapToLong(Holder::nodes).sum();
    List<Holder> chosen = new ArrayList<>();
    for (Holder holder : holders) {
      if (missing > 0 && holder.idleMs >= MIN_IDLE_MS && holder.maySuspend()) {
        chosen.add(holder);
        missing -= holder.nodes();
      }
    }
    return chosen;
  }

  /** The longest idle first. */
  private List<Holder> holders() {
    Collection<List<TableRecord>> byOwner = state.assignedNodes().stream().filter(node -> !node.isShared())
        .flatMap(node -> state.tablesOfCompute(node.id()).stream()).distinct()
        .collect(Collectors.groupingBy(TableRecord::computeOwner, TreeMap::new, Collectors.toList()))
        .values();
    return byOwner.stream()
        .map(tables -> new Holder(tables, tables.stream().mapToLong(this::idleMs).min().orElseThrow()))
        .sorted(Comparator.comparingLong(Holder::idleMs).reversed()).toList();
  }

  /** A heartbeat from before the table's last change may not cover the table. */
  private long idleMs(TableRecord table) {
    if (table.asServerless().phase() != Phase.ACTIVE) {
      return 0;
    }
    return table.computeNodes().stream().map(statuses::apply)
        .mapToLong(
            status -> status.isReady() && status.heartbeat().getAppliedVersion() >= table.changedVersion()
                ? status.heartbeat().getIdleMs()
                : 0)
        .min().orElse(0);
  }
}
