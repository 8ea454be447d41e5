package io.pika.proxy.peer;

/**
 * Sends requests to other nodes: {@link PeerPool} over the network, a fake in simulations.
 *
 * <p>Requests for one slot of one table reach the node in the order of the calls. A call does not block, may
 * come from any thread, and takes over the reference to the request's command. The callback is told exactly
 * once, within the request's timeout and a little, on any thread but never inside the call.
 */
public interface Upstream {
  void send(int node, PeerRequest request, Callback callback);

  /** Sends a request that others may be waiting for, such as the release of a lock. It has no order with those of {@link #send}, and is not subject to their limits. */
  default void sendUrgent(int node, PeerRequest request, Callback callback) {
    send(node, request, callback);
  }

  /** Requests for slots with the same number go the same way to a node: one request may name several of them, and stay in order with all. */
  default int way(int table, int slot) {
    return 0;
  }

  /** A hint that requests for a node are about to come. Does not block. */
  default void expect(int node) {}

  /** Must not block. */
  interface Callback {
    void done(PeerOutcome outcome);
  }
}
