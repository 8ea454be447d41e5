package io.pika.node.raft;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.node.raft.copy.SlotCopier;
import io.pika.node.store.transfer.RaftSlots;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group, its current layout, and the parts of the node that its member uses. */
record GroupContext(RaftGroup group, Supplier<GroupLayout> layouts, RaftNode.Options node, RaftSlots slots,
    SlotCopier copier, RaftMetrics metrics) {
  GroupLayout layout() {
    return layouts.get();
  }

  /** Null unless the topology has the slot in this group. */
  @Nullable
  SlotRange rangeOf(int table, int slot) {
    SlotRange range = GroupLayout.rangeOf(node.topology(), table, slot);
    return range != null && range.asRaft().group().id() == group.id() ? range : null;
  }
}
