package io.pika.node;

import io.netty.channel.EventLoopGroup;
import io.pika.core.disk.DiskReserve;
import io.pika.core.grpc.RpcTransport;
import io.pika.node.compute.capacity.NodeCapacity;
import io.pika.node.server.NodeServer;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.server.StorageServer;
import io.pika.node.wal.LocalMembers;
import io.pika.node.wal.server.WalServer;
import io.pika.proxy.peer.PeerTransport;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** How a node reaches the other roles: over the network, or inside a standalone server, where they all run in one process. */
public final class Colocation {
  static final Colocation NONE = new Colocation(RpcTransport.TCP, null, null);

  private final RpcTransport rpc;
  private final @Nullable EventLoopGroup peerLoops;
  private final @Nullable DiskReserve reserve;
  private final ColocatedCompute compute = new ColocatedCompute();
  private final ClientPort clientPort = new ClientPort();
  private volatile LocalMembers wal = LocalMembers.NONE;
  private volatile @Nullable LocalStorage storage;
  private volatile IntPredicate atRest = _ -> false;
  private volatile boolean computeRuns;

  private Colocation(RpcTransport rpc, @Nullable EventLoopGroup peerLoops, @Nullable DiskReserve reserve) {
    this.rpc = rpc;
    this.reserve = reserve;
    this.peerLoops = peerLoops;
  }

  /** For all nodes of one standalone server. The node with the WAL role must start first. */
  public static Colocation inOneProcess(DiskReserve reserve) {
    return new Colocation(RpcTransport.inProcess(),
        PeerTransport.startInProcess(NodeMain.defaultLoops(), "peer-loop"), reserve);
  }

  public RpcTransport rpc() {
    return rpc;
  }

  public ClientPort clientPort() {
    return clientPort;
  }

  @Nullable
  EventLoopGroup peerLoops() {
    return peerLoops;
  }

  /** Null in a cluster. */
  @Nullable
  DiskReserve reserve() {
    return reserve;
  }

  /** The members that a node's WAL server offers to the roles of this process. */
  LocalMembers publish(WalServer server) {
    if (!rpc.isInProcess()) {
      return server.localMembers();
    }
    wal = server.onlyMembers();
    return wal;
  }

  /** Offers a storage server to the compute node, if that is in this process. */
  void publish(StorageServer server) {
    if (rpc.isInProcess()) {
      storage = server.direct();
      atRest = server::isAtRest;
    }
  }

  /** Whether a table is suspended, and this process's storage server has no upload, fold or merge left for it. */
  public boolean isAtRest(int table) {
    return atRest.test(table);
  }

  @Nullable
  LocalStorage storage() {
    return storage;
  }

  /** Offers a compute node to the gateway, if that is in this process. Returns what withdraws it. */
  Runnable publish(NodeServer server, NodeCapacity capacity) {
    if (!rpc.isInProcess()) {
      return () -> {};
    }
    ColocatedCompute.Node node = server.asColocated(new ColocatedCompute.Budgets() {
      @Override
      public boolean isExhausted(int table) {
        return capacity.isExhausted(table);
      }

      @Override
      public void charge(int table, int reads, int writes, int requestBytes) {
        capacity.count(table, reads, writes, requestBytes);
      }
    });
    compute.publish(node);
    return node::close;
  }

  ColocatedCompute compute() {
    return compute;
  }

  void setComputeRuns(boolean runs) { computeRuns = runs; }

  /** A standalone server serves no table without its compute node. */
  Optional<String> readinessBlocker() {
    return !rpc.isInProcess() || computeRuns ? Optional.empty() : Optional.of("the compute node to start");
  }

  LocalMembers wal() {
    return wal;
  }
}
