package io.pika.node.storage.keys;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyId;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.node.encryption.KeySource;
import io.pika.node.encryption.ManagerKeys;
import io.pika.node.encryption.UnwrappedKeyring;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.StorageException;
import java.util.Optional;

/** Combines the manager's keys with their wrapped copies in the object store, which a recovery depends on. */
public final class StorageKeys implements KeySource {
  private final ManagerKeys manager;
  private final KeyObjects objects;

  public StorageKeys(ManagerKeys manager, ObjectStore objects) {
    this.manager = manager;
    this.objects = new KeyObjects(objects);
  }

  @Override
  public Optional<DataKey> forWriting(int table) throws StorageException {
    if (!manager.isEnabled()) {
      return Optional.empty();
    }
    UnwrappedKeyring keyring = UnwrappedKeyring.await(manager.ofTable(table));
    if (!keyring.isStored()) {
      if (!objects.store(keyring.wrapped())) {
        throw StorageException.broken(KeyException.DESTROYED);
      }
      keyring.markStored();
    }
    return Optional.of(keyring.current());
  }

  @Override
  public DataKey forReading(KeyId id) throws StorageException {
    String keyring = id.keyring().toString();
    Optional<DataKey> cached = manager.cached(keyring).find(id);
    if (cached.isPresent()) {
      return cached.get();
    }
    // A compute node may learn of a rotation first. Its WAL records must be readable while the object store is down.
    Optional<DataKey> rotated = manager.open(Keyring.newBuilder().setId(keyring).build()).find(id);
    if (rotated.isPresent()) {
      return rotated.get();
    }
    return manager.open(objects.read(keyring)).find(id)
        .orElseThrow(() -> StorageException
            .broken("key " + id + " is missing from " + KeyObjects.DIRECTORY + " in the object store"));
  }

  @Override
  public Optional<DataKey> ifKnown(KeyId id) {
    return manager.ifKnown(id);
  }

  @Override
  public void adopt(int table, String keyring) throws StorageException {
    manager.adopt(table, objects.read(keyring));
  }
}
