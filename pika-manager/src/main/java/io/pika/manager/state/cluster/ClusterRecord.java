package io.pika.manager.state.cluster;

import io.pika.manager.state.table.ComputeClass;

/**
 * What there is one of.
 *
 * @param clusterId random, carried by every directory of data; empty until the cluster is founded
 * @param defaultTableMade the table {@code default} was made once; it is not made again after it was dropped
 * @param defaultCompute the class that new tenants, and new tables of the default tenant, start with
 */
public record ClusterRecord(String clusterId, long createdAtMs, boolean defaultTableMade, Eras eras,
    Rollout rollout, ComputeClass defaultCompute) {
  public static final ClusterRecord NONE = new ClusterRecord("", 0, false, Eras.NONE);

  public ClusterRecord(String clusterId, long createdAtMs, boolean defaultTableMade, Eras eras) {
    this(clusterId, createdAtMs, defaultTableMade, eras, Rollout.NONE, ComputeClass.DEDICATED);
  }

  public ClusterRecord withDefaultTable() {
    return new ClusterRecord(clusterId, createdAtMs, true, eras, rollout, defaultCompute);
  }

  public ClusterRecord with(Eras more) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, more, rollout, defaultCompute);
  }

  public ClusterRecord with(Rollout changed) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, eras, changed, defaultCompute);
  }

  public ClusterRecord with(ComputeClass changed) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, eras, rollout, changed);
  }
}
