package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.node.storage.StorageException;
import java.util.Optional;

/** The keys of a node that uses the object store. Thread-safe. Calls may wait for the manager and the object store, up to a deadline. */
public interface KeySource extends DecryptionKeys {
  /** For a store without encrypted data. */
  KeySource NONE = new KeySource() {
    @Override
    public Optional<DataKey> forWriting(int table) {
      return Optional.empty();
    }

    @Override
    public DataKey forReading(KeyId id) throws StorageException {
      throw StorageException.broken("key " + id + " is not available");
    }

    @Override
    public void adopt(int table, String keyring) throws StorageException {
      throw StorageException.broken("keyring " + keyring + " is not available");
    }
  };

  /** The current key of the table's tenant, whose wrapped copy is in the object store. Empty if encryption is off. */
  Optional<DataKey> forWriting(int table) throws StorageException;

  /** Like {@link #forReading}, but empty if it would have to wait. */
  default Optional<DataKey> ifKnown(KeyId id) {
    return Optional.empty();
  }

  /** Makes the manager keep and rewrap a keyring for as long as the table's tenant exists. Idempotent. */
  void adopt(int table, String keyring) throws StorageException;
}
