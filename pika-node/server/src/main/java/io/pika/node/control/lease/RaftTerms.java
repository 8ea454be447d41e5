package io.pika.node.control.lease;

import io.pika.core.model.SlotRange;

/** The raft terms in which this node leads. Called under slot locks; must not block. */
public interface RaftTerms {
  /** Whether commands may run in a range of a raft table. */
  boolean serves(SlotRange range);

  /** Whether this node leads the range, and no later leader can be unaware of the slots that are closed now. */
  boolean hasFenced(SlotRange range);
}
