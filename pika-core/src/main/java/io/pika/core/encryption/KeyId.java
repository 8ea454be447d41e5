package io.pika.core.encryption;

import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;

/** Names a data key in every cluster: a random keyring id, and a random number within the keyring. */
public record KeyId(UUID keyring, int key) {
  public static final int BYTES = 20;

  public static KeyId of(Keyring keyring, WrappedKey key) {
    return new KeyId(UUID.fromString(keyring.getId()), key.getId());
  }

  public static KeyId read(ByteBuffer in) {
    return new KeyId(new UUID(in.getLong(), in.getLong()), in.getInt());
  }

  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).putLong(keyring.getMostSignificantBits())
        .putLong(keyring.getLeastSignificantBits()).putInt(key).array();
  }

  @Override
  public String toString() {
    return keyring + "/" + HexFormat.of().toHexDigits(key);
  }
}
