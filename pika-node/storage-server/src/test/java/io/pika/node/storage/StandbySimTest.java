package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.history.Catalog;
import io.pika.node.storage.table.TableSeeder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A standby's storage follows a primary's through a replication that delays each key for any time. The test plays the managers, and owns
 * the clock. More seeds: {@code -Dpika.storage.seeds=500}.
 */
class StandbySimTest {
  private static final int STEPS = 150;
  private static final int KEYS = 40;
  private static final int MAX_TABLES = 3;
  private static final long RETENTION_MS = 20;

  @TempDir Path directory;
  private final Random random = new Random();
  private final FakeWal wal = new FakeWal();
  private final FakeObjectStore bucket = new FakeObjectStore();
  private final FakeObjectStore replica = new FakeObjectStore();
  /** The keys that have changed in the bucket since they were last replicated. */
  private final SortedSet<String> pending = new TreeSet<>();
  private final List<ModelTable> tables = new ArrayList<>();
  /** Both by the id of the primary's table. */
  private final Map<Integer, RegionServer> owners = new TreeMap<>();
  private final SortedMap<Integer, ModelTable> copies = new TreeMap<>();
  private boolean promoted;
  private long clockMs = 1000;
  private int nextId = 1;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("pika.storage.seeds", 6));
  }

  @BeforeEach
  void connect() {
    bucket.before = (method, key) -> {
      if (method.equals("PUT") || method.equals("DELETE")) {
        pending.add(key);
      }
    };
    replica.before = (method, key) -> assertThat(
        !promoted && method.equals("DELETE") && bucket.objects.containsKey(key))
        .as("the standby deletes %s, which the primary still has", key).isFalse();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void thePromotedTablesHaveEveryKeyThatTheyWereCopiedWith(int seed) throws Exception {
    random.setSeed(seed);
    ModelTable first = create();
    write(first);
    settle(first);
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    if (seed % 2 == 0) {
      // A planned switch: everything arrives.
      replicate(_ -> true);
      follow();
      tables.forEach(table -> assertThat(requireNonNull(copies.get(table.id)).copyOfSlots())
          .isEqualTo(table.copyOfSlots()));
    }
    promoted = true;
    readCopies();
    for (ModelTable copy : copies.values()) {
      write(copy);
      standby(copy).settle(clockMs);
    }
    // The former primary comes back, and its deletes still arrive.
    for (ModelTable table : List.copyOf(tables)) {
      drop(table);
    }
    replicate(_ -> true);
    readCopies();
    for (ModelTable copy : copies.values()) {
      standby(copy).drop();
    }
    assertThat(replica.objects.keySet()).isEmpty();
  }

  @Test
  void aCheckRestoresALostCopyWhileTheOriginalExistsAndNamesTheObjectAfterwards() throws Exception {
    ModelTable copy = followedTable();
    String key = replica.keysEndingIn(".standby").getFirst();
    replica.objects.remove(key);
    var _ = new TableSeeder(standby(copy).table).verifyCopies();
    assertThat(replica.objects).containsKey(key);

    String original = replica.keysEndingIn(".delta").getFirst();
    replica.objects.remove(original);
    var _ = new TableSeeder(standby(copy).table).verify();
    replica.objects.remove(key);
    TableSeeder seeder = new TableSeeder(standby(copy).table);
    assertThatThrownBy(seeder::verifyCopies).hasMessageContaining(original);
    assertThatThrownBy(seeder::verify).hasMessageContaining(original);
  }

  @Test
  void droppingATableDeletesTheCopiesOfItsObjectsThatNoReferenceNeeds() throws Exception {
    ModelTable copy = followedTable();
    String needed = replica.keysEndingIn(".standby").getFirst();
    String unused = needed.replace(".delta", "0.delta");
    replica.objects.put(unused, new byte[1]);
    promoted = true;

    new RegionServer(blocks(replica), "primary", tables.getFirst()).drop();

    assertThat(replica.objects).containsKey(needed).doesNotContainKey(unused);
    standby(copy).assertLoadsTheModel();
  }

  @Test
  void aTruncatedObjectIsNotCopied() throws Exception {
    ModelTable copy = followedTable();
    replica.objects.remove(replica.keysEndingIn(".standby").getFirst());
    replica.objects.computeIfPresent(replica.keysEndingIn(".delta").getFirst(),
        (_, content) -> Arrays.copyOf(content, content.length - 1));

    assertThatThrownBy(new TableSeeder(standby(copy).table)::verifyCopies).hasMessageContaining("shorter");
    assertThat(replica.keysEndingIn(".standby")).isEmpty();
  }

  @Test
  void aTableWhoseNewestPackIsLateIsCopiedFromTheManifestBeforeItsFold() throws Exception {
    ModelTable table = create();
    table.clockMs = clockMs;
    table.put("large", 100_000);
    settle(table);
    replicate(key -> !key.endsWith(".pack"));
    follow();

    assertThat(bucket.keysEndingIn(".pack")).isNotEmpty();
    assertThat(requireNonNull(copies.get(table.id)).copyOfSlots()).isEqualTo(table.copyOfSlots());
    readCopies();
  }

  private ModelTable followedTable() throws StorageException {
    ModelTable table = create();
    write(table);
    requireNonNull(owners.get(table.id)).uploader.upload();
    replicate(_ -> true);
    follow();
    return requireNonNull(copies.get(table.id));
  }

  private void step() throws StorageException {
    ModelTable table = tables.get(random.nextInt(tables.size()));
    switch (random.nextInt(14)) {
      case 0, 1, 2 -> {
        write(table);
        requireNonNull(owners.get(table.id)).uploader.upload();
      }
      case 3 -> settle(table);
      case 4 -> {
        clockMs += 10 * RETENTION_MS;
        for (ModelTable each : tables) {
          settle(each);
        }
      }
      case 5 -> branchOrDrop(table);
      case 6, 7 -> replicate(_ -> random.nextInt(3) > 0);
      case 8 -> replicate(key -> !bucket.objects.containsKey(key));
      case 9 -> replicate(key -> !key.endsWith(".ref"));
      case 10 -> readCopies();
      default -> follow();
    }
  }

  private ModelTable create() {
    return add(new ModelTable(nextId++, wal));
  }

  private ModelTable add(ModelTable table) {
    tables.add(table);
    owners.put(table.id, new RegionServer(blocks(bucket), "primary", table));
    return table;
  }

  private void write(ModelTable table) {
    for (int i = random.nextInt(KEYS); i >= 0; i--) {
      table.clockMs = ++clockMs;
      byte[] key = ModelTable.bytes("key" + random.nextInt(KEYS));
      table.write(0, random.nextInt(8) == 0
          ? new LogRecord.Delete(key)
          : new LogRecord.Put(key, ModelTable.noise(clockMs, 2500)));
    }
  }

  /** Suspends the table, which folds and merges it, and collects what has left the retention window. */
  private void settle(ModelTable table) throws StorageException {
    requireNonNull(owners.get(table.id)).settle(clockMs - RETENTION_MS);
  }

  private void branchOrDrop(ModelTable table) throws StorageException {
    if (tables.size() == MAX_TABLES) {
      drop(table);
      return;
    }
    RegionServer owner = requireNonNull(owners.get(table.id));
    owner.uploader.upload();
    var _ = new TableSeeder(requireNonNull(owners.get(add(table.branch(nextId++, clockMs)).id)).table).branch(
        new TableSeeder.Origin(owner.table.storage().prefix(), owner.table.fetchManifest(),
            TableSeeder.LATEST, clockMs));
  }

  private void drop(ModelTable table) throws StorageException {
    tables.remove(table);
    requireNonNull(owners.remove(table.id)).drop();
  }

  private void replicate(Predicate<String> arrives) {
    for (String key : pending.stream().filter(arrives).toList()) {
      pending.remove(key);
      replica.objects.compute(key, (_, _) -> bucket.objects.get(key));
    }
  }

  /** A round of the standby's manager. */
  private void follow() throws StorageException {
    for (int id : List.copyOf(copies.keySet())) {
      if (!owners.containsKey(id)) {
        standby(requireNonNull(copies.remove(id))).drop();
      }
    }
    for (ModelTable table : tables) {
      advance(table);
    }
  }

  private void advance(ModelTable table) throws StorageException {
    int id = nextId++;
    RegionServer server = standby(new ModelTable(id, wal));
    TableSeeder seeder = new TableSeeder(server.table);
    String prefix = requireNonNull(owners.get(table.id)).table.storage().prefix();
    Manifest arrived;
    try {
      arrived = seeder.arrived(prefix,
          new Catalog(server.blocks).head(prefix).orElse(Manifest.getDefaultInstance()));
    } catch (StorageException incomplete) {
      assertThat(pending).as("objects are late: %s", incomplete).isNotEmpty();
      return;
    }
    ModelTable old = copies.get(table.id);
    if (arrived.getWalEnd() > (old == null ? 0 : old.extent().end())) {
      copies.put(table.id, table.branch(id, seeder.follow(prefix, arrived).getTimeMs()));
      if (old != null) {
        standby(old).drop();
      }
    }
  }

  private void readCopies() throws StorageException {
    for (ModelTable copy : copies.values()) {
      standby(copy).assertLoadsTheModel();
    }
  }

  /** With empty caches. */
  private RegionServer standby(ModelTable copy) {
    return new RegionServer(blocks(replica).replicaWhile(() -> !promoted), "standby", copy);
  }

  private BlockStore blocks(FakeObjectStore store) {
    return new BlockStore(store,
        new DiskCache(directory.resolve(UUID.randomUUID().toString()), ManualServer.CACHE_BYTES));
  }
}
