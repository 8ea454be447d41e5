package io.pika.manager.control.encryption;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyId;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Entry;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Tenant;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeyringOrBuilder;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.core.rpc.EncryptionProto.WrappedKey;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tenants' keys during one term. A key is durable before any node gets it. Thread-safe: lookups take no lock, and changes run one at
 * a time and throw {@link MetadataException}.
 */
public final class Keyrings {
  private static final Logger LOG = LoggerFactory.getLogger(Keyrings.class);
  /** Bounds a keyring's metadata entry. */
  public static final int MAX_KEYS = 256;
  private static final int BATCH = 16;

  private final StateView state;
  private final KeyringTable table;
  private final String masterKeyFile;
  private final SecureRandom random = new SecureRandom();
  /** Keyrings that are not wrapped by the first master key, or not up to date in the object store. */
  private final Set<String> pending = new ConcurrentSkipListSet<>();
  private final AtomicBoolean unannounced = new AtomicBoolean();
  private volatile @Nullable Backup backup;
  private volatile MasterKeys masters = MasterKeys.NONE;
  private volatile String error = "";

  /** Has no keys before {@link #load}. It ends the term if the outcome of a write is unknown. */
  public Keyrings(StateView state, StateStore store, String masterKeyFile, Runnable endTerm) {
    this.state = state;
    this.table = new KeyringTable(store, endTerm);
    this.masterKeyFile = masterKeyFile;
  }

  /** Checks the file against a few keyrings, so that a standby with the wrong key fails at its start and not at a failover. */
  public static void checkSample(MetadataStore store, MasterKeys masters) throws KeyException {
    for (Entry entry : store.range(KeyringTable.range(), BATCH).entries()) {
      masters.checkCovers(KeyringTable.decode(entry));
    }
  }

  public synchronized void load() throws KeyException {
    table.load();
    reloadMasterKeys();
    unannounced.set(!pending.isEmpty());
  }

  /** Changes nothing unless the file has every master key in use. A new first key makes all keyrings pending. */
  public synchronized void reloadMasterKeys() throws KeyException {
    MasterKeys read = MasterKeys.read(masterKeyFile);
    for (Keyring keyring : table.all()) {
      read.checkCovers(keyring);
    }
    masters = read;
    table.all().forEach(this::track);
  }

  public MasterKeys masters() {
    return masters;
  }

  /** The metadata backup, which holds the keyrings and is itself encrypted under a master key. */
  public interface Backup {
    static boolean isWritten(@Nullable ClusterConfig config) {
      return config != null && config.featureLevel() >= FeatureLevel.SAFEGUARDS
          && !config.walGroups().isEmpty();
    }

    /** Waits briefly, and returns whether the backup has the keyring as it is now. */
    boolean awaitKeyring(String id);

    /** The fingerprint of the only master key that a restore needs; empty if that is not known yet. */
    String masterKey();
  }

  public void backedUpBy(Backup running) {
    backup = running;
  }

  /** What a rotation waits for: the pending keyrings, and the metadata backup as one more. */
  public int unfinished() {
    Backup running = backup;
    return pending()
        + (running == null || masters.isEmpty() || running.masterKey().equals(masterKey()) ? 0 : 1);
  }

  /** The fingerprint of the first master key; empty if there is none. */
  public String masterKey() {
    return masters.fingerprint();
  }

  public int size() {
    return table.all().size();
  }

  public int pending() {
    return pending.size();
  }

  /** Why the last attempt at the pending keyrings failed; empty if it did not. */
  public String error() {
    return error;
  }

  public void setError(String message) { error = message; }

  /** Set while nodes may cache a keyring that has changed. Whoever clears it must raise the key epoch, or set it again. */
  public AtomicBoolean unannounced() {
    return unannounced;
  }

  /** The keyring that encrypts the tenant's new data. */
  public Optional<Keyring> find(int tenant) {
    return table.heldBy(tenant).stream()
        .filter(
            keyring -> !keyring.getAdopted() && !keyring.getDestroyed() && keyring.getHolders(0) == tenant)
        .findFirst();
  }

  /** Creates the keyring on first use. The first node that encrypts an object with it copies it to the object store. */
  public KeysReply ofTenant(int tenant) throws KeyException {
    Optional<Keyring> known = find(tenant);
    return unwrap(known.isPresent() ? known.get() : create(tenant));
  }

