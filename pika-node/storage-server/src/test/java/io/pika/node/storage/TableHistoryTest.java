package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.HistoryProto.BucketTable;
import io.pika.core.rpc.HistoryProto.TableDescriptor;
import io.pika.core.rpc.HistoryProto.TimelinePoint;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.history.Branches;
import io.pika.node.storage.history.Catalog;
import io.pika.node.storage.history.Descriptors;
import io.pika.node.storage.history.GarbageCollector;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.history.Timeline;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.StoredTable;
import io.pika.node.storage.table.TableSeeder;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableHistoryTest {
  private static final int FOLD_BYTES = 70_000;
  private static final String PREFIX = "lost/tenants/default/tables/7-x/";

  private interface Action {
    void run() throws StorageException;
  }

  @TempDir Path directory;
  private FakeObjectStore store = new FakeObjectStore();
  private ModelTable model = new ModelTable(1, new FakeWal());

  private ManualServer server(ModelTable table) {
    return new ManualServer(directory, store, table, 1);
  }

  /** Writes at each time and folds after every second write, keeping all history. */
  private ManualServer writeAt(long... timesMs) throws StorageException {
    ManualServer server = server(model);
    server.windowStartMs = 0;
    for (int i = 0; i < timesMs.length; i++) {
      model.clockMs = timesMs[i];
      model.write(i % 2, new LogRecord.Put(ModelTable.bytes("key"), new byte[FOLD_BYTES + i]));
      if (i % 2 == 1) {
        server.catchUp();
      }
    }
    server.uploader.upload();
    return server;
  }

  private void assertBranches(int cutMs) throws StorageException {
    ModelTable branch = model.branch(cutMs, cutMs);
    server(branch).branchFrom(server(model), cutMs);
    server(branch).settle();
    server(branch).assertLoadsTheModel();
    assertThat(store.keysEndingIn("")).noneMatch(key -> key.startsWith("t" + cutMs + "/data/"));
  }

  @Test
  void everyMillisecondBranchesWithoutACopyEvenIfTheClockStepsBack() throws Exception {
    writeAt(10, 11, 11, 14, 12, 13, 15, 16, 17);
    for (int cutMs = 9; cutMs <= 18; cutMs++) {
      assertBranches(cutMs);
    }
  }

  @Test
  void branchOfABranchFailsIfAnyObjectIsMissing() throws Exception {
    ManualServer parent = writeAt(10, 20);
    ModelTable child = model.branch(2, 20);
    ManualServer server = server(child);
    server.branchFrom(parent, 20);
    for (child.clockMs = 30; child.clockMs < 33; child.clockMs++) {
      child.put("key", 1);
      server.uploader.upload();
    }
    String lost = ManifestContents.objects(server.blocks, server.table.fetchManifest()).last();
    store.objects.remove(lost);

    assertThatThrownBy(() -> server(child.branch(3, 40)).branchFrom(server, 40))
        .hasMessageContaining(lost + " is missing");
  }

  @Test
  void historyExpiresWithTheWindowAndWaitingCostsNoRequest() throws Exception {
    ManualServer server = writeAt(10, 20, 30, 40);
    server.settle();
    long requests = store.requests.get();
    assertThat(server.uploader.needsMaintenance(FoldPolicy.SUSPENDED, 19)).isFalse();
    assertThat(server.uploader.needsMaintenance(FoldPolicy.SUSPENDED, 20)).isTrue();
    assertThat(store.requests).hasValue(requests);

    server.windowStartMs = 25;
    server.settle();
    assertThat(store.keysEndingIn(".delta")).hasSize(1);
    assertThat(server.table.fetchManifest().getHistoryFromMs()).isEqualTo(20);
    assertBranches(25);
    assertBranches(35);
  }

  @Test
  void activeTableKeepsWhatItsComputeNodeOrASnapshotReads() throws Exception {
    ManualServer server = writeAt(10, 20);
    long pinned = model.extent().end();
    server.table.markSuspended(model.epoch++);
    writeAt(30, 40);
    server.windowStartMs = Long.MAX_VALUE;
    server.catchUp();
    assertThat(store.keysEndingIn(".delta")).as("without a pin").hasSize(2);

    server.table.pin(pinned);
    server.catchUp();
    assertThat(store.keysEndingIn(".delta")).hasSize(1);
    assertThat(server(model).table.manifestAt(pinned).getImage().getWalEnd()).isEqualTo(pinned);
    try (StoredTable.Snapshot _ = server.table.snapshot()) {
      server.settle();
      assertThat(store.keysEndingIn(".delta")).hasSize(1);
    }
    server.settle();
    assertThat(store.keysEndingIn(".delta")).isEmpty();
  }

  @Test
  void staleGenerationNeitherPublishesNorDeletes() throws Exception {
    ManualServer stale = writeAt(10, 20);
    new ManualServer(directory, store, model, 2).catchUp();
    List<String> objects = store.keysEndingIn("");
    stale.windowStartMs = Long.MAX_VALUE;
    assertThatThrownBy(stale::settle).hasMessageContaining("conflicts");
    assertThatThrownBy(stale::settle).hasMessageContaining("taken over");
    assertThat(store.keysEndingIn("")).isEqualTo(objects);
  }

  @Test
  void delayedManifestDoesNotExposeThePacksOfALaterFold() throws Exception {
    ManualServer server = writeAt(10);
    model.put("delayed", 1);
    store.delaysPut = () -> true;
    assertThatThrownBy(server.uploader::upload).hasMessageContaining("store is down");
    store.delaysPut = () -> false;
    server.uploader.maintain(FoldPolicy.SUSPENDED, 0);
    server.runFold();
    store.completeDelayedPuts();
    new GarbageCollector(server.blocks).collect("t1/", server.table.fetchManifest());
    assertThatThrownBy(server::settle).hasMessageContaining("conflicts");
    server.settle();
    server(model).assertLoadsTheModel();
  }

  @Test
  void aBusyTableFoldsLaterThanASlowOne() {
    Manifest.Builder tail = Manifest.newBuilder().addDeltas(Delta.getDefaultInstance())
        .addDeltas(Delta.getDefaultInstance()).setWalEnd(16 << 20);

    assertThat(FoldPolicy.ACTIVE.isDue(tail.setTimeMs(60_000).build())).isTrue();
    assertThat(FoldPolicy.ACTIVE.isDue(tail.setTimeMs(2000).build())).isFalse();
    assertThat(FoldPolicy.SUSPENDED.isDue(tail.build())).isTrue();
    assertThat(FoldPolicy.ACTIVE.isDue(tail.setWalEnd(32 << 20).build())).isTrue();
  }

  @Test
  void aLargeTableFoldsItsDeletesWhenWritesPause() {
    for (FoldPolicy policy : new FoldPolicy[]{FoldPolicy.RESTING, FoldPolicy.SUSPENDED}) {
      assertThat(policy.isDue(afterDeletes(2L << 30, 900))).isTrue();
      assertThat(policy.isDue(afterDeletes(2L << 30, 990))).isFalse();
      assertThat(policy.isDue(afterDeletes(100 << 20, 900))).isFalse();
    }
    assertThat(FoldPolicy.ACTIVE.isDue(afterDeletes(2L << 30, 900))).isFalse();
  }

  /** An image of 1,000 keys, and a short tail. */
  private static Manifest afterDeletes(long imageBytes, int keysLeft) {
    return Manifest.newBuilder().setWalEnd(4096).addDeltas(Delta.getDefaultInstance())
        .addSlots(SlotCheckpoint.newBuilder().setKeys(keysLeft))
        .setImage(Image.newBuilder().setRawBytes(imageBytes).setLiveBytes(imageBytes)
            .addSlots(SlotCheckpoint.newBuilder().setKeys(1000)))
        .build();
  }

  @Test
  void uploadsWaitForTheFoldOfAFullTail() throws Exception {
    byte[] value = new byte[4 << 20];
    ManualServer server = server(model);
    while (model.extent().end() < FoldPolicy.MAX_TAIL_BYTES) {
      model.write(0, new LogRecord.Put(ModelTable.bytes("key"), value));
      server.uploader.upload();
    }
    model.put("waits", 1);
    server.uploader.maintain(FoldPolicy.ACTIVE, 0);
    assertThat(server.uploader.upload()).isLessThan(model.extent().end());
    assertThat(server.uploader.isStalled()).isTrue();

    server.runFold();
    server.uploader.maintain(FoldPolicy.ACTIVE, 0);
    assertThat(server.uploader.isStalled()).isFalse();
    assertThat(server.uploader.upload()).isEqualTo(model.extent().end());
  }

  @Test
  void uploadsAndWakesListNeitherHistoryNorData() throws Exception {
    ManualServer server = writeAt(10, 20, 30, 40);
    Set<String> listed = new HashSet<>();
    store.before = (method, key) -> {
      if (method.equals("LIST")) {
        listed.add(key);
      }
    };
    model.put("small", 1);
    server.uploader.upload();
    server.uploader.maintain(FoldPolicy.ACTIVE, 0);
    server(model).assertLoadsTheModel();
    assertThat(listed).containsExactly("t1/manifests/");
  }

  /** One side pauses before each of its requests in turn, while the other runs from start to end. */
  @ParameterizedTest
  @CsvSource({"collection, branch", "collection, deletion", "drop, branch", "drop, deletion"})
  void branchThatRacesADeletionIsCompleteOrFails(String deletion, String paused) throws Exception {
    Set<Boolean> outcomes = new HashSet<>();
    for (int pauseAt = 1;; pauseAt++) {
      store = new FakeObjectStore();
      model = new ModelTable(1, new FakeWal());
      writeAt(10, 20);
      ModelTable branch = model.branch(2, 10);
      AtomicBoolean created = new AtomicBoolean();
      Action create = () -> {
        server(branch).branchFrom(server(model), 10);
        created.set(true);
      };
      Action delete = deletion.equals("drop") ? server(model)::drop : server(model)::settle;
      if (!(paused.equals("branch")
          ? interleave(create, pauseAt, delete)
          : interleave(delete, pauseAt, create))) {
        break;
      }
      outcomes.add(created.get());
      if (created.get()) {
        server(branch).assertLoadsTheModel();
      }
      server(model).drop();
      server(branch).drop();
      assertThat(store.objects.keySet()).isEmpty();
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }

  private boolean interleave(Action outer, int request, Action inner) {
    AtomicInteger requests = new AtomicInteger();
    store.before = (_, _) -> {
      if (requests.incrementAndGet() == request) {
        attempt(inner);
      }
    };
    attempt(outer);
    return requests.get() >= request;
  }

  private static void attempt(Action action) {
    try {
      action.run();
    } catch (StorageException e) {
      assertThat(e.getMessage()).containsAnyOf("outside the window", "expired", "is missing");
    }
  }

  @Test
  void historyLongerThanAListingPageIsSearchedAndCollected() throws Exception {
    ManualServer server = server(model);
    for (model.clockMs = 1; model.clockMs <= 260; model.clockMs++) {
      model.put("key", 1);
      server.uploader.upload();
      new Manifests(server.blocks, "t1/").archive(server.table.cachedManifest().orElseThrow());
    }
    server.catchUp();
    Window window = Timeline.fill(Window.newBuilder().setToMs(300).build(), server.blocks, "t1/",
        server.table.fetchManifest());
    assertThat(window.getTimelineCount()).isBetween(100, 200);
    assertThat(window.getTimelineList().stream().mapToLong(TimelinePoint::getWrittenBytes).sum())
        .isEqualTo(model.extent().end());
    assertBranches(255);
    server.settle();
    assertThat(store.list("t1/history/")).isEmpty();
    assertThat(store.keysEndingIn(".delta")).hasSize(255);
    server(new ModelTable(255, model.wal())).drop();
    assertThat(store.keysEndingIn(".delta")).as("released objects of an idle parent").isEmpty();
  }

  /** In a versioned bucket, each manifest before the known one has left a delete marker. */
  @Test
  void aStandbyListsManifestsFromTheOneThatItKnows() throws Exception {
    ManualServer server = writeAt(10, 20, 30);
    Manifest head = server.table.fetchManifest();
    server.blocks.putManifest(ObjectName.manifest(PREFIX, head.getNumber()), head);
    Catalog catalog = new Catalog(server.blocks);
    catalog.arrived(PREFIX);
    Set<String> listed = new HashSet<>();
    store.pageOrder = (_, keys) -> {
      listed.addAll(keys);
      return keys;
    };
    store.objects.put(ObjectName.manifest(PREFIX, head.getNumber() - 1), new byte[0]);
    catalog.arrived(PREFIX);
    assertThat(listed).filteredOn(key -> key.startsWith(PREFIX + ObjectName.MANIFESTS))
        .containsExactly(ObjectName.manifest(PREFIX, head.getNumber()));
  }

  @Test
  void catalogListsTablesAndNamesDamage() throws Exception {
    ManualServer server = writeAt(10, 20, 30);
    Catalog catalog = new Catalog(server.blocks);
    new Branches(server.blocks).share("t1/", server.table.fetchManifest(), PREFIX);
    for (int version : List.of(9, 11, 10)) {
      new Descriptors(server.blocks, PREFIX).put(TableDescriptor.newBuilder().setVersion(version).build());
    }
    catalog.markRecovered(PREFIX, "new/");
    BucketTable listed = catalog.list("").getTables(0);
    assertThat(listed.getTableDescriptor().getVersion()).isEqualTo(11);
    assertThat(listed.getState().getTimeMs()).isEqualTo(30);
    assertThat(listed.getRecoveredAsList()).containsExactly("new/");

    String manifest = ObjectName.manifest(PREFIX, 1);
    store.objects.put(manifest, new byte[20]);
    assertThat(catalog.list("").getTables(0).getError()).contains(manifest, "damaged");
    store.objects.remove(manifest);
    assertThat(catalog.list("").getTables(0).getError()).contains("manifest is missing");
    assertThat(new GarbageCollector(server.blocks).drop(PREFIX)).isTrue();
    assertThat(store.list(PREFIX)).isEmpty();
  }

  /** The fixture has a table with history and a descriptor, and its branch at time 10. It must never be regenerated. */
  @Test
  void versionOneOfHistoryStaysReadable() throws Exception {
    writeAt(10, 20);
    ModelTable branch = model.branch(2, 10);
    store.objects.clear();
    try (InputStream fixture = requireNonNull(getClass().getResourceAsStream("history-v1.txt"))) {
      new String(fixture.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" "))
          .forEach(line -> store.objects.put(line[0], Base64.getDecoder().decode(line[1])));
    }
    assertThat(
        new Descriptors(server(model).blocks, "t1/").newest().orElseThrow().getContent().toStringUtf8())
        .isEqualTo("shop");
    assertThat(server(model).table.manifestAt(0).getDeltasCount()).isOne();
    server(model).drop();
    assertThat(new TableSeeder(server(branch).table).resume()).isPresent();
    server(branch).assertLoadsTheModel();
    server(branch).drop();
    assertThat(store.objects.keySet()).isEmpty();
  }
}
