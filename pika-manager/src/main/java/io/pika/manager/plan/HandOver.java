package io.pika.manager.plan;

import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import io.pika.manager.state.request.Request.Voter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An order to a leader: let go of these slots for another replica, which is in step.
 *
 * @param epoch that the heir will lead at
 */
public record HandOver(int table, List<SlotSpan> slots, long epoch, Voter leader, Voter heir) {
  public HandOver {
    slots = List.copyOf(slots);
  }

  /** The first so many of its slots. */
  public HandOver first(int count) {
    return part(0, count);
  }

  /** What comes after them; null: nothing. */
  public @Nullable HandOver after(int count) {
    HandOver rest = part(count, Integer.MAX_VALUE);
    return rest.slots.isEmpty() ? null : rest;
  }

  private HandOver part(int skipped, int count) {
    List<SlotSpan> part = new ArrayList<>();
    int skip = skipped;
    int left = count;
    for (SlotSpan span : slots) {
      int from = span.from() + Math.min(skip, span.to() - span.from() + 1);
      skip -= from - span.from();
      int taken = Math.min(left, span.to() - from + 1);
      if (taken > 0) {
        part.add(new SlotSpan(from, from + taken - 1));
        left -= taken;
      }
    }
    return new HandOver(table, part, epoch, leader, heir);
  }
}
