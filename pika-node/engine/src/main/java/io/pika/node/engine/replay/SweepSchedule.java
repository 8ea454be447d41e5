package io.pika.node.engine.replay;

import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Slot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** When each slot's stored replies are trimmed next. It holds only slots that were written on this node. Thread-safe. */
public final class SweepSchedule {
  /** From a write to the sweep. */
  public static final Duration DELAY = Duration.ofMinutes(1);
  /** A table that is never awake for the delay is still swept once in about this many records. */
  private static final int RECORDS_PER_FIRST_SWEEP = 1024;

  /**
   * A planned sweep.
   *
   * @param first whether it is the slot's first in this epoch
   */
  public record Due(Slot slot, long epoch, long atMs, boolean first) {}

  private final Map<Slot, Due> planned = new ConcurrentHashMap<>();

  void written(Slot slot, long epoch, long index, long nowMs) {
    Due due = planned.get(slot);
    boolean first = due == null || due.epoch != epoch || due.first;
    long atMs = first && (index + 1) % RECORDS_PER_FIRST_SWEEP == 0 ? nowMs : nowMs + DELAY.toMillis();
    if (due == null || due.epoch != epoch || atMs < due.atMs) {
      plan(new Due(slot, epoch, atMs, first));
    }
  }

  /** Keeps an earlier sweep of the same epoch. */
  public void plan(Due next) {
    planned.merge(next.slot, next, (old,
        _) -> old.epoch > next.epoch || (old.epoch == next.epoch && old.atMs <= next.atMs) ? old : next);
  }

  /** Takes the most overdue sweeps, and forgets the slots that are no longer led here. */
  public List<Due> take(Leadership leadership, long nowMs, int limit) {
    planned.values()
        .removeIf(due -> leadership.check(due.slot.table(), due.slot.slot(), due.epoch) != Verdict.LEADS);
    List<Due> taken = planned.values().stream().filter(due -> due.atMs <= nowMs)
        .sorted(Comparator.comparingLong(Due::atMs)).limit(limit).toList();
    taken.forEach(due -> planned.replace(due.slot, due, new Due(due.slot, due.epoch, Long.MAX_VALUE, false)));
    return taken;
  }
}
