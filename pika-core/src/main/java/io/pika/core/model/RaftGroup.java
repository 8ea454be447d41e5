package io.pika.core.model;

import java.util.List;

/**
 * The raft group of one replica set. Its members never change; slots move to another group instead. It exists while a range refers to it.
 *
 * @param id from 1; 0 in a plan, until the manager stores it
 * @param createdVersion the first topology version that names it
 * @param members node ids, ascending
 */
public record RaftGroup(int id, long createdVersion, List<Integer> members) {
  public RaftGroup {
    members = members.stream().sorted().toList();
  }

  /** Stands for the group of these nodes, whether or not it exists yet. */
  public static RaftGroup of(List<Integer> members) {
    return new RaftGroup(0, 0, members);
  }

  public int majority() {
    return members.size() / 2 + 1;
  }
}
