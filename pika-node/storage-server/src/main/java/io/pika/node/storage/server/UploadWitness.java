package io.pika.node.storage.server;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.util.List;
import java.util.function.IntFunction;

/** Finds a table whose WAL has been trimmed, and which therefore has objects in the cluster's store. */
public record UploadWitness(Topology topology, IntFunction<Wal> wal) implements GuardedObjectStore.Witness {
  @Override
  public List<String> usedPrefixes() throws ObjectStoreException {
    for (Table table : topology.tables()) {
      // A table in its first epoch has never been written.
      if (table.isServerless() && table.state() == TableState.READY && table.maxEpoch() > 1) {
        Serverless serverless = requireNonNull(table.serverless());
        if (extent(serverless.walGroup(), table.id()).start() > 0) {
          return List.of(serverless.storage().prefix());
        }
      }
    }
    return List.of();
  }

  private Wal.Extent extent(int group, int table) throws ObjectStoreException {
    try {
      return wal.apply(group).extent(table);
    } catch (WalException e) {
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE,
          "the object store has no objects of this cluster, and the WAL cannot tell whether it should: "
              + e.getMessage());
    }
  }
}
