package io.pika.node;

import io.netty.buffer.ByteBuf;
import io.pika.proxy.peer.PeerStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a replication stream that a peer opens to a node without a store. */
record RefusedStream(int node, PeerStream stream) implements PeerStream.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedStream.class);

  @Override
  public void received(ByteBuf message) {
    stream.close();
  }

  @Override
  public void closed() {
    LOG.debug("closed a replication stream from node {}: this node has no store", node);
  }
}
