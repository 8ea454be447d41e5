package io.pika.core.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The group of a raft table's range, and the state of its move to another one. See docs/internals/replication.md.
 *
 * @param pending members that must still copy what the slots held when they came to this group
 * @param next the target of a move; null if there is none
 * @param closed the slots are not served until they belong to {@code next}
 */
public record RaftPlacement(RaftGroup group, List<Integer> pending, @Nullable RaftGroup next,
    boolean closed) {
  public RaftPlacement {
    pending = List.copyOf(pending);
  }

  public static RaftPlacement in(RaftGroup group, List<Integer> pending) {
    return new RaftPlacement(group, pending, null, false);
  }

  public RaftPlacement withPending(List<Integer> nodes) {
    return new RaftPlacement(group, nodes, next, closed);
  }

  public RaftPlacement movingTo(RaftGroup target) {
    return new RaftPlacement(group, pending, target, false);
  }

  public RaftPlacement asClosed() {
    return new RaftPlacement(group, pending, next, true);
  }

  public List<RaftGroup> groups() {
    return next == null ? List.of(group) : List.of(group, next);
  }

  /** Whether the node is a member that has the data. */
  public boolean isHeldBy(int node) {
    return group.members().contains(node) && !pending.contains(node);
  }
}
