package io.pika.node.objectstore;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import io.pika.node.storage.format.ObjectName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Emulates create-only writes for a store that lacks them, which is correct while one process writes.
 *
 * <p>Before its first change, a process stores an empty claim that sorts after all others. Before every change it lists the claims, and stops
 * if there is a newer one. A change that has passed that check can still overlap with those of the newer process.
 */
public final class SingleWriterStore implements ObjectStore {
  private static final int MAX_UNCERTAIN_BYTES = 32 << 20;
  private static final int NUMBER_DIGITS = 16;

  private final ObjectStore store;
  private final String claims;
  private final Set<String> beingWritten = ConcurrentHashMap.newKeySet();
  /** Failed writes, which may still take effect. Other content must not be stored under their keys, or they could overwrite it. */
  private final Cache<String, ByteBuffer> uncertain = Caffeine.newBuilder().maximumWeight(MAX_UNCERTAIN_BYTES)
      .<String, ByteBuffer>weigher((key, content) -> key.length() + content.capacity()).build();
  private final ReentrantLock claiming = new ReentrantLock();
  private String claim = "";

  /** Closes the store when it is closed. */
  public SingleWriterStore(ObjectStore store, String clusterId) {
    this.store = store;
    this.claims = "writers-" + clusterId + "/";
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    if (!beingWritten.add(key)) {
      throw ObjectStoreException.failed(Kind.UNAVAILABLE, location(),
          "another write of the key is in progress", "PUT " + key);
    }
    try {
      checkClaim();
      if (exists(key)) {
        return false;
      }
      ByteBuffer earlier = uncertain.getIfPresent(key);
      if (earlier != null) {
        store.putIfAbsent(key, earlier);
        return false;
      }
      return put(key, content);
    } finally {
      beingWritten.remove(key);
    }
  }

  private boolean put(String key, ByteBuffer content) throws ObjectStoreException {
    try {
      return store.putIfAbsent(key, content);
    } catch (ObjectStoreException e) {
      // The names of data objects are random, and never used again.
      if (!key.contains("/" + ObjectName.DATA) || !(key.endsWith(".delta") || key.endsWith(".pack"))) {
        uncertain.put(key, ByteBuffer.allocate(content.remaining()).put(content.duplicate()).flip());
      }
      throw e;
    }
  }

  private boolean exists(String key) throws ObjectStoreException {
    try {
      store.get(key, 0, 1);
      return true;
    } catch (ObjectStoreException e) {
      if (e.kind() != Kind.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  private void checkClaim() throws ObjectStoreException {
    String own = ownClaim();
    if (!store.list(claims, own, 1).isEmpty()) {
      throw ObjectStoreException.failed(Kind.UNAVAILABLE, location(),
          "another server has taken it over, with a copy of this one's directory; stop one of them, and restart the other",
          "LIST " + claims);
    }
  }

  private String ownClaim() throws ObjectStoreException {
    claiming.lock();
    try {
      if (claim.isEmpty()) {
        List<String> earlier = store.list(claims).stream()
            .filter(key -> key.substring(claims.length()).matches("\\d{" + NUMBER_DIGITS + "}-.*")).toList();
        long last = earlier.isEmpty()
            ? 0
            : Long.parseLong(earlier.getLast(), claims.length(), claims.length() + NUMBER_DIGITS, 10);
        String next = String.format(Locale.ROOT, "%s%016d-%s", claims, last + 1, UUID.randomUUID());
        store.putIfAbsent(next, ByteBuffer.allocate(0));
        store.deleteAll(earlier);
        claim = next;
      }
      return claim;
    } finally {
      claiming.unlock();
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    checkClaim();
    store.delete(key);
    uncertain.invalidate(key);
  }

  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    checkClaim();
    store.deleteAll(keys);
    uncertain.invalidateAll(keys);
  }

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    return store.get(key, offset, length);
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return store.list(prefix);
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    return store.list(prefix, after, limit);
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    return store.listDirectories(prefix);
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
