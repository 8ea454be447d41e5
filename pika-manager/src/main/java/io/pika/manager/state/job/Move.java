package io.pika.manager.state.job;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.table.TableRecord;
import java.util.List;

/**
 * What one node has of some slots goes to another one. Where it stands is read from the slots' ranges, so it can be gone on with by
 * anybody at any time.
 *
 * @param to last slot, inclusive
 * @param source node id
 * @param target node id
 */
public record Move(int table, int from, int to, int source, int target, Part part) {
  /** What goes. */
  public enum Part {
    /** The replica, and with it the leadership if the source leads. */
    REPLICA,
    /** Only the leadership: the target has a replica that counts, and the source keeps its own. */
    LEADERSHIP
  }

  public int slots() {
    return to - from + 1;
  }

  /**
   * Whether there is nothing left to give away, for all slots of a piece of the table's ranges. Where the table has come to ask for
   * more replicas meanwhile, both nodes keep theirs.
   */
  public boolean isDone(TableRecord placed, SlotRange range) {
    return switch (part) {
      case REPLICA -> !range.replicas().contains(source)
          || counts(range, source) && counts(range, target)
              && range.counting() <= placed.replication().replicas();
      case LEADERSHIP -> range.leader() != source;
    };
  }

  private static boolean counts(SlotRange range, int node) {
    return range.replicas().contains(node) && !range.learners().contains(node);
  }

  /** Whether the target has all that was to go to it. */
  public boolean hasArrived(TableRecord placed) {
    return pieces(placed).stream().allMatch(piece -> switch (part) {
      case REPLICA -> piece.replicas().contains(target);
      case LEADERSHIP -> piece.leader() == target;
    });
  }

  /** Whether some of it is still to be given away. */
  public boolean isLeft(TableRecord placed) {
    return pieces(placed).stream().anyMatch(piece -> !isDone(placed, piece));
  }

  /** Whether the target has begun to get a replica that is not there for good yet, or the source has not let go of its own. */
  public boolean isUnderWay(SlotRange range) {
    return part == Part.REPLICA && range.replicas().contains(source) && range.replicas().contains(target);
  }

  /** The pieces of a table's ranges that this is about. */
  public List<SlotRange> pieces(TableRecord placed) {
    return placed.ranges().stream().filter(range -> range.from() <= to && from <= range.to())
        .map(range -> range.part(Math.max(from, range.from()), Math.min(to, range.to()))).toList();
  }
}
