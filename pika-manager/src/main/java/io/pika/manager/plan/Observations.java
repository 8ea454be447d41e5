package io.pika.manager.plan;

import io.pika.manager.plan.serverless.NodeStatus;
import org.jspecify.annotations.Nullable;

/** What nodes have lately said; the same for the whole of one planning. */
public interface Observations {
  /** For every node of the state. */
  Observed of(int node);

  /** For the serverless planners. */
  default NodeStatus status(int node) {
    return NodeStatus.UNKNOWN;
  }

  /** What a node has answered to an order; null: nothing yet. */
  default @Nullable TwinsSaid twins(TwinsWanted wanted) {
    return null;
  }
}
