package io.pika.core.encryption;

import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.EncryptionProto.Keyring;
import java.nio.ByteBuffer;

/** A keyring in the metadata store or the object store: {@code | "PKKR" | version u32 | Keyring |}. Unwrapping authenticates its keys. */
public final class KeyFormat {
  private static final int MAGIC = 0x504B4B52;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 8;

  private KeyFormat() {}

  public static byte[] encode(Keyring keyring) {
    return ByteBuffer.allocate(HEADER_BYTES + keyring.getSerializedSize()).putInt(MAGIC).putInt(VERSION)
        .put(keyring.toByteArray()).array();
  }

  /** Errors begin with the given name. */
  public static Keyring decode(byte[] stored, String name) throws KeyException {
    ByteBuffer in = ByteBuffer.wrap(stored);
    if (stored.length < HEADER_BYTES || in.getInt() != MAGIC) {
      throw new KeyException(name + " is damaged: it has no header");
    }
    int version = in.getInt();
    if (version != VERSION) {
      throw new KeyException(name + " has format version " + version + "; upgrade this server");
    }
    try {
      return Keyring.parseFrom(in);
    } catch (InvalidProtocolBufferException e) {
      throw new KeyException(name + " is damaged: it is not a keyring");
    }
  }
}
