package io.pika.node.script.cache;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One LRU cache for each table, with a common budget. Above it the largest cache shrinks, so a table that needs little keeps what it has.
 * The newest entry is never evicted. Not thread-safe.
 */
final class TableLru<V> {
  private final Bounds bounds;
  private final ToLongFunction<V> size;
  private final Map<Integer, Entries> tables = new HashMap<>();
  private long totalBytes;

  record Bounds(int tableEntries, long tableBytes, long totalBytes) {}

  private final class Entries {
    final int table;
    final LinkedHashMap<String, V> bySha = new LinkedHashMap<>(16, 0.75f, true);
    long bytes;

    Entries(int table) {
      this.table = table;
    }
  }

  TableLru(Bounds bounds, ToLongFunction<V> size) {
    this.bounds = bounds;
    this.size = size;
  }

  @Nullable
  V get(int table, String sha) {
    Entries entries = tables.get(table);
    return entries == null ? null : entries.bySha.get(sha);
  }

  int count(int table) {
    Entries entries = tables.get(table);
    return entries == null ? 0 : entries.bySha.size();
  }

  void add(int table, String sha, V value) {
    Entries own = tables.computeIfAbsent(table, Entries::new);
    if (own.bySha.putIfAbsent(sha, value) != null) {
      return;
    }
    long bytes = size.applyAsLong(value);
    account(own, bytes);
    while (own.bySha.size() > 1
        && (own.bySha.size() > bounds.tableEntries() || own.bytes > bounds.tableBytes())) {
      evictOldest(own);
    }
    while (totalBytes > bounds.totalBytes() && totalBytes > bytes) {
      evictOldest(tables.values().stream().filter(each -> each.table != table || each.bySha.size() > 1)
          .max(Comparator.comparingLong(each -> each.bytes)).orElseThrow());
    }
  }

  void remove(int table, String sha) {
    Entries entries = tables.get(table);
    V removed = entries == null ? null : entries.bySha.remove(sha);
    if (entries != null && removed != null) {
      account(entries, -size.applyAsLong(removed));
    }
  }

  void clear(int table) {
    Entries removed = tables.remove(table);
    if (removed != null) {
      totalBytes -= removed.bytes;
    }
  }

  private void evictOldest(Entries entries) {
    remove(entries.table, entries.bySha.sequencedKeySet().getFirst());
  }

  private void account(Entries entries, long bytes) {
    entries.bytes += bytes;
    totalBytes += bytes;
    if (entries.bySha.isEmpty()) {
      tables.remove(entries.table);
    }
  }
}
