package io.pika.node.objectstore;

import io.pika.core.topology.Topology;
import io.pika.node.objectstore.DirectoryObjectStore.Anchor;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import io.pika.node.storage.format.ObjectName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Fails every request unless the store is the one that the cluster uses. An unmounted volume, a wrong prefix and an emptied bucket all work
 * like a new store: they accept uploads, confirm deletes and list nothing.
 *
 * <p>The cluster's configuration names a {@link StoreMarker}. A directory checks it as part of each request. In a bucket it costs a GET,
 * before the first request and after each one whose result is acted on. Until the cluster has a marker, the store must have objects that
 * the cluster is known to have written, and a directory that was once in use must stay so.
 */
public final class GuardedObjectStore implements ObjectStore {
  private static final String CAUSES = "the volume is not mounted, object-store names the wrong bucket, prefix or directory, "
      + "or the store was emptied. Mount the volume or correct the setting; if the store is lost, run ./pika object-store accept";

  /** Finds out where a cluster without a marker has written. */
  public interface Witness {
    Witness NONE = List::of;

    /** Prefixes of which at least one has objects; empty if none is known. May block. */
    List<String> usedPrefixes() throws ObjectStoreException;
  }

  /** Told on the thread of a request; must not block. */
  public interface Observer {
    void markerRead();

    void storeRefused();
  }

  private interface Request<T> {
    T send(ObjectStore store) throws ObjectStoreException;
  }

  /** Whether a successful request to a bucket is followed by a read of the marker. */
  private enum Check {
    AFTER, NONE
  }

  private final ObjectStore store;
  private final String clusterId;
  private final Topology topology;
  private final Witness witness;
  private final List<Observer> observers = new CopyOnWriteArrayList<>();
  private final StoreHealth health = new StoreHealth();
  /** The store id whose marker the bucket has shown since the last failure; empty if there is none. */
  private volatile String verifiedId = "";
  /** The following fields apply while the cluster has no marker. */
  private volatile boolean recognized;
  private volatile boolean directoryWasWritten;
  /** From the manager's last attempt to mark the store, if they had no objects. */
  private volatile List<String> missingPrefixes = List.of();

  /** @param store closed with this one */
  public GuardedObjectStore(ObjectStore store, String clusterId, Topology topology, Witness witness) {
    this.store = store;
    this.clusterId = clusterId;
    this.topology = topology;
    this.witness = witness;
  }

