package io.pika.node.replica;

import io.pika.node.log.LogException;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.position.SlotPosition;
import io.pika.node.store.transfer.ReplicaApplier;
import java.nio.ByteBuffer;
import java.util.List;

/** The slots of this node, as replication sees them: what {@link ReplicaApplier} does for a store. Any thread. */
interface Slots {
  SlotPosition position(Slot slot);

  /** Whether it is not in the middle of a copy: then it can only be copied anew. */
  boolean isWhole(Slot slot);

  ReplicaApplier.Result take(ByteBuffer records, List<ReplicaApplier.End> ends, ReplicaApplier.Fence fence)
      throws LogException;

  static Slots of(ReplicaApplier following) {
    return new Slots() {
      @Override
      public SlotPosition position(Slot slot) {
        return following.position(slot);
      }

      @Override
      public boolean isWhole(Slot slot) {
        return following.isWhole(slot);
      }

      @Override
      public ReplicaApplier.Result take(ByteBuffer records, List<ReplicaApplier.End> ends,
          ReplicaApplier.Fence fence)
          throws LogException {
        if (!following.awaitRoom()) {
          throw new LogException(LogException.Kind.RETRY, "the disk is too slow or full");
        }
        return following.take(records, ends, fence);
      }
    };
  }
}
