package io.pika.node.storage;

import static io.pika.node.storage.ModelTable.bytes;
import static io.pika.node.storage.ModelTable.noise;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.settings.NodeMemory;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.compute.standby.RemoteLog;
import io.pika.node.compute.standby.Standby;
import io.pika.node.compute.standby.Standbys;
import io.pika.node.encryption.EncryptingWal;
import io.pika.node.encryption.WalRecords;
import io.pika.node.log.LogRecord;
import io.pika.node.log.RecordView;
import io.pika.node.log.position.Digest;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceServer;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.keys.StorageKeys;
import io.pika.node.storage.server.StorageServer;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.WalTail;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby with tiny caches follows a model's records, with a real storage server behind it. */
class StandbyTest {
  private static final int TABLE = 1;
  private static final int LAST_SLOT = ModelTable.SLOTS - 1;
  private static final int CACHE_BYTES = 256 << 10;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Credentials CREDENTIALS = new Credentials("secret", null);

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final FakeWal wal = new FakeWal();

  /** Its own WAL stands for the writer's node log. */
  private final ModelTable model = new ModelTable(TABLE, new FakeWal());
  private final Table table = model.table(TableState.READY, Serverless.Phase.ACTIVE, 1, 1);
  private final FakeKeyService manager = new FakeKeyService(List.of(table));
  private final MeterRegistry metrics = new SimpleMeterRegistry();
  private final Random random = new Random(1);
  private final Wal writerWal;
  private final ReadClient storage;
  private final Store store;
  private final Standbys standbys;

  /** Computed from the appended bytes, as a WAL server does. */
  private final SortedMap<Integer, Wal.SlotEnd> ends = new TreeMap<>();

  /** The test holds it to delay the WAL. */
  private final ReentrantLock delivery = new ReentrantLock(true);
  private volatile boolean deltasExpired;
  private long shipped;

  StandbyTest(@TempDir Path directory) throws IOException {
    writerWal = new EncryptingWal(wal, manager.newNode(), directory);
    storage = startStorage(directory.resolve("storage"));
    store = Store.openRemote(directory.resolve("compute"),
        StoreOptions.forCompute(NodeMemory.planned(512 << 20), CACHE_BYTES), InstantSource.system());
    resources.push(store::abandon);
    WalRecords.Source source = new WalRecords.Source(wal, TABLE, manager.newNode().forWal(TABLE),
        () -> new Spool(directory));
    standbys = new Standbys(store, storage, _ -> new RemoteLog(source, this::follow, this::uploaded));
    standbys.metrics().bindTo(metrics);
    resources.push(standbys);
  }

