package io.pika.proxy.peer;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections to all other nodes. Addresses are the topology's: when a node's address changes or the node
 * goes, its connections are closed, and what was under way on them has the outcomes of a lost connection.
 *
 * <p>A slot always uses the same one of a node's few connections, so its requests arrive in order; a slow
 * node holds up nothing but what goes to it.
 */
public final class PeerPool implements Upstream, AutoCloseable {
  private final Topology topology;
  private final Shared shared;
  private final ConcurrentHashMap<Integer, Peer> peers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** What all connections have in common. */
  record Shared(int self, ClusterSecret secret, PeerOptions options, PeerTransport transport, PeerTimer timer,
      SecureRandom random, PeerStats stats) {
    Handshake handshake(NodeInfo server) {
      return new Handshake(secret.sharedWith(server), self, random);
    }
  }

  private record Peer(NodeInfo node, List<PeerClient> clients) {
    boolean isAt(NodeInfo other) {
      return node.host().equals(other.host()) && node.peerPort() == other.peerPort();
    }

    void close() {
      clients.forEach(PeerClient::close);
    }
  }

  /**
   * @param self this node's id
   * @param transport stays the caller's, who closes it after the pool
   */
  public PeerPool(int self, Topology topology, ClusterSecret secret, PeerOptions options,
      PeerTransport transport,
      PeerTimer timer, SecureRandom random) {
    this.topology = topology;
    this.shared = new Shared(self, secret, options, transport, timer, random, new PeerStats());
    topology.listen(this::follow);
    topology.listen(this::giveUpReplaced);
  }

  public PeerStats stats() {
    return shared.stats();
  }

  @Override
  public void send(int node, PeerRequest request, Callback callback) {
    send(node, way(request.table(), request.slotFrom()), request, callback);
  }

  /** Uses one more connection, which opens on first use. */
  @Override
  public void sendUrgent(int node, PeerRequest request, Callback callback) {
    send(node, shared.options().connections(), request, callback);
  }

  private void send(int node, int connection, PeerRequest request, Callback callback) {
    Peer peer = peer(node);
    if (peer == null) {
      request.command().release();
      shared.transport().group().execute(
          () -> callback.done(new PeerOutcome.NotSent(PeerOutcome.NotSent.Cause.UNREACHABLE)));
      return;
    }
    peer.clients().get(connection).send(request, callback, peer.node());
  }

  @Override
  public int way(int table, int slot) {
    return ((table * 31 + slot) * 0x9e3779b9 >>> 16) % shared.options().connections();
  }

  /** Requests for a node are about to come: it is connected to before. Does not wait. */
  @Override
  public void expect(int node) {
    Peer peer = peer(node);
    if (peer != null) {
      peer.clients().subList(0, shared.options().connections()).forEach(PeerClient::open);
    }
  }

  private @Nullable Peer peer(int id) {
    Peer known = peers.get(id);
    NodeInfo node = topology.node(id);
    if (known != null && known.node().equals(node)) {
      return known;
    }
    return closed || node == null ? null : peers.compute(id, (_, current) -> {
      if (current == null) {
        return connect(node);
      }
      if (!current.isAt(node)) {
        current.clients.forEach(client -> client.moveTo(node));
      }
      return new Peer(node, current.clients);
    });
  }

  private Peer connect(NodeInfo node) {
    return new Peer(node,
        Stream.generate(() -> new PeerClient(node, shared)).limit(shared.options().connections() + 1L)
            .toList());
  }

  private void follow(TopologyChange change) {
    peers.forEach((id, known) -> {
      if (peer(id) == null && peers.remove(id, known)) {
        known.clients.forEach(PeerClient::drainAndClose);
      }
    });
  }

  /** A leader that was replaced may be frozen, and would keep the requests that it has until their deadline. */
  private void giveUpReplaced(TopologyChange change) {
    if (!change.tables().isEmpty()) {
      peers.values().forEach(peer -> peer.clients()
          .forEach(client -> client.giveUp(request -> isReplaced(peer.node().id(), request))));
    }
  }

  /** In all slots that the request names. */
  private boolean isReplaced(int leader, PeerRequest request) {
    Table table = request.epoch() == 0 ? null : topology.table(request.table());
    // A departing writer still sends its last replies. The change that removes it is checked again.
    if (table == null || request.slotFrom() >= table.slots()
        || table.layout().departing(leader).isPresent()) {
      return false;
    }
    SlotRange range = table.range(request.slotFrom());
    while (range.leader() != leader && range.to() < Math.min(request.slotTo(), table.slots() - 1)) {
      range = table.range(range.to() + 1);
    }
    return range.leader() != leader && table.range(request.slotFrom()).epoch() > request.epoch();
  }

  /** Closes all connections; what is under way has its outcome before the event loops end. */
  @Override
  public void close() {
    closed = true;
    peers.values().forEach(Peer::close);
    peers.clear();
  }
}
