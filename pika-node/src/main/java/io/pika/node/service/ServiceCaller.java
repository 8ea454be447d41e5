package io.pika.node.service;

import io.grpc.Status;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.grpc.ComputeCredential;
import io.pika.core.model.Table;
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
    if ((table != null && table.isServerless() && table.range(0).leader() == credential.node())
        || (behind && credential.tables().contains(id))) {
      return true;
    }
    if (behind && credential.tables().size() == ComputeCredential.MAX_TABLES) {
      throw Status.UNAVAILABLE.withDescription("this server's topology is behind").asRuntimeException();
    }
    return false;
  }

  /** Nothing trims a log in another group, and a fence at a future epoch would lock out the node's successors. */
  boolean mayWrite(int id, int walGroup, long epoch) {
    if (isTopologyBehind()) {
      return runs(id);
    }
    Table table = topology.table(id);
    return runs(id) && table != null && table.serverless() != null
        && table.serverless().walGroup() == walGroup && epoch <= table.range(0).epoch();
  }

  private boolean isTopologyBehind() { return topology.version() < credential.version(); }
}
