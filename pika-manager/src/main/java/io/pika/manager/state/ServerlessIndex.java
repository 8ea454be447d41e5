package io.pika.manager.state;

import io.pika.core.model.SlotRange;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Serverless tables by compute node, storage server and WAL group, so that planning never scans all tables. One writer, many readers. */
public final class ServerlessIndex {
  private final Map<Integer, TableRecord> byCompute = new ConcurrentHashMap<>();
  private final Map<Integer, Set<Integer>> byStorage = new ConcurrentSkipListMap<>();
  private final Map<Integer, Integer> countByWalGroup = new ConcurrentHashMap<>();
  private final Set<Integer> needingDescriptor = new ConcurrentSkipListSet<>();

  ServerlessIndex() {}

  /** Adds before it removes, so that readers never miss an entry that stays. */
  void update(@Nullable TableRecord before, @Nullable TableRecord after) {
    if (after != null && after.needsDescriptor()) {
      needingDescriptor.add(after.id());
    } else if (before != null) {
      needingDescriptor.remove(before.id());
    }
    if (after != null && after.isServerless()) {
      if (after.computeNode() != SlotRange.NO_LEADER) {
        byCompute.put(after.computeNode(), after);
      }
      byStorage.computeIfAbsent(storageOf(after), node -> new ConcurrentSkipListSet<>()).add(after.id());
      countByWalGroup.merge(after.asServerless().walGroup(), before == null ? 1 : 0, Integer::sum);
    }
    if (before == null || !before.isServerless()) {
      return;
    }
    if (after == null || after.computeNode() != before.computeNode()) {
      byCompute.remove(before.computeNode());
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

  private static int storageOf(TableRecord table) {
    return table.asServerless().storage().node();
  }

  @Nullable
  TableRecord tableOfCompute(int node) {
    return byCompute.get(node);
  }

  /** The tables that have a compute node, in no particular order. */
  public List<TableRecord> assigned() {
    return List.copyOf(byCompute.values());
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
