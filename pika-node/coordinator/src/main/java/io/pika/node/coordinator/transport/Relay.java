package io.pika.node.coordinator.transport;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.coordinator.Delivery;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.Upstream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Carries messages between the writers of a serverless table through a trusted node, because compute nodes cannot call each other. Thread-safe. */
public final class Relay {
  private static final int MAX_TIMEOUT_MS = 60_000;

  private final Topology topology;
  private final Upstream upstream;
  /** The trusted node in use; 0 before the first message. */
  private final AtomicInteger via = new AtomicInteger();

  public Relay(Topology topology, Upstream upstream) {
    this.topology = topology;
    this.upstream = upstream;
  }

  /** Whether a node may call compute nodes itself. */
  boolean isTrusted(int node) {
    NodeInfo info = topology.node(node);
    return info != null && info.acceptsClients();
  }

  /** A gateway that has just sent a transaction is the best first guess. */
  void suggest(int gateway) {
    via.compareAndSet(0, gateway);
  }

  /** On a compute node. It keeps to one relay, which preserves the order of a slot's messages, and moves on after a failure. */
  void send(PeerRequest request, Upstream.Callback callback) {
    int node = via.updateAndGet(current -> current == 0 ? after(0) : current);
    upstream.sendUrgent(node, request, outcome -> {
      if (!(outcome instanceof PeerOutcome.Answered)) {
        via.compareAndSet(node, after(node));
      }
      callback.done(outcome);
    });
  }

  private int after(int node) {
    List<Integer> relays = topology.nodes().stream().filter(NodeInfo::acceptsClients).map(NodeInfo::id)
        .sorted().toList();
    return relays.stream().filter(id -> id > node).findFirst()
        .orElse(relays.isEmpty() ? 0 : relays.getFirst());
  }

  /** On a trusted node, which has checked that the sender writes the table. Only this node's topology chooses the receiver. */
  public void forward(PeerRequest request, PeerService.Answer answer) {
    Table table = topology.table(request.table());
    int slot = request.slotFrom();
    if (table == null || !table.isServerless() || slot >= table.slots()) {
      request.command().release();
      answer.refuse(PeerStatus.UNKNOWN_TABLE, 0);
      return;
    }
    PeerRequest relayed = new PeerRequest(table.id(), slot, slot, request.epoch(), PeerRequest.Order.NONE,
        request.protocol(),
        Math.min(request.timeoutMs(), MAX_TIMEOUT_MS), request.command());
    upstream.sendUrgent(table.range(slot).leader(), relayed, outcome -> {
      if (outcome instanceof PeerOutcome.Answered(ByteBuf reply)) {
        answer.reply(reply);
      } else {
        answer.refuse(PendingDelivery.unanswered(outcome) == Delivery.Unanswered.REFUSED
            ? PeerStatus.NOT_LEADER
            : PeerStatus.UNCONFIRMED, 0);
      }
    });
  }
}
