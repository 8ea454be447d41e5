package io.pika.node.storage;

import com.google.protobuf.ByteString;
import io.pika.core.encryption.DataKey;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Table;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.encryption.KeyCalls;
import io.pika.node.encryption.ManagerKeys;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A manager with one keyring, whose keys are derived from their ids, and the topology that announces them. */
final class FakeKeyService implements KeyCalls {
  final Keyring.Builder keyring = Keyring.newBuilder().setId(new UUID(1, 2).toString()).addHolders(0);
  boolean down;
  private final Topology topology = new Topology();
  private final List<Table> tables;

  FakeKeyService(List<Table> tables) {
    this.tables = tables;
  }

  /** The first call turns encryption on. */
  void rotate() {
    int id = keyring.getKeysCount() + 1;
    keyring.addKeysBuilder().setId(id).setGeneration(1);
    topology.apply(new TopologyChange(id, 0, true, List.of(), tables, List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.MAX, List.of(), id)));
  }

  ManagerKeys newNode() {
    return new ManagerKeys(topology, this);
  }

  @Override
  public CompletableFuture<KeysReply> tableKeys(int table) {
    KeysReply.Builder reply = KeysReply.newBuilder().setKeyring(keyring);
    keyring.getKeysList().forEach(
        key -> reply.addSecrets(ByteString.copyFrom(ModelTable.noise(key.getId(), DataKey.SECRET_BYTES))));
    return down
        ? CompletableFuture.failedFuture(new IOException("down"))
        : CompletableFuture.completedFuture(reply.build());
  }

  @Override
  public CompletableFuture<KeysReply> open(Keyring stored) {
    return tableKeys(0);
  }

  @Override
  public CompletableFuture<KeysReply> adopt(int table, Keyring stored) {
    return tableKeys(table);
  }
}
