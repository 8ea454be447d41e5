package io.pika.node.gateway.readrouting;

/**
 * Keeps a connection's commands in order although some go to replicas and others to leaders. Requests are numbered from 1, and their
 * replies leave in that order. Confined to the connection's event loop.
 */
public final class ReadOrder {
  public enum Target {
    LEADER, REPLICA,
    /** Ask again when all earlier requests are answered. */
    WAIT
  }

  private final ReadPipeline pipeline;
  private long lastReplicaRead;
  /** The last read that followed an unanswered command to the leader. */
  private long lastLeaderRead;
  private long lastOther;

  public ReadOrder(ReadPipeline pipeline) {
    this.pipeline = pipeline;
  }

  public ReadPipeline pipeline() {
    return pipeline;
  }

  /** For a command that no replica can run. It waits for earlier replica reads, which might otherwise see its effects. */
  public Target other(long answered) {
    return answered < lastReplicaRead ? Target.WAIT : Target.LEADER;
  }

  /** For a read that a replica can run. Other commands show as gaps between the numbers, so the fast path need not report them. */
  public Target read(long number, long answered) {
    if (number - 1 != Math.max(lastReplicaRead, lastLeaderRead)) {
      lastOther = number - 1;
      pipeline.usedLeader();
    }
    if (answered >= lastReplicaRead && answered < lastOther) {
      // Waiting would cost a pipeline of mixed commands one commit for each write.
      lastLeaderRead = number;
      return Target.LEADER;
    }
    if (answered < lastLeaderRead) {
      // Otherwise a connection that always has reads in flight would never leave the leader.
      return Target.WAIT;
    }
    lastReplicaRead = number;
    return Target.REPLICA;
  }
}
