package io.pika.node.encryption;

import com.google.protobuf.ByteString;
import io.pika.core.encryption.DataKey;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Answers every call with a key of zeros. Only for sample data that never leaves the process. */
final class DummyKeyCalls implements KeyCalls {
  private final KeysReply reply = KeysReply.newBuilder()
      .addSecrets(ByteString.copyFrom(new byte[DataKey.SECRET_BYTES]))
      .setKeyring(Keyring.newBuilder().setId(new UUID(0, 0).toString()).addHolders(0)
          .addKeys(WrappedKey.getDefaultInstance()))
      .build();

  @Override
  public CompletableFuture<KeysReply> tableKeys(int table) {
    return CompletableFuture.completedFuture(reply);
  }

  @Override
  public CompletableFuture<KeysReply> open(Keyring keyring) {
    return CompletableFuture.completedFuture(reply);
  }

  @Override
  public CompletableFuture<KeysReply> adopt(int table, Keyring keyring) {
    return CompletableFuture.completedFuture(reply);
  }
}
