package io.pika.node.encryption;

import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import java.util.concurrent.CompletableFuture;

/** The manager's {@code KeyService}. No call blocks; each fails if no manager answers before its deadline. */
public interface KeyCalls {
  CompletableFuture<KeysReply> tableKeys(int table);

  CompletableFuture<KeysReply> open(Keyring keyring);

  CompletableFuture<KeysReply> adopt(int table, Keyring keyring);
}
