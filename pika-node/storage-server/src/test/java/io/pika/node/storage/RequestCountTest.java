package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.server.SteppedWorker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a table with a trickle of writes costs in object store requests, on a model clock. */
class RequestCountTest {
  private static final int STEP_MS = 2500;

  @TempDir Path directory;
  private final Topology topology = new Topology();
  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private ManualServer server;
  private SteppedWorker worker;
  private int billed;
  private long meteredBytes;
  private boolean overQuota;

  @BeforeEach
  void start() {
    model.epoch = 2;
    model.clockMs = 1_800_000_000_000L;
    configure(FeatureLevel.MAX, 3);
    server = new ManualServer(directory, store, model, 1);
    store.before = (method, _) -> billed += method.equals("PUT") || method.equals("LIST") ? 1 : 0;
    worker = new SteppedWorker(model.id, server.table, topology, new StorageMeter() {
      @Override
      public void stored(int table, long bytes) {
        meteredBytes = bytes;
      }

      @Override
      public boolean isOverQuota(Table table) {
        return overQuota;
      }
    }, () -> model.clockMs);
  }

  private void configure(int level, int walMembers) {
    List<Integer> members = List.of(1, 2, 3).subList(0, walMembers);
    topology.apply(new TopologyChange(topology.version() + 1, 0, false, List.of(), List.of(), List.of(),
        List.of(), List.of(),
        new ClusterConfig(level, List.of(new WalGroup(1, members, members)))));
  }

  /** One write every ten seconds. */
  private void trickle(Duration duration) throws StorageException {
    for (long ms = 0; ms < duration.toMillis(); ms += STEP_MS) {
      if (ms % 10_000 == 0) {
        model.put("key" + model.clockMs / 10_000 % 50, 100);
      }
      server.table.pin(model.extent().end());
      worker.poll(model.table(TableState.READY, Phase.ACTIVE, 1, 1));
      model.clockMs += STEP_MS;
    }
  }

  /** Long enough for folds, merges and the expiry of history. */
  @Test
  void everyHourOfATrickleCostsAtMost60PutsAndLists() throws StorageException {
    List<Integer> hours = new ArrayList<>();
    for (int hour = 0; hour < 30; hour++) {
      billed = 0;
      trickle(Duration.ofHours(1));
      hours.add(billed);
      assertThat(worker.status().getLagMs()).isLessThanOrEqualTo(300_000);
      assertThat(worker.status().getLagMs() - worker.status().getDeferredMs())
          .isLessThanOrEqualTo(10_000 + STEP_MS);
    }
    System.out.println("RequestCountTest, PUT and LIST requests by hour: " + hours);
    assertThat(hours).allSatisfy(count -> assertThat(count).isBetween(33, 60));
    assertThat(server.table.cachedManifest().orElseThrow().getHistoryFrom()).isPositive();
    new ManualServer(directory, store, model, 1).assertLoadsTheModel();
  }

  @Test
  void aSuspendUploadsAtOnceAndQuotasSeeWhatWaits() throws StorageException {
    trickle(Duration.ofMinutes(1));
    assertThat(model.extent().start()).isZero();
    assertThat(meteredBytes).isEqualTo(model.extent().end());

    worker.poll(model.table(TableState.READY, Phase.SUSPENDED, 1, 1));

    assertThat(model.extent().retainedBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"3, 1, false", "2, 3, false", "3, 3, true"})
  void oneWalMemberAnOlderLevelAndAFullQuotaKeepTheUsualInterval(int level, int walMembers, boolean full)
      throws StorageException {
    configure(level, walMembers);
    overQuota = full;

    trickle(Duration.ofSeconds(15));

    assertThat(model.extent().start()).isPositive();
  }

  @Test
  void anUploadListsFromItsPredecessor() throws StorageException {
    trickle(Duration.ofMinutes(20));
    // Stands for the delete markers of a versioned bucket.
    store.objects.put("t1/manifests/0000000000000001.manifest", new byte[1]);
    List<String> listed = new ArrayList<>();
    store.pageOrder = (_, keys) -> {
      listed.addAll(keys);
      return keys;
    };

    trickle(Duration.ofMinutes(6));
    server.table.fetchManifest();

    assertThat(listed).anyMatch(key -> key.endsWith(".manifest"))
        .noneMatch(key -> key.endsWith("01.manifest"));
  }

  @Test
  void aColdServerFetchesAllDeltasAtOnceAndDeliversThemInOrder() throws StorageException {
    trickle(Duration.ofHours(2));
    var head = server.table.fetchManifest();
    CountDownLatch requested = new CountDownLatch(head.getDeltasCount());
    store.before = (_, _) -> {
      requested.countDown();
      Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1))
          .until(() -> requested.getCount() == 0);
    };
    List<Long> offsets = new ArrayList<>();

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Deltas.read(new BlockStore(store, new DiskCache(directory.resolve("cold"), 1 << 20), 1 << 20, threads),
          head, 0, head.getWalEnd(),
          (offset, _) -> offsets.add(offset));
    }

    assertThat(offsets).hasSizeGreaterThan(20).isSorted();
  }
}
