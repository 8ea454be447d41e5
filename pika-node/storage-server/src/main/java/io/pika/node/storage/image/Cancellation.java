package io.pika.node.storage.image;

import io.pika.node.storage.StorageException;

/** Stops a long job by throwing. It is called often, on the job's thread, and must not block. */
public interface Cancellation {
  void check() throws StorageException;
}
