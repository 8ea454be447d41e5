package io.pika.core.model;

import java.util.List;

/**
 * A raft group of the WAL service, as the manager wants it. The group's leader changes the raft configuration to match.
 *
 * @param id from 1
 * @param founders ids of the nodes that bootstrapped the group; never changes. Other members join empty
 * @param members ids of the nodes that should be its voters
 */
public record WalGroup(int id, List<Integer> founders, List<Integer> members) {
  public WalGroup {
    founders = List.copyOf(founders);
    members = List.copyOf(members);
  }
}
