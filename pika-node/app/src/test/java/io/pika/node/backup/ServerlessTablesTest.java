package io.pika.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.Commit;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.UploadedTable;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.codec.BlockHeader;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of a serverless table, in the steps in which the manager takes them. */
class ServerlessTablesTest {
  private static final int SLOTS = 4;
  private static final int VALUE_BYTES = 1000;
  private static final int CHECKPOINT_BYTES = 100_000;

  private final UploadedTable table;
  private final BackupStore store;
  private final Catalog catalog;
  private final BackupImages images;
  private final ServerlessTables tables;
  private final Map<String, Map<Integer, NavigableMap<Bytes, Bytes>>> expected = new TreeMap<>();
  private int featureLevel = FeatureLevel.MAX;
  private int lastTable = 1;

  ServerlessTablesTest(@TempDir Path directory) {
    table = new UploadedTable(directory);
    DiskCache spools = new DiskCache(directory.resolve("backup"), 0);
    store = new BackupStore(table.store(), view -> new BlockStore(view, spools).withKeys(table.keys()));
    catalog = new Catalog(store.blocks(), "cluster");
    images = new BackupImages(store.blocks(), catalog);
    tables = new ServerlessTables(store, catalog, () -> featureLevel, CHECKPOINT_BYTES);
  }

  @Test
  void secondBackupCopiesOnlyWhatChangedAndReportsTrueSizes() throws Exception {
    fill("key", 1000);
    Backup first = backUp("1");
    assertThat(first.getSharedBytes()).isZero();
    assertThat(first.getBytes()).isEqualTo(bytesUnder("/copies/")).isGreaterThan(1000L * VALUE_BYTES);
    long before = bytesUnder("backups/");

    table.put(0, "key0", VALUE_BYTES);
    table.delete(1, "key1");
    Backup second = backUp("2");

    assertThat(second.getSharedBytes()).isEqualTo(first.getBytes());
    assertThat(second.getBytes()).isEqualTo(bytesUnder("/copies/"));
    assertThat(second.getKeys()).isEqualTo(999);
    assertThat(bytesUnder("backups/") - before).isBetween((long) VALUE_BYTES, 4L * VALUE_BYTES);
    assertThat(backUp("3").getSharedBytes()).isEqualTo(second.getBytes());
    assertAllRestore();
  }

  @ParameterizedTest
  @ValueSource(strings = {"123", "132", "213", "231", "312", "321"})
  void backupsOutliveTheirTableAndEachOther(String order) throws Exception {
    fill("key", 200);
    backUp("1");
    fill("other", 80);
    table.delete(0, "key0");
    assertThat(backUp("2").getSharedBytes()).isPositive();
    for (int round = 0; round < 3; round++) {
      fill("key", 200);
    }
    backUp("3");
    table.drop();

    for (String id : order.split("", 3)) {
      assertAllRestore();
      if (expected.size() == 1) {
        assertThat(bytesUnder("/copies/")).isEqualTo(catalog.require(id).getBytes());
      }
      delete(id);
    }

    assertThat(keys("backups/")).isEmpty();
  }

  @Test
  void backupsBetweenTheStepsOfAMergeCopyOnlyEachStep() throws Exception {
    table.partition();
    fill("key", 300);
    List<Backup> duringMerge = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      for (int key = 0; key < 300; key++) {
        table.put(key % SLOTS, "key" + key, VALUE_BYTES);
      }
      table.upload();
      while (table.step()) {
        Backup backup = backUp(Integer.toString(1000 + expected.size()));
        if (table.upload().getImage().getLayersList().stream().anyMatch(layer -> layer.getMerge() != 0)) {
          duringMerge.add(backup);
        }
      }
    }
    table.drop();

