package io.pika.manager.jobs.objects;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyId;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.manager.control.encryption.Keyrings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Encrypts objects if the cluster has a master key. The name is authenticated, so one object cannot pass for another.
 *
 * <pre>| 0 | content |   or   | 1 | {@link DataKey} message |</pre>
 */
public final class EncryptedObjects implements ManagerObjects {
  private static final int PLAIN = 0;
  private static final int ENCRYPTED = 1;

  /** Thread-safe; may block. */
  public interface Keys {
    /** The key for new objects; empty if they are not encrypted. */
    Optional<DataKey> current() throws KeyException;

    DataKey find(KeyId id) throws KeyException;
  }

  private final ManagerObjects objects;
  private final Keys keys;

  public EncryptedObjects(ManagerObjects objects, Keys keys) {
    this.objects = objects;
    this.keys = keys;
  }

  /** With the default tenant's keys, so that the objects stay readable after a master key rotation. */
  public static EncryptedObjects of(ManagerObjects objects, Keyrings keyrings) {
    return new EncryptedObjects(objects, new DefaultTenantKeys(keyrings));
  }

  @Override
  public boolean put(String name, byte[] content) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    try {
      Optional<DataKey> key = keys.current();
      stored.write(key.isPresent() ? ENCRYPTED : PLAIN);
      try (OutputStream out = key.isPresent()
          ? key.get().encrypt(stored, name.getBytes(StandardCharsets.UTF_8))
          : stored) {
        out.write(content);
      }
    } catch (KeyException e) {
      throw new IOException("cannot encrypt object " + name + ": " + e.getMessage(), e);
    }
    return objects.put(name, stored.toByteArray());
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    Optional<byte[]> stored = objects.get(name);
    if (stored.isEmpty()) {
      return stored;
    }
    InputStream in = new ByteArrayInputStream(stored.get());
    try {
      return Optional.of(switch (in.read()) {
        case PLAIN -> in.readAllBytes();
        case ENCRYPTED ->
          keys.find(DataKey.readId(in)).decrypt(in, name.getBytes(StandardCharsets.UTF_8)).readAllBytes();
        default -> throw new IOException("it is damaged, or a newer version wrote it");
      });
    } catch (IOException | KeyException e) {
      throw new IOException("cannot read object " + name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws IOException {
    return objects.list(prefix, after, limit);
  }

  @Override
  public void delete(String name) throws IOException {
    objects.delete(name);
  }

  private record DefaultTenantKeys(Keyrings keyrings) implements Keys {
    @Override
    public Optional<DataKey> current() throws KeyException {
      if (keyrings.masterKey().isEmpty()) {
        return Optional.empty();
      }
      KeysReply keys = keyrings.ofTenant(Tenant.DEFAULT_ID);
      return Optional.of(key(keys, keys.getSecretsCount() - 1));
    }

    @Override
    public DataKey find(KeyId id) throws KeyException {
      KeysReply keys = keyrings.open(Keyring.newBuilder().setId(id.keyring().toString()).build());
      for (int i = 0; i < keys.getSecretsCount(); i++) {
        if (keys.getKeyring().getKeys(i).getId() == id.key()) {
          return key(keys, i);
        }
      }
      throw new KeyException("the manager does not have key " + id);
    }

    private static DataKey key(KeysReply keys, int index) {
      return new DataKey(KeyId.of(keys.getKeyring(), keys.getKeyring().getKeys(index)),
          keys.getSecrets(index).toByteArray());
    }
  }
}
