package io.pika.manager.status;

import io.pika.core.model.NodeRole;
import io.pika.core.rpc.TableTiering;
import io.pika.core.rpc.TieringStatus;
import io.pika.manager.control.Term;
import java.util.List;
import java.util.Optional;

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
          .setUploadedBytes(sum.getUploadedBytes() + one.getUploadedBytes())
          .setDownloadedBytes(sum.getDownloadedBytes() + one.getDownloadedBytes());
      one.getRequestsMap().forEach(
          (operation, count) -> sum.putRequests(operation, sum.getRequestsOrDefault(operation, 0) + count));
    }
    return sum.build();
  }

  /** Empty if no server reports the table. Each server has its own cache, but all share the stored bytes. */
  public static Optional<TableTiering> ofTable(Term term, int table) {
    return term.state().nodes().stream().filter(node -> node.has(NodeRole.STORAGE))
        .flatMap(node -> Heartbeats.of(term, node.id()).getStorage().getTiering().getTablesList().stream())
        .filter(report -> report.getTable() == table)
        .reduce((sum, one) -> sum.toBuilder().setCachedBytes(sum.getCachedBytes() + one.getCachedBytes())
            .setRequests(sum.getRequests() + one.getRequests())
            .setStoredBytes(Math.max(sum.getStoredBytes(), one.getStoredBytes()))
            .setCacheHits(sum.getCacheHits() + one.getCacheHits())
            .setCacheMisses(sum.getCacheMisses() + one.getCacheMisses()).build());
  }
}
