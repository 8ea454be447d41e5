package io.pika.manager.plan.serverless;

import io.pika.manager.state.table.ComputeClass;
import java.time.Duration;

/**
 * The manager's settings for compute classes.
 *
 * @param initialDefault the default class of a new cluster
 * @param maxTenants on one shared node
 * @param promoteUnits the CPU use, in capacity units, at which a tenant is busy
 * @param promoteAfter how long a tenant or a shared node must be busy
 * @param demoteAfter how long a tenant, or the shared nodes, must be quiet
 */
public record SharingOptions(ComputeClass initialDefault, int maxTenants, double promoteUnits,
    Duration promoteAfter,
    Duration demoteAfter, Deployment deployment) {
  public static final SharingOptions DEDICATED = new SharingOptions(ComputeClass.DEDICATED, 1000, 1,
      Duration.ofSeconds(30),
      Duration.ofMinutes(10), Deployment.CLUSTER);

  public enum Deployment {
    CLUSTER,
    /** The only compute node runs in the manager's process, and is shared. */
    STANDALONE
  }

  public boolean hasDedicatedNodes() {
    return deployment == Deployment.CLUSTER;
  }
}
