package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.HistoryProto.BranchReply;
import io.pika.core.rpc.HistoryProto.BranchRequest;
import io.pika.core.rpc.HistoryProto.TableDescriptor;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.TableUpload;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.encryption.KeySource;
import io.pika.node.storage.history.Branches;
import io.pika.node.storage.history.Catalog;
import io.pika.node.storage.history.Descriptors;
import io.pika.node.storage.history.GarbageCollector;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.server.StorageServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store that refuses every PUT, however small, until enough has been deleted. */
class FullStoreTest {
  private static final int FOLD_BYTES = 70_000;
  private static final long KEEP_ALL_MS = Long.MAX_VALUE / 2;

  private interface Action {
    void run() throws StorageException;
  }

  @TempDir Path directory;
  private final Topology topology = new Topology();
  private FakeObjectStore store = new FakeObjectStore();
  private ModelTable model = new ModelTable(1, new FakeWal());

  private ManualServer server(ModelTable table) {
    return new ManualServer(directory, store, table, 1);
  }

  /** Overwrites one key at each time and folds it, keeping all history. */
  private void writeAt(long... timesMs) throws StorageException {
    ManualServer server = server(model);
    server.windowStartMs = 0;
    for (long timeMs : timesMs) {
      model.clockMs = timeMs;
      model.put("key", FOLD_BYTES);
      server.settle();
    }
  }

  private void fillUntil(long bytes) {
    store.before = (method, key) -> {
      if (method.equals("PUT") && store.bytes() > bytes) {
        throw new ObjectStoreException(ObjectStoreException.Kind.MISCONFIGURED, "the quota is exceeded");
      }
    };
  }

  private void expireWithoutWrites(ManualServer server, long windowStartMs) throws StorageException {
    server.table.markSuspended(model.epoch);
    for (boolean more = true; more;) {
      more = server.uploader.collectWithoutWrites(windowStartMs, Long.MAX_VALUE);
    }
  }

  private void assertOnlyTheHeadIsLeft() throws Exception {
    ManualServer server = server(model);
    assertThat(store.list("t1/history/")).isEmpty();
    assertThat(store.list("t1/data/"))
        .containsExactlyElementsOf(ManifestContents.objects(server.blocks, server.table.fetchManifest()));
    server.assertLoadsTheModel();
  }

