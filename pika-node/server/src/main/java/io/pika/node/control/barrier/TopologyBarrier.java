package io.pika.node.control.barrier;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A read barrier for the topology. Any thread. */
public interface TopologyBarrier {
  /** For a process that cannot ask a manager: its topology counts as current. */
  TopologyBarrier NONE = _ -> CompletableFuture.completedFuture(true);

  /**
   * Yields true once this node has every change that the manager had answered before this call, and false if that is not known in time.
   * It neither blocks nor fails.
   */
  CompletableFuture<Boolean> await(Duration timeout);
}
