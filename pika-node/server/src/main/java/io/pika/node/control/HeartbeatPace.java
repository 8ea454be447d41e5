package io.pika.node.control;

import io.pika.core.disk.DiskProbe;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.StorageStatus;
import org.jspecify.annotations.Nullable;

/**
 * When the next heartbeat is due. They are most of what an idle node does, so one that has had nothing new to say for a while <em>rests</em>: it
 * leaves some out. Never where a table has followers, whose failover depends on every one of them. Knows no clock; one thread.
 */
final class HeartbeatPace {
  /** So many heartbeats in a row have said the same before it rests. */
  static final int CALM = 20;
  private static final int INTERVALS_AT_REST = 4;
  /** The manager gets at least so many within the time after which it suspects a node. */
  private static final int FOR_EACH_LEASE = 3;

  private @Nullable HeartbeatRequest last;
  private int calm;

  /**
   * @param sent and answered just now
   * @param mayRest no table has followers
   * @return milliseconds until the next one
   */
  long after(HeartbeatRequest sent, long intervalMs, long leaseMs, boolean mayRest) {
    calm = mayRest && last != null && saysTheSame(last, sent) ? Math.min(CALM, calm + 1) : 0;
    last = sent;
    return calm < CALM
        ? intervalMs
        : Math.clamp(leaseMs / FOR_EACH_LEASE, intervalMs, INTERVALS_AT_REST * intervalMs);
  }

  /** Of what anybody waits for. */
  private static boolean saysTheSame(HeartbeatRequest before, HeartbeatRequest now) {
    return now.getServes() && now.getSizesCount() + now.getPurgedTablesCount() + now.getLetGoCount() == 0
        && now.getAppliedVersion() == before.getAppliedVersion()
        && now.getOperations() == before.getOperations()
        && now.getConnections() == before.getConnections() && now.getTrouble().equals(before.getTrouble())
        && areRolesIdle(before, now);
  }

  private static boolean areRolesIdle(HeartbeatRequest before, HeartbeatRequest now) {
    return now.getWalGroupsList().equals(before.getWalGroupsList())
        && now.getStorage().getTablesCount() + now.getCapacity().getTablesCount() == 0
        && withoutFreeSpace(now.getStorage()).equals(withoutFreeSpace(before.getStorage()))
        && now.getDiskStalledMs() < DiskProbe.SLOW_MS && now.getDiskFull() == before.getDiskFull();
  }

  /** Other programs change it all the time. */
  private static StorageStatus withoutFreeSpace(StorageStatus status) {
    return status.toBuilder().setTiering(status.getTiering().toBuilder().clearStoreFreeBytes()).build();
  }
}
