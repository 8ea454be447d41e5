package io.pika.node.objectstore;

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

  /** Succeeds also if there is no such object. */
  void delete(String key) throws ObjectStoreException;

  @Override
  void close();
}