  /** Like {@link #ofTenant}, but withholds a new key until the backup has it: writes that are only in the WAL would be lost with it. */
  public KeysReply forWrites(int tenant) throws KeyException {
    KeysReply keys = ofTenant(tenant);
    Keyring keyring = keys.getKeyring();
    if (keyring.getAwaitsBackup() && Backup.isWritten(state.config())) {
      Backup running = backup;
      if (running == null || !running.awaitKeyring(keyring.getId())) {
        return KeysReply.newBuilder().setAwaitsBackup(true).build();
      }
      markBackedUp(keyring);
    }
    return keys;
  }

  /** Creates the tenant's key ahead of its first write. A failure is left for that write to report. */
  public void prepare(int tenant) {
    try {
      if (find(tenant).isEmpty()) {
        create(tenant);
      }
    } catch (KeyException | MetadataException failure) {
      LOG.debug("the key of tenant {} was not created", tenant, failure);
    }
  }

  private synchronized void markBackedUp(Keyring keyring) {
    if (isCurrent(keyring)) {
      write(keyring.toBuilder().clearAwaitsBackup());
    }
  }

  private synchronized Keyring create(int tenant) throws KeyException {
    Optional<Keyring> known = find(tenant);
    return known.isPresent() ? known.get() : write(addKey(newKeyring(tenant)));
  }

  private Keyring.Builder newKeyring(int tenant) throws KeyException {
    if (masters.isEmpty() || state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      throw new KeyException("encryption needs master-key-file and a finalized upgrade");
    }
    return Keyring.newBuilder().setId(UUID.randomUUID().toString()).setTenantName(activeName(tenant))
        .addHolders(tenant);
  }

  private String activeName(int id) throws KeyException {
    TenantRecord tenant = state.tenant(id);
    if (tenant == null || tenant.deleting()) {
      throw new KeyException("the tenant is being deleted");
    }
    return tenant.name();
  }

  /** Adds a key for new data. The older ones stay, for the data that they encrypt. */
  public synchronized void rotate(int tenant) throws KeyException {
    Optional<Keyring> known = find(tenant);
    Keyring.Builder keyring = known.isPresent() ? known.get().toBuilder() : newKeyring(tenant);
    if (keyring.getKeysCount() >= MAX_KEYS) {
      throw new KeyException("a tenant can have at most " + MAX_KEYS + " keys");
    }
    write(addKey(keyring).setPending(true));
    unannounced.set(true);
  }

  private Keyring.Builder addKey(Keyring.Builder keyring) {
    int id = random.ints().filter(candidate -> lacks(keyring, candidate)).findFirst().orElseThrow();
    byte[] secret = new byte[DataKey.SECRET_BYTES];
    random.nextBytes(secret);
    long nowMs = System.currentTimeMillis();
    KeyId key = new KeyId(UUID.fromString(keyring.getId()), id);
    keyring.setAwaitsBackup(state.config().featureLevel() >= FeatureLevel.SAFEGUARDS);
    return keyring.addKeys(masters.wrap(key, secret).setCreatedMs(nowMs).setGeneration(nowMs));
  }

  private static boolean lacks(KeyringOrBuilder keyring, int key) {
    return keyring.getKeysList().stream().noneMatch(each -> each.getId() == key);
  }

  /** Takes the copy in the object store, or only its id. Another cluster's keyring is unwrapped without being recorded. */
  public KeysReply open(Keyring stored) throws KeyException {
    Keyring known = table.get(stored.getId());
    if (known == null) {
      return unwrap(stored.toBuilder().setAdopted(true).build());
    }
    return unwrap(stored.getKeysCount() == 0 ? known : merge(stored));
  }

  /** Metadata that was restored from an old export lacks the keys that were added since. */
  private synchronized Keyring merge(Keyring stored) throws KeyException {
    Keyring known = table.get(stored.getId());
    if (known == null || known.getDestroyed()) {
      throw new KeyException(KeyException.DESTROYED);
    }
    Keyring.Builder merged = known.toBuilder();
    for (WrappedKey key : stored.getKeysList()) {
      if (lacks(merged, key.getId())) {
        masters.unwrap(stored, key);
        merged.addKeys(0, key);
      }
    }
    return merged.getKeysCount() == known.getKeysCount() ? known : write(merged);
  }

