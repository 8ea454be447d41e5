package io.pika.node.raft.net;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.RaftGroup;
import io.pika.core.rpc.RaftAnnouncement;
import io.pika.core.topology.RaftCodec;
import io.pika.core.topology.Topology;
import io.pika.node.wal.transport.Frame;
import io.pika.node.wal.transport.RaftNetwork;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells every node that routes requests who leads a raft group, without the manager. A leader repeats it, so losses do no harm. Thread-safe. */
public final class Announcements {
  private static final Logger LOG = LoggerFactory.getLogger(Announcements.class);

  private final int self;
  private final Topology topology;
  private final RaftNetwork network;
  private final Set<Delivery> inFlight = ConcurrentHashMap.newKeySet();

  private record Delivery(int node, int group, long term) {}

  public Announcements(int self, Topology topology, RaftNetwork network) {
    this.self = self;
    this.topology = topology;
    this.network = network;
  }

  /** Lets the topology follow the announcements of other nodes. */
  public static void listen(RaftNetwork network, Topology topology) {
    network.register(Frame.ANNOUNCEMENTS, request -> {
      RaftAnnouncement news = RaftAnnouncement.parseFrom(request.body);
      topology.learnRaftLeader(RaftCodec.decode(news.getGroup()), news.getTerm(), news.getLeader());
      return new byte[0];
    });
  }

  /** Does not wait for other nodes. */
  public void announce(RaftGroup group, long term) {
    topology.learnRaftLeader(group, term, self);
    Frame frame = Frame.toService(Frame.ANNOUNCEMENTS, RaftAnnouncement.newBuilder()
        .setGroup(RaftCodec.encode(group)).setTerm(term).setLeader(self).build().toByteArray());
    for (NodeInfo node : topology.nodes()) {
      Delivery delivery = new Delivery(node.id(), group.id(), term);
      if (node.id() != self && (node.has(NodeRole.DATA) || node.has(NodeRole.GATEWAY))
          && inFlight.add(delivery)) {
        Thread.startVirtualThread(() -> deliver(delivery, frame));
      }
    }
  }

  private void deliver(Delivery delivery, Frame frame) {
    try {
      network.call(delivery.node, frame, RaftNetwork.TIMEOUT);
    } catch (IOException unreachable) {
      LOG.debug("{} failed: {}", delivery, unreachable.getMessage());
    } finally {
      inFlight.remove(delivery);
    }
  }
}
