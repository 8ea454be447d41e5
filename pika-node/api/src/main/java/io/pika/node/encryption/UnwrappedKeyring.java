package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.node.storage.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

/** The manager's answer for one keyring. Thread-safe. */
public final class UnwrappedKeyring {
  private final Keyring wrapped;
  private volatile boolean stored;
  private final String refusal;
  private final List<DataKey> keys;

  UnwrappedKeyring(KeysReply reply) {
    wrapped = reply.getKeyring();
    refusal = reply.getRefusal();
    keys = IntStream.range(0, reply.getSecretsCount())
        .mapToObj(i -> new DataKey(KeyId.of(wrapped, wrapped.getKeys(i)), reply.getSecrets(i).toByteArray()))
        .toList();
  }

  public static UnwrappedKeyring await(CompletableFuture<UnwrappedKeyring> call) throws StorageException {
    try {
      UnwrappedKeyring keyring = call.get();
      if (!keyring.refusal.isEmpty()) {
        throw StorageException.broken(keyring.refusal);
      }
      return keyring;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StorageException known
          ? known
          : StorageException.unavailable("the encryption key is unavailable: no manager provides it");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StorageException.unavailable("the node is stopping");
    }
  }

  public Keyring wrapped() {
    return wrapped;
  }

  /** Whether this node has seen all of its keys in the object store. */
  public boolean isStored() {
    return stored;
  }

  public void markStored() {
    stored = true;
  }

  boolean isEmpty() { return keys.isEmpty(); }

  public DataKey current() {
    return keys.getLast();
  }

  public Optional<DataKey> find(KeyId id) {
    return keys.stream().filter(key -> key.id().equals(id)).findFirst();
  }
}