  /** Makes a tenant a holder of the keyring of a table that it has recovered or branched. */
  public synchronized KeysReply adopt(int tenant, Keyring stored) throws KeyException {
    String name = activeName(tenant);
    Keyring.Builder keyring;
    if (table.get(stored.getId()) != null) {
      keyring = merge(stored).toBuilder();
    } else if (unwrap(stored).getSecretsCount() == 0) {
      throw new KeyException("keyring " + stored.getId() + " is missing from the object store");
    } else {
      keyring = stored.toBuilder().setAdopted(true).clearHolders();
      if (!name.equals(stored.getTenantName()) && tenant != Tenant.DEFAULT_ID) {
        // Deleting this tenant must not destroy the other tables of the one that the keyring belongs to.
        keyring.addHolders(Tenant.DEFAULT_ID);
      }
    }
    return unwrap(
        keyring.getHoldersList().contains(tenant) ? keyring.build() : write(keyring.addHolders(tenant)));
  }

  /** Destroys the keyrings that only this tenant holds. Returns true once they are gone from the object store too. */
  public synchronized boolean release(int tenant) {
    for (Keyring keyring : table.heldBy(tenant)) {
      List<Integer> others = keyring.getHoldersList().stream().filter(holder -> holder != tenant).toList();
      if (!others.isEmpty()) {
        write(keyring.toBuilder().setAdopted(keyring.getAdopted() || keyring.getHolders(0) == tenant)
            .clearHolders().addAllHolders(others));
      } else if (!keyring.getDestroyed()) {
        write(keyring.toBuilder().clearKeys().setDestroyed(true).setPending(true));
        unannounced.set(true);
      }
    }
    return table.heldBy(tenant).isEmpty();
  }

  /** Rewraps a few pending keyrings. The caller copies them to the object store, and then calls {@link #stored}. */
  public synchronized List<Keyring> nextPending() throws KeyException {
    List<Keyring> batch = new ArrayList<>();
    for (String id : pending.stream().limit(BATCH).toList()) {
      batch.add(rewrap(requireNonNull(table.get(id))));
    }
    table.write(batch.stream().filter(keyring -> !isCurrent(keyring)).toList());
    return batch;
  }

  private Keyring rewrap(Keyring keyring) throws KeyException {
    Keyring.Builder rewrapped = keyring.toBuilder().clearKeys().setPending(true);
    for (WrappedKey key : keyring.getKeysList()) {
      rewrapped.addKeys(key.getMasterKey().equals(masterKey())
          ? key
          : masters.wrap(KeyId.of(keyring, key), masters.unwrap(keyring, key))
              .setCreatedMs(key.getCreatedMs())
              .setGeneration(Math.max(key.getGeneration() + 1, System.currentTimeMillis())).build());
    }
    return rewrapped.build();
  }

  /** A keyring that has changed meanwhile stays pending. */
  public synchronized void stored(List<Keyring> batch) {
    List<Keyring> finished = batch.stream().filter(this::isCurrent)
        .map(keyring -> (keyring.getDestroyed() ? keyring.toBuilder().clearHolders() : keyring.toBuilder())
            .clearPending().build())
        .toList();
    table.write(finished);
    error = "";
    finished.forEach(this::track);
  }

  private boolean isCurrent(Keyring keyring) {
    return keyring.equals(table.get(keyring.getId()));
  }

  private Keyring write(Keyring.Builder changed) {
    Keyring keyring = changed.build();
    table.write(List.of(keyring));
    track(keyring);
    return keyring;
  }

  private void track(Keyring keyring) {
    if (keyring.getPending()
        || keyring.getKeysList().stream().anyMatch(key -> !key.getMasterKey().equals(masterKey()))) {
      pending.add(keyring.getId());
    } else {
      pending.remove(keyring.getId());
    }
  }

  private KeysReply unwrap(Keyring keyring) throws KeyException {
    if (keyring.getDestroyed()) {
      throw new KeyException(KeyException.DESTROYED);
    }
    KeysReply.Builder reply = KeysReply.newBuilder().setKeyring(keyring);
    for (WrappedKey key : keyring.getKeysList()) {
      reply.addSecrets(ByteString.copyFrom(masters.unwrap(keyring, key)));
    }
    return reply.build();
  }
}
