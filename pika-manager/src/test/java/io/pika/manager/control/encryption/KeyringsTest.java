package io.pika.manager.control.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyFormat;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Compare;
import io.pika.core.meta.EmbeddedMetadataStore;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Limits;
import io.pika.core.model.Tenant;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.EncryptionProto.KeysReply;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.access.TenantRecord;
import io.pika.testkit.disk.FakeDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyringsTest {
  private static final String OLD = "A".repeat(43) + "=";
  private static final String NEW = "Q".repeat(43) + "=";
  private static final Bytes TERM = Bytes.of("term");
  /** Format version 1, wrapped by {@link #OLD}. It must never be regenerated. */
  private static final String FIXTURE = "UEtLUgAAAAEKJGRiN2IwMTk5LWUyNTgtNGExMy1hY2I0LTQ4NjRiMGU4NDZlNBJjDf9wFYkQvo3eoKw0GL6N3qCsNC"
      + "IQNjY2ODdhYWRmODYyYmQ3Nyo8D81Rj4VtgBXNggFzmmKULTyXD8gR29nRAq0PnnHDfogX23VXNh3VJi7RzmraCyuEYC61kuc0YoFxlAJLGgJ0MSoBAQ==";
  private static final String FIXTURE_SECRET = "/CPYtbKylEcKWg2qCGNr77dPBflRYSoNESPfVAwszrI=";

  @TempDir Path directory;
  private final ClusterState state = new ClusterState();
  private final AtomicInteger endedTerms = new AtomicInteger();
  private final MetadataStore store = newStore();

  KeyringsTest() throws IOException {
    state.evolve(new Change.ConfigPut(new ClusterConfig(FeatureLevel.MAX, List.of())));
    for (int id = 1; id <= 40; id++) {
      state.evolve(new Change.TenantPut(new TenantRecord(new Tenant(id, "t" + id, "", Limits.NONE, List.of()),
          0, false, TenantRecord.DEFAULT.sequences(), 0)));
    }
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @Test
  void masterKeyRotationSurvivesACrashAfterEveryStep() throws Exception {
    List<ByteString> secrets = secrets(lead(store, OLD));
    assertThat(secrets).hasSize(41).doesNotHaveDuplicates();
    Map<String, String> bucket = new HashMap<>();
    while (!lead(store, NEW, OLD).nextPending().isEmpty()) {
      Keyrings successor = lead(store, NEW, OLD);
      assertThat(secrets(successor)).isEqualTo(secrets);
      List<Keyring> batch = successor.nextPending();
      batch.forEach(keyring -> bucket.put(keyring.getId(), keyring.getKeys(0).getMasterKey()));
      successor.stored(batch);
    }
    assertThat(secrets(lead(store, NEW))).isEqualTo(secrets);
    assertThat(bucket.values()).hasSize(41).containsOnly(MasterKeys.parse(NEW).fingerprint());
  }

  @Test
  void aWrongOrMalformedMasterKeyChangesNothing() throws Exception {
    Keyrings keyrings = lead(store, OLD);
    KeysReply before = keyrings.ofTenant(1);
    RangeResult stored = store.range(KeyringTable.range(), 0);
    for (var file : Map.of(NEW, "wrong master key", "# none", "has no key", OLD + "\nhunter2", "line 2")
        .entrySet()) {
      Files.writeString(directory.resolve("key"), file.getKey());
      assertThatThrownBy(keyrings::reloadMasterKeys).hasMessageContaining(file.getValue())
          .hasMessageNotContainingAny(NEW, OLD, "hunter2");
    }
    assertThatThrownBy(() -> Keyrings.checkSample(store, MasterKeys.NONE))
        .hasMessageContaining("missing master key");
    assertThat(keyrings.ofTenant(1)).isEqualTo(before);
    assertThat(store.range(KeyringTable.range(), 0)).isEqualTo(stored);
    assertThatThrownBy(() -> lead(store, NEW)).hasMessageContaining("wrong master key");
  }

  @Test
  void aKeyThatIsAddedDuringAnUploadStaysPending() throws Exception {
    Keyrings keyrings = lead(store, OLD);
    keyrings.rotate(1);
    List<Keyring> uploading = keyrings.nextPending();
    keyrings.rotate(1);
    keyrings.stored(uploading);
    Keyrings successor = lead(store, OLD);
    assertThat(successor.nextPending()).extracting(Keyring::getKeysCount).containsExactly(2);
    assertThat(successor.unannounced()).isTrue();
  }

  @Test
  void aDeposedManagerHandsOutNoNewKey() throws Exception {
    Keyrings deposed = lead(store, OLD);
    lead(store, OLD);
    assertThatThrownBy(() -> deposed.ofTenant(1)).isInstanceOf(MetadataException.class);
    assertThat(deposed.find(1)).isEmpty();
    assertThat(endedTerms).hasValue(1);
  }

  @Test
  void aKeyringIsDestroyedWithItsLastHolder() throws Exception {
    Keyrings keyrings = lead(store, OLD);
    Keyring shared = keyrings.ofTenant(1).getKeyring();
    keyrings.adopt(2, shared);
    assertThat(keyrings.release(1)).isTrue();
    assertThat(keyrings.open(shared).getSecretsList()).hasSize(1);
    assertThat(keyrings.find(2)).isEmpty();
    assertThat(keyrings.release(2)).isFalse();

    Keyrings successor = lead(store, OLD);
    assertThatThrownBy(() -> successor.open(shared)).hasMessage(KeyException.DESTROYED);
    successor.stored(successor.nextPending());
    assertThat(successor.release(2)).isTrue();
    assertThat(store.range(KeyringTable.range(), 0).entries()).isEmpty();
  }

  @Test
  void aRecoveredKeyringGainsMissingKeysAndOutlivesATenantOfAnotherName() throws Exception {
    try (MetadataStore lostStore = newStore()) {
      Keyrings lost = lead(lostStore, OLD);
      Keyrings keyrings = lead(store, OLD);
      keyrings.adopt(2, lost.ofTenant(1).getKeyring());
      lost.rotate(1);
      KeysReply all = lost.ofTenant(1);
      keyrings.open(all.getKeyring());

      assertThat(keyrings.release(2)).isTrue();
      assertThat(keyrings.open(all.getKeyring().toBuilder().clearKeys().build()).getSecretsList())
          .hasSameElementsAs(all.getSecretsList());
    }
  }

  @Test
  void versionOneUnwrapsOnlyUnderItsOwnId() throws Exception {

    byte[] stored = Base64.getDecoder().decode(FIXTURE);
    Keyring keyring = KeyFormat.decode(stored, "it");
    Keyrings keyrings = lead(store, OLD);
    assertThat(keyrings.open(keyring).getSecrets(0).toByteArray()).asBase64Encoded()
        .isEqualTo(FIXTURE_SECRET);
    assertThatThrownBy(() -> keyrings.open(keyring.toBuilder().setId(new UUID(1, 1).toString()).build()))
        .hasMessageContaining("fails authentication");
    stored[7] = 2;
    assertThatThrownBy(() -> KeyFormat.decode(stored, "it")).hasMessageContaining("format version 2");
  }

  private static MetadataStore newStore() throws IOException {
    return EmbeddedMetadataStore.open(new FakeDisk(), EmbeddedMetadataStore.Bounds.DEFAULT, System::nanoTime);
  }

  @Test
  void aNewKeyIsWithheldUntilItIsBackedUpAlsoAcrossARestart() throws Exception {
    state.evolve(new Change.ConfigPut(
        new ClusterConfig(FeatureLevel.MAX, List.of(new WalGroup(1, List.of(1), List.of(1))))));
    assertThat(withBackup(false).forWrites(1))
        .isEqualTo(KeysReply.newBuilder().setAwaitsBackup(true).build());
    assertThat(lead(store, OLD).forWrites(1).getSecretsCount()).as("before the backup has started").isZero();
    assertThat(withBackup(true).forWrites(1).getSecretsCount()).isOne();

    Keyrings outage = withBackup(false);
    assertThat(outage.forWrites(1).getSecretsCount()).as("a key that has been backed up").isOne();
    outage.rotate(1);
    assertThat(outage.forWrites(1).getSecretsCount()).isZero();
    assertThat(withBackup(true).forWrites(1).getSecretsCount()).isEqualTo(2);
  }

  private Keyrings withBackup(boolean works) throws IOException, KeyException {
    Keyrings keyrings = lead(store, OLD);
    keyrings.backedUpBy(new Keyrings.Backup() {
      @Override
      public boolean awaitKeyring(String id) {
        return works;
      }

      @Override
      public String masterKey() {
        return keyrings.masterKey();
      }
    });
    return keyrings;
  }

  /** Starts a term, which deposes the previous one. */
  private Keyrings lead(MetadataStore metadata, String... masterKeys) throws IOException, KeyException {
    long revision = metadata.commit(new Transaction(List.of(), List.of(new Write.Put(TERM, TERM))))
        .revision();
    Keyrings keyrings = new Keyrings(state, new StateStore(metadata, new Compare.ModRevision(TERM, revision)),
        Files.write(directory.resolve("key"), List.of(masterKeys)).toString(), endedTerms::incrementAndGet);
    keyrings.load();
    return keyrings;
  }

  private static List<ByteString> secrets(Keyrings keyrings) throws KeyException {
    List<ByteString> secrets = new ArrayList<>();
    for (int tenant = 0; tenant <= 40; tenant++) {
      secrets.addAll(keyrings.ofTenant(tenant).getSecretsList());
    }
    return secrets;
  }
}
