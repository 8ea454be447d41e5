package io.pika.node.objectstore;

import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Immutable objects under slash-separated keys. Thread-safe and blocking. A completed call is visible to every later read and listing. A
 * failed put or delete may still take effect.
 */
public interface ObjectStore extends AutoCloseable {
  /** The directory or URL, without credentials. */
  String location();

  /**
   * Stores an object atomically and durably. The buffer's position is not changed.
   *
   * @return false if the key exists. An earlier attempt of this same call may have created it: read it to find out
   */
  boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException;

  /** Reads a range of at least one byte. The result is shorter, or empty, if the object ends first. */
  byte[] get(String key, long offset, int length) throws ObjectStoreException;

  /** The sorted keys under a prefix that is empty or ends in a slash. */
  List<String> list(String prefix) throws ObjectStoreException;

  /**
   * One page of {@link #list(String)}. It is shorter than the limit only at the end. SeaweedFS sorts each directory by itself, which puts
   * {@code a/1} before {@code a-1}. So under a prefix that is paged, no name may extend a directory's name with a hyphen or a dot.
   *
   * @param after only greater keys are listed; empty for the first page
   */
  default List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    return list(prefix).stream().filter(key -> key.compareTo(after) > 0).limit(limit).toList();
  }

  /** The sorted prefixes one level below a prefix that have objects, or had until recently. Each is whole and ends in a slash. */
  default List<String> listDirectories(String prefix) throws ObjectStoreException {
    return list(prefix).stream().map(key -> key.substring(0, key.indexOf('/', prefix.length()) + 1))
        .filter(directory -> !directory.isEmpty()).distinct().toList();
  }

  /** Succeeds also if there is no such object. */
  void delete(String key) throws ObjectStoreException;

  /** Deletes in any order. After a failure, any of the objects may be gone. */
  default void deleteAll(List<String> keys) throws ObjectStoreException {
    for (String key : keys) {
      delete(key);
    }
  }

  /** Why the store keeps deleted objects for good, as far as its earlier replies show; empty if it does not. May make a request. */
  default String warning() throws ObjectStoreException {
    return "";
  }

  @Override
  void close();
}
