package io.pika.core.model;

import java.util.List;

/**
 * A raft group of the WAL service, as the manager wants it. The group's leader changes the raft configuration to match.
 *
 * @param id from 1
 * @param founders ids of the nodes that bootstrapped the group; never changes. Other members join empty
 * @param members ids of the nodes that should be its voters
 */
public record WalGroup(int id, List<Integer> founders, List<Integer> members, Recovery recovery) {
  /**
   * The last time that an operator had the group continue from one member. Needs {@link FeatureLevel#SAFEGUARDS}.
   *
   * @param number counts the recoveries. A log from before the last one is never used again, except by the survivor
   * @param survivor id of the node whose log continues; 0 once it leads
   * @param firstNewTable each table with a lower id is compared with the object store before it is used again
   */
  public record Recovery(int number, int survivor, int firstNewTable) {
    public static final Recovery NONE = new Recovery(0, 0, 0);

    /** Of the table's group. */
    public static Recovery of(ClusterConfig config, Table table) {
      Serverless serverless = table.serverless();
      return serverless == null
          ? NONE
          : config.walGroup(serverless.walGroup()).map(WalGroup::recovery).orElse(NONE);
    }

    public boolean isRunning() { return survivor != 0; }
  }

  public WalGroup {
    founders = List.copyOf(founders);
    members = List.copyOf(members);
  }

  public WalGroup(int id, List<Integer> founders, List<Integer> members) {
    this(id, founders, members, Recovery.NONE);
  }

  public WalGroup withMembers(List<Integer> changed) {
    return new WalGroup(id, founders, changed, recovery);
  }

  public WalGroup withRecoveryFinished() {
    return new WalGroup(id, founders, members, new Recovery(recovery.number, 0, recovery.firstNewTable));
  }
}
