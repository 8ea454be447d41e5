package io.pika.node.storage.table;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Uploads objects for a later manifest. */
interface Staging<T> {
  T upload(Supplier<String> names) throws StorageException;

  /** Deletes the objects if the upload fails, so that endless retries do not fill the store. */
  static <T> T run(BlockStore blocks, Supplier<String> newName, Staging<T> staging) throws StorageException {
    List<String> names = new ArrayList<>();
    try {
      return staging.upload(() -> {
        names.add(newName.get());
        return names.getLast();
      });
    } catch (StorageException | RuntimeException failure) {
      try {
        for (String name : names) {
          blocks.delete(name);
        }
      } catch (StorageException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }
}
