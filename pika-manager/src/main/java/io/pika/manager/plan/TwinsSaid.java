package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node answered to {@link TwinsWanted}.
 *
 * @param inStep it has all but the last moments
 * @param whole what it has for good, by slot
 * @param why not, in words for people
 * @param failed a merge cannot succeed by waiting
 */
public record TwinsSaid(boolean inStep, Map<Integer, Whole> whole, String why, boolean failed) {
  public TwinsSaid(boolean inStep, Map<Integer, Whole> whole, String why) {
    this(inStep, whole, why, false);
  }

  public TwinsSaid {
    whole = Map.copyOf(whole);
  }

  /** Where a new slot begins. Two that are equal have the same contents. */
  public record Whole(long epoch, long index, long digest) {}

  /** Whether it has the twins of all these slots, and the same as their leader. @param shift from a slot to its twin */
  boolean hasAllOf(SlotRange range, int shift, @Nullable TwinsSaid leader) {
    for (int slot = range.from(); slot <= range.to(); slot++) {
      Whole here = whole.get(slot + shift);
      if (here == null || leader == null || !here.equals(leader.whole.get(slot + shift))) {
        return false;
      }
    }
    return true;
  }
}
