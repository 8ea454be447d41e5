package io.pika.node.wal.server;

import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.pika.core.disk.DiskReserve;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.rpc.WalReply;
import io.pika.core.topology.Topology;
import io.pika.node.service.Credentials;
import io.pika.node.service.Role;
import io.pika.node.service.ServiceRules;
import io.pika.node.service.StreamService;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.stream.AppendStreamServer;
import io.pika.node.wal.transport.RaftTransport;
import io.pika.node.wal.transport.SpareConnections;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WAL role. Runs a raft member for each group that the topology assigns to this node. See docs/wal.md. */
public final class WalServer implements Role {
  private static final Logger LOG = LoggerFactory.getLogger(WalServer.class);

  private final Options options;
  private final GroupSupervisor.Intervals intervals;
  private final RaftTransport transport;
  private final SpareConnections spares;
  private final WalMetrics metrics = new WalMetrics();
  private final Map<Integer, GroupSupervisor> groups = new ConcurrentHashMap<>();
  private final WalGrpcService calls = new WalGrpcService(groups);
  private final LocalReads localReads = new LocalReads(this::readApplied, LocalReads.TIMEOUT);
  private List<WalGroup> followed = List.of();
  /** Groups that are added later do not make a ready node unready. */
  private final List<WalGroup> groupsAtStart;
  private boolean closed;

  /**
   * The settings and dependencies of a WAL server.
   *
   * @param self this node's id
   * @param directory marker files are written beside it
   * @param raftAddress where to listen; other members find it through the topology
   * @param reserve null unless this is a standalone server, whose groups can never have another member
   */
  public record Options(int self, Path directory, InetSocketAddress raftAddress, Topology topology,
      Credentials credentials, long tableLimitBytes, @Nullable DiskReserve reserve) {
    /** For a node of a cluster. */
    public Options(int self, Path directory, InetSocketAddress raftAddress, Topology topology,
        Credentials credentials, long tableLimitBytes) {
      this(self, directory, raftAddress, topology, credentials, tableLimitBytes, null);
    }
  }

  private WalServer(Options options, GroupSupervisor.Intervals intervals) throws IOException {
    this.options = options;
    this.intervals = intervals;
    groupsAtStart = options.topology().config().walGroups();
    transport = new RaftTransport(options.raftAddress(), options.topology(), options.credentials());
    spares = new SpareConnections(transport, options.self());
  }

  /** Returns once raft-port is bound. The members start in the background. */
  public static WalServer start(Options options) throws IOException {
    return start(options, GroupSupervisor.Intervals.DEFAULT);
  }

  static WalServer start(Options options, GroupSupervisor.Intervals intervals) throws IOException {
    ExitUtils.disableSystemExit();
    DirectoryDisk.at(options.directory());
    WalServer server = new WalServer(options, intervals);
    options.topology().listen(change -> {
      server.followTopology();
      server.groups.values().forEach(group -> group.topologyChanged(change));
    });
    server.followTopology();
    return server;
  }

  private synchronized void followTopology() {
    List<WalGroup> wanted = options.topology().config().walGroups();
    if (closed || wanted.equals(followed)) {
      return;
    }
    followed = wanted;
    for (WalGroup group : wanted) {
      groups.computeIfAbsent(group.id(),
          id -> new GroupSupervisor(id, options, transport, metrics, intervals)).wake();
    }
  }

  @Override
  public List<BindableService> services() {
    return List.of(calls);
  }

  /** For a storage server in the same process. */
  public LocalMembers localMembers() {
    return localReads;
  }

  /** For the other roles of a standalone server, which also call it directly. */
  public LocalMembers onlyMembers() {
    return new LocalMembers() {
      @Override
      public ByteBuffer read(int group, int table, long offset) {
        return localReads.read(group, table, offset);
      }

      @Override
      public CompletableFuture<WalReply> execute(WalExecuteRequest request) {
        return calls.executeLocally(request);
      }

      @Override
      public boolean isDiskFull() {
        for (GroupSupervisor group : groups.values()) {
          WalGroupService service = group.service();
          if (service != null && service.isDiskFull()) {
            return true;
          }
        }
        return false;
      }
    };
  }

  private ByteBuffer readApplied(int group, int table, long offset) {
    WalGroupService service = calls.service(group);
    return service == null || service.isStalled()
        ? ByteBuffer.allocate(0)
        : service.readApplied(table, offset);
  }

  /** What it serves on service-port besides gRPC. Call it once. */
  public StreamService appendStreams(ServiceRules rules) {
    AppendStreamServer streams = new AppendStreamServer(rules, options.credentials().tls(),
        groups::containsKey, request -> {
          metrics.streamed();
          return calls.execute(request);
        });
    metrics.countStreams(streams::size);
    return streams;
  }

  @Override
  public void report(HeartbeatRequest.Builder heartbeat) {
    heartbeat.addAllWalGroups(statuses());
  }

  /** Before a shutdown: spares the groups that this node leads an election timeout. Blocks for about a second at most. */
  public void transferLeadership() {
    try (ExecutorService transfers = Executors.newVirtualThreadPerTaskExecutor()) {
      groups.values().forEach(group -> transfers.execute(group::transferLeadership));
    }
  }

  /** By group, the node that should lead it instead of this one. Does not block. */
  public void requestTransfers(Map<Integer, Integer> transferees) {
    groups.forEach((id, group) -> group.requestTransfer(transferees.getOrDefault(id, 0)));
  }

  /** What the node waits for before it is ready. It needs no manager, which may be restarting too. */
  public Optional<String> readinessBlocker() {
    return groupsAtStart.stream().filter(group -> group.members().contains(options.self())).map(WalGroup::id)
        .filter(
            id -> Optional.ofNullable(groups.get(id)).filter(GroupSupervisor::delaysReadiness).isPresent())
        .findFirst().map(id -> "its member of WAL group " + id + " to catch up");
  }

  List<WalGroupStatus> statuses() {
    return groups.values().stream().flatMap(group -> group.status().stream()).toList();
  }

  @Override
  public List<String> problems() {
    return groups.values().stream().flatMap(group -> group.problems().stream()).toList();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    metrics.bindTo(registry, this::statuses, () -> groups.values().stream().map(GroupSupervisor::service)
        .filter(service -> service != null && service.isStalled()).count());
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    localReads.close();
    spares.close();
    groups.values().forEach(GroupSupervisor::stop);
    try {
      transport.close();
      for (GroupSupervisor group : groups.values()) {
        group.awaitStopped();
      }
    } catch (IOException error) {
      LOG.warn("raft-port did not close cleanly", error);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
