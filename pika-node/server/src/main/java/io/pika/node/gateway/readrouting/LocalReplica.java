package io.pika.node.gateway.readrouting;

import io.pika.core.model.Table;
import io.pika.proxy.peer.Upstream;
import java.util.concurrent.Executor;

/** The follower replicas of classic tables on the client's own node. Calls do not block. */
public interface LocalReplica {
  /** Whether this node follows the slot and has recently heard from its leader. */
  boolean follows(Table table, int slot);

  /** Runs reads as a peer would. Called on the event loop; the callback runs once, on any thread. */
  void read(int table, int protocol, ReadFrames.Reads reads, Executor loop, Upstream.Callback callback);
}
