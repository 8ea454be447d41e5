package io.pika.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.core.rpc.StorageProto.LoadRequest;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableStorageGrpc;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceServer;
import io.pika.node.storage.client.StorageClient;
import io.pika.node.storage.server.StorageServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The running role, with its client over gRPC. */
class StorageServerTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final Credentials CREDENTIALS = new Credentials("secret", null);

  @TempDir Path directory;
  private final Topology topology = new Topology();
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final ModelTable model = new ModelTable(1, wal);
  private final ModelTable other = new ModelTable(2, wal);
  private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    unblocked.complete(true);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private StorageServer start(int node, Duration interval) throws IOException {
    StorageServer server = StorageServer.start(new StorageServer.Options(node, ManualServer.CLUSTER,
        directory.resolve("node" + node), topology, group -> wal, store, interval, 256 << 20));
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

  private ModelTable.Loaded load(ModelTable table) throws Exception {
    try (ServiceChannels channels = new ServiceChannels(topology, CREDENTIALS)) {
      ModelTable.Loaded loaded = new ModelTable.Loaded();
      new StorageClient(channels).load(requireNonNull(topology.table(table.id)), table.extent().end(),
          loaded);
      return loaded;
    }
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
    model.put("k".repeat(1 << 20), ServiceServer.MAX_MESSAGE_BYTES + 1);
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
  void stuckTableDelaysNoOtherAndOnlyASilentServerTimesOut() throws Exception {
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

    serve(2, List.of(new TableStorageGrpc.TableStorageImplBase() {
      @Override
      public void load(LoadRequest request, StreamObserver<LoadReply> replies) {
        unblocked.join();
      }
    }));
    publish(other.table(TableState.READY, Phase.WAKING, 2, 2));
    assertThatThrownBy(() -> load(other)).hasMessageContainingAll("node 2", "no answer");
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
}
