package io.pika.node.engine.scan;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.node.engine.executor.SingleSlotRunner;
import io.pika.node.engine.task.RangeTask;

/**
 * Logs a record of the leader's epoch in every slot of a range, where the previous leader may hold an unreplicated commit decision.
 * Table-wide commands skip empty slots, and would otherwise miss a transaction that appears there after the next election. A range is
 * remembered, so that later commands take no locks for this. Thread-safe.
 */
final class ConfirmedRanges {
  private static final int MAX_RANGES = 16_384;

  private final SingleSlotRunner slots;
  /** The lowest slot from which each range is confirmed. A scan asks for ever shorter ends of a range. */
  private final Cache<RangeEnd, Integer> confirmedFrom = Caffeine.newBuilder().maximumSize(MAX_RANGES)
      .build();

  private record RangeEnd(int table, int lastSlot, long epoch) {
    RangeEnd(RangeTask task) {
      this(task.table(), task.to(), task.epoch());
    }
  }

  ConfirmedRanges(SingleSlotRunner slots) {
    this.slots = slots;
  }

  /** Never blocks. */
  boolean isPending(RangeTask task) {
    if (!slots.mayLackDecisions(task)) {
      return false;
    }
    Integer from = confirmedFrom.getIfPresent(new RangeEnd(task));
    return from == null || from > task.from();
  }

  /** Blocks and throws as {@link SingleSlotRunner#confirmInherited} does. */
  void confirm(RangeTask task) {
    if (isPending(task)) {
      for (int slot = task.from(); slot <= task.to(); slot++) {
        slots.confirmInherited(task.table(), slot, task.epoch());
      }
      confirmedFrom.asMap().merge(new RangeEnd(task), task.from(), Math::min);
    }
  }
}
