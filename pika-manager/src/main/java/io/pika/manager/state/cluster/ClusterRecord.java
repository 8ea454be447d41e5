package io.pika.manager.state.cluster;

import java.util.Optional;
import java.util.List;
import io.pika.manager.state.table.ComputeClass;

/**
 * What there is one of.
 *
 * @param clusterId random, carried by every directory of data; empty until the cluster is founded
 * @param defaultTableMade the table {@code default} was made once; it is not made again after it was dropped
 * @param defaultCompute the class that new tenants, and new tables of the default tenant, start with
 */
public record ClusterRecord(String clusterId, long createdAtMs, boolean defaultTableMade, Eras eras,
    Rollout rollout, ComputeClass defaultCompute, List<Webhook> webhooks) {
  public static final ClusterRecord NONE = new ClusterRecord("", 0, false, Eras.NONE);

  public ClusterRecord(String clusterId, long createdAtMs, boolean defaultTableMade, Eras eras) {
    this(clusterId, createdAtMs, defaultTableMade, eras, Rollout.NONE, ComputeClass.DEDICATED, List.of());
  }

  public ClusterRecord withDefaultTable() {
    return new ClusterRecord(clusterId, createdAtMs, true, eras, rollout, defaultCompute, webhooks);
  }

  public ClusterRecord with(Eras more) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, more, rollout, defaultCompute,
        webhooks);
  }

  public ClusterRecord with(Rollout changed) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, eras, changed, defaultCompute,
        webhooks);
  }

  public ClusterRecord with(ComputeClass changed) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, eras, rollout, changed, webhooks);
  }

  public ClusterRecord withWebhooks(List<Webhook> changed) {
    return new ClusterRecord(clusterId, createdAtMs, defaultTableMade, eras, rollout, defaultCompute,
        changed);
  }

  public Optional<Webhook> webhook(String name) {
    return webhooks.stream().filter(each -> each.name().equals(name)).findFirst();
  }
}