    assertThat(duringMerge).hasSizeGreaterThan(3)
        .allMatch(backup -> backup.getBytes() - backup.getSharedBytes() < 100 * VALUE_BYTES);
    assertThat(duringMerge.stream().mapToLong(backup -> backup.getBytes() - backup.getSharedBytes()).sum())
        .isPositive();
    assertAllRestore();
  }

  @Test
  void manualBackupIsCompleteInItsOwnDirectory() throws Exception {
    fill("key", 100);
    backUp("1");
    assertThat(commit("2", capture("2", false)).getSharedBytes()).isZero();

    table.objects().keySet().removeIf(key -> !key.matches("backups/(data|catalog)/2/.*"));

    assertRestores("2");
  }

  @Test
  void backupSurvivesTheDeletionOfItsPredecessorAtAnyRequest() throws Exception {
    fill("key", 100);
    var first = new SeriesCapture.Request("1", UploadedTable.record(1), table.upload(), true);
    table.put(0, "new", 1);
    AtomicBoolean reached = new AtomicBoolean(true);
    for (int request = 1; reached.getAndSet(false); request++) {
      commit("1", tables.capture(first, new Progress()));
      AtomicInteger left = new AtomicInteger(request);
      table.beforeEachRequest((_, key) -> {
        if (key.startsWith("backups/") && left.decrementAndGet() == 0) {
          reached.set(true);
          delete("1");
        }
      });
      try {
        backUp("2");
      } catch (StorageException e) {
        assertThat(e.kind()).isEqualTo(StorageException.Kind.UNAVAILABLE);
        backUp("2");
      }
      table.beforeEachRequest((_, _) -> {});
      assertRestores("2");
      delete("1");
      delete("2");
      assertThat(keys("backups/")).isEmpty();
    }
  }

  @Test
  void deletionSparesABackupThatIsTakenAtAnyOfItsRequests() throws Exception {
    fill("key", 100);
    AtomicBoolean reached = new AtomicBoolean(true);
    for (int request = 1; reached.getAndSet(false); request++) {
      backUp("1");
      AtomicInteger left = new AtomicInteger(request);
      table.beforeEachRequest((_, _) -> {
        if (left.decrementAndGet() == 0) {
          reached.set(true);
          backUp("2");
        }
      });
      try {
        delete("1");
      } catch (StorageException e) {
        assertThat(e.kind()).isEqualTo(StorageException.Kind.UNAVAILABLE);
        delete("1");
      }
      table.beforeEachRequest((_, _) -> {});
      assertAllRestore();
      delete("2");
      assertThat(keys("backups/")).isEmpty();
    }
  }

  @Test
  void retriedBackupKeepsItsCopiesAndItsCheckpoints() throws Exception {
    fill("key", 1000);
    failAt("PUT", BackupStore.SERIES_MANIFEST, 1);
    assertThatThrownBy(() -> backUp("1")).hasMessageContaining("outage");
    table.put(0, "later", 1);
    List<String> requests = recordRequests();

    Backup backup = backUp("1");

    assertThat(requests).filteredOn(request -> request.matches("PUT .*/copies/.*")).singleElement().asString()
        .endsWith(".delta");
    assertThat(requests).anyMatch(request -> request.matches("GET .*checkpoint"))
        .noneMatch(request -> request.matches("PUT .*checkpoint"));
    assertThat(backup.getBytes()).isEqualTo(bytesUnder("/copies/"));
    assertThat(keys("/members/")).hasSize(1);
    assertThat(keys("checkpoint")).isEmpty();
    assertRestores("1");
  }

  @Test
  void discardedBackupLeavesOnlyItsPredecessor() throws Exception {
    fill("key", 100);
    backUp("1");
    List<String> before = keys("backups/");
    fill("other", 100);
    capture("2", true);

    catalog.discard("2");

    assertThat(keys("backups/")).isEqualTo(before);
  }

  @Test
  void retriedRestoreContinuesAtItsCheckpoint() throws Exception {
    fill("key", 1000);
    table.delete(3, "key999");
    table.put(3, "tail", 1);
    BackupStore.Source source = store.open(backUp("1").getManifest());
    failAt("PUT", ".checkpoint", 8);
    assertThatThrownBy(() -> tables.load(source, UploadedTable.record(2), "scratch", new Progress()))
        .hasMessageContaining("outage");
    long before = bytesUnder("t2/");

    Manifest restored = tables.load(source, UploadedTable.record(2), "scratch", new Progress());

    assertThat(bytesUnder("t2/") - before).isBetween(2L * CHECKPOINT_BYTES, 4L * CHECKPOINT_BYTES);
    assertThat(read(restored)).isEqualTo(table.contents());
    catalog.discard("scratch");
    assertThat(keys("scratch")).isEmpty();
  }

  @Test
  void retriedVerificationSkipsWhatWasVerified() throws Exception {
    for (int delta = 0; delta < 3; delta++) {
      table.put(0, "key" + delta, VALUE_BYTES);
      table.upload();
    }
    Backup backup = backUp("1");
    failAt("GET", ".delta", 3);
    Progress first = new Progress();
    assertThatThrownBy(() -> images.verify(backup, 0, first)).hasMessageContaining("outage");
    List<String> requests = recordRequests();

    Progress second = new Progress();
    images.verify(backup, first.done(), second);

    assertThat(requests).filteredOn(request -> request.contains("/copies/"))
        .containsExactly("GET " + keys("/copies/").getLast());
    assertThat(second.done()).isEqualTo(backup.getBytes());
  }

  @Test
  void verifyNamesEveryMissingOrDamagedObject() throws Exception {
    fill("key", 100);
    table.put(0, "tail", 1);
    Backup backup = backUp("1");

    for (String key : keys("backups/data/").stream().filter(each -> !each.contains("/series/")).toList()) {
      byte[] intact = Objects.requireNonNull(table.objects().remove(key));
      assertThatThrownBy(() -> images.verify(backup, 0, new Progress()))
          .hasMessageContaining(key + " is missing");
      table.objects().put(key, intact);
      intact[intact.length / 2] ^= 1;
      assertThatThrownBy(() -> images.verify(backup, 0, new Progress()))
          .hasMessageContaining(key + " is damaged");
      intact[intact.length / 2] ^= 1;
    }
  }

  @Test
  void damagedTableGivesNoBackup() throws Exception {
    fill("key", 100);
    table.put(0, "tail", VALUE_BYTES);
    table.upload();

    for (String key : keys("t1/data/")) {
      byte[] content = Objects.requireNonNull(table.objects().get(key));
      content[content.length / 2] ^= 1;
      assertThatThrownBy(() -> backUp("1")).hasMessageContaining(key + " is damaged");
      content[content.length / 2] ^= 1;
      catalog.discard("1");
    }
  }

  @Test
  void missingCopyIsNotTakenOver() throws Exception {
    fill("key", 100);
    backUp("1");
    table.objects().remove(keys("/copies/").getFirst());

    assertThat(backUp("2").getSharedBytes()).isZero();
    assertRestores("2");
  }

  @Test
  void damagedListKeepsAllCopiesUntilItsBackupIsDeleted() throws Exception {
    fill("key", 100);
    backUp("1");
    backUp("2");
    List<String> copies = keys("/copies/");
    table.objects().put(keys(".contents").getLast(), new byte[3]);

    delete("1");
    assertThat(keys("/copies/")).isEqualTo(copies);
    delete("2");
    assertThat(keys("backups/")).isEmpty();
  }

  @Test
  void deletionFreesSpaceInAFullStoreWhileABackupWaits() throws Exception {
    fill("key", 100);
    backUp("1");
    List<String> old = keys("/copies/");
    for (int round = 0; round < 3; round++) {
      fill("key", 100);
    }
    String manifest = capture("2", true);
    table.beforeEachRequest((method, _) -> {
      if (method.equals("PUT")) {
        throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "full");
      }
    });

    delete("1");

    assertThat(keys("/copies/")).doesNotContainAnyElementsOf(old);
    table.beforeEachRequest((_, _) -> {});
    commit("2", manifest);
    assertRestores("2");
  }

  @Test
  void listsOfManyObjectsArePaged() throws Exception {
    for (int delta = 0; delta <= Series.PAGE_KEYS + 100; delta++) {
      table.put(0, "key" + delta, 1);
      table.upload();
    }
    Backup first = backUp("1");
    assertThat(keys(".contents")).hasSize(2);

    assertThat(backUp("2").getSharedBytes()).isEqualTo(first.getBytes());
    delete("1");
    assertRestores("2");
    delete("2");
    assertThat(keys("backups/")).isEmpty();
  }

  @Test
  void tableIsRewrittenBeforeTheUpgradeIsFinalized() throws Exception {
    featureLevel = FeatureLevel.SAFEGUARDS;
    fill("key", 300);
    table.delete(0, "key0");

    assertThat(backUp("1").getManifest()).endsWith(".manifest");
    assertRestores("1");
    assertThat(keys("/copies/")).isEmpty();
    assertThat(keys("checkpoint")).isEmpty();
  }

  @Test
  void encryptedTableIsCopiedAndItsBackupsAreDeletedWithoutTheKey() throws Exception {
    table.encrypt();
    fill("key", 100);
    table.put(0, "tail", 1);
    Backup first = backUp("1");
    assertThat(backUp("2").getSharedBytes()).isEqualTo(first.getBytes());
    assertAllEncrypted();
    assertAllRestore();

    BlockStore keyless = store.blocks().withKeys(KeySource.NONE);
    assertThatThrownBy(() -> new BackupImages(keyless, catalog).verify(first, 0, new Progress()))
        .isInstanceOf(StorageException.class);
    new Catalog(keyless, "cluster").delete("1");
    new Catalog(keyless, "cluster").delete("2");
    assertThat(keys("backups/")).isEmpty();
  }

  @Test
  void dataFromBeforeEncryptionIsEncryptedInTheNextBackup() throws Exception {
    fill("key", 100);
    backUp("1");
    table.encrypt();
    fill("other", 80);

    assertThat(backUp("2").getSharedBytes()).isZero();

    delete("1");
    assertAllEncrypted();
    assertRestores("2");
  }

  private void assertAllEncrypted() {
    assertThat(keys("backups/data/")).filteredOn(key -> key.matches(".*(pack|delta|manifest|descriptor)"))
        .isNotEmpty().allMatch(key -> BlockHeader
            .keyOf(ByteBuffer.wrap(Objects.requireNonNull(table.objects().get(key)))).isPresent());
  }

  /** The fixture has one object per line, as key and Base64 content. Backup 2 shares a pack with backup 1. It must never be regenerated. */
  @Test
  void seriesOfFormatVersion1StaysReadable() throws Exception {
    try (InputStream fixture = Objects.requireNonNull(getClass().getResourceAsStream("series-v1.txt"))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" ", 2))
          .forEach(fields -> table.objects().put(fields[0], Base64.getDecoder().decode(fields[1])));
    }

    catalog.delete("1");

    assertThat(restore("2").get(0)).containsOnlyKeys(Bytes.of("a".getBytes(StandardCharsets.UTF_8)),
        Bytes.of("b".getBytes(StandardCharsets.UTF_8)));
    catalog.delete("2");
    assertThat(keys("backups/")).isEmpty();
  }

  private void fill(String prefix, int keys) throws StorageException {
    for (int key = 0; key < keys; key++) {
      table.put(key % SLOTS, prefix + key, VALUE_BYTES);
    }
    table.settle();
  }

  private Backup backUp(String id) throws StorageException {
    return commit(id, capture(id, true));
  }

  private String capture(String id, boolean incremental) throws StorageException {
    return tables.capture(new SeriesCapture.Request(id, UploadedTable.record(1), table.upload(), incremental),
        new Progress());
  }

  private Backup commit(String id, String manifest) throws StorageException {
    expected.put(id, table.contents());
    return images.commit(Commit.newBuilder().setBackup(Backup.newBuilder().setId(id).setSlotCount(SLOTS))
        .addManifests(manifest).setTableDescriptor(ByteString.copyFromUtf8("descriptor")).build(),
        new Progress());
  }

  private void delete(String id) throws StorageException {
    expected.remove(id);
    catalog.delete(id);
  }

  private void assertAllRestore() throws StorageException {
    for (String id : expected.keySet()) {
      assertRestores(id);
    }
  }

  private void assertRestores(String id) throws StorageException {
    assertThat(restore(id)).as("backup " + id).isEqualTo(expected.get(id));
  }

  private Map<Integer, NavigableMap<Bytes, Bytes>> restore(String id) throws StorageException {
    Backup backup = catalog.require(id);
    images.verify(backup, 0, new Progress());
    Manifest restored = tables.load(store.open(backup.getManifest()), UploadedTable.record(++lastTable),
        "scratch",
        new Progress());
    catalog.discard("scratch");
    assertThat(keys("t" + lastTable + "/"))
        .containsExactlyElementsOf(Images.objects(store.blocks(), restored.getImage()).keySet());
    return read(restored);
  }

  private Map<Integer, NavigableMap<Bytes, Bytes>> read(Manifest manifest) throws StorageException {
    Map<Integer, NavigableMap<Bytes, Bytes>> slots = new TreeMap<>();
    try (ImageCursor entries = new ImageReader(store.blocks(), manifest.getImage()).scanAll()) {
      while (entries.next()) {
        slots.computeIfAbsent(entries.slot(), _ -> new TreeMap<>()).put(Bytes.of(entries.keyBytes()),
            Bytes.of(entries.valueBytes()));
      }
    }
    return slots;
  }

  private void failAt(String failingMethod, String suffix, int count) {
    AtomicInteger left = new AtomicInteger(count);
    table.beforeEachRequest((method, key) -> {
      if (method.equals(failingMethod) && key.endsWith(suffix) && left.decrementAndGet() == 0) {
        throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "outage");
      }
    });
  }

  private List<String> recordRequests() {
    List<String> requests = new ArrayList<>();
    table.beforeEachRequest((method, key) -> requests.add(method + " " + key));
    return requests;
  }

  private List<String> keys(String part) {
    return table.objects().keySet().stream().filter(key -> key.contains(part)).toList();
  }

  private long bytesUnder(String part) {
    return table.objects().entrySet().stream().filter(object -> object.getKey().contains(part))
        .mapToLong(object -> object.getValue().length).sum();
  }
}
