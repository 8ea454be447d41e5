package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.log.LogRecord;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.wal.Wal;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredTableTest {
  @TempDir Path directory;
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final ModelTable model = new ModelTable(1, wal);

  private ManualServer server(long generation) {
    return new ManualServer(directory, store, model, generation);
  }

  /** Leaves an image, a delta and a WAL tail. */
  private ManualServer populate(int kilobytes) throws StorageException {
    ManualServer server = server(1);
    for (int i = 0; i < kilobytes; i++) {
      model.put("key" + i, 1000);
    }
    server.settle();
    model.put("key1", 10);
    server.settle();
    model.put("key2", 10);
    return server;
  }

  private static void assertBroken(ThrowingCallable call, String... words) {
    assertThatThrownBy(call).hasMessageContainingAll(words).hasFieldOrPropertyWithValue("kind",
        StorageException.Kind.BROKEN);
  }

  private void assertRefusesAndChangesNothing(String... words) {
    List<String> objects = store.keysEndingIn("");
    Wal.Extent extent = model.extent();
    assertBroken(server(2)::assertLoadsTheModel, words);
    assertBroken(server(2)::settle, words);
    assertThat(store.keysEndingIn("")).isEqualTo(objects);
    assertThat(model.extent()).isEqualTo(extent);
  }

  @Test
  void wrongBucketIsNotAnEmptyTable() throws Exception {
    populate(100);
    store.objects.clear();
    assertRefusesAndChangesNothing("no manifest under t1/", "wrong bucket");
  }

  @Test
  void oldCopyOfTheBucketIsNotAnOlderTable() throws Exception {
    ManualServer server = populate(100);
    Map<String, byte[]> copy = new TreeMap<>(store.objects);
    server.settle();
    store.objects.clear();
    store.objects.putAll(copy);
    assertRefusesAndChangesNothing("outdated manifest", store.objects.lastKey());
  }

  @Test
  void lostWalIsNamed() throws Exception {
    ManualServer warm = populate(100);
    wal.loseEverything();
    assertRefusesAndChangesNothing("WAL has lost data", store.objects.lastKey());
    assertBroken(warm::assertLoadsTheModel, "WAL has lost data");
  }

  @Test
  void recordOutOfSequenceIsNotUploaded() throws Exception {
    populate(100);
    new ModelTable(1, wal).put("again", 1);
    assertRefusesAndChangesNothing("slot 0 has record 1:1 after 1:102");
  }

  @Test
  void manifestOfAnotherClusterOrHistoryIsRefused() throws Exception {
    BlockStore blocks = populate(100).blocks;
    String key = store.objects.lastKey();
    Manifest real = blocks.readManifest(key);
    store.overwrites = true;
    blocks.putManifest(key, real.toBuilder().setClusterId("other").build());
    assertRefusesAndChangesNothing(key, "cluster other");
    blocks.putManifest(key, real.toBuilder().setSlots(0, real.getSlots(0).toBuilder().setDigest(1)).build());
    model.put("starts a fold", 100_000);
    assertBroken(server(2)::settle, ".manifest", "digests");
  }

  @ParameterizedTest
  @ValueSource(strings = {".pack", ".delta"})
  void missingObjectIsNamed(String suffix) throws Exception {
    populate(100);
    String key = store.keysEndingIn(suffix).getFirst();
    store.objects.remove(key);
    assertRefusesAndChangesNothing(key, "missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {".pack", ".delta", ".manifest"})
  void damagedObjectIsNamedUntilItIsRestored(String suffix) throws Exception {
    populate(100);
    String key = store.keysEndingIn(suffix).getFirst();
    byte[] intact = requireNonNull(store.objects.get(key));
    ManualServer server = server(2);
    for (int at : new int[]{0, 7, intact.length / 2, suffix.equals(".pack") ? 100 : intact.length - 1}) {
      byte[] flipped = intact.clone();
      flipped[at] ^= 2;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
        store.objects.put(key, damaged);
        assertBroken(server::assertLoadsTheModel, key, "damaged");
      }
    }
    store.objects.put(key, intact);
    server.assertLoadsTheModel();
  }

  @Test
  void damageFoundByAFoldStopsTrimsUntilItIsRepaired() throws Exception {
    populate(100);
    List<String> packs = store.keysEndingIn(".pack");
    String key = store.keysEndingIn(".delta").getFirst();
    byte[] delta = requireNonNull(store.objects.get(key));
    delta[10] ^= 1;
    model.put("a value that starts a fold", 100_000);
    ManualServer server = server(2);
    assertBroken(server::settle, key);
    model.put("later", 1);
    server.uploader.upload();
    assertThat(model.extent().retainedBytes()).isPositive();
    assertThat(store.keysEndingIn(".pack")).isEqualTo(packs);

    delta[10] ^= 1;
    server.settle();
    assertThat(server.uploader.upload()).isEqualTo(model.extent().end());
    server(3).assertLoadsTheModel();
  }

  @Test
  void bucketEmptiedUnderARunningServerStopsTrims() throws Exception {
    ManualServer server = populate(100);
    long trimmed = server.uploader.upload();
    store.objects.clear();
    model.put("later", 1);
    assertBroken(server.uploader::upload, "missing");
    assertBroken(server.uploader::upload, "missing");
    assertThat(model.extent().start()).isEqualTo(trimmed);
  }

  @Test
  void staleServerThatWinsADeletedManifestNumberDoesNotTrim() throws Exception {
    ManualServer stale = populate(100);
    long trimmed = stale.uploader.upload();
    // The successor's trims go to another WAL, as if they were lost, so that nothing warns the stale server.
    FakeWal copy = new FakeWal();
    copy.commit(1, ByteBuffer.allocate((int) trimmed));
    ManualServer successor = new ManualServer(directory, store, new ModelTable(1, copy), 2);
    for (int i = 0; i < 3; i++) {
      model.put("new" + i, 1);
      copy.commit(1, wal.read(1, copy.extent(1).end()));
      successor.settle();
    }
    List<String> published = store.keysEndingIn("");
    model.put("only in the WAL", 1);

    assertThatThrownBy(stale::settle).hasMessageContaining("conflicts");
    assertThatThrownBy(stale::settle).hasMessageContaining("another storage server has taken over");
    assertThat(store.keysEndingIn(".manifest")).hasSize(2);
    assertThat(store.keysEndingIn("")).containsAll(published);
    assertThat(model.extent().start()).isEqualTo(trimmed);
    server(3).assertLoadsTheModel();
  }

  @Test
  void cachedTableLoadsWhileTheStoreIsDown() throws Exception {
    ManualServer server = populate(100);
    store.before = FakeObjectStore::refuse;
    server.assertLoadsTheModel();
    assertThatThrownBy(server(2)::assertLoadsTheModel).hasMessageContaining("store is down");
  }

  @Test
  void aRestartFetchesOnlyWhatTheDiskCacheHasLost() throws Exception {
    populate(1000);
    Path cache = directory.resolve("kept");
    assertThat(dataRequestsOfALoad(cache)).isPositive();
    assertThat(dataRequestsOfALoad(cache)).isZero();

    // After a power loss, a file can have its size and its entries, but not its last bytes.
    for (File file : requireNonNull(cache.toFile().listFiles())) {
      byte[] bytes = Files.readAllBytes(file.toPath());
      Arrays.fill(bytes, bytes.length - 100, bytes.length, (byte) 0);
      Files.write(file.toPath(), bytes);
    }
    assertThat(dataRequestsOfALoad(cache)).isPositive();
  }

  /** By a new server with that cache directory. */
  private int dataRequestsOfALoad(Path cache) throws StorageException {
    AtomicInteger requests = new AtomicInteger();
    store.before = (method, key) -> requests
        .addAndGet(method.equals("GET") && key.contains("/data/") ? 1 : 0);
    new ManualServer(directory, model, 2,
        _ -> new BlockStore(store, new DiskCache(cache, ManualServer.CACHE_BYTES))).assertLoadsTheModel();
    return requests.get();
  }

  @Test
  void cacheMayBeDamagedOrDeleted() throws Exception {
    ManualServer server = populate(100);
    assertThat(server.cacheFiles()).isNotEmpty();
    for (Path file : server.cacheFiles()) {
      Files.write(file, new byte[(int) Files.size(file)]);
    }
    server.assertLoadsTheModel();
    for (Path file : server.cacheFiles()) {
      Files.delete(file);
    }
    Files.delete(server.directory);
    model.put("spooled", 1 << 20);
    server.assertLoadsTheModel();
  }

  @Test
  void foldReusesUnchangedChunksAndReclaimsDeletedOnes() throws Exception {
    ManualServer server = populate(5000);
    assertThat(server.cacheFiles().stream().mapToLong(file -> file.toFile().length()).sum()).isBetween(1L,
        ManualServer.CACHE_BYTES);
    String pack = store.keysEndingIn(".pack").getFirst();
    long bytes = store.bytes();
    for (int i = 0; i < 700; i++) {
      model.put("key5", 1000);
    }
    server.settle();
    assertThat(store.keysEndingIn(".pack")).hasSize(2).contains(pack);
    assertThat(store.bytes() - bytes).isLessThan(300_000);

    model.write(0, new LogRecord.DeleteRange(bytes("key"), bytes("key7")));
    server.settle();
    assertThat(store.bytes()).isLessThan(400_000);
    server(2).assertLoadsTheModel();
  }

  @Test
  void runningScanOutlivesTheCollectionOfItsManifest() throws Exception {
    ManualServer owner = populate(1000);
    String pack = store.keysEndingIn(".pack").getFirst();
    for (int i = 1; i < 1000; i++) {
      model.write(0, new LogRecord.Delete(bytes("key" + i)));
    }
    store.before = (method, key) -> {
      if (key.equals(pack)) {
        store.before = FakeObjectStore.Hook.NONE;
        assertThatCode(owner::settle).doesNotThrowAnyException();
      }
    };
    server(1).assertLoadsTheModel();
    assertThat(store.keysEndingIn(".pack")).doesNotContain(pack);
  }

  @Test
  void tableSpansSortRunsAndIndexPages() throws Exception {
    model.write(2,
        IntStream.range(0, 50_000)
            .mapToObj(i -> new LogRecord.Put(bytes("k" + i % 40_000), Arrays.copyOf(bytes("v" + i), 450)))
            .toArray(LogRecord.Effect[]::new));
    ManualServer server = server(1);
    server.assertLoadsTheModel();
    server.settle();
    assertThat(store.bytes()).as("compressed size").isLessThan(model.extent().end() / 10);
    server.assertLoadsTheModel();
  }

  @Test
  void walReadsMayEndAtAnyByte() throws Exception {
    wal.readBytes = 1;
    model.put("a", 300);
    model.put("b", 0);
    server(1).assertLoadsTheModel();
  }
}
