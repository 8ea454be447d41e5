package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.node.storage.StorageException;

/** Finds the key that a message names. Thread-safe; may block up to a deadline. */
public interface DecryptionKeys {
  DataKey forReading(KeyId id) throws StorageException;
}
