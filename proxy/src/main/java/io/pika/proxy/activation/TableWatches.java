package io.pika.proxy.activation;

import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Calls back when a table changes in the topology. Uses no timer and does not wake the table. Any thread. */
public final class TableWatches {
  private final Topology topology;
  private final Map<Integer, Set<Runnable>> watches = new HashMap<>();

  public TableWatches(Topology topology) {
    this.topology = topology;
    topology.listen(change -> take(change).forEach(Runnable::run));
  }

  /**
   * Registers a callback for the table's next change.
   *
   * @param callback runs once, on the topology's thread, in the order of registration
   * @return false if the table has changed already; nothing is registered then
   */
  public synchronized boolean add(Table seen, Runnable callback) {
    return seen.equals(topology.table(seen.id()))
        && watches.computeIfAbsent(seen.id(), _ -> new LinkedHashSet<>()).add(callback);
  }

  /** True if the callback was registered and will not run. */
  public synchronized boolean remove(int table, Runnable callback) {
    Set<Runnable> callbacks = watches.get(table);
    if (callbacks == null || !callbacks.remove(callback)) {
      return false;
    }
    if (callbacks.isEmpty()) {
      watches.remove(table);
    }
    return true;
  }

  private synchronized List<Runnable> take(TopologyChange change) {
    List<Integer> changed = new ArrayList<>(change.snapshot() ? watches.keySet() : change.removedTables());
    change.tables().forEach(table -> changed.add(table.id()));
    List<Runnable> due = new ArrayList<>();
    for (int table : changed) {
      due.addAll(Objects.requireNonNullElse(watches.remove(table), Set.of()));
    }
    return due;
  }
}
