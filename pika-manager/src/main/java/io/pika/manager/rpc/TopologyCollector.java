package io.pika.manager.rpc;

import io.grpc.Server;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.pika.core.grpc.RestoreSignal;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.HeartbeatReply;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.NodeDirectoryGrpc;
import io.pika.core.rpc.RegisterReply;
import io.pika.core.rpc.RegisterRequest;
import io.pika.core.rpc.TopologyOffer;
import io.pika.core.rpc.TopologyOfferReply;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.TopologyChange;
import io.pika.core.topology.TopologyCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Listens in place of a lost manager, and keeps the newest topology that a node offers. Compute nodes are not trusted with the cluster
 * secret, so they cannot offer one.
 */
public final class TopologyCollector implements AutoCloseable {
  /** What one node has. */
  public record Offer(String clusterId, int node, String storeId, long era, long version) {}

  /**
   * The newest topology, and who has answered.
   *
   * @param offers of the nodes in the topology; not empty
   * @param missing the nodes in the topology that have made no offer, except compute nodes
   */
  public record Collected(TopologyChange topology, List<Offer> offers, List<NodeInfo> missing,
      List<String> otherClusters) {}

  private final Map<Integer, Offer> offers = new TreeMap<>();
  private final Set<String> otherClusters = new TreeSet<>();
  private final Server server;
  private String clusterId = "";
  private @Nullable TopologyChange newest;

  public TopologyCollector(RpcServer.Options options) throws IOException {
    server = RpcServer.builder(options).intercept(new SecretCheck(options.secret())).addService(new Service())
        .build().start();
  }

  public int port() {
    return server.getPort();
  }

  /** Waits until no node is missing. Empty if none has sent a topology in time. */
  public synchronized Optional<Collected> await(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (collected().filter(so -> so.missing().isEmpty()).isEmpty() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return collected();
  }

  private Optional<Collected> collected() {
    return Optional.ofNullable(newest).map(topology -> new Collected(topology,
        topology.nodes().stream().map(NodeInfo::id).filter(offers::containsKey).map(offers::get).toList(),
        topology.nodes().stream()
            .filter(node -> !node.has(NodeRole.COMPUTE) && !offers.containsKey(node.id()))
            .toList(),
        List.copyOf(otherClusters))).filter(collected -> !collected.offers().isEmpty());
  }

  /** Returns whether the node must send its topology. Otherwise its offer counts already. */
  private synchronized boolean needs(Offer offer) {
    if (clusterId.isEmpty()) {
      clusterId = offer.clusterId();
    }
    if (!clusterId.equals(offer.clusterId())) {
      otherClusters.add(offer.clusterId());
      return false;
    }
    if (newest == null || offer.version() > newest.version()) {
      return true;
    }
    offers.put(offer.node(), offer);
    notifyAll();
    return false;
  }

  private synchronized void received(Offer offer, TopologyChange topology) {
    if (newest == null || topology.version() > newest.version()) {
      newest = topology;
    }
    offers.put(offer.node(), offer);
    notifyAll();
  }

  @Override
  public void close() {
    try {
      server.shutdownNow().awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Service extends NodeDirectoryGrpc.NodeDirectoryImplBase {
    @Override
    public void register(RegisterRequest request, StreamObserver<RegisterReply> out) {
      out.onError(RestoreSignal.STATUS.asRuntimeException());
    }

    @Override
    public StreamObserver<HeartbeatRequest> heartbeat(StreamObserver<HeartbeatReply> out) {
      return new HeartbeatAnswers(_ -> {
        throw RestoreSignal.STATUS.asRuntimeException();
      }, (ServerCallStreamObserver<HeartbeatReply>) out);
    }

    @Override
    public StreamObserver<TopologyOffer> offerTopology(StreamObserver<TopologyOfferReply> out) {
      return new Upload(out);
    }
  }

  private final class Upload implements StreamObserver<TopologyOffer> {
    private final StreamObserver<TopologyOfferReply> out;
    private final TopologyUpdate.Builder chunks = TopologyUpdate.newBuilder();
    private @Nullable Offer offer;

    Upload(StreamObserver<TopologyOfferReply> out) {
      this.out = out;
    }

    @Override
    public void onNext(TopologyOffer message) {
      if (offer == null) {
        offer = new Offer(message.getClusterId(), message.getNodeId(), message.getStoreId(),
            message.getSeen().getEra(), message.getSeen().getVersion());
        out.onNext(TopologyOfferReply.newBuilder().setWanted(needs(offer)).build());
      } else if (chunks.mergeFrom(message.getChunk()).getComplete()) {
        received(offer, TopologyCodec.decode(chunks.build()));
      }
    }

    @Override
    public void onError(Throwable cause) {
      // The node offers again.
    }

    @Override
    public void onCompleted() {
      out.onCompleted();
    }
  }
}
