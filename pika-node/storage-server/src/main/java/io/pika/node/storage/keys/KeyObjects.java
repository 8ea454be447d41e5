package io.pika.node.storage.keys;

import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyFormat;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The wrapped keys in the object store. Each key has its own object, so a writer with an outdated keyring cannot remove a newer key.
 * Every writer lists after writing and deletes what is superseded, so it cannot bring back an old copy either. Thread-safe.
 *
 * <pre>
 * keys/KEYRING/KEY-GENERATION.key
 * keys/KEYRING/destroyed
 * </pre>
 */
public final class KeyObjects {
  static final String DIRECTORY = "keys/";
  private static final String TOMBSTONE = "destroyed";
  private static final Pattern KEY = Pattern.compile(".*/([0-9a-f]{8})-\\d{19}\\.key");
  private static final int MAX_OBJECT_BYTES = 4096;

  private final ObjectStore objects;

  public KeyObjects(ObjectStore objects) {
    this.objects = objects;
  }

  /** Idempotent. Returns false if the keyring is destroyed. */
  public boolean store(Keyring keyring) throws StorageException {
    String directory = directory(keyring.getId());
    try {
      List<String> names = objects.list(directory);
      if (!names.contains(directory + TOMBSTONE) && putMissing(keyring, names)) {
        names = objects.list(directory);
      }
      boolean destroyed = names.contains(directory + TOMBSTONE);
      Collection<String> kept = destroyed ? List.of(directory + TOMBSTONE) : newest(names).values();
      for (String name : names) {
        if (!kept.contains(name)) {
          objects.delete(name);
        }
      }
      return !destroyed;
    } catch (ObjectStoreException e) {
      throw StorageException.of(e);
    }
  }

  /** Returns whether it wrote anything. */
  private boolean putMissing(Keyring keyring, List<String> names) throws ObjectStoreException {
    String directory = directory(keyring.getId());
    Keyring.Builder content = Keyring.newBuilder().setId(keyring.getId());
    if (keyring.getDestroyed()) {
      put(directory + TOMBSTONE, content.setDestroyed(true));
      return true;
    }
    Map<String, String> newest = newest(names);
    boolean wrote = false;
    for (WrappedKey key : keyring.getKeysList()) {
      String id = HexFormat.of().toHexDigits(key.getId());
      String name = String.format(Locale.ROOT, "%s%s-%019d.key", directory, id, key.getGeneration());
      if (name.compareTo(newest.getOrDefault(id, "")) > 0) {
        put(name, content.setTenantName(keyring.getTenantName()).clearKeys().addKeys(key));
        wrote = true;
      }
    }
    return wrote;
  }

  private void put(String name, Keyring.Builder content) throws ObjectStoreException {
    objects.putIfAbsent(name, ByteBuffer.wrap(KeyFormat.encode(content.build())));
  }

  /** The result has no keys if none are stored. */
  public Keyring read(String id) throws StorageException {
    try {
      List<String> names = objects.list(directory(id));
      if (names.contains(directory(id) + TOMBSTONE)) {
        throw StorageException.broken(KeyException.DESTROYED);
      }
      Keyring.Builder keyring = Keyring.newBuilder().setId(id);
      for (String name : newest(names).values()) {
        Keyring stored = KeyFormat.decode(objects.get(name, 0, MAX_OBJECT_BYTES), "object " + name);
        keyring.setTenantName(stored.getTenantName()).addAllKeys(stored.getKeysList());
      }
      return keyring.build();
    } catch (ObjectStoreException e) {
      throw e.kind() == ObjectStoreException.Kind.NOT_FOUND
          ? StorageException.unavailable("keyring " + id + " changed during the read")
          : StorageException.of(e);
    } catch (KeyException e) {
      throw StorageException.broken(String.valueOf(e.getMessage()));
    }
  }

  /** The highest generation in a sorted listing, by key id. */
  private static Map<String, String> newest(List<String> names) {
    Map<String, String> newest = new TreeMap<>();
    names.stream().map(KEY::matcher).filter(Matcher::matches)
        .forEach(name -> newest.put(name.group(1), name.group()));
    return newest;
  }

  private static String directory(String keyring) {
    return DIRECTORY + keyring + "/";
  }
}
