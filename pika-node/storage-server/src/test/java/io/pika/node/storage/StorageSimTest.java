package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogRecord;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.LayerWork;
import io.pika.node.storage.tree.Partitioning;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random writes, branches, drops, restarts, takeovers, failed or delayed requests and lost replies. Replaced servers keep running, and any
 * server may pause at any request while the others go on. Every load must equal the model. More seeds: {@code -Dpika.storage.seeds=500}.
 */
class StorageSimTest {
  private static final int STEPS = 200;
  private static final int KEYS = 400;
  private static final int MAX_BRANCHES = 3;

  @TempDir Path directory;
  private final Random random = new Random();
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final List<ManualServer> servers = new ArrayList<>();
  private final List<ManualServer> paused = new ArrayList<>();
  private final List<ModelTable> branches = new ArrayList<>();
  private final List<ModelTable> abandoned = new ArrayList<>();
  private int nextTable = 2;
  private long retentionMs;
  private boolean partitions;
  private long generation = 1;
  private int runningLoads;
  private int checkedLoads;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("pika.storage.seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyLoadEqualsTheModel(int seed) throws Exception {
    random.setSeed(seed);
    model.wal().readBytes = 1000 + seed;
    model.clockMs = 1000;
    retentionMs = seed % 2 * 60L;
    partitions = seed % 4 >= 2;
    store.delaysPut = () -> random.nextInt(25) == 0;
    startServer();
    store.before = this::disturb;
    store.after = this::disturb;
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    store.before = FakeObjectStore.Hook.NONE;
    store.after = FakeObjectStore.Hook.NONE;
    store.delaysPut = () -> false;
    store.completeDelayedPuts();
    startServer().settle();
    startServer().assertLoadsTheModel();
    assertThat(checkedLoads).isPositive();
    assertThat(model.extent().retainedBytes()).isZero();
    dropAll();
  }

  /** In any order, the remaining tables stay intact and no garbage is left. */
  private void dropAll() throws Exception {
    for (ModelTable table : abandoned) {
      serverOf(table).drop();
    }
    branches.add(model);
    Collections.shuffle(branches, random);
    while (branches.size() > 1) {
      serverOf(branches.removeLast()).drop();
      for (ModelTable table : branches) {
        serverOf(table).assertLoadsTheModel();
      }
    }
    branches.getFirst().put("forces a fold and a collection", 300_000);
    ManualServer last = serverOf(branches.getFirst());
    last.settle();
    String prefix = last.table.storage().prefix();
    assertThat(store.list(prefix + "data/"))
        .isSubsetOf(ManifestContents.objects(last.blocks, last.table.fetchManifest()));
    assertThat(store.keysEndingIn(".manifest")).hasSize(1);
    last.drop();
    assertThat(store.objects.keySet()).isEmpty();
  }

  /** A crash at a read leaves the same objects as one at the next write, so writes cover every request. */
  @Test
  void crashAtAnyRequestLosesAndLeaksNothing() throws StorageException {
    int crashAt = 1;
    while (new CrashScenario(directory, crashAt).run()) {
      crashAt++;
    }
    assertThat(crashAt).as("crash points").isGreaterThan(50);
  }

  private ManualServer serverOf(ModelTable table) {
    ManualServer server = new ManualServer(directory, store, table, generation);
    return partitions ? server.with(new LayerWork(new Partitioning(10_000, 3, 4000, 3))) : server;
  }

  private ManualServer startServer() {
    servers.add(serverOf(model));
    if (servers.size() > 3) {
      servers.removeFirst();
    }
    return servers.getLast();
  }

  private void disturb(String method, String key) throws ObjectStoreException {
    int dice = random.nextInt(60);
    if (dice == 0) {
      FakeObjectStore.refuse(method, key);
    } else if (dice == 1 && paused.size() == 1) {
      generation += random.nextInt(2);
      startServer();
      for (int i = random.nextInt(30); i > 0; i--) {
        step();
      }
    }
  }

