package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.table.StoredTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The sizes and cache use of tables, for the heartbeat. It does no I/O. Thread-safe. */
final class TieringReport {
  private static final int MAX_TABLES = 100;

  private final StorageServer.Options options;
  private final StoredTable.Context context;
  /** Of owned tables. It outlasts their manifests in the cache. */
  private final Map<Integer, Long> storedBytes = new HashMap<>();

  TieringReport(StorageServer.Options options, StoredTable.Context context) {
    this.options = options;
    this.context = context;
  }

  /** Lists the tables with the most cached bytes. Only the owner reports stored bytes, because a follower's manifest may be old. */
  synchronized void addTo(TieringStatus.Builder status) {
    storedBytes.keySet().retainAll(context.blocks().usage().keySet());
    List<TableTiering> tables = new ArrayList<>();
    context.blocks().usage().forEach((id, usage) -> {
      Table table = options.topology().table(id);
      if (table != null && table.isServerless()) {
        tables.add(TableTiering.newBuilder().setTable(id).setCachedBytes(usage.hotBytes())
            .setStoredBytes(storedBytes(table))
            .setCacheHits(usage.hits()).setCacheMisses(usage.misses())
            .setRequests(usage.gets() + usage.puts() + usage.lists() + usage.deletes()).build());
      }
    });
    status.setCacheCapacityBytes(options.cacheBytes())
        .setCacheHits(tables.stream().mapToLong(TableTiering::getCacheHits).sum())
        .setCacheMisses(tables.stream().mapToLong(TableTiering::getCacheMisses).sum())
        .setStoredBytes(tables.stream().mapToLong(TableTiering::getStoredBytes).sum());
    tables.stream()
        .sorted(Comparator.comparingLong(TableTiering::getCachedBytes)
            .thenComparingLong(TableTiering::getStoredBytes).reversed())
        .limit(MAX_TABLES).forEach(status::addTables);
  }

  private long storedBytes(Table table) {
    Serverless.Storage storage = requireNonNull(table.serverless()).storage();
    if (storage.node() != options.self()) {
      return 0;
    }
    context.manifests().get(storage)
        .ifPresent(manifest -> storedBytes.put(table.id(), Images.storedBytes(manifest.getImage())
            + manifest.getDeltasList().stream().mapToLong(delta -> delta.getBlock().getLength()).sum()));
    return storedBytes.getOrDefault(table.id(), 0L);
  }
}
