package io.pika.node.storage.server;

import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Refuses pages that are not in ascending order. History is found by position in a listing, so in another order a collection would take a
 * newer manifest for the oldest one and delete retained data. Such a store also returns pages that are sorted by chance, so after one
 * failure only the probe may list pages, until it passes.
 */
final class OrderedListings implements ObjectStore {
  private final ObjectStore store;
  private final String probePrefix;
  /** Empty while the order is trusted. */
  private volatile String error = "";

  OrderedListings(ObjectStore store, String probePrefix) {
    this.store = store;
    this.probePrefix = probePrefix;
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    String known = error;
    if (!known.isEmpty() && !prefix.equals(probePrefix)) {
      throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, known);
    }
    List<String> page = store.list(prefix, after, limit);
    String previous = after;
    for (String key : page) {
      if (key.compareTo(previous) <= 0) {
        throw distrust(prefix);
      }
      previous = key;
    }
    return page;
  }

  /** Returns the error to throw. It is not MISCONFIGURED, which callers take for damage to one table, and skip. */
  ObjectStoreException distrust(String prefix) {
    String message = "object store " + location()
        + " cannot be used: it does not list keys in ascending order; "
        + "copy the objects to a store that does, such as a general purpose S3 bucket (LIST " + prefix + ")";
    error = message;
    return new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, message);
  }

  boolean isDistrusted() { return !error.isEmpty(); }

  void trust() {
    error = "";
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    return store.putIfAbsent(key, content);
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    return store.get(key, offset, length);
  }

  /** The stores sort a complete listing themselves. */
  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return store.list(prefix);
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    return store.listDirectories(prefix);
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    store.delete(key);
  }

  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    store.deleteAll(keys);
  }

  @Override
  public String warning() throws ObjectStoreException {
    return store.warning();
  }

  @Override
  public void close() {
    store.close();
  }
}
