package io.pika.node.coordinator;

import io.pika.core.topology.Topology;
import io.pika.proxy.peer.PeerTimer;
import java.time.InstantSource;

/**
 * What coordinators and recovery use of their node.
 *
 * @param self the node's id
 * @param timer measures all timeouts
 * @param clock decides which keys have expired
 */
public record Environment(int self, Topology topology, Transport transport, PeerTimer timer,
    InstantSource clock, TransactionStats stats) {}
