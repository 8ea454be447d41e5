package io.pika.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.Retired;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.read.TableReader;
import io.pika.node.storage.read.TailBudget;
import io.pika.node.storage.table.FoldPolicy;
import io.pika.node.storage.table.TableSeeder;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the real uploader, merge policy, trees, manifests, branches and collector over a table of {@link GeneratedLayers}, and counts their
 * requests. It needs a process of its own, because it measures the heap.
 */
final class LargeTableSimulation implements ObjectStore {
  private static final int STEPS_PER_FOLD = 2;
  /** The clock advances by one for each fold. */
  private static final int RETENTION = 20;
  private static final int FOLDS_PER_COLLECTION = 10;
  private static final int FOLDS_PER_BRANCH = 30;
  private static final String HEAP = "heap, MB";

  private interface Action {
    void run() throws Exception;
  }

  private final Path directory;
  private final Random random;
  private final Map<String, Double> figures = new TreeMap<>();
  private final ModelTable model = new ModelTable(1, new FakeWal());
  private final Deque<ModelTable> branches = new ArrayDeque<>();
  private final int folds;
  private final FakeObjectStore files = new FakeObjectStore();
  private final GeneratedLayers layers;
  private ManualServer server;
  private long requests;
  private long deleted;
  private long collectorRequests;
  /** While positive, the heap is measured at each request whose number is a multiple of it. */
  private int heapEvery;

  private LargeTableSimulation(Path directory, long gigabytes, int folds, long seed) throws Exception {
    this.directory = directory;
    this.random = new Random(seed);
    this.folds = folds;
    layers = new GeneratedLayers(files, gigabytes << 30);
    server = start(model);
    // As if some thousand manifests had written the objects.
    AtomicLong objects = new AtomicLong();
    Image image = layers.image(server.blocks,
        () -> ObjectName.newPack(server.table.storage(), objects.incrementAndGet() / 16));
    long number = objects.get() / 16 + 1;
    server.blocks.putManifest(ObjectName.manifest("t1/", number),
        Manifest.newBuilder().setClusterId(ManualServer.CLUSTER).setTable(1).setSlotCount(ModelTable.SLOTS)
            .setNumber(number)
            .setGeneration(1)
            .setImage(image.toBuilder().setRetired(Retired.newBuilder().setListFrom(number))).build());
  }