  private ReadClient startStorage(Path directory) throws IOException {
    Topology topology = new Topology();
    FakeObjectStore objects = new FakeObjectStore();
    StorageServer server = StorageServer
        .start(new StorageServer.Options(1, ManualServer.CLUSTER, directory, topology, _ -> wal, objects,
            Duration.ofMillis(50), 64 << 20, new StorageKeys(manager.newNode(), objects)));
    resources.push(server);
    ServiceServer rpc = new ServiceServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        CREDENTIALS, server.services());
    resources.push(rpc);
    NodeInfo node = new NodeInfo(1, "127.0.0.1", 0, 0, 0, 0, "",
        new NodeProfile("", Set.of(NodeRole.STORAGE), rpc.port(), 0));
    topology.apply(new TopologyChange(1, false, List.of(node), List.of(table), List.of(), List.of()));
    ServiceChannels channels = new ServiceChannels(topology, CREDENTIALS);
    resources.push(channels);
    return new ReadClient(topology, channels, TIMEOUT);
  }

  private WalTail.Chunk follow(int id, long offset) throws WalException {
    LockSupport.parkNanos(1_000_000);
    delivery.lock();
    try {
      return new WalTail.Chunk(wal.read(id, offset), wal.extent(id).end());
    } finally {
      delivery.unlock();
    }
  }

  private ByteBuffer uploaded(int id, long offset) throws StorageException {
    if (deltasExpired) {
      throw StorageException.unavailable("no longer retained");
    }
    return storage.uploadedRecords(id, offset);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void equalsTheModelAcrossEpochsKeyRotationsAndFlushesWithoutLoggingAnything() throws Exception {
    write(50);
    open(0, LAST_SLOT);
    long logEnd = store.log().endPosition();
    for (int round = 1; round <= 12; round++) {
      wal.readBytes = 100 + random.nextInt(9000);
      if (round % 4 == 0) {
        manager.rotate();
        model.epoch++;
      }
      write(100);
      assertFollows(0, LAST_SLOT);
      assertThat(store.stats().tierBytes()).isLessThan(2 * CACHE_BYTES);
    }
    assertThat(wal.extent(TABLE).end()).isGreaterThan(4 * CACHE_BYTES);
    assertThat(store.log().endPosition()).isEqualTo(logEnd);
  }

  @Test
  void trimmedRecordsComeFromStorageAndExpiredOnesCauseANewAttach() throws Exception {
    manager.rotate();
    open(0, LAST_SLOT);
    writeAndTrimUnseen();
    assertFollows(0, LAST_SLOT);
    assertThat(metrics.get("pika.standby.reattaches").functionCounter().count()).isZero();

    deltasExpired = true;
    writeAndTrimUnseen();
    assertFollows(0, LAST_SLOT);
    assertThat(metrics.get("pika.standby.reattaches").functionCounter().count()).isOne();
  }

  @Test
  void promotionKeepsTheCacheAndPinsOnlyTheWritersSlots() throws Exception {
    manager.rotate();
    write(5);
    open(1, LAST_SLOT);
    write(10);
    assertFollows(1, LAST_SLOT);
    assertThat(standbys.isFresh(TABLE, 0)).isFalse();

    try (AttachedTable promoted = requireNonNull(standbys.promote(writer(1, 2), fence(1, 2)))) {
      assertThat(standbys.isFresh(TABLE, 1)).isFalse();
      long fetches = promoted.stats().fetches();
      promoted.prewarm();
      assertFollows(1, 2);
      assertThat(promoted.stats().fetches()).isEqualTo(fetches);

      store.flush();
      promoted.committed(0, promoted.offset() + 1000);
      await(() -> {
        promoted.advancePin();
        return promoted.stats().pinLagBytes() == 0;
      });
    }
  }

  @Test
  void standbyThatDiffersFromTheFenceMakesWayForAColdAttach() throws Exception {
    write(20);
    open(0, LAST_SLOT);
    Wal.Fenced different = new Wal.Fenced(wal.extent(TABLE), List.of(new Wal.SlotEnd(2, 1, 1)), true);

    assertThat(standbys.promote(writer(2, 3), different)).isNull();
    try (AttachedTable _ = new AttachedTable(store, storage, writer(2, 3), fence(2, 3))) {
      assertFollows(2, 3);
      assertThat(store.keys(TABLE, 0, 1)).isZero();
    }
  }

  @Test
  void gapInTheLogStopsReads() throws Exception {
    Standby standby = open(0, LAST_SLOT);
    model.put("lost", 1);
    shipped = model.extent().end();
    model.put("next", 1);
    ship();

    await(() -> standby.failure() != null);
    assertThat(standby.failure()).contains("does not continue slot 0");
    assertThat(standbys.isFresh(TABLE, 0)).isFalse();
  }

  @Test
  void droppedTableTakesNoRoomInTheWriteBuffer() throws Exception {
    Standby standby = open(0, LAST_SLOT);
    store.dropTable(TABLE);
    write(5);

    await(() -> standby.failure() != null);
    assertThat(store.stats().tierBytes()).isZero();
  }

  private Standby open(int from, int to) {
    Standby standby = standbys.open(table, from, to);
    await(standby::isReady);
    return standby;
  }

  private Wal.Writer writer(int from, int to) {
    return new Wal.Writer(TABLE, from, to, model.epoch, 1);
  }

  private Wal.Fenced fence(int from, int to) {
    return new Wal.Fenced(wal.extent(TABLE), List.copyOf(ends.subMap(from, to + 1).values()), true);
  }

  private void writeAndTrimUnseen() throws WalException {
    delivery.lock();
    try {
      write(40);
      await(() -> wal.extent(TABLE).retainedBytes() == 0);
    } finally {
      delivery.unlock();
    }
  }

  private void write(int records) throws WalException {
    for (int left = records; left > 0; left--) {
      String key = "k" + random.nextInt(200);
      model.write(random.nextInt(ModelTable.SLOTS), switch (random.nextInt(10)) {
        case 0 -> new LogRecord.DeleteRange(bytes(key), bytes(key + "5"));
        case 1, 2 -> new LogRecord.Delete(bytes(key));
        default -> new LogRecord.Put(bytes(key), noise(random.nextLong(), 1 + random.nextInt(3000)));
      });
      if (left == 1 || random.nextInt(4) == 0) {
        ship();
      }
    }
  }

  private void ship() throws WalException {
    writerWal.append(writer(0, LAST_SLOT), model.wal().read(TABLE, shipped));
    shipped = model.extent().end();
    for (ByteBuffer append = wal.appends.getLast().asReadOnlyByteBuffer(); append.hasRemaining();) {
      RecordView record = new RecordView(append);
      ends.compute(record.header().slot(),
          (slot, before) -> new Wal.SlotEnd(slot, record.header().position().index(),
              Digest.after(before == null ? Digest.NONE : before.digest(), record.checksum())));
    }
  }

  private void assertFollows(int from, int to) {
    for (Wal.SlotEnd end : fence(from, to).ends()) {
      await(() -> store.slots().peek(TABLE, end.slot()).digest() == end.digest());
      Map<Bytes, Bytes> found = new TreeMap<>();
      try (SlotImage image = store.images().take(TABLE, end.slot())) {
        image.read(null, (key, value) -> found.put(Bytes.of(key), Bytes.of(value)) == null);
      }
      assertThat(found).isEqualTo(model.copyOfSlots().get(end.slot()));
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(2)).atMost(TIMEOUT).until(condition);
  }
}
