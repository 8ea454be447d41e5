package io.pika.manager.state.rules;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.SlotRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes of a table's ranges, which stay ascending and without holes. */
final class Ranges {
  private Ranges() {}

  /** Neighbours that are alike are one range. */
  static List<SlotRange> joined(List<SlotRange> ranges) {
    List<SlotRange> joined = new ArrayList<>();
    @Nullable SlotRange last = null;
    for (SlotRange range : ranges) {
      if (last != null && last.part(range.from(), range.to()).equals(range)) {
        joined.removeLast();
        last = range.part(last.from(), range.to());
      } else {
        last = range;
      }
      joined.add(last);
    }
    return joined;
  }

  /**
   * Puts something else in the place of a range or of a part of one.
   *
   * @param after of the same slots
   * @return whether it was there; if not, nothing is changed
   */
  static boolean replace(List<SlotRange> ranges, SlotRange before, SlotRange after) {
    for (int at = 0; at < ranges.size(); at++) {
      SlotRange whole = ranges.get(at);
      if (whole.from() <= before.from() && before.to() <= whole.to()) {
        if (!whole.part(before.from(), before.to()).equals(before)) {
          return false;
        }
        List<SlotRange> pieces = new ArrayList<>();
        if (whole.from() < before.from()) {
          pieces.add(whole.part(whole.from(), before.from() - 1));
        }
        pieces.add(after);
        if (before.to() < whole.to()) {
          pieces.add(whole.part(before.to() + 1, whole.to()));
        }
        ranges.remove(at);
        ranges.addAll(at, pieces);
        return true;
      }
    }
    return false;
  }

  static SlotRange atNextEpoch(SlotRange range, long version) {
    if (range.isRaft()) {
      return range
          .inRaft(range.epoch() + RaftEpoch.of(1, 0), range.leader(), range.replicas(), range.asRaft())
          .decidedAt(version);
    }
    return new SlotRange(range.from(), range.to(), range.epoch() + 1, range.leader(), range.replicas(),
        range.learners(), range.isReplicated() ? version : 0);
  }
}
