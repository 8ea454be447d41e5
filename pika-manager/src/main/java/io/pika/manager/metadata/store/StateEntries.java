package io.pika.manager.metadata.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Write;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The entries of a metadata store outside any store, and the state that they give. For tools that run without a manager. */
public final class StateEntries {
  private final Map<Bytes, Write.Put> entries = new TreeMap<>();
  private final ClusterState state = new ClusterState();

  /** Throws a RuntimeException for an entry that this version cannot read. */
  public StateEntries(List<Write.Put> stored) {
    for (Write.Put entry : stored) {
      entries.put(entry.key(), entry);
      StateStore.evolve(entry.key(), entry.value(), state::evolve);
    }
  }

  /** Change it only through {@link #apply}. */
  public ClusterState state() {
    return state;
  }

  public void apply(Change change) {
    state.evolve(change);
    switch (Layout.write(change)) {
      case Write.Put put -> entries.put(put.key(), put);
      case Write.Delete delete -> entries.remove(delete.key());
    }
  }

  public List<Write.Put> entries() {
    return List.copyOf(entries.values());
  }
}
