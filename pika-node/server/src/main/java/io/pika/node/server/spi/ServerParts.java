package io.pika.node.server.spi;

import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.node.control.Attachments;
import io.pika.node.control.ManagerDatabases;
import io.pika.node.control.barrier.TopologyBarrier;
import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.activation.Waker;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.Upstream;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * What the server is made from.
 *
 * @param self this node's id
 * @param nanoTime monotonic
 * @param wakeTimeout how long a request may wait for the compute node of a serverless table
 */
public record ServerParts(int self, Settings settings, Topology topology, Leadership leadership,
    Engine engine, PeerTransport transport, Upstream upstream, PeerTimer timer, Clock clock,
    LongSupplier nanoTime, SecureRandom random, Attachments attachments, Waker waker,
    Duration wakeTimeout, ManagerDatabases databases, TopologyBarrier barrier, ColocatedCompute colocated) {
  /** For a node that cannot wake serverless tables. */
  public ServerParts(int self, Settings settings, Topology topology, Leadership leadership, Engine engine,
      PeerTransport transport, Upstream upstream, PeerTimer timer, Clock clock,
      LongSupplier nanoTime, SecureRandom random, Attachments attachments) {
    this(self, settings, topology, leadership, engine, transport, upstream, timer, clock, nanoTime,
        random, attachments, Waker.NONE, settings.get(NodeSettings.REQUEST_TIMEOUT), ManagerDatabases.NONE,
        TopologyBarrier.NONE, new ColocatedCompute());
  }
}
