package io.pika.node.encryption;

import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyId;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.model.Table;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.topology.Topology;
import io.pika.node.storage.StorageException;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The keys that this node has fetched from the manager. They are kept in memory only. Thread-safe. */
public final class ManagerKeys {
  private final Topology topology;
  private final KeyCalls manager;
  /** By keyring id, and by {@link #tenantEntry}. */
  private final KeyCache cache;

  public ManagerKeys(Topology topology, KeyCalls manager) {
    this.topology = topology;
    this.manager = manager;
    this.cache = new KeyCache(this::epoch);
  }

  private long epoch() {
    return topology.config().keyEpoch();
  }

  private static String tenantEntry(int tenant) {
    return "tenant " + tenant;
  }

  /** From now on, forgets a tenant's keys when its last table leaves the topology. For compute nodes, which see only their own tables. */
  public void forgetLeavingTenants() {
    topology.listen(change -> {
      if (change.snapshot() || !change.removedTables().isEmpty()) {
        Set<String> present = topology.tables().stream().map(table -> tenantEntry(table.tenant()))
            .collect(Collectors.toSet());
        cache.removeIf((key, keyring) -> !present.contains(key) && (keyring == null || keyring.isEmpty()
            || keyring.wrapped().getHoldersList().stream().map(ManagerKeys::tenantEntry)
                .noneMatch(present::contains)));
      }
    });
  }

  public boolean isEnabled() { return epoch() > 0; }

  /** Rehearses a fetch, and returns a dummy key. The manager refuses the call, since no table has this id. */
  DataKey warmUp() {
    var _ = manager.tableKeys(ComputeCaller.WARM_UP_TABLE);
    ManagerKeys dummy = withDummyKey(topology);
    return dummy.cache.get(tenantEntry(0), () -> dummy.fetch(() -> dummy.manager.tableKeys(0))).join()
        .current();
  }

  /** For a rehearsal: every table has the same key of zeros, and the manager is not called. */
  public static ManagerKeys withDummyKey(Topology topology) {
    return new ManagerKeys(topology, new DummyKeyCalls());
  }

  /** Does not block. */
  public CompletableFuture<UnwrappedKeyring> ofTable(int id) {
    Table table = topology.table(id);
    return table == null
        ? CompletableFuture.failedFuture(new NoSuchElementException())
        : cache.get(tenantEntry(table.tenant()), () -> fetch(() -> manager.tableKeys(id)));
  }

  /** The keys with which a compute node decrypts the WAL of one of its tables. */
  public DecryptionKeys forWal(int table) {
    return id -> {
      Optional<DataKey> cached = UnwrappedKeyring.await(ofTable(table)).find(id);
      // The writer may learn of a rotation first.
      return cached.isPresent()
          ? cached.get()
          : UnwrappedKeyring.await(fetch(() -> manager.tableKeys(table))).find(id)
              .orElseThrow(() -> StorageException.broken("key " + id + " is not available"));
    };
  }

  /** Empty if the manager does not have the keyring. */
  public UnwrappedKeyring cached(String id) throws StorageException {
    return UnwrappedKeyring.await(byId(id));
  }

  /** Does not block. Empty until the manager has provided the key. */
  public Optional<DataKey> ifKnown(KeyId id) {
    CompletableFuture<UnwrappedKeyring> keyring = byId(id.keyring().toString());
    return keyring.state() == Future.State.SUCCESS ? keyring.resultNow().find(id) : Optional.empty();
  }

  private CompletableFuture<UnwrappedKeyring> byId(String id) {
    return cache.get(id, () -> fetch(() -> manager.open(Keyring.newBuilder().setId(id).build())));
  }

  public UnwrappedKeyring open(Keyring stored) throws StorageException {
    return UnwrappedKeyring.await(fetch(() -> manager.open(stored)));
  }

  public void adopt(int table, Keyring stored) throws StorageException {
    UnwrappedKeyring.await(fetch(() -> manager.adopt(table, stored)));
  }

  /** Caches the reply for both reads and writes, so that either goes on if the manager fails after the other. */
  private CompletableFuture<UnwrappedKeyring> fetch(Supplier<CompletableFuture<KeysReply>> call) {
    long requestEpoch = epoch();
    return call.get().thenApply(reply -> {
      if (reply.getAwaitsBackup()) {
        throw new CompletionException(
            StorageException.unavailable("the new encryption key is not backed up to the object store yet"));
      }
      UnwrappedKeyring keyring = new UnwrappedKeyring(reply);
      if (!keyring.isEmpty()) {
        cache.offer(keyring.wrapped().getId(), requestEpoch, keyring);
        if (!keyring.wrapped().getAdopted()) {
          cache.offer(tenantEntry(keyring.wrapped().getHolders(0)), requestEpoch, keyring);
        }
      }
      return keyring;
    });
  }
}
