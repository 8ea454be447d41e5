package io.pika.node.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.encryption.DataKey;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.core.model.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ManagerKeysTest {
  private final Topology topology = new Topology();
  /** The tables for which the manager was called. */
  private final List<Integer> fetched = new ArrayList<>();
  private final ManagerKeys keys = new ManagerKeys(topology, new Manager());

  /** Table 12 is database 2 of tenant 1. */
  private static Table table(int id) {
    return new Table(id, "t" + id, 1, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1))))
        .with(new Tenancy(id / 10, id % 10, Limits.NONE));
  }

  private final class Manager implements KeyCalls {
    @Override
    public CompletableFuture<KeysReply> tableKeys(int table) {
      fetched.add(table);
      return CompletableFuture.completedFuture(KeysReply.newBuilder()
          .addSecrets(ByteString.copyFrom(new byte[DataKey.SECRET_BYTES]))
          .setKeyring(Keyring.newBuilder().setId(keyringOf(table / 10)).addHolders(table / 10)
              .addKeys(WrappedKey.getDefaultInstance()))
          .build());
    }

    @Override
    public CompletableFuture<KeysReply> open(Keyring keyring) {
      return CompletableFuture.completedFuture(KeysReply.getDefaultInstance());
    }

    @Override
    public CompletableFuture<KeysReply> adopt(int table, Keyring keyring) {
      throw new UnsupportedOperationException();
    }
  }

  private static String keyringOf(int tenant) {
    return new UUID(0, tenant).toString();
  }

  private void change(List<Table> added, List<Integer> removed) {
    topology.apply(new TopologyChange(topology.version() + 1, false, List.of(), added, List.of(), removed));
  }

  @Test
  void aTenantsKeysLeaveWithItsLastTable() throws Exception {
    keys.forgetLeavingTenants();
    change(List.of(table(10), table(11), table(20)), List.of());
    keys.ofTable(10).join();
    keys.ofTable(20).join();

    change(List.of(), List.of(10));
    assertThat(keys.cached(keyringOf(1)).isEmpty()).isFalse();
    change(List.of(), List.of(11));
    assertThat(keys.cached(keyringOf(1)).isEmpty()).isTrue();
    assertThat(keys.cached(keyringOf(2)).isEmpty()).isFalse();

    change(List.of(table(10)), List.of());
    keys.ofTable(10).join();
    keys.ofTable(20).join();
    assertThat(fetched).containsExactly(10, 20, 10);
  }
}
