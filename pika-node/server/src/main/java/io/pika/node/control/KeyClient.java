package io.pika.node.control;

import io.pika.core.rpc.EncryptionProto.AdoptKeyringRequest;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.rpc.EncryptionProto.TableKeysRequest;
import io.pika.core.rpc.KeyServiceGrpc.KeyServiceBlockingStub;
import io.pika.node.encryption.KeyCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Calls the manager's key service, each time on a virtual thread. */
final class KeyClient implements KeyCalls {
  private final ManagerClient manager;

  KeyClient(ManagerClient manager) {
    this.manager = manager;
  }

  @Override
  public CompletableFuture<KeysReply> tableKeys(int table) {
    return start(stub -> stub.getTableKeys(TableKeysRequest.newBuilder().setTable(table).build()));
  }

  @Override
  public CompletableFuture<KeysReply> open(Keyring keyring) {
    return start(stub -> stub.openKeyring(keyring));
  }

  @Override
  public CompletableFuture<KeysReply> adopt(int table, Keyring keyring) {
    return start(stub -> stub
        .adoptKeyring(AdoptKeyringRequest.newBuilder().setTable(table).setKeyring(keyring).build()));
  }

  private CompletableFuture<KeysReply> start(Function<KeyServiceBlockingStub, KeysReply> call) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return manager.callKeyService(call);
      } catch (ManagerRefusal | ManagerUnreachable failure) {
        throw new CompletionException(failure);
      }
    }, Thread::startVirtualThread);
  }
}
