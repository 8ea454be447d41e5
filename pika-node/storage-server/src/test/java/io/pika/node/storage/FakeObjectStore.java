package io.pika.node.storage;

import io.pika.node.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** An object store in memory, with hooks that fail or interleave requests. */
final class FakeObjectStore implements ObjectStore {
  interface Hook {
    Hook NONE = (method, key) -> {};

    void on(String method, String key) throws ObjectStoreException;
  }

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  final AtomicLong requests = new AtomicLong();
  volatile Hook before = Hook.NONE;
  /** Runs when a put or list has taken effect and its caller does not know yet. */
  volatile Hook after = Hook.NONE;
  volatile boolean overwrites;
  /** Applied to the keys of a listing before it is cut into pages, by prefix. */
  volatile BiFunction<String, List<String>, List<String>> pageOrder = (_, keys) -> keys;
  /** Whether the PUT of a manifest times out and takes effect only at {@link #completeDelayedPuts}. */
  volatile BooleanSupplier delaysPut = () -> false;
  private final NavigableMap<String, byte[]> delayed = new ConcurrentSkipListMap<>();

  @SuppressWarnings("DoNotCallSuggester") // Tests call it to inject the failure.
  static void refuse(String method, String key) throws ObjectStoreException {
    throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE,
        "store is down: " + method + " " + key);
  }

  List<String> keysEndingIn(String suffix) {
    return objects.keySet().stream().filter(key -> key.endsWith(suffix)).toList();
  }

  void completeDelayedPuts() {
    delayed.forEach(objects::putIfAbsent);
    delayed.clear();
  }

  long bytes() {
    return objects.values().stream().mapToLong(content -> content.length).sum();
  }

  private void begin(String method, String key) throws ObjectStoreException {
    requests.incrementAndGet();
    before.on(method, key);
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    begin("PUT", key);
    byte[] copy = new byte[content.remaining()];
    content.duplicate().get(copy);
    if (key.endsWith(".manifest") && delaysPut.getAsBoolean()) {
      delayed.put(key, copy);
      refuse("PUT", key);
    }
    if (overwrites) {
      objects.remove(key);
    }
    boolean created = objects.putIfAbsent(key, copy) == null;
    after.on("PUT", key);
    return created;
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    begin("GET", key);
    byte[] content = objects.get(key);
    if (content == null) {
      throw new ObjectStoreException(ObjectStoreException.Kind.NOT_FOUND, "object " + key + " is missing");
    }
    return Arrays.copyOfRange(content, (int) Math.min(offset, content.length),
        (int) Math.min(offset + length, content.length));
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    begin("LIST", prefix);
    List<String> keys = objects.keySet().stream().filter(key -> key.startsWith(prefix)).toList();
    after.on("LIST", prefix);
    return keys;
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    List<String> keys = list(prefix).stream().filter(key -> key.compareTo(after) > 0).toList();
    return pageOrder.apply(prefix, keys).stream().limit(limit).toList();
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    begin("DELETE", key);
    objects.remove(key);
  }

  @Override
  public void close() {
    // The objects outlive a server.
  }
}
