package io.pika.manager.monitoring.status;

import io.pika.core.model.NodeRole;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.manager.control.Term;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Combines the cache and object store figures of the live storage servers. */
public final class Tiering {
  private Tiering() {}

  public static TieringStatus total(List<StorageHealth> servers) {
    TieringStatus.Builder sum = TieringStatus.newBuilder();
    for (StorageHealth server : servers) {
      TieringStatus one = server.report().getTiering();
      sum.setCacheBytes(sum.getCacheBytes() + one.getCacheBytes())
          .setCacheCapacityBytes(sum.getCacheCapacityBytes() + one.getCacheCapacityBytes())
          .setCacheHits(sum.getCacheHits() + one.getCacheHits())
          .setCacheMisses(sum.getCacheMisses() + one.getCacheMisses())
          .setStoredBytes(sum.getStoredBytes() + one.getStoredBytes())
          .setHistoryBytes(sum.getHistoryBytes() + one.getHistoryBytes())
          .setGarbageBytes(sum.getGarbageBytes() + one.getGarbageBytes())
          .setIndexCacheBytes(sum.getIndexCacheBytes() + one.getIndexCacheBytes())
          .setUploadedBytes(sum.getUploadedBytes() + one.getUploadedBytes())
          .setDownloadedBytes(sum.getDownloadedBytes() + one.getDownloadedBytes());
      one.getRequestsMap().forEach(
          (operation, count) -> sum.putRequests(operation, sum.getRequestsOrDefault(operation, 0) + count));
      one.getTenantHistoryBytesMap().forEach((tenant, bytes) -> sum.putTenantHistoryBytes(tenant,
          sum.getTenantHistoryBytesOrDefault(tenant, 0) + bytes));
    }
    return sum.build();
  }

  /** One report for each listed table: the one with the most history, which only the owner reports. */
  public static Stream<TableTiering> tables(List<StorageHealth> servers) {
    SortedMap<Integer, TableTiering> tables = new TreeMap<>();
    servers.stream().flatMap(server -> server.report().getTiering().getTablesList().stream())
        .forEach(table -> tables.merge(table.getTable(), table,
            BinaryOperator.maxBy(Comparator.comparing(TableTiering::hasHistoryLimitedMs)
                .thenComparingLong(TableTiering::getHistoryBytes))));
    return tables.values().stream();
  }

  public static long historyBytesOfTenant(Term term, int tenant) {
    return storageReports(term).mapToLong(report -> report.getTenantHistoryBytesOrDefault(tenant, 0)).sum();
  }

  private static Stream<TieringStatus> storageReports(Term term) {
    return term.state().nodes().stream().filter(node -> node.has(NodeRole.STORAGE))
        .map(node -> Heartbeats.of(term, node.id()).getStorage().getTiering());
  }

  /** Empty if no server reports the table. Each server has its own cache, but all share the stored bytes. */
  public static Optional<TableTiering> ofTable(Term term, int table) {
    return storageReports(term).flatMap(report -> report.getTablesList().stream())
        .filter(report -> report.getTable() == table)
        .reduce((sum, one) -> sum.toBuilder().setCachedBytes(sum.getCachedBytes() + one.getCachedBytes())
            .setRequests(sum.getRequests() + one.getRequests())
            .setStoredBytes(Math.max(sum.getStoredBytes(), one.getStoredBytes()))
            .setHistoryBytes(Math.max(sum.getHistoryBytes(), one.getHistoryBytes()))
            .setGarbageBytes(Math.max(sum.getGarbageBytes(), one.getGarbageBytes()))
            .setDataBytes(Math.max(sum.getDataBytes(), one.getDataBytes()))
            .setLimitedByDisk(sum.getLimitedByDisk() || one.getLimitedByDisk())
            .setCacheHits(sum.getCacheHits() + one.getCacheHits())
            .setCacheMisses(sum.getCacheMisses() + one.getCacheMisses()).build());
  }
}
