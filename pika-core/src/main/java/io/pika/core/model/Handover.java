package io.pika.core.model;

import java.util.List;

/**
 * A planned change of a serverless table's writers. Its sources are the current ranges that the targets cover; they serve until the
 * targets replace them in one topology change. Until then, the handover can be abandoned.
 *
 * @param id the topology version at which it began
 * @param targets the future ranges, ascending, each with a node that has no other role in the table
 * @param awaited the nodes that have not finished this stage
 */
public record Handover(long id, Stage stage, List<SlotRange> targets, List<Integer> awaited, String reason) {
  public enum Stage {
    /** The sources save their hot sets. */
    SAVING,
    /** The targets fill their caches and catch up with the WAL. */
    WARMING
  }

  public Handover {
    targets = List.copyOf(targets);
    awaited = List.copyOf(awaited);
  }

  /** Whether a current range is a source. */
  public boolean replaces(SlotRange range) {
    return targets.stream().anyMatch(target -> target.from() <= range.to() && range.from() <= target.to());
  }

  public Handover awaiting(Stage next, List<Integer> nodes) {
    return new Handover(id, next, targets, nodes, reason);
  }
}
