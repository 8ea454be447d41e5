package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.storage.server.UploadWitness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing counts as written, deleted or absent in a store that is not the cluster's. */
class GuardedObjectStoreTest {
  private static final ByteBuffer BYTE = ByteBuffer.allocate(1);
  private static final String NO_MARKER = "lacks this cluster's marker";

  private final Topology topology = new Topology();
  private final FakeObjectStore bucket = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final Path directory;
  private final Path root;

  GuardedObjectStoreTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    root = directory.resolve("objects");
    Files.createDirectory(directory.resolve("mount-point"));
    configure(FeatureLevel.SAFEGUARDS, "");
  }

  private void configure(int level, String storeId) {
    topology.apply(new TopologyChange(topology.version() + 1, 0, false, List.of(), List.of(), List.of(),
        List.of(), List.of(), new ClusterConfig(level, List.of()).withObjectStore(storeId)));
  }

  private ObjectStore volume() {
    return ObjectStores.open(root.toString(), "", "");
  }

  /** A new process. */
  private GuardedObjectStore guard(ObjectStore store) {
    return new GuardedObjectStore(store, "c", topology, new UploadWitness(topology, _ -> wal));
  }

  private GuardedObjectStore marked(ObjectStore store) throws ObjectStoreException {
    GuardedObjectStore guarded = guard(store);
    guarded.mark("first", List.of());
    configure(FeatureLevel.SAFEGUARDS, "first");
    guarded.putIfAbsent("t/old", BYTE);
    return guarded;
  }

  private void unmount() throws IOException {
    Files.move(root, directory.resolve("volume"));
    Files.move(directory.resolve("mount-point"), root);
  }

  private void mount() throws IOException {
    Files.move(root, directory.resolve("mount-point"));
    Files.move(directory.resolve("volume"), root);
  }

  private static List<ThrowingCallable> requests(ObjectStore store) {
    return List.of(() -> store.putIfAbsent("t/new", BYTE), () -> store.get("t/old", 0, 1),
        () -> store.list("t/"), () -> store.list("t/", "", 1), () -> store.listDirectories(""),
        () -> store.delete("t/old"));
  }

  private static void assertRefused(ThrowingCallable request, String cause) {
    assertThatThrownBy(request).hasMessageContaining(cause).hasMessageContaining("not mounted")
        .hasFieldOrPropertyWithValue("kind", ObjectStoreException.Kind.UNAVAILABLE);
  }

  private static void assertAllRefused(ObjectStore store, String cause) {
    requests(store).forEach(request -> assertRefused(request, cause));
  }

  @Test
  void markerKeepsItsKeyAndContent() throws Exception {
    marked(bucket);
    assertThat(bucket.get("c/store/first/marker", 0, 100)).asString()
        .isEqualTo("pika-store-marker 1\ncluster c\nstore first\n");
  }

  @Test
  void unmountedVolumeIsRefusedByRunningAndNewProcessesUntilItReturns() throws Exception {
    ObjectStore running = marked(volume());
    unmount();
    ObjectStore started = guard(volume());
    assertAllRefused(running, NO_MARKER);
    assertAllRefused(started, NO_MARKER);
    assertThat(root).isEmptyDirectory();

    Files.delete(root);
    assertAllRefused(running, NO_MARKER);
    assertThat(root).doesNotExist();

    Files.createDirectory(root);
    mount();
    running.putIfAbsent("t/new", BYTE);
    assertThat(started.list("t/")).containsExactly("t/new", "t/old");
  }

  @Test
  void everySuccessIsTrueWhileTheVolumeComesAndGoes() throws Exception {
    ObjectStore store = marked(volume());
    AtomicBoolean done = new AtomicBoolean();
    Semaphore requests = new Semaphore(0);
    FutureTask<Boolean> flapping = new FutureTask<>(() -> {
      // One cycle races with each request, and a retry then finds the volume mounted.
      for (requests.acquire(); !done.get(); requests.acquire()) {
        unmount();
        mount();
      }
      return true;
    });
    Thread.ofPlatform().daemon().start(flapping);
    try {
      for (int i = 0; i < 100; i++) {
        String key = "new" + i + "/object";
        retry(requests, () -> store.putIfAbsent(key, BYTE));
        retry(requests, () -> assertThat(store.get(key, 0, 1)).hasSize(1));
        retry(requests, () -> assertThat(store.list("t/")).containsExactly("t/old"));
        retry(requests, () -> store.delete(key));
      }
    } finally {
      done.set(true);
      requests.release();
    }
    assertThat(flapping.get(1, TimeUnit.MINUTES)).isTrue();
    assertThat(store.list("")).containsExactly("c/store/first/marker", "t/old");
    assertThat(directory.resolve("mount-point")).isEmptyDirectory();
  }

  private interface Request {
    void send() throws ObjectStoreException;
  }

  private static void retry(Semaphore unmounts, Request request) {
    unmounts.release();
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (true) {
      try {
        request.send();
        return;
      } catch (ObjectStoreException e) {
        assertThat(e.kind()).as(String.valueOf(e.getMessage()))
            .isEqualTo(ObjectStoreException.Kind.UNAVAILABLE);
        assertThat(deadline - System.nanoTime()).as(String.valueOf(e.getMessage())).isPositive();
      }
    }
  }

  @Test
  void bucketThatIsEmptiedAtAnyRequestIsRefusedAndThenLeftAlone() throws Exception {
    ObjectStore store = marked(bucket);
    Map<String, byte[]> saved = Map.copyOf(bucket.objects);
    for (ThrowingCallable request : requests(store)) {
      bucket.objects.putAll(saved);
      assertThat(store.list("t/")).containsExactly("t/old");
      bucket.objects.clear();
      assertRefused(request, NO_MARKER);

      bucket.objects.clear();
      assertAllRefused(store, NO_MARKER);
      assertAllRefused(guard(bucket), NO_MARKER);
      assertThat(bucket.objects).isEmpty();
    }
    bucket.objects.putAll(saved);
    bucket.after = (_, _) -> bucket.objects.clear();
    assertRefused(() -> store.putIfAbsent("t/new", BYTE), NO_MARKER);
  }

  @Test
  void uploadCostsOneMoreGetAndAReadNone() throws Exception {
    ObjectStore store = marked(bucket);
    List<String> sent = new ArrayList<>();
    bucket.before = (method, _) -> sent.add(method);
    String table = "c/tenants/default/tables/1/";
    store.putIfAbsent(table + "data/2.delta", BYTE);
    store.putIfAbsent(table + "manifests/2.manifest", BYTE);
    store.list(table + "manifests/", "", 250);
    store.delete(table + "manifests/1.manifest");
    assertThat(sent).containsExactly("PUT", "PUT", "LIST", "GET", "DELETE");

    sent.clear();
    store.get(table + "data/2.delta", 0, 1);
    assertThat(sent).containsExactly("GET");
  }

  @Test
  void copyIsTheSameStoreAndAnotherClustersIsNot() throws Exception {
    new GuardedObjectStore(bucket, "other", topology, GuardedObjectStore.Witness.NONE).mark("theirs",
        List.of());
    ObjectStore original = marked(volume());
    assertAllRefused(guard(bucket), NO_MARKER);

    for (String key : original.list("")) {
      bucket.putIfAbsent(key, ByteBuffer.wrap(original.get(key, 0, 100)));
    }
    assertThat(guard(bucket).listDirectories("")).containsExactly("c/", "other/", "t/");
  }

  @Test
  void acceptedStoreReplacesTheLostOneForGood() throws Exception {
    GuardedObjectStore store = marked(volume());
    unmount();
    assertThat(store.hasMarker("first")).isFalse();
    store.accept("second");
    assertAllRefused(store, NO_MARKER);

    configure(FeatureLevel.SAFEGUARDS, "second");
    assertThat(store.list("t/")).isEmpty();
    mount();
    assertAllRefused(store, NO_MARKER);
  }

  @Test
  void upgradedClusterDoesNotMarkAnEmptyMountPoint() throws Exception {
    volume().putIfAbsent("t/old", BYTE);
    unmount();
    GuardedObjectStore store = guard(volume());
    assertRefused(() -> store.mark("first", List.of("t/")), "lacks this cluster's objects");
    assertAllRefused(store, "object-store accept");
    assertThat(root).isEmptyDirectory();

    mount();
    store.mark("second", List.of("damaged/", "t/"));
    assertThat(store.hasMarker("second")).isTrue();
  }

  @Test
  void withoutAMarkerADirectoryInUseMustStayMounted() throws Exception {
    configure(FeatureLevel.SERVERLESS, "");
    ObjectStore store = guard(volume());
    store.putIfAbsent("t/old", BYTE);
    unmount();
    assertAllRefused(store, "its files are gone");
    assertThat(root).isEmptyDirectory();
    mount();
    assertThat(store.list("")).containsExactly("t/old");
  }

  @Test
  void withoutAMarkerANewProcessLooksForTracesOfTheClustersTables() throws Exception {
    configure(FeatureLevel.SERVERLESS, "");
    ModelTable table = new ModelTable(1, wal);
    table.epoch = 2;
    table.put("a", 1);
    topology.apply(new TopologyChange(topology.version() + 1, false, List.of(),
        List.of(table.table(TableState.READY, Phase.SUSPENDED, 1, 1)), List.of(), List.of()));
    assertThat(guard(bucket).list("")).isEmpty();
    assertAllRefused(guard(volume()), "its files are gone");
    assertThat(root).doesNotExist();

    wal.trim(1, table.extent().end());
    ObjectStore store = guard(bucket);
    assertAllRefused(store, "lacks this cluster's objects");
    bucket.putIfAbsent("t1/manifests/1.manifest", BYTE);
    assertThat(store.list("")).hasSize(1);
  }

  @Test
  void nodeWithoutATopologyTouchesNothing() {
    ObjectStore store = new GuardedObjectStore(bucket, "c", new Topology(), GuardedObjectStore.Witness.NONE);
    requests(store)
        .forEach(request -> assertThatThrownBy(request).hasMessageContaining("reached the manager"));
    assertThat(bucket.requests).hasValue(0);
  }
}
