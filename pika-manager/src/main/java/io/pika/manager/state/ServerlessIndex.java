package io.pika.manager.state;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.manager.state.table.TableRecord;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serverless tables by compute node, storage server and WAL group, so that planning never scans all tables. One writer, many readers. */
public final class ServerlessIndex {
  private final Groups byCompute = new Groups(TableRecord::computeNodes);
  private final Groups byTenant = new Groups(
      table -> sharesCompute(table) ? List.of(table.tenant()) : List.of());
  /** By compute node and {@link TableRecord#computeOwner}: the number of tables. */
  private final Map<Integer, Map<Integer, Integer>> owners = new ConcurrentHashMap<>();
  private final Map<Integer, TableRecord> assigned = new ConcurrentSkipListMap<>();
  private final Map<Phase, Integer> countByPhase = new ConcurrentHashMap<>();
  private final Map<Integer, String> wakeErrors = new ConcurrentHashMap<>();
  private final Map<Integer, Set<Integer>> byStorage = new ConcurrentSkipListMap<>();
  private final Map<Integer, Integer> countByWalGroup = new ConcurrentHashMap<>();
  private final Set<Integer> needingDescriptor = new ConcurrentSkipListSet<>();

  /** Tables by each of their keys, and then by id. */
  private static final class Groups {
    final Map<Integer, Map<Integer, TableRecord>> byKey = new ConcurrentHashMap<>();
    private final Function<TableRecord, List<Integer>> keys;

    Groups(Function<TableRecord, List<Integer>> keys) {
      this.keys = keys;
    }

    void update(@Nullable TableRecord before, @Nullable TableRecord after) {
      if (after != null) {
        keys.apply(after).forEach(
            key -> byKey.computeIfAbsent(key, _ -> new ConcurrentSkipListMap<>()).put(after.id(), after));
      }
      if (before != null && !before.equals(after)) {
        keys.apply(before).forEach(key -> byKey.computeIfPresent(key, (_, tables) -> {
          tables.remove(before.id(), before);
          return tables.isEmpty() ? null : tables;
        }));
      }
    }

    List<TableRecord> get(int group) {
      return List.copyOf(byKey.getOrDefault(group, Map.of()).values());
    }
  }

  ServerlessIndex() {}

  static boolean sharesCompute(TableRecord table) {
    return table.tenant() != Tenant.DEFAULT_ID && table.computeNode() != SlotRange.NO_LEADER;
  }

  /** Adds before it removes, so that readers never miss an entry that stays. */
  void update(@Nullable TableRecord before, @Nullable TableRecord after) {
    byCompute.update(before, after);
    byTenant.update(before, after);
    countOwner(after, 1);
    countOwner(before, -1);
    updateStatus(before, after);
    if (after != null && after.computeNode() != SlotRange.NO_LEADER) {
      assigned.put(after.id(), after);
    } else if (before != null) {
      assigned.remove(before.id());
    }
    if (after != null && after.needsDescriptor()) {
      needingDescriptor.add(after.id());
    } else if (before != null) {
      needingDescriptor.remove(before.id());
    }
    if (after != null && after.isServerless()) {
      byStorage.computeIfAbsent(storageOf(after), node -> new ConcurrentSkipListSet<>()).add(after.id());
      countByWalGroup.merge(after.asServerless().walGroup(), before == null ? 1 : 0, Integer::sum);
    }
    if (before == null || !before.isServerless()) {
      return;
    }
    if (after == null || storageOf(after) != storageOf(before)) {
      byStorage.computeIfPresent(storageOf(before), (node, tables) -> {
        tables.remove(before.id());
        return tables.isEmpty() ? null : tables;
      });
    }
    if (after == null) {
      countByWalGroup.merge(before.asServerless().walGroup(), -1, Integer::sum);
    }
  }

  private void countOwner(@Nullable TableRecord table, int delta) {
    if (table == null) {
      return;
    }
    for (int node : table.computeNodes()) {
      Map<Integer, Integer> counts = owners.computeIfAbsent(node, _ -> new ConcurrentHashMap<>());
      counts.merge(table.computeOwner(), delta, (count, _) -> count + delta == 0 ? null : count + delta);
      if (counts.isEmpty()) {
        owners.remove(node);
      }
    }
  }

  private void updateStatus(@Nullable TableRecord before, @Nullable TableRecord after) {
    count(after, 1);
    count(before, -1);
    if (after != null && isLive(after) && !after.asServerless().activation().error().isEmpty()) {
      wakeErrors.put(after.id(), after.asServerless().activation().error());
    } else if (before != null) {
      wakeErrors.remove(before.id());
    }
  }

  private void count(@Nullable TableRecord table, int delta) {
    if (table != null && isLive(table)) {
      countByPhase.merge(table.asServerless().phase(), delta,
          (count, _) -> count + delta == 0 ? null : count + delta);
    }
  }

  private static boolean isLive(TableRecord table) {
    return table.isServerless() && table.state() != TableState.DROPPING;
  }

  private static int storageOf(TableRecord table) {
    return table.asServerless().storage().node();
  }

  List<TableRecord> tablesOfCompute(int node) {
    return byCompute.get(node);
  }

  @Nullable
  TableRecord firstOfCompute(int node) {
    Iterator<TableRecord> tables = byCompute.byKey.getOrDefault(node, Map.of()).values().iterator();
    return tables.hasNext() ? tables.next() : null;
  }

  Set<Integer> ownersOfCompute(int node) {
    return owners.getOrDefault(node, Map.of()).keySet();
  }

  List<TableRecord> tablesSharingCompute(int tenant) {
    return byTenant.get(tenant);
  }

  /** Omits phases without tables, and tables that are being dropped. */
  public Map<Phase, Integer> countByPhase() {
    return new TreeMap<>(countByPhase);
  }

  /** By table id. */
  public SortedMap<Integer, String> wakeErrors() {
    return new TreeMap<>(wakeErrors);
  }

  /** The tables that have a compute node, by id. */
  public List<TableRecord> assigned() {
    return List.copyOf(assigned.values());
  }

  /** Ids of the storage servers that have tables, ascending; includes nodes that were removed. */
  public List<Integer> storageNodes() {
    return List.copyOf(byStorage.keySet());
  }

  /** Table ids, ascending. */
  public Set<Integer> tablesOfStorage(int node) {
    return Collections.unmodifiableSet(byStorage.getOrDefault(node, Set.of()));
  }

  public int countOfStorage(int node) {
    return tablesOfStorage(node).size();
  }

  public int countOfWalGroup(int group) {
    return countByWalGroup.getOrDefault(group, 0);
  }

  /** All serverless tables, including those being dropped. */
  public int count() {
    return countByWalGroup.values().stream().mapToInt(Integer::intValue).sum();
  }

  /** Table ids, ascending; see {@link TableRecord#needsDescriptor}. */
  public Set<Integer> needingDescriptor() {
    return Collections.unmodifiableSet(needingDescriptor);
  }
}
