package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.TieringStatus;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.admission.AdmissionController;
import io.pika.node.encryption.KeySource;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.server.StorageServer;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.HistoryLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.data.Percentage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** History is metered, and expires early at its limit. */
class HistoryLimitTest {
  private static final int VALUE_BYTES = 70_000;
  private static final HistoryLimit LIMIT = new HistoryLimit(10, 1_000_000);

  private final FakeObjectStore store = new FakeObjectStore();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final Path directory;
  private ManualServer server;

  HistoryLimitTest(@TempDir Path directory) {
    this.directory = directory;
    server = start(HistoryLimit.NONE);
  }

  private ManualServer start(HistoryLimit limit) {
    ManualServer started = new ManualServer(directory, store, model, 1);
    started.windowStartMs = 0;
    started.uploader.limitHistory(limit);
    return started;
  }

  private void overwrite(int times) throws StorageException {
    for (int i = 0; i < times; i++) {
      model.clockMs += 10;
      model.put("key", VALUE_BYTES);
      server.settle();
    }
  }

  private long historyBytes() throws StorageException {
    return ManifestContents.historyBytes(server.table.fetchManifest());
  }

  private ModelTable assertBranches(int id, long cutMs) throws StorageException {
    ModelTable branch = model.branch(id, cutMs);
    new ManualServer(directory, store, branch, 1).branchFrom(server, cutMs);
    new ManualServer(directory, store, branch, 1).assertLoadsTheModel();
    return branch;
  }

  @Test
  void meteredHistoryIsWhatItsExpiryFrees() throws Exception {
    overwrite(12);
    for (long windowStartMs : List.of(50L, Long.MAX_VALUE)) {
      long metered = historyBytes();
      long stored = store.bytes();
      server.windowStartMs = windowStartMs;
      server.settle();
      assertThat(metered - historyBytes()).isGreaterThan(VALUE_BYTES).isCloseTo(stored - store.bytes(),
          Percentage.withPercentage(2));
    }
    assertThat(historyBytes()).isZero();
    assertThat(server.table.fetchManifest().getHistoryLimited()).isFalse();
  }

  @Test
  void overwritingOneKeyShortensTheWindowAndDoesNotGrowTheStore() throws Exception {
    server = start(LIMIT);
    for (int round = 0; round < 30; round++) {
      overwrite(1);
      assertThat(historyBytes()).isLessThanOrEqualTo(LIMIT.allowanceBytes());
      assertThat(store.bytes()).isLessThan(LIMIT.allowanceBytes() + 3 * VALUE_BYTES);
    }
    Manifest head = server.table.fetchManifest();
    assertThat(head.getHistoryLimited()).isTrue();
    assertThat(head.getHistoryFromMs()).isBetween(200L, 260L);
    long requests = store.requests.get();
    assertThat(server.uploader.needsMaintenance(FoldPolicy.SUSPENDED, 0)).isFalse();
    assertThat(store.requests).hasValue(requests);
    assertBranches(2, head.getHistoryFromMs());
  }

  @Test
  void objectsOfABranchSurviveTheLimitAndDoNotCountTowardIt() throws Exception {
    server = start(LIMIT);
    overwrite(2);
    ModelTable branch = assertBranches(2, 15);
    overwrite(15);
    assertThat(server.table.fetchManifest().getHistoryFromMs()).isGreaterThan(15);
    assertThat(historyBytes()).isGreaterThan(LIMIT.allowanceBytes() - 3 * VALUE_BYTES);
    ManualServer child = new ManualServer(directory, store, branch, 1);
    child.assertLoadsTheModel();
    assertThat(ManifestContents.historyBytes(child.table.fetchManifest())).isZero();
  }

  @Test
  void deletingEverythingCanStillBeUndone() throws Exception {
    server = start(LIMIT);
    model.clockMs = 10;
    for (int key = 0; key < 30; key++) {
      model.put("key" + key, VALUE_BYTES);
    }
    server.settle();
    model.clockMs = 20;
    model.write(0, new LogRecord.DeleteRange(ModelTable.bytes("a"), ModelTable.bytes("z")));
    server.settle();
    assertThat(ManifestContents.storedBytes(server.table.fetchManifest())).isLessThan(VALUE_BYTES);
    assertThat(historyBytes()).isGreaterThan(LIMIT.allowanceBytes());
    assertBranches(2, 19);
  }

  @Test
  void aQuotaLowersTheAllowanceButNotBelowOneFold() {
    HistoryLimit limit = new HistoryLimit(10, 1L << 30);
    assertThat(limit.forQuota(0)).isEqualTo(limit);
    assertThat(limit.forQuota(Long.MAX_VALUE)).isEqualTo(limit);
    assertThat(limit.forQuota(20 << 20).allowanceBytes()).isEqualTo(200 << 20);
    assertThat(limit.forQuota(1).allowanceBytes()).isEqualTo(FoldPolicy.MAX_TAIL_BYTES);
    assertThat(new HistoryLimit(0, 1).isExceeded(Long.MAX_VALUE, 1)).isFalse();
    assertThat(limit.within(() -> 100).forQuota(1).isExceeded(101, 1L << 30)).isTrue();
  }

