package io.pika.node.storage.read;

import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;

/** Takes the rows of one read. It may block while the client is behind. Buffers are valid during the call. */
public interface RowSink {
  /** How much of each value is wanted. */
  int maxValueBytes();

  /** The value has at least the wanted part of its {@code valueLength} bytes. */
  void add(ByteBuffer key, ByteBuffer value, int valueLength) throws StorageException;

  void addAbsent() throws StorageException;

  boolean isEmpty();

  /** Never before the first row. */
  boolean isFull();
}