  /** Kept current by the storage server that uses this store, if there is one. */
  public StoreHealth health() {
    return health;
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  /**
   * Writes the cluster's first marker, unless the store lacks the cluster's objects. Other requests then fail too.
   *
   * @param usedPrefixes at least one of them must have objects, unless there are none
   */
  public void mark(String storeId, List<String> usedPrefixes) throws ObjectStoreException {
    missingPrefixes = usedPrefixes.isEmpty() || hasObjectsUnderAny(usedPrefixes) ? List.of() : usedPrefixes;
    StoreMarker marker = new StoreMarker(clusterId, storeId);
    putIfAbsent(marker.key(), marker.content());
  }

  /** Writes a marker into whatever store is there. It counts once the cluster's configuration names it. */
  public void accept(String storeId) throws ObjectStoreException {
    StoreMarker marker = new StoreMarker(clusterId, storeId);
    store.putIfAbsent(marker.key(), marker.content());
  }

  public boolean hasMarker(String storeId) throws ObjectStoreException {
    observers.forEach(Observer::markerRead);
    try {
      store.get(new StoreMarker(clusterId, storeId).key(), 0, 1);
      return true;
    } catch (ObjectStoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    return send(checkAfterChangeOf(key), target -> target.putIfAbsent(key, content));
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    return send(Check.NONE, target -> target.get(key, offset, length));
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return send(Check.AFTER, target -> target.list(prefix));
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    return send(Check.AFTER, target -> target.list(prefix, after, limit));
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    return send(Check.AFTER, target -> target.listDirectories(prefix));
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    send(checkAfterChangeOf(key), target -> {
      target.delete(key);
      return key;
    });
  }

  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    send(Check.AFTER, target -> {
      target.deleteAll(keys);
      return keys;
    });
  }

  @Override
  public String warning() throws ObjectStoreException {
    return store.warning();
  }

  /** An upload, a collection and a drop each count only after a later listing, so one check there covers these objects. */
  private static Check checkAfterChangeOf(String key) {
    boolean ofTable = key.contains("/tables/");
    return ofTable && (key.contains("/" + ObjectName.MANIFESTS) || key.endsWith(".delta"))
        ? Check.NONE
        : Check.AFTER;
  }

  private <T> T send(Check check, Request<T> request) throws ObjectStoreException {
    if (topology.version() == 0) {
      throw new ObjectStoreException(Kind.UNAVAILABLE,
          "object store " + location() + " is unavailable until this node has reached the manager");
    }
    String storeId = topology.config().objectStoreId();
    if (storeId.isEmpty()) {
      return sendUnmarked(request);
    }
    if (store instanceof DirectoryObjectStore directory) {
      String marker = new StoreMarker(clusterId, storeId).key();
      return request.send(directory.anchoredAt(new Anchor(marker, () -> markerMissing(storeId))));
    }
    return sendToBucket(storeId, check, request);
  }

  private <T> T sendToBucket(String storeId, Check check, Request<T> request) throws ObjectStoreException {
    try {
      if (!verifiedId.equals(storeId)) {
        checkMarker(storeId);
        verifiedId = storeId;
      }
      T result = checkingAbsence(storeId, request);
      if (check == Check.AFTER) {
        checkMarker(storeId);
      }
      return result;
    } catch (ObjectStoreException e) {
      if (e.kind() != Kind.NOT_FOUND) {
        verifiedId = "";
      }
      throw e;
    }
  }

  private <T> T checkingAbsence(String storeId, Request<T> request) throws ObjectStoreException {
    try {
      return request.send(store);
    } catch (ObjectStoreException e) {
      if (e.kind() == Kind.NOT_FOUND) {
        checkMarker(storeId);
      }
      throw e;
    }
  }

  private void checkMarker(String storeId) throws ObjectStoreException {
    if (!hasMarker(storeId)) {
      throw markerMissing(storeId);
    }
  }

  private <T> T sendUnmarked(Request<T> request) throws ObjectStoreException {
    checkRecognized();
    if (!(store instanceof DirectoryObjectStore directory)) {
      return request.send(store);
    }
    if (directoryWasWritten || directory.wasEverWritten()) {
      directoryWasWritten = true;
      return request.send(directory.anchoredAt(new Anchor(DirectoryObjectStore.INCOMING, this::filesGone)));
    }
    T result = request.send(store);
    if (directory.wasEverWritten()) {
      directoryWasWritten = true;
    }
    return result;
  }

  private void checkRecognized() throws ObjectStoreException {
    if (!missingPrefixes.isEmpty()) {
      requireObjects(missingPrefixes);
      missingPrefixes = List.of();
    }
    if (!recognized) {
      if (!hasObjectsUnderAny(List.of(clusterId + "/"))) {
        requireUsedDirectory();
        requireObjects(witness.usedPrefixes());
      }
      recognized = true;
    }
  }

  /** Even if nothing has been uploaded, storage servers probe the directory before any table wakes. */
  private void requireUsedDirectory() throws ObjectStoreException {
    if (store instanceof DirectoryObjectStore directory && !directory.wasEverWritten()
        && topology.tables().stream().anyMatch(table -> table.isServerless() && table.maxEpoch() > 1)) {
      throw filesGone();
    }
  }

  private ObjectStoreException filesGone() {
    return refusal("its files are gone: " + CAUSES);
  }

  private void requireObjects(List<String> prefixes) throws ObjectStoreException {
    if (!prefixes.isEmpty() && !hasObjectsUnderAny(prefixes)) {
      throw refusal("it lacks this cluster's objects: " + CAUSES);
    }
  }

  private boolean hasObjectsUnderAny(List<String> prefixes) throws ObjectStoreException {
    for (String prefix : prefixes) {
      if (!store.list(prefix, "", 1).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private ObjectStoreException markerMissing(String storeId) {
    return refusal("it lacks this cluster's marker: " + CAUSES + " (GET "
        + new StoreMarker(clusterId, storeId).key() + ")");
  }

  /** Not MISCONFIGURED, which callers take for damage to one table or backup, and skip. */
  private ObjectStoreException refusal(String cause) {
    observers.forEach(Observer::storeRefused);
    return new ObjectStoreException(Kind.UNAVAILABLE,
        "object store " + location() + " is unavailable: " + cause);
  }

  @Override
  public void close() {
    store.close();
  }
}