  @Test
  void historyIsReportedAtOnceButLimitedOnlyAfterTheUpgradeIsFinalized() throws Exception {
    overwrite(12);
    long unlimited = historyBytes();
    assertThat(unlimited).isGreaterThan(LIMIT.allowanceBytes());
    model.epoch++;
    Topology topology = new Topology();
    enterLevel(topology, FeatureLevel.SERVERLESS);
    StorageServer running = StorageServer.start(new StorageServer.Options(1, ManualServer.CLUSTER,
        directory.resolve("node"), topology, _ -> model.wal(), store, Duration.ofDays(1), 64 << 20,
        KeySource.NONE, LIMIT));
    try {
      model.put("small", 1);
      await(() -> model.extent().retainedBytes() == 0 && report(running).getStorage().getTablesCount() == 0
          && tiering(running).getHistoryBytes() > 0);
      assertThat(tiering(running).getHistoryBytes()).isEqualTo(unlimited);
      assertThat(tiering(running).getTables(0).hasHistoryLimitedMs()).isFalse();

      enterLevel(topology, FeatureLevel.SAFEGUARDS);
      await(() -> tiering(running).getHistoryBytes() <= LIMIT.allowanceBytes());
      TieringStatus limited = tiering(running);
      assertThat(limited.getTables(0).getHistoryLimitedMs()).isPositive();
      assertThat(limited.getTenantHistoryBytesMap())
          .isEqualTo(Map.of(0, limited.getTables(0).getHistoryBytes()));
    } finally {
      running.close();
    }
  }

  @Test
  void aSuspendedTableGivesUpHistoryWhenTheDiskFillsAndNoMoreThanNeeded() throws Exception {
    for (int i = 0; i < 12; i++) {
      model.clockMs += 10;
      model.put("key", 4 << 20);
      server.settle();
    }
    long whole = historyBytes();
    model.epoch++;
    Topology topology = new Topology();
    enterLevel(topology, FeatureLevel.LARGE_TABLES);
    AtomicLong diskBytes = new AtomicLong(store.bytes() + (2L << 30));
    try (StorageServer running = StorageServer.start(
        new StorageServer.Options(1, ManualServer.CLUSTER, directory.resolve("node"), topology,
            _ -> model.wal(), store, Duration.ofDays(1), 64 << 20, KeySource.NONE,
            new HistoryLimit(10, 1L << 30)),
        new StorageMeter.None(), new AdmissionController(System::nanoTime),
        () -> diskBytes.get() - store.bytes())) {
      await(() -> tiering(running).getHistoryBytes() == whole && tiering(running).hasStoreFreeBytes());
      assertThat(tiering(running).getShortOfSpace()).isFalse();

      diskBytes.set(store.bytes() + (1L << 30) - (10 << 20));
      await(() -> diskBytes.get() - store.bytes() >= 1L << 30 && tiering(running).getHistoryBytes() < whole);
      TieringStatus cut = tiering(running);
      assertThat(cut.getShortOfSpace()).isTrue();
      assertThat(cut.getHistoryBytes()).isGreaterThan(whole - (20 << 20));
      assertThat(cut.getTables(0).getLimitedByDisk()).isTrue();
      assertBranches(2, cut.getTables(0).getHistoryLimitedMs());
    }
  }

  @Test
  void overwrittenDataIsGarbageUntilItIsMerged() throws Exception {
    for (int key = 0; key < 30; key++) {
      model.put("key" + key, VALUE_BYTES);
    }
    server.settle();
    assertThat(ManifestContents.garbageBytes(server.table.fetchManifest())).isLessThan(VALUE_BYTES);
    for (int key = 0; key < 15; key++) {
      model.put("key" + key, VALUE_BYTES);
    }
    server.settle();
    assertThat(ManifestContents.summarize(server.table.fetchManifest()).getGarbageBytes())
        .isCloseTo(15L * VALUE_BYTES, Percentage.withPercentage(25));
  }

  private void enterLevel(Topology topology, int level) {
    Table table = model.table(TableState.READY, Phase.SUSPENDED, 1, 1);
    Table forever = new Table(table.id(), table.name(), table.slots(), table.state(), false, "",
        table.crossSlot(), table.acks(), table.ranges(), 0,
        requireNonNull(table.serverless()).withRetention(Long.MAX_VALUE / 2));
    topology
        .apply(new TopologyChange(topology.version() + 1, 0, false, List.of(), List.of(forever), List.of(),
            List.of(), List.of(), new ClusterConfig(level, List.of())));
  }

  private static HeartbeatRequest.Builder report(StorageServer running) {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    running.report(heartbeat);
    return heartbeat;
  }

  private static TieringStatus tiering(StorageServer running) {
    return report(running).getStorage().getTiering();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2)).until(condition);
  }
}
