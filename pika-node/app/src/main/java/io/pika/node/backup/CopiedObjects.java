package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Copy;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An object store in which the reads of a table's objects go to a backup's copies. Index pages and encryption contain an object's key, so a
 * copy can be decoded only under the key of its original. Thread-safe.
 */
final class CopiedObjects implements ObjectStore {
  private static final int MAX_REMEMBERED_KEYS = 1024;

  private final ObjectStore objects;
  private final Series series;
  private final ContentsPages pages;
  private final Map<String, String> locations = new HashMap<>();

  CopiedObjects(ObjectStore objects, Series series, ContentsPages pages) {
    this.objects = objects;
    this.series = series;
    this.pages = pages;
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    try {
      return objects.get(locate(key), offset, length);
    } catch (StorageException e) {
      throw new ObjectStoreException(e.kind() == StorageException.Kind.BROKEN
          ? ObjectStoreException.Kind.MISCONFIGURED
          : ObjectStoreException.Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private synchronized String locate(String key) throws StorageException {
    String location = locations.get(key);
    if (location == null) {
      Copy copy = pages.find(ContentsPages.nameOf(key));
      location = copy == null ? key : series.keyOf(copy);
      if (locations.size() == MAX_REMEMBERED_KEYS) {
        locations.clear();
      }
      locations.put(key, location);
    }
    return location;
  }

  @Override
  public String location() {
    return objects.location();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    return objects.putIfAbsent(key, content);
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    return objects.list(prefix);
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    return objects.list(prefix, after, limit);
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    objects.delete(key);
  }

  @Override
  public void close() {
    // The store belongs to the node.
  }
}