  private void step() {
    ManualServer server = random.nextInt(3) > 0
        ? servers.getLast()
        : servers.get(random.nextInt(servers.size()));
    if (paused.contains(server)) {
      return;
    }
    paused.add(server);
    server.windowStartMs = model.clockMs - retentionMs;
    try {
      switch (random.nextInt(16)) {
        case 0, 1, 2 -> write(model);
        case 3, 4 -> server.uploader.upload();
        case 5 -> server.uploader.maintain(random.nextBoolean() ? FoldPolicy.SUSPENDED : FoldPolicy.ACTIVE,
            server.windowStartMs);
        case 6 -> server.runFold();
        case 7 -> server.settle();
        case 8 -> load(server);
        case 9 -> server.runMerge();
        case 10 -> {
          store.completeDelayedPuts();
          server.runCollection();
        }
        case 11 -> branch(model, server);
        case 12, 13 -> useBranch();
        case 14 -> server.uploader.collectWithoutWrites(server.windowStartMs, Long.MAX_VALUE);
        default -> load(new ManualServer(directory, store, model, generation));
      }
    } catch (StorageException e) {
      assertThat(e).hasNoCause().hasFieldOrPropertyWithValue("kind", StorageException.Kind.UNAVAILABLE);
    } finally {
      paused.remove(server);
    }
  }

  private void branch(ModelTable source, ManualServer server) throws StorageException {
    long cutMs = source.clockMs - random.nextLong(retentionMs + 1);
    ModelTable branch = source.branch(nextTable++, cutMs);
    server.uploader.upload();
    abandoned.add(branch);
    serverOf(branch).branchFrom(server, cutMs);
    abandoned.remove(branch);
    branches.add(branch);
  }

  private void useBranch() throws StorageException {
    if (branches.isEmpty()) {
      return;
    }
    ModelTable branch = branches.remove(random.nextInt(branches.size()));
    ManualServer server = serverOf(branch);
    if (branches.size() >= MAX_BRANCHES) {
      abandoned.add(branch);
      server.drop();
      return;
    }
    try {
      load(server);
      write(branch);
      if (random.nextBoolean()) {
        branch(branch, server);
      }
      server.settle();
    } finally {
      branches.add(branch);
    }
  }

  private void load(ManualServer server) throws StorageException {
    runningLoads++;
    try {
      server.assertLoadsTheModel();
      checkedLoads++;
    } finally {
      runningLoads--;
    }
  }

  /** As in a cluster, the WAL is fenced during a load. */
  private void write(ModelTable table) {
    table.epoch += random.nextInt(2);
    int region = random.nextInt(KEYS);
    for (int records = 1 + random.nextInt(8); records > 0 && runningLoads == 0; records--) {
      table.clockMs++;
      table.write(random.nextInt(4) > 0 ? 1 : random.nextInt(ModelTable.SLOTS),
          Stream.generate(() -> effect(region + random.nextInt(40))).limit(random.nextInt(12))
              .toArray(LogRecord.Effect[]::new));
    }
  }

  private LogRecord.Effect effect(int key) {
    int dice = random.nextInt(200);
    if (dice < 10) {
      return new LogRecord.DeleteRange(key(key), key(key + random.nextInt(dice == 0 ? 150 : 12)));
    }
    if (dice < 30) {
      return new LogRecord.Delete(key(key));
    }
    return new LogRecord.Put(key(key), Arrays.copyOf(ModelTable.noise(random.nextLong(), 64),
        dice < 35 ? 0 : random.nextInt(dice == 35 ? 100_000 : 5000)));
  }

  /** Ascending in unsigned order. Half of the keys differ only after the part that the index keeps. */
  private static byte[] key(int number) {
    byte[] key = new byte[number / 100 % 2 == 0 ? 2 : 200];
    key[0] = (byte) (number / 100 * 50);
    key[key.length - 1] = (byte) (number % 100 * 2);
    return key;
  }
}
