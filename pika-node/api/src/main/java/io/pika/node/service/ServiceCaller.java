package io.pika.node.service;

import io.grpc.Status;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.model.Table;
import io.pika.core.rpc.WalWriter;
import io.pika.core.topology.Topology;

/**
 * A compute node as a WAL or storage server sees it. The newer of the topology and the credential decides: a wake does not wait for this
 * server's topology, and a credential is void once the topology shows the release.
 */
record ServiceCaller(ComputeCredential credential, Topology topology) implements ComputeCaller {
  @Override
  public boolean isReleased() { return !isTopologyBehind() && topology.node(credential.node()) == null; }

  @Override
  public boolean runs(int id) {
    // The version is read first, because the topology sets it last.
    boolean behind = isTopologyBehind();
    Table table = topology.table(id);
    return (table != null && table.hasCompute(credential.node()))
        || (behind && id >= 0
            && (credential.tables().contains(ComputeCredential.readOnly(id)) || listsAsWriter(id)));
  }

  /**
   * Only a current or departing writer, and only its own range. Nothing trims a log in another group, and a fence at a future epoch would
   * lock out the node's successors.
   */
  boolean mayWrite(int id, int walGroup, WalWriter writer) {
    boolean behind = isTopologyBehind();
    Table table = topology.table(id);
    boolean assigned = table != null && table.serverless() != null
        && table.serverless().walGroup() == walGroup
        && table.rangeOf(credential.node()).or(() -> table.layout().departing(credential.node()))
            .filter(range -> range.from() == writer.getFromSlot() && range.to() == writer.getToSlot()
                && writer.getEpoch() <= range.epoch())
            .isPresent();
    return assigned || (behind && id >= 0 && listsAsWriter(id));
  }

  private boolean listsAsWriter(int id) {
    boolean listed = credential.tables().contains(id);
    if (!listed && credential.tables().size() == ComputeCredential.MAX_TABLES) {
      throw Status.UNAVAILABLE.withDescription("this server's topology is behind").asRuntimeException();
    }
    return listed;
  }

  private boolean isTopologyBehind() { return topology.version() < credential.version(); }
}
