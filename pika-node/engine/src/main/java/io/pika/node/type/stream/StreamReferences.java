package io.pika.node.type.stream;

import java.util.ArrayList;
import java.util.List;

/** The consumer groups' references to a stream's entries, for one command that deletes entries (Redis 8.2). */
public final class StreamReferences {
  /** What deleting an entry does about the groups. */
  public enum Policy {
    /** The entry stays in their pending lists. */
    KEEPREF,
    /** The entry is removed from their pending lists. */
    DELREF,
    /** The entry is deleted only if all groups have read and acknowledged it. */
    ACKED
  }

  private final Policy policy;
  private final List<OpenGroup> groups = new ArrayList<>();

  /** Groups that were opened earlier must not be changed after this. */
  public StreamReferences(OpenStream stream, Policy policy) {
    this.policy = policy;
    if (policy != Policy.KEEPREF) {
      OpenGroup.each(stream, groups::add);
    }
  }

  public boolean allowsDeleting(StreamId id) {
    return policy != Policy.ACKED
        || groups.stream().noneMatch(group -> id.isAfter(group.lastId()) || group.isPending(id));
  }

  /** No entry after this one may be deleted. */
  StreamId lastDeletable() {
    return policy == Policy.ACKED
        ? groups.stream().map(OpenGroup::lastId).min(StreamId::compareTo).orElse(StreamId.MAX)
        : StreamId.MAX;
  }

  /** Applies the policy to the pending lists, for entries that are being deleted. */
  public void release(List<StreamId> ids) {
    if (policy == Policy.DELREF) {
      groups.forEach(group -> group.acknowledge(ids));
    }
  }
}
