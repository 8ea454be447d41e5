package io.pika.manager.plan.serverless;

import io.pika.core.disk.DiskProbe;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.WalGroupStatus;
import java.util.Optional;

/**
 * What the manager has observed of a node's serverless roles.
 *
 * @param heartbeat the latest; empty if the node's process has sent none in this term
 * @param silentMs does not include time in which the manager itself was paused or cut off
 */
public record NodeStatus(HeartbeatRequest heartbeat, long silentMs, Contact contact) {
  public static final NodeStatus UNKNOWN = new NodeStatus(HeartbeatRequest.getDefaultInstance(), 0,
      Contact.CURRENT);

  /** The failure detector's verdict. */
  public enum Contact {
    CURRENT,
    /** Its connection has just closed; it may reconnect. */
    CLOSED,
    /** Heartbeats are overdue; the process may be paused or cut off. */
    OVERDUE,
    /** Heartbeats are overdue and its connection is closed. */
    EXITED,
    /** Silent for node-dead-after. */
    DEAD,
    /** Another node has since registered at its address. */
    REPLACED
  }

  /** Whether others should take over its work. Not the opposite of {@link #isReady}: a node that is starting is neither. */
  public boolean hasFailed() {
    return contact != Contact.CURRENT && contact != Contact.CLOSED;
  }

  /** Whether it may be given work. */
  public boolean isReady() {
    return !hasFailed() && heartbeat.getServes() && !heartbeat.getStopping();
  }

  /** The part of a shared node's CPU capacity that is in use. The node is not trusted to stay between 0 and 1. */
  public double utilization() {
    double part = heartbeat.getCapacity().getUsedUnits() / heartbeat.getCapacity().getNodeUnits();
    return part > 0 ? Math.min(1, part) : 0;
  }

  /** Half, because commands run on event loops that have fewer threads than the process has cores. */
  public boolean isBusy() {
    return utilization() >= 0.5;
  }

  public boolean hasWorkingDisk() {
    return !heartbeat.getDiskFull() && heartbeat.getDiskStalledMs() < DiskProbe.SLOW_MS;
  }

  /** Whether its work should move to a node with a working disk, if there is one. A slow disk is neither working nor failed. */
  boolean hasFailedDisk() {
    return heartbeat.getDiskFull() || heartbeat.getDiskStalledMs() >= DiskProbe.STALLED_MS;
  }

  Optional<WalGroupStatus> walGroup(int id) {
    return hasFailed()
        ? Optional.empty()
        : heartbeat.getWalGroupsList().stream().filter(group -> group.getGroup() == id).findFirst();
  }
}
