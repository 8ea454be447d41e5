package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.ReadsProto.ReadEnd;
import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.core.rpc.ReadsProto.ReadRequest;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableTiering;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.encryption.KeySource;
import io.pika.node.log.LogRecord;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.objectstore.GuardedObjectStore;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceServer;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Page;
import io.pika.node.storage.TableReads.Range;
import io.pika.node.storage.TableReads.Row;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.storage.file.NonWaitingReads;
import io.pika.node.storage.server.StorageServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The running role, with its client over gRPC. */
class StorageServerTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Credentials CREDENTIALS = new Credentials("secret", null);

  @TempDir Path directory;
  private final Topology topology = new Topology();
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final ModelTable model = new ModelTable(1, wal);
  private final ModelTable other = new ModelTable(2, wal);
  private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

  @AfterEach
  void close() throws Exception {
    unblocked.complete(true);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private StorageServer start(int node, Duration interval) throws IOException {
    StorageServer server = StorageServer.start(new StorageServer.Options(node, ManualServer.CLUSTER,
        directory.resolve("node" + node), topology, group -> wal, store, interval, 256 << 20,
        KeySource.NONE));
    resources.push(server);
    serve(node, server.services());
    return server;
  }

  private void serve(int node, List<BindableService> services) throws IOException {
    ServiceServer rpc = new ServiceServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        CREDENTIALS, services);
    resources.push(rpc);
    NodeInfo info = new NodeInfo(node, "127.0.0.1", 0, 0, 0, 0, "",
        new NodeProfile("", Set.of(NodeRole.STORAGE), rpc.port(), 0));
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(info), List.of(), List.of(), List.of()));
  }

  private void publish(Table table) {
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));
  }

  private void enter(ModelTable table, Phase phase) {
    publish(table.table(TableState.READY, phase, 1, 1));
  }

  private TableReads open(ModelTable table, Duration timeout) throws IOException {
    ServiceChannels channels = new ServiceChannels(topology, CREDENTIALS);
    resources.push(channels);
    return new ReadClient(topology, channels, timeout).open(table.id, () -> table.extent().end());
  }

  private ModelTable.Loaded load(ModelTable table) throws Exception {
    try (TableReads reads = open(table, TIMEOUT)) {
      ModelTable.Loaded loaded = new ModelTable.Loaded();
      for (Map.Entry<Integer, SlotSummary> slot : reads.attach(table.extent().end()).entrySet()) {
        Range range = CollectedRows.allKeys(Direction.FORWARD);
        Page page;
        do {
          page = reads.scan(new At(slot.getKey(), table.extent().end()), range,
              new Limits(100, 1 << 20, Integer.MAX_VALUE));
          for (Row row : page.rows()) {
            loaded.entry(slot.getKey(), Bytes.of(row.key()), Bytes.of(row.value()));
            range = CollectedRows.after(range, row.key());
          }
        } while (!page.complete());
        loaded.end(slot.getKey(), slot.getValue());
      }
      return loaded;
    }
  }

  private @Nullable Row get(TableReads reads, String key) throws StorageException {
    return reads.get(new At(0, model.extent().end()), List.of(ModelTable.bytes(key)), Limits.NONE).getFirst();
  }

  private static double metric(StorageServer server, String name) {
    MeterRegistry registry = new SimpleMeterRegistry();
    server.bindTo(registry);
    return registry.get(name).meter().measure().iterator().next().getValue();
  }

  private static StorageStatus status(StorageServer server) {
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    server.report(heartbeat);
    return heartbeat.getStorage();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(condition);
  }

  private static void awaitUpload(ModelTable table) {
    await(() -> table.extent().retainedBytes() == 0);
  }

  private void awaitPolls() {
    long polls = wal.polls.get();
    await(() -> wal.polls.get() >= polls + 3);
  }

  @Test
  void uploadsOnSuspendAndThenMakesNoRequests() throws Exception {
    StorageServer server = start(1, NEVER);
    enter(model, Phase.ACTIVE);
    enter(other, Phase.ACTIVE);
    assertThat(load(model).items).isEmpty();
    model.put("a", 10);
    awaitPolls();
    assertThat(status(server).getTables(0).getLagBytes()).isEqualTo(model.extent().end());

    enter(model, Phase.SUSPENDED);
    await(() -> status(server).getTablesCount() == 0);
    assertThat(model.extent().retainedBytes()).isZero();
    long requests = store.requests.get();
    awaitPolls();
    model.assertEquals(load(model));
    assertThat(store.requests).hasValue(requests);
    MeterRegistry registry = new SimpleMeterRegistry();
    server.bindTo(registry);
    assertThat(registry.get("pika_object_store_requests").functionCounters().stream()
        .mapToDouble(FunctionCounter::count).sum()).isEqualTo((double) requests);
  }

  @Test
  void uploadsBySizeAndAnotherServerLoadsValuesLargerThanAMessage() throws Exception {
    start(1, NEVER);
    start(2, NEVER);
    enter(model, Phase.ACTIVE);
    model.put("half the limit", (int) FakeWal.LIMIT_BYTES / 2);
    awaitUpload(model);
    model.put("k".repeat(ServiceServer.MAX_MESSAGE_BYTES + 1), ServiceServer.MAX_MESSAGE_BYTES + 1);
    await(() -> !store.list("t1/history/").isEmpty());
    model.put("tail", 1);
    publish(model.table(TableState.READY, Phase.ACTIVE, 2, 2));
    model.assertEquals(load(model));
  }

  @Test
  void outageIsReportedAndUploadsResume() throws Exception {
    StorageServer server = start(1, Duration.ofMillis(1));
    enter(model, Phase.ACTIVE);
    model.put("a", 10);
    awaitUpload(model);
    store.before = FakeObjectStore::refuse;
    model.put("b", 10);
    await(() -> status(server).getError().contains("store is down")
        && status(server).getTables(0).getError().contains("store is down"));
    assertThat(server.problems()).hasSize(1);
    model.assertEquals(load(model));

    store.before = FakeObjectStore.Hook.NONE;
    awaitUpload(model);
    await(() -> server.problems().isEmpty());
  }

  @Test
  void outageSinceTheStartIsReportedForEachWaitingTable() throws Exception {
    store.before = FakeObjectStore::refuse;
    model.put("a", 10);
    enter(model, Phase.ACTIVE);
    publish(other.table(TableState.DROPPING, Phase.SUSPENDED, 1, 1));
    StorageServer server = start(1, Duration.ofMillis(1));
    await(() -> !status(server).getError().isEmpty() && status(server).getTablesCount() == 2);
    assertThat(status(server).getTablesList()).allMatch(table -> table.getError().contains("store is down"));

    store.before = FakeObjectStore.Hook.NONE;
    await(() -> status(server).getTablesCount() == 0);
  }

  @Test
  void storeWithoutConditionalWritesIsNeverUsed() throws Exception {
    store.overwrites = true;
    model.put("a", 10);
    enter(model, Phase.SUSPENDED);
    StorageServer server = start(1, NEVER);
    await(() -> status(server).getError().contains("If-None-Match"));
    awaitPolls();
    assertThat(store.list("t1/")).isEmpty();
  }

  @Test
  void newStoreIsNeitherReportedNorReadyBeforeItPassesItsCheck() throws Exception {
    store.before = (method, key) -> {
      unblocked.join();
      FakeObjectStore.refuse(method, key);
    };
    topology
        .apply(new TopologyChange(topology.version() + 1, true, List.of(), List.of(), List.of(), List.of()));
    GuardedObjectStore guarded = new GuardedObjectStore(store, ManualServer.CLUSTER, topology,
        GuardedObjectStore.Witness.NONE);
    StorageServer server = StorageServer.start(new StorageServer.Options(1, ManualServer.CLUSTER,
        directory.resolve("node1"), topology, group -> wal, guarded, NEVER, 256 << 20, KeySource.NONE));
    resources.push(server);
    Supplier<String> blocker = () -> guarded.health().readinessBlocker(topology).orElse("");
    HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
    server.report(heartbeat);
    assertThat(heartbeat.hasStorage()).isFalse();
    assertThat(blocker.get()).contains("to pass its check");

    unblocked.complete(true);
    await(
        () -> status(server).getError().contains("store is down") && blocker.get().contains("store is down"));
    enter(model, Phase.SUSPENDED);
    assertThat(blocker.get()).as("a table shows that the store has worked").isEmpty();

    store.overwrites = true;
    store.before = FakeObjectStore.Hook.NONE;
    await(() -> blocker.get().contains("If-None-Match"));
    store.overwrites = false;
    await(() -> blocker.get().isEmpty() && status(server).getError().isEmpty());
  }

  @Test
  void stuckTableDelaysNoOther() throws Exception {
    store.before = (method, key) -> {
      if (key.startsWith("t1/")) {
        unblocked.join();
      }
    };
    start(1, NEVER);
    model.put("a", 1);
    other.put("a", 1);
    enter(model, Phase.SUSPENDED);
    enter(other, Phase.SUSPENDED);
    FutureTask<ModelTable.Loaded> slow = new FutureTask<>(() -> load(model));
    Thread.startVirtualThread(slow);
    awaitUpload(other);
    other.assertEquals(load(other));

    try (TableReads impatient = open(model, Duration.ofMillis(300))) {
      assertThatThrownBy(() -> get(impatient, "a")).hasMessageContaining("node 1 is unavailable");
    }
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> load(other)).hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    unblocked.complete(true);
    model.assertEquals(slow.get());
  }

  @Test
  void brokenTableIsReportedToTheClientAndTheOperator() throws Exception {
    model.put("a", 1);
    wal.trim(1, model.extent().end());
    enter(model, Phase.WAKING);
    StorageServer server = start(1, NEVER);
    assertThatThrownBy(() -> load(model)).hasMessageContaining("wrong bucket")
        .hasFieldOrPropertyWithValue("kind", StorageException.Kind.BROKEN);
    assertThat(server.problems()).singleElement().asString().contains("table 't1'", "wrong bucket");
  }

  @Test
  void droppingTablesAreListedUntilTheirObjectsAreGone() throws Exception {
    StorageServer server = start(1, NEVER);
    for (ModelTable table : List.of(model, other)) {
      table.put("a", 1);
      enter(table, Phase.SUSPENDED);
      awaitUpload(table);
    }
    await(() -> status(server).getTablesCount() == 0);
    store.before = FakeObjectStore::refuse;
    for (int id = 2; id < 122; id++) {
      publish(new ModelTable(id, wal).table(TableState.DROPPING, Phase.SUSPENDED, 1, 1));
    }
    assertThat(status(server).getTablesCount()).isEqualTo(120);
    store.before = FakeObjectStore.Hook.NONE;
    await(() -> status(server).getTablesCount() == 0);
    assertThat(store.list("t2/")).isEmpty();
    assertThat(store.list("t1/")).hasSize(2);
  }

  @Test
  void readsFailOverFromASilentServer() throws Exception {
    serve(1, List.of(new StorageReadsGrpc.StorageReadsImplBase() {
      @Override
      public StreamObserver<ReadRequest> read(StreamObserver<ReadReply> replies) {
        unblocked.join();
        return super.read(replies);
      }
    }));
    start(2, NEVER);
    enter(model, Phase.ACTIVE);
    model.put("a", 1);
    model.assertEquals(load(model));
  }

  @Test
  void readsShareACallAndOutliveIt() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    ServerServiceDefinition counted = ServerInterceptors.intercept(start(1, NEVER).services().getFirst(),
        new ServerInterceptor() {
          @Override
          public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
              ServerCallHandler<Q, A> next) {
            calls.addAndGet(call.getMethodDescriptor().equals(StorageReadsGrpc.getReadMethod()) ? 1 : 0);
            return next.startCall(call, headers);
          }
        });
    serve(1, List.of(() -> counted));
    AutoCloseable port = resources.element();
    enter(model, Phase.ACTIVE);
    String longKey = "k".repeat(600_000);
    model.put("a", 10);
    model.put(longKey, 3 << 20);

    try (TableReads reads = open(model, TIMEOUT)) {
      for (int i = 0; i < 10; i++) {
        assertThat(requireNonNull(get(reads, "a")).value()).hasSize(10);
        assertThat(get(reads, "absent")).isNull();
      }
      assertThat(requireNonNull(get(reads, longKey)).value()).hasSize(3 << 20);
      assertThat(calls).as("two, unless a read timed out").hasValueBetween(2, 9);

      port.close();
      serve(1, List.of(() -> counted));
      assertThat(requireNonNull(get(reads, "a")).value()).hasSize(10);
    }
  }

  @Test
  void aServerOfAnEarlierReleaseGetsOneCallForEachRead() throws Exception {
    serve(1, List.of(new StorageReadsGrpc.StorageReadsImplBase() {
      @Override
      public StreamObserver<ReadRequest> read(StreamObserver<ReadReply> replies) {
        return new StreamObserver<>() {
          @Override
          public void onNext(ReadRequest request) {
            if (request.getKeepOpen()) {
              replies.onError(Status.DATA_LOSS.asException());
            }
          }

          @Override
          public void onError(Throwable cancelled) {
            // Nothing is held.
          }

          @Override
          public void onCompleted() {
            replies.onNext(ReadReply.newBuilder().setEnd(ReadEnd.getDefaultInstance()).build());
            replies.onCompleted();
          }
        };
      }
    }));
    enter(model, Phase.ACTIVE);

    try (TableReads reads = open(model, TIMEOUT)) {
      for (int i = 0; i < 3; i++) {
        assertThat(reads.attach(0)).isEmpty();
      }
    }
  }

  @Test
  void repliesKeepTheirLimitsAndAttachChecksTheDigests() throws Exception {
    start(1, NEVER);
    enter(model, Phase.ACTIVE);
    List<String> names = List.of("a", "b", "c");
    names.forEach(name -> model.put(name, 100));
    names.forEach(name -> other.put(name, 100));
    At end = new At(0, model.extent().end());
    try (TableReads reads = open(model, TIMEOUT)) {
      assertThat(get(reads, "absent")).isNull();
      assertThat(reads.get(end, names.stream().map(ModelTable::bytes).toList(), new Limits(3, 100, 100)))
          .hasSize(1);
      Page page = reads.scan(end, CollectedRows.allKeys(Direction.REVERSE), new Limits(1, 1000, 7));
      assertThat(page.complete()).isFalse();
      assertThat(page.rows()).singleElement().satisfies(row -> {
        assertThat(row.key()).isEqualTo(ModelTable.bytes("c"));
        assertThat(row.value()).hasSize(7);
        assertThat(row.valueLength()).isEqualTo(100);
      });
      assertThat(reads.attach(end.walOffset()).values()).singleElement().extracting(SlotSummary::digest)
          .isEqualTo(model.fenced().ends().getFirst().digest())
          .isNotEqualTo(other.fenced().ends().getFirst().digest());
    }
  }

  @Test
  void suspendedTablesAreNotPolledAndCostNoRequest() throws Exception {
    StorageServer server = start(1, NEVER);
    model.put("a", 1);
    enter(model, Phase.SUSPENDED);
    await(() -> model.extent().retainedBytes() == 0 && metric(server, "pika_storage_polled_tables") == 0);
    long requests = store.requests.get();

    IntStream.range(10, 10_010).forEach(id -> enter(new ModelTable(id, wal), Phase.SUSPENDED));
    await(() -> metric(server, "pika_storage_polled_tables") == 0);
    assertThat(store.requests).hasValue(requests);

    enter(model, Phase.ACTIVE);
    assertThat(metric(server, "pika_storage_polled_tables")).isOne();
  }

  @Test
  void slotsSpreadOverServersAndASuspendFreesTheirTails() throws Exception {
    List<StorageServer> servers = List.of(start(1, NEVER), start(2, NEVER));
    enter(model, Phase.ACTIVE);
    for (int slot = 0; slot < ModelTable.SLOTS; slot++) {
      model.write(slot, new LogRecord.Put(ModelTable.bytes("a"), ModelTable.noise(slot, 10)));
    }
    model.assertEquals(load(model));
    await(() -> servers.stream().allMatch(
        server -> metric(server, "pika_storage_reads") > 0 && metric(server, "pika_storage_tail_bytes") > 0));
    enter(model, Phase.SUSPENDED);
    await(() -> servers.stream().allMatch(server -> metric(server, "pika_storage_tail_bytes") == 0));
  }

  @Test
  void followerTakesOverWithTheHotBlocksAndTheHotSet() throws Exception {
    IntStream.range(0, 1000).forEach(i -> model.put("key" + i, 1000));
    new ManualServer(directory, store, model, 1).settle();
    StorageServer owner = start(1, NEVER);
    AutoCloseable ownersPort = resources.element();
    StorageServer follower = start(2, NEVER);
    enter(model, Phase.ACTIVE);
    try (TableReads reads = open(model, TIMEOUT)) {
      assertThat(reads.hotSet()).isEmpty();
      await(() -> {
        reads.saveHotSet(ModelTable.bytes("hot"));
        return get(reads, "key5") != null && status(follower).getTiering().getCacheHits() > 0
            && status(owner).getTiering().getCacheHits() > 0;
      });
      TableTiering usage = status(owner).getTiering().getTables(0);
      assertThat(usage.getStoredBytes()).isBetween(1_000_000L, store.bytes());
      assertThat(usage.getCachedBytes()).isBetween(1000L, usage.getStoredBytes() / 2);
      assertThat(usage.getRequests()).isPositive();

      store.before = FakeObjectStore::refuse;
      ownersPort.close();
      publish(model.table(TableState.READY, Phase.ACTIVE, 2, 2));
      assertThat(requireNonNull(get(reads, "key5")).value()).hasSize(1000);
      await(() -> Arrays.equals(reads.hotSet(), ModelTable.bytes("hot")));
    }
  }

  /** Of its 16 chunks, only that of key5 is cached, in a file that is open. */
  private StorageServer startWithOneCachedChunk() throws Exception {
    NonWaitingReads.assumeSupported(directory);
    IntStream.range(0, 1000).forEach(i -> model.put("key" + i, 1000));
    new ManualServer(directory, store, model, 1).settle();
    StorageServer server = start(1, NEVER);
    enter(model, Phase.ACTIVE);
    try (TableReads reads = open(model, TIMEOUT)) {
      assertThat(get(reads, "key5")).isNotNull();
      assertThat(get(reads, "key5")).isNotNull();
    }
    store.before = (_, _) -> unblocked.join();
    return server;
  }

  private byte[] valueOf(String key) {
    return requireNonNull(requireNonNull(model.copyOfSlots().get(0)).get(Bytes.of(ModelTable.bytes(key))))
        .array();
  }

  @Test
  void aBatchReturnsTheCachedKeysWhileTheObjectStoreHangs() throws Exception {
    startWithOneCachedChunk();
    try (TableReads reads = open(model, TIMEOUT)) {
      List<byte[]> keys = Stream.of("key5", "key0", "missing", "key50").map(ModelTable::bytes).toList();
      List<@Nullable Row> rows = reads.getReady(new At(0, model.extent().end()), keys, Limits.NONE);

      assertThat(rows).hasSize(4);
      assertThat(requireNonNull(rows.get(0)).value()).isEqualTo(valueOf("key5"));
      assertThat(rows.get(1)).isSameAs(Row.NOT_READY);
      assertThat(rows.get(2)).isNull();
      assertThat(requireNonNull(rows.get(3)).key()).isEqualTo(keys.get(3));
      assertThat(requireNonNull(rows.get(3)).value()).isEqualTo(valueOf("key50"));
    }
  }

  @Test
  void directReadsReturnWhatIsCachedWhileTheObjectStoreHangs() throws Exception {
    LocalStorage direct = startWithOneCachedChunk().direct();
    At end = new At(0, model.extent().end());
    byte[] cached = ModelTable.bytes("key5");

    assertThat(requireNonNull(direct.get(1, 0, end, cached, Integer.MAX_VALUE)).value())
        .isEqualTo(valueOf("key5"));
    Row head = requireNonNull(direct.get(1, 0, end, cached, 128));
    assertThat(head.value()).isEqualTo(Arrays.copyOf(valueOf("key5"), 128));
    assertThat(head.valueLength()).isEqualTo(1000);
    assertThat(direct.get(1, 0, end, ModelTable.bytes("missing"), 128)).isNull();
    assertThat(direct.get(1, 0, end, ModelTable.bytes("key0"), 128)).as("not cached").isSameAs(Row.NOT_READY);
    assertThat(direct.get(2, 0, end, cached, 128)).as("unknown table").isSameAs(Row.NOT_READY);
    assertThat(direct.get(1, 1, end, cached, 128)).as("later WAL recovery").isSameAs(Row.NOT_READY);

    Page page = requireNonNull(
        direct.scan(1, 0, end, new Range(cached, new byte[]{-1}, Direction.FORWARD), Limits.NONE));
    assertThat(page.complete()).isFalse();
    assertThat(page.rows()).as("the rest of the chunk").hasSizeBetween(2, 65);
    assertThat(page.rows().get(1).key()).isEqualTo(ModelTable.bytes("key50"));
    assertThat(page.rows().get(1).value()).isEqualTo(valueOf("key50"));
    assertThat(direct.scan(1, 0, end, CollectedRows.allKeys(Direction.FORWARD), Limits.NONE)).isNull();
  }
}