  /** Takes a directory, the folds, the seed and sizes in GB. It writes the figures of each size to {@code SIZE.txt} there. */
  static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    long seed = Long.parseLong(args[2]);
    // Loads the classes, which would count as heap.
    new LargeTableSimulation(directory, 1, FOLDS_PER_BRANCH + 1, seed).figures();
    for (String gigabytes : List.of(args).subList(3, args.length)) {
      long heapBefore = liveHeap();
      Map<String, Double> figures = new LargeTableSimulation(directory, Long.parseLong(gigabytes),
          Integer.parseInt(args[1]), seed).figures();
      // What an earlier simulation has left may be released during this one.
      double idleMegabytes = Math.min(heapBefore, liveHeap()) / 1048576.0;
      figures.computeIfPresent(HEAP, (_, megabytes) -> megabytes - idleMegabytes);
      Files.write(directory.resolve(gigabytes + ".txt"),
          figures.entrySet().stream().map(Object::toString).toList());
    }
  }

  private ManualServer start(ModelTable table) {
    ManualServer started = new ManualServer(directory, this, table, 1).with(layers);
    started.table.pin(Long.MAX_VALUE);
    return started;
  }

  Map<String, Double> figures() throws Exception {
    for (model.clockMs = 1; model.clockMs <= folds; model.clockMs++) {
      boolean watched = model.clockMs % (2 * FOLDS_PER_BRANCH) == 0;
      heapEvery = watched ? 67 : 0;
      fold();
      if (model.clockMs % FOLDS_PER_COLLECTION == 0) {
        collectorRequests += count(() -> collect(model.clockMs - RETENTION));
      }
      if (model.clockMs % FOLDS_PER_BRANCH == 0) {
        branch();
        restart();
      }
    }
    heapEvery = 0;
    figures.put("requests per deleted object", (double) collectorRequests / Math.max(1, deleted));
    figures.put("largest merge, MB", layers.largestMergeBytes / 1048576.0);
    figures.put("bytes merged per byte folded",
        (double) layers.mergedBytes / (folds * GeneratedLayers.FOLD_BYTES));
    assertNothingIsLostOrLeaked();
    return figures;
  }

  private void fold() throws Exception {
    model.put("key", 1);
    note("requests per upload", count(server.uploader::upload));
    for (int step = 0; step < STEPS_PER_FOLD; step++) {
      server.uploader.maintain(FoldPolicy.OVER_QUOTA, 0);
      server.runFold();
      server.runMerge();
    }
    server.uploader.maintain(FoldPolicy.OVER_QUOTA, 0);
    note("manifest, KB", server.table.cachedManifest().orElseThrow().getSerializedSize() / 1024.0);
  }

  private void collect(long windowStartMs) throws StorageException {
    do {
      server.runCollection();
    } while (server.uploader.collect(windowStartMs) || server.isCollecting());
  }

  /** Each branch outlives the retention, so the collector has to keep what it shares. */
  private void branch() throws Exception {
    long cutMs = model.clockMs - random.nextInt(RETENTION / 2);
    ModelTable branch = model.branch((int) model.clockMs, cutMs);
    note("requests per branch", count(() -> start(branch).branchFrom(server, cutMs)));
    branches.add(branch);
  }

  /** It loses the running steps, whose packs are then garbage that no manifest lists. */
  private void restart() throws Exception {
    server.runMerge();
    server = start(model);
    note("requests per wake", count(() -> {
      try (TableReader reader = server.newReader(new TailBudget(ManualServer.CACHE_BYTES))) {
        assertThat(reader.checkpoints(model.extent().end())).isEqualTo(model.checkpoints());
      }
      server.uploader.upload();
    }));
  }

  private void assertNothingIsLostOrLeaked() throws Exception {
    for (ModelTable branch : branches) {
      new TableSeeder(start(branch).table).verify();
    }
    for (ModelTable branch : branches) {
      start(branch).drop();
    }
    // Numbers the objects of the lost steps as settled.
    for (int i = 0; i < 2; i++) {
      model.put("key", 1);
      server.uploader.upload();
    }
    server.uploader.maintain(FoldPolicy.OVER_QUOTA, 0);
    server.runFold();
    server.uploader.maintain(FoldPolicy.OVER_QUOTA, 0);
    server = start(model);
    collect(Long.MAX_VALUE);
    Set<String> expected = ManifestContents.objects(server.blocks, server.table.fetchManifest());
    assertThat(new HashSet<>(files.list("t1/data/")).equals(expected))
        .as("the store has the head's objects and no others").isTrue();
  }

  private int count(Action action) throws Exception {
    long before = requests;
    action.run();
    return (int) (requests - before);
  }

  private void note(String name, double value) {
    figures.merge(name, value, Math::max);
  }

  private void request() {
    requests++;
    if (heapEvery > 0 && requests % heapEvery == 0) {
      note(HEAP, liveHeapWithoutObjects() / 1048576.0);
    }
  }

  /** The store is in the same heap, so its objects wait in a file during the measurement. */
  private long liveHeapWithoutObjects() {
    Path file = directory.resolve("objects");
    try {
      moveObjectsTo(file);
      long bytes = liveHeap();
      try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
        for (int left = in.readInt(); left > 0; left--) {
          files.objects.put(in.readUTF(), in.readNBytes(in.readInt()));
        }
      }
      return bytes;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void moveObjectsTo(Path file) throws IOException {
    try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.writeInt(files.objects.size());
      for (Map.Entry<String, byte[]> object : files.objects.entrySet()) {
        out.writeUTF(object.getKey());
        out.writeInt(object.getValue().length);
        out.write(object.getValue());
      }
    }
    files.objects.clear();
  }

  private static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
  }

  @Override
  public String location() {
    return files.location();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    request();
    return files.putIfAbsent(key, content);
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    request();
    return files.get(key, offset, length);
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    throw new AssertionError("an unbounded listing of " + prefix);
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    request();
    return files.objects.tailMap(after.isEmpty() ? prefix : after, false).keySet().stream()
        .takeWhile(key -> key.startsWith(prefix))
        .limit(limit).toList();
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    request();
    files.delete(key);
  }

  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    request();
    deleted += keys.size();
    files.deleteAll(keys);
  }

  @Override
  public void close() {
    files.close();
  }
}
