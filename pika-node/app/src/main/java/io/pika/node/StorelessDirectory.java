package io.pika.node;

import io.pika.core.rpc.ReplicaPosition;
import io.pika.node.control.IdentityKeeper;
import io.pika.node.control.NodeIdentity;
import io.pika.node.control.Positions;
import io.pika.node.control.TableData;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.StoreIdentity;
import io.pika.node.store.format.StoreDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;

/**
 * The directory of a node without a store. It has the same lock and identity file as a store's, so the node keeps
 * its id when it is given the data role. To the control plane it is a node with no tables.
 */
record StorelessDirectory(
    StoreDirectory directory) implements IdentityKeeper, TableData, Positions, AutoCloseable {
  /** @throws StoreException the directory is locked, damaged or cannot be opened */
  static StorelessDirectory open(Path root) {
    try {
      return new StorelessDirectory(StoreDirectory.open(root, UUID.randomUUID()));
    } catch (IOException failure) {
      throw new StoreException(StoreException.Kind.DISK,
          "directory " + root + " cannot be opened: " + failure.getMessage(), failure);
    }
  }

  @Override
  public NodeIdentity identity() {
    StoreIdentity identity = directory.identity();
    return new NodeIdentity(identity.storeId().toString(), identity.clusterId(), identity.nodeId());
  }

  @Override
  public void keep(String clusterId, int nodeId) throws IOException {
    try {
      directory.bind(clusterId, nodeId);
    } catch (StoreException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  @Override
  public Set<Integer> tables() {
    return Set.of();
  }

  @Override
  public void drop(int table) {
    // No table has data here.
  }

  @Override
  public int erase(int table, int from, int to, Unneeded unneeded) {
    return 0;
  }

  @Override
  public ReplicaPosition promise(int table, int slot, long epoch) throws UnknownTableException {
    throw new UnknownTableException(table);
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
