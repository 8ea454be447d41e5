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
import io.pika.core.bytes.Bytes;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TableState;
import io.pika.core.rpc.StorageReadsGrpc;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.encryption.KeySource;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceServer;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Limits;
import io.pika.node.storage.TableReads.Row;
import io.pika.node.storage.cache.DiskCache;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.storage.server.StorageServer;
import io.pika.node.storage.server.UploadIntervals;
import io.pika.node.storage.table.HistoryLimit;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gets that wait, from a storage server in the same process. Its store's directory is empty, so every block is a request to the fake store. */
class LocalGetTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final Credentials CREDENTIALS = new Credentials("secret", null);
  private static final int MB = 1 << 20;

  private final Topology topology = new Topology();
  private final FakeObjectStore store = new FakeObjectStore();
  private final FakeWal wal = new FakeWal();
  private final ModelTable model = new ModelTable(1, wal);
  private final AtomicInteger calls = new AtomicInteger();
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private TableReads reads;
  private Function<Duration, TableReads> readsWithTimeout;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    IntStream.range(0, 1000).forEach(i -> model.put("key" + i, 1000));
    model.put("long", 300_000);
    new ManualServer(directory, store, model, 1).settle();
    StorageServer server = StorageServer.start(new StorageServer.Options(1, ManualServer.CLUSTER,
        directory.resolve("node"), topology, _ -> wal, store, new UploadIntervals(NEVER, NEVER), 256 * MB,
        KeySource.NONE, HistoryLimit.NONE, DiskCache.Placement.APART,
        Files.createDirectory(directory.resolve("objects"))));
    resources.push(server);
    ServiceServer rpc = new ServiceServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        CREDENTIALS, server.services().stream().map(this::countingReads).toList());
    resources.push(rpc);
    NodeInfo node = new NodeInfo(1, "127.0.0.1", 0, 0, 0, 0, "",
        new NodeProfile("", Set.of(NodeRole.STORAGE), rpc.port(), 0));
    topology.apply(new TopologyChange(1, false, List.of(node),
        List.of(model.table(TableState.READY, Phase.ACTIVE, 1, 1)), List.of(), List.of()));
    ServiceChannels channels = new ServiceChannels(topology, CREDENTIALS);
    resources.push(channels);
    readsWithTimeout = timeout -> new ReadClient(topology, channels, timeout,
        TimeoutClock.of(System::nanoTime), server::direct).open(model.id, () -> model.extent().end());
    reads = readsWithTimeout.apply(Duration.ofMinutes(1));
    resources.push(reads);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void itNeedsNoCall() throws Exception {
    List<@Nullable Row> rows = get(new Limits(3, MB, MB), "key5", "missing", "long");

    assertThat(rows).hasSize(3);
    assertThat(requireNonNull(rows.get(0)).key()).isEqualTo(ModelTable.bytes("key5"));
    assertThat(requireNonNull(rows.get(0)).value()).isEqualTo(valueOf("key5"));
    assertThat(rows.get(1)).isNull();
    assertThat(requireNonNull(rows.get(2)).value()).isEqualTo(valueOf("long"));
    assertThat(calls).hasValue(0);
  }

  @Test
  void itKeepsItsLimits() throws Exception {
    Row head = requireNonNull(get(new Limits(1, MB, 500), "long", "key5").getLast());
    assertThat(head.value()).isEqualTo(Arrays.copyOf(valueOf("long"), 500));
    assertThat(head.valueLength()).isEqualTo(300_000);
    assertThat(get(new Limits(3, 1500, MB), "key1", "key2", "key3")).hasSize(2);
    assertThat(calls).hasValue(0);
  }

  @Test
  void oneThatMayNeedMuchMemoryIsACall() throws Exception {
    assertThat(requireNonNull(get(Limits.NONE, "long").getFirst()).value()).isEqualTo(valueOf("long"));
    assertThat(calls).hasPositiveValue();
  }

  @Test
  void aCallRepeatsOneThatHasFailedOrStalls() throws Exception {
    store.before = (method, key) -> {
      if (calls.get() == 0) {
        FakeObjectStore.refuse(method, key);
      }
    };
    assertThat(requireNonNull(get(new Limits(1, MB, MB), "key5").getFirst()).value())
        .isEqualTo(valueOf("key5"));
    assertThat(calls).hasPositiveValue();

    AtomicInteger requests = new AtomicInteger();
    store.before = (_, key) -> {
      if (key.endsWith(".pack") && requests.incrementAndGet() == 1) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> requests.get() > 1);
      }
    };
    assertThat(requireNonNull(get(new Limits(1, MB, MB), "key900").getFirst()).value())
        .isEqualTo(valueOf("key900"));
  }

  @Test
  void aCallOutlastsItsTimeoutWhileTheGetBeforeItWorks() throws Exception {
    get(new Limits(1, MB, MB), "key5");
    Duration timeout = Duration.ofSeconds(3);
    reads = readsWithTimeout.apply(timeout);
    resources.push(reads);
    AtomicInteger requests = new AtomicInteger();
    long endNanos = System.nanoTime() + 2 * timeout.toNanos();
    store.before = (_, key) -> {
      if (!key.endsWith(".pack")) {
        return;
      }
      boolean isFirst = requests.incrementAndGet() == 1;
      while (System.nanoTime() - endNanos < 0) {
        if (isFirst) {
          Thread.onSpinWait();
        } else {
          LockSupport.parkNanos(endNanos - System.nanoTime());
        }
      }
    };

    assertThat(requireNonNull(get(new Limits(1, MB, MB), "key900").getFirst()).value())
        .isEqualTo(valueOf("key900"));
    assertThat(calls).hasPositiveValue();
  }

  @Test
  void damageIsAnError() {
    store.keysEndingIn(".pack").forEach(key -> Arrays.fill(store.objects.get(key), (byte) 0));

    assertThatThrownBy(() -> get(new Limits(1, MB, MB), "key5")).isInstanceOfSatisfying(
        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.BROKEN));
  }

  private List<@Nullable Row> get(Limits limits, String... keys) throws StorageException {
    return reads.get(new At(0, model.extent().end()), Stream.of(keys).map(ModelTable::bytes).toList(),
        limits);
  }

  private byte[] valueOf(String key) {
    return requireNonNull(requireNonNull(model.copyOfSlots().get(0)).get(Bytes.of(ModelTable.bytes(key))))
        .array();
  }

  private BindableService countingReads(BindableService service) {
    return () -> ServerInterceptors.intercept(service, new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
          ServerCallHandler<Q, R> next) {
        if (call.getMethodDescriptor().getFullMethodName()
            .equals(StorageReadsGrpc.getReadMethod().getFullMethodName())) {
          calls.incrementAndGet();
        }
        return next.startCall(call, headers);
      }
    });
  }
}
