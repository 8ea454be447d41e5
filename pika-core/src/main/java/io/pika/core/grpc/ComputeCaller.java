package io.pika.core.grpc;

/** An authenticated compute process. The answers are those of the moment, so they can change during a stream. */
public interface ComputeCaller {
  /** No table has this id. Pool processes name it to warm up their connections. */
  int WARM_UP_TABLE = Integer.MAX_VALUE;

  /** Whether the node has left the cluster. */
  boolean isReleased();

  /** Whether the table is assigned to the node. */
  boolean runs(int table);
}
