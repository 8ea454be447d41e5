package io.pika.node.storage.image;

import io.pika.node.storage.StorageException;

/** Stops a long job by throwing, or pauses it. It is called often, on the job's thread. */
public interface Cancellation {
  void check() throws StorageException;
}
