package io.pika.node.wal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.StreamObserver;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalFragment;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalServiceGrpc;
import io.pika.core.time.TimeoutClock;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.service.Credentials;
import io.pika.node.service.ServiceChannels;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.ServiceServer;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import io.pika.node.wal.stream.AppendStreamServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client against one scripted WAL server. */
@Timeout(120)
class RemoteWalTest {
  private static final Credentials CREDENTIALS = new Credentials("the-secret-of-the-test", null);
  private static final Wal.Writer WRITER = new Wal.Writer(1, 0, 0, 1, 77);

  private final AtomicInteger grpcCalls = new AtomicInteger();
  private final AtomicInteger streamCalls = new AtomicInteger();
  private final List<WalFragment> staged = new CopyOnWriteArrayList<>();
  private final AtomicInteger refusalsLeft = new AtomicInteger();
  private final Topology topology = new Topology();
  private final AppendStreamServer streams;
  private final ServiceServer server;
  private final ServiceChannels channels;
  private final WalClient client;
  private final Wal wal;
  private volatile boolean acceptsStreams = true;
  private volatile int maxStaged = Integer.MAX_VALUE;

  RemoteWalTest() throws IOException {
    ServiceRules rules = new ServiceRules(CREDENTIALS.secret(), "test", topology, new RefusalCounters());
    streams = new AppendStreamServer(rules, null, _ -> true, request -> {
      streamCalls.incrementAndGet();
      return CompletableFuture.completedFuture(answer(request).build());
    });
    server = new ServiceServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, rules,
        List.of(new WalServiceGrpc.WalServiceImplBase() {
          @Override
          public void execute(WalExecuteRequest request, StreamObserver<WalReply> observer) {
            grpcCalls.incrementAndGet();
            observer.onNext(answer(request).setAcceptsStreams(acceptsStreams).build());
            observer.onCompleted();
          }
        }), streams);
    NodeInfo node = new NodeInfo(1, "127.0.0.1", 0, 0, 0, 0, "",
        new NodeProfile("", Set.of(NodeRole.WAL), server.port(), 1));
    topology.apply(new TopologyChange(1, 0, false, List.of(node), List.of(), List.of(), List.of(), List.of(),
        new ClusterConfig(FeatureLevel.SERVERLESS, List.of(new WalGroup(1, List.of(1), List.of(1))))));
    channels = new ServiceChannels(topology, CREDENTIALS);
    client = new WalClient(topology, channels);
    wal = client.group(1);
  }

  private WalReply.Builder answer(WalExecuteRequest request) {
    if (refusalsLeft.getAndDecrement() > 0) {
      return WalReply.newBuilder().setStatus(WalReply.Status.UNAVAILABLE);
    }
    if (request.getCommand().hasFragment()) {
      if (staged.size() >= maxStaged) {
        return WalReply.newBuilder().setStatus(WalReply.Status.UNAVAILABLE);
      }
      staged.add(request.getCommand().getFragment());
    }
    return WalReply.newBuilder().setStatus(WalReply.Status.OK).addExtents(WalExtent.getDefaultInstance());
  }

  @AfterEach
  void close() {
    client.close();
    channels.close();
    server.close();
  }

  @Test
  void allTablesMoveToOneStreamAndBackToGrpcWhenItBreaks() throws Exception {
    await().atMost(Duration.ofMinutes(1)).ignoreException(WalException.class).until(() -> {
      wal.extent(1);
      return streamCalls.get() > 0;
    });
    int before = grpcCalls.get();
    for (int table = 1; table <= 20; table++) {
      wal.append(new Wal.Writer(table, 0, 0, 1, 77), ByteBuffer.allocate(100));
    }
    assertThat(grpcCalls).hasValue(before);
    assertThat(streams.size()).isOne();

    streams.close();
    wal.append(WRITER, ByteBuffer.allocate(100));
    assertThat(grpcCalls).hasValue(before + 1);
  }

  @Test
  void aStarvedClientKeepsAskingDuringAnElection() throws Exception {
    // With this extension, a round that was stretched by it would never come.
    TimeoutClock starved = new TimeoutClock() {
      @Override
      public long nanos() {
        return System.nanoTime();
      }

      @Override
      public long extensionNanos() {
        return Duration.ofDays(1).toNanos();
      }
    };
    refusalsLeft.set(3);
    try (WalClient other = new WalClient(topology, channels, starved)) {
      other.group(1).append(WRITER, ByteBuffer.allocate(100));
    }
    assertThat(grpcCalls).hasValue(4);
  }

  @Test
  void aServerOfAnEarlierReleaseGetsNoStream() {
    acceptsStreams = false;
    await().atMost(Duration.ofMinutes(1)).ignoreException(WalException.class).until(() -> {
      wal.extent(1);
      return grpcCalls.get() > 5;
    });
    assertThat(streams.size()).isZero();
  }

  @Test
  void aRepeatedLargeAppendContinuesAfterTheLastConfirmedFragment() throws Exception {
    await().atMost(Duration.ofMinutes(1)).ignoreException(WalException.class)
        .until(() -> wal.extent(1) != null);
    int size = Wal.FRAGMENT_BYTES;
    ByteBuffer records = ByteBuffer.allocate(4 * size);
    maxStaged = 2;
    assertThatThrownBy(() -> wal.append(WRITER, records)).isInstanceOf(WalException.class);
    maxStaged = Integer.MAX_VALUE;
    wal.append(WRITER, records);

    assertThat(staged.stream().map(WalFragment::getOffset).distinct()).containsExactly(0, size, 2 * size,
        3 * size);
    assertThat(staged).filteredOn(fragment -> fragment.getOffset() == 0).hasSize(1);
    assertThat(staged.stream().map(WalFragment::getUpload).distinct()).hasSize(1);
  }
}
