package io.pika.manager.monitoring.status;

import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableUpload;

/**
 * One storage server.
 *
 * @param report empty while the node is silent
 * @param tables the number of tables assigned to it
 */
public record StorageHealth(NodeInfo node, StorageStatus report, int tables) {
  public long uploadLagBytes() {
    return report.getTablesList().stream().mapToLong(TableUpload::getLagBytes).sum();
  }

  /** The age of its oldest record that is not uploaded. */
  public long uploadLagMs() {
    return report.getTablesList().stream().mapToLong(TableUpload::getLagMs).max().orElse(0);
  }

  /** The same, without the time for which small uploads are put off on purpose. */
  public long uploadOverdueMs() {
    return report.getTablesList().stream().mapToLong(table -> table.getLagMs() - table.getDeferredMs()).max()
        .orElse(0);
  }
}
