package io.pika.node.storage.server;

import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** A few small objects that show whether a store behaves as storage servers need. The tests apply after {@link #write}. */
public record ProbeObjects(ObjectStore store, String prefix) {
  /** In the order of writing. Sorting by time, length, number or letter case, or files first, gives another order than sorting by bytes. */
  public List<String> keys() {
    return Stream.of("probe", "a/1", "9", "Z", "a1", "10").map(name -> prefix + name).toList();
  }

  public void write() throws ObjectStoreException {
    for (String key : keys()) {
      store.putIfAbsent(key, ByteBuffer.allocate(1));
    }
  }

  public boolean isCreateOnly() throws ObjectStoreException {
    return !store.putIfAbsent(keys().getFirst(), ByteBuffer.allocate(1));
  }

  public boolean areVisible() throws ObjectStoreException {
    return store.list(prefix).containsAll(keys()) && store.get(keys().getLast(), 0, 1).length == 1;
  }

  public boolean arePagedInOrder() throws ObjectStoreException {
    List<String> sorted = store.list(prefix);
    int half = sorted.size() / 2;
    return half > 0 && store.list(prefix, "", half).equals(sorted.subList(0, half))
        && store.list(prefix, sorted.get(half - 1), sorted.size())
            .equals(sorted.subList(half, sorted.size()));
  }

  public void delete() throws ObjectStoreException {
    for (String key : keys()) {
      store.delete(key);
    }
  }
}