  /** The store is either full when the server starts, so that its probe fails too, or fills afterwards. */
  @ParameterizedTest
  @CsvSource({"drop, before", "drop, after", "retention, before", "retention, after"})
  void deletingFreesSpaceAndUploadsResume(String remedy, String filled) throws Exception {
    writeAt(10, 20, 30, 40);
    ModelTable bystander = new ModelTable(2, model.wal());
    model.epoch++;
    topology.apply(new TopologyChange(1, 0, false, List.of(), List.of(), List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.SAFEGUARDS, List.of())));
    publish(model, TableState.READY, KEEP_ALL_MS);
    publish(bystander, TableState.READY, KEEP_ALL_MS);
    StorageServer server = start();
    try {
      bystander.put("first", 10);
      await(() -> bystander.extent().retainedBytes() == 0);
      fillUntil(store.bytes() / 2);
      if (filled.equals("before")) {
        server.close();
        server = start();
      }
      StorageServer running = server;
      model.put("waits too", 10);
      bystander.put("waits", 10);
      await(() -> status(running).getError().contains("quota"));
      assertThat(bystander.extent().retainedBytes()).isPositive();

      publish(model, remedy.equals("drop") ? TableState.DROPPING : TableState.READY, 0);
      await(() -> {
        grantExpiries(running);
        return status(running).getTablesCount() == 0 && bystander.extent().retainedBytes() == 0;
      });
    } finally {
      server.close();
    }
    server(bystander).assertLoadsTheModel();
    if (remedy.equals("drop")) {
      assertThat(store.list("t1/")).isEmpty();
    } else {
      server(model).assertLoadsTheModel();
    }
  }

  private StorageServer start() {
    return StorageServer.start(new StorageServer.Options(1, ManualServer.CLUSTER, directory.resolve("node"),
        topology, _ -> model.wal(), store, Duration.ofMillis(1), 64 << 20, KeySource.NONE));
  }

  private void publish(ModelTable of, TableState state, long retentionMs) {
    Table table = of.table(state, Phase.SUSPENDED, 1, 1);
    publish(table, serverless -> serverless.withRetention(retentionMs));
  }

  private void publish(Table table, UnaryOperator<Serverless> change) {
    Table changed = new Table(table.id(), table.name(), table.slots(), table.state(), false, "",
        table.crossSlot(),
        table.acks(), table.ranges(), 0, change.apply(Objects.requireNonNull(table.serverless())));
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(changed), List.of(), List.of()));
  }

  /** Does the manager's part. */
  private void grantExpiries(StorageServer server) {
    for (TableUpload reported : status(server).getTablesList()) {
      if (reported.getHistoryFromMs() > 0) {
        publish(Objects.requireNonNull(topology.table(reported.getTable())),
            serverless -> serverless.withHistoryFrom(reported.getHistoryFromMs()));
      }
    }
  }

  private static StorageStatus status(StorageServer server) {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    server.report(heartbeat);
    return heartbeat.getStorage();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(2)).until(condition);
  }

  @Test
  void expiryKeepsTheWindowAndIsPublishedOnceThereIsRoom() throws Exception {
    writeAt(10, 20, 30);
    fillUntil(0);
    expireWithoutWrites(server(model), 25);
    assertThat(store.keysEndingIn(".delta")).hasSize(1);

    store.before = FakeObjectStore.Hook.NONE;
    ManualServer restarted = server(model);
    restarted.windowStartMs = 0;
    restarted.settle();
    assertThat(restarted.table.fetchManifest().getHistoryFromMs()).isEqualTo(20);
    ModelTable branch = model.branch(2, 25);
    server(branch).branchFrom(restarted, 25);
    server(branch).assertLoadsTheModel();
  }

  @Test
  void nothingIsDeletedBeyondWhatTheManagerHasRecorded() throws Exception {
    writeAt(10, 20, 30);
    fillUntil(0);
    ManualServer server = server(model);
    server.table.markSuspended(model.epoch);
    List<String> objects = store.keysEndingIn("");

    assertThat(server.uploader.collectWithoutWrites(35, 0)).isFalse();
    assertThat(store.keysEndingIn("")).isEqualTo(objects);
    assertThat(server.uploader.requestedHistoryFromMs()).isEqualTo(30);

    assertThat(server.uploader.collectWithoutWrites(35, 20)).isTrue();
    assertThat(store.keysEndingIn(".delta")).hasSize(1);
    assertThat(server.uploader.requestedHistoryFromMs()).isEqualTo(30);

    assertThat(server.uploader.collectWithoutWrites(35, 30)).isTrue();
    assertThat(server.uploader.requestedHistoryFromMs()).isZero();
    assertOnlyTheHeadIsLeft();
  }

  @Test
  void successorRefusesABranchFromAManifestThatADelayedPutHasRecreated() throws Exception {
    writeAt(10, 20, 30);
    ManualServer replaced = server(model);
    Manifests manifests = new Manifests(replaced.blocks, "t1/");
    Manifest expiring = manifests.atTime(replaced.table.fetchManifest(), 15);
    replaced.table.markSuspended(model.epoch);
    replaced.uploader.collectWithoutWrites(25, 20);
    manifests.archive(expiring);

    publish(model.table(TableState.READY, Phase.SUSPENDED, 1, 2),
        serverless -> serverless.withRetention(KEEP_ALL_MS).withHistoryFrom(20));
    publish(model.branch(2, 15), TableState.CREATING, KEEP_ALL_MS);
    try (StorageServer successor = start()) {
      BranchReply reply = branch(successor,
          BranchRequest.newBuilder().setSourceTable(1).setTargetTable(2).setTargetPrefix("t2/").setAtMs(15)
              .build());
      assertThat(reply.hasCreated()).isFalse();
      assertThat(reply.getOutsideWindow().getFromMs()).isEqualTo(20);
    }
    assertThat(store.list("t2/")).isEmpty();
  }

  private static BranchReply branch(StorageServer server, BranchRequest request) {
    CompletableFuture<BranchReply> reply = new CompletableFuture<>();
    server.history().branch(request, new StreamObserver<>() {
      @Override
      public void onNext(BranchReply value) {
        reply.complete(value);
      }

      @Override
      public void onError(Throwable failure) {
        reply.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        reply.cancel(false);
      }
    });
    return reply.join();
  }

  @Test
  void expiryThatCrashesAtAnyDeleteIsFinishedWithoutWrites() throws Exception {
    int crashAt = 0;
    for (boolean crashed = true; crashed; crashAt++) {
      store = new FakeObjectStore();
      model = new ModelTable(1, new FakeWal());
      writeAt(10, 20);
      crashed = crashes(crashAt, () -> expireWithoutWrites(server(model), Long.MAX_VALUE));
      fillUntil(0);
      expireWithoutWrites(server(model), Long.MAX_VALUE);
      assertOnlyTheHeadIsLeft();
    }
    assertThat(crashAt).as("crash points").isGreaterThan(4);
  }

  @Test
  void recoveryNeverOffersATableWhoseDropHasDeletedAnything() throws Exception {
    String prefix = "lost/tenants/default/tables/7-x/";
    int crashAt = 0;
    for (boolean crashed = true; crashed; crashAt++) {
      store = new FakeObjectStore();
      model = new ModelTable(1, new FakeWal());
      writeAt(10);
      ManualServer source = server(model);
      new Branches(source.blocks).share("t1/", source.table.fetchManifest(), prefix);
      new Descriptors(source.blocks, prefix).put(TableDescriptor.getDefaultInstance());
      GarbageCollector collector = new GarbageCollector(source.blocks);
      crashed = crashes(crashAt + 1, () -> collector.drop(prefix));
      fillUntil(0);
      assertThat(new Catalog(source.blocks).list("").getTablesList())
          .noneMatch(table -> table.getError().isEmpty());
      assertThat(collector.drop(prefix)).isTrue();
      assertThat(store.list(prefix)).isEmpty();
    }
    assertThat(crashAt).as("crash points").isGreaterThan(2);
  }

  /** Refuses all PUTs, and the deletes after the given number. */
  private boolean crashes(int deletes, Action action) {
    AtomicInteger left = new AtomicInteger(deletes);
    store.before = (method, key) -> {
      if (method.equals("PUT") || (method.equals("DELETE") && left.decrementAndGet() < 0)) {
        FakeObjectStore.refuse(method, key);
      }
    };
    try {
      action.run();
      return false;
    } catch (StorageException e) {
      assertThat(e).hasMessageContaining("DELETE");
      return true;
    }
  }

  @Test
  void dropOfAParentFreesWhatIsNotSharedAndWaitsForItsTombstone() throws Exception {
    writeAt(10, 20);
    ModelTable branch = model.branch(2, 10);
    server(branch).branchFrom(server(model), 10);
    fillUntil(0);
    assertThatThrownBy(server(model)::drop).hasMessageContaining("quota");
    ManualServer child = server(branch);
    assertThat(store.list("t1/data/"))
        .containsExactlyElementsOf(ManifestContents.objects(child.blocks, child.table.fetchManifest()));
    child.assertLoadsTheModel();

    child.drop();
    server(model).drop();
    assertThat(store.objects).isEmpty();
  }

  @Test
  void staleGenerationDeletesNothing() throws Exception {
    writeAt(10, 20);
    ManualServer stale = server(model);
    stale.windowStartMs = 0;
    stale.catchUp();
    new ManualServer(directory, store, model, 2).catchUp();
    List<String> objects = store.keysEndingIn("");
    assertThatThrownBy(() -> expireWithoutWrites(stale, Long.MAX_VALUE)).hasMessageContaining("taken over");
    assertThat(store.keysEndingIn("")).isEqualTo(objects);
  }

  @Test
  void readerWithAnOldManifestMovesOnToTheHead() throws Exception {
    writeAt(10);
    model.put("key", FOLD_BYTES);
    server(model).uploader.upload();
    ManualServer reader = server(model);
    reader.table.fetchManifest();
    writeAt(20);
    expireWithoutWrites(server(model), Long.MAX_VALUE);
    reader.assertLoadsTheModel();
  }

  /** One side pauses before each of its requests in turn, while the other runs from start to end. Only the branch can write. */
  @ParameterizedTest
  @CsvSource({"expiry, branch", "expiry, deletion", "drop, branch", "drop, deletion"})
  void branchThatRacesADeletionIsCompleteOrFails(String deletion, String paused) throws Exception {
    Set<Boolean> outcomes = new HashSet<>();
    for (int pauseAt = 1;; pauseAt++) {
      store = new FakeObjectStore();
      model = new ModelTable(1, new FakeWal());
      writeAt(10, 20);
      ModelTable branch = model.branch(2, 15);
      AtomicBoolean created = new AtomicBoolean();
      Action create = () -> {
        server(branch).branchFrom(server(model), 15);
        created.set(true);
      };
      Action delete = deletion.equals("drop")
          ? server(model)::drop
          : () -> expireWithoutWrites(server(model), Long.MAX_VALUE);
      if (!(paused.equals("branch")
          ? interleave(create, pauseAt, delete)
          : interleave(delete, pauseAt, create))) {
        break;
      }
      outcomes.add(created.get());
      if (created.get()) {
        server(branch).assertLoadsTheModel();
      }
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }

  private boolean interleave(Action outer, int request, Action inner) {
    AtomicInteger requests = new AtomicInteger();
    store.before = (method, key) -> {
      if (requests.incrementAndGet() == request) {
        attempt(inner);
      }
      if (method.equals("PUT") && key.endsWith("tombstone")) {
        FakeObjectStore.refuse(method, key);
      }
    };
    attempt(outer);
    return requests.get() >= request;
  }

  private static void attempt(Action action) {
    try {
      action.run();
    } catch (StorageException e) {
      assertThat(e.getMessage()).containsAnyOf("outside the window", "expired", "is missing", "tombstone");
    }
  }
}
