package io.pika.node.script.cache;

import io.pika.proxy.protocol.RefusalException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sources of SCRIPT LOAD. A full node takes them only from tables that have no client here, to whose next clients that looks like a
 * restart. Otherwise it refuses new ones. Not thread-safe.
 */
final class LoadedScripts {
  private static final long MAX_OWNER_BYTES = 8L << 20;

  private final ScriptCache.Tables node;
  private final long maxBytes;
  private final long maxOwnerBytes;
  /** The least recently used table comes first. */
  private final Map<Integer, Loaded> tables = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<Integer, Long> bytesByOwner = new HashMap<>();
  private long totalBytes;

  private static final class Loaded {
    final int owner;
    final Map<String, ScriptSource> bySha = new HashMap<>();
    long bytes;

    Loaded(int owner) {
      this.owner = owner;
    }
  }

  /** One owner gets at most a quarter of {@code maxBytes}. */
  LoadedScripts(ScriptCache.Tables node, long maxBytes) {
    this.node = node;
    this.maxBytes = maxBytes;
    this.maxOwnerBytes = Math.min(MAX_OWNER_BYTES, maxBytes / 4);
  }

  long bytes() {
    return totalBytes;
  }

  int count(int table) {
    Loaded loaded = tables.get(table);
    return loaded == null ? 0 : loaded.bySha.size();
  }

  long maxBytes() {
    return maxBytes;
  }

  @Nullable
  ScriptSource get(int table, String sha) {
    Loaded loaded = tables.get(table);
    return loaded == null ? null : loaded.bySha.get(sha);
  }

  /** @throws RefusalException there is no room */
  void add(int table, String sha, ScriptSource source) {
    if (get(table, sha) != null) {
      return;
    }
    int owner = node.owner(table);
    if (bytesByOwner.getOrDefault(owner, 0L) + source.bytes() > maxOwnerBytes) {
      throw new RefusalException("ERR loaded scripts are limited to " + maxOwnerBytes
          + " bytes per tenant or table; run SCRIPT FLUSH, or use EVAL");
    }
    if (totalBytes + source.bytes() > maxBytes) {
      makeRoom(table, source.bytes());
    }
    Loaded loaded = tables.computeIfAbsent(table, _ -> new Loaded(owner));
    loaded.bySha.put(sha, source);
    account(loaded, source.bytes());
  }

  private void makeRoom(int loading, long bytes) {
    Set<Integer> connected = node.withClients();
    for (int table : List.copyOf(tables.keySet())) {
      if (table != loading && !connected.contains(table)) {
        clear(table);
        if (totalBytes + bytes <= maxBytes) {
          return;
        }
      }
    }
    throw new RefusalException(
        "ERR loaded scripts are limited to " + maxBytes + " bytes per node; run SCRIPT FLUSH, or use EVAL");
  }

  void clear(int table) {
    Loaded removed = tables.remove(table);
    if (removed != null) {
      account(removed, -removed.bytes);
    }
  }

  private void account(Loaded loaded, long bytes) {
    loaded.bytes += bytes;
    totalBytes += bytes;
    bytesByOwner.merge(loaded.owner, bytes, (before, more) -> before + more == 0 ? null : before + more);
  }
}
