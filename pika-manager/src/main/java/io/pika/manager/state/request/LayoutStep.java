package io.pika.manager.state.request;

import io.pika.core.model.SlotRange;
import java.util.List;

/** One change of a {@link ComputeLayout}. A step that no longer applies changes nothing. */
public sealed interface LayoutStep {
  record AddReader(int node) implements LayoutStep {}

  record SetReaderReady(int node, boolean ready) implements LayoutStep {}

  /**
   * Removes a reader or a departing writer, or abandons the handover of a target.
   *
   * @param error empty if the node has not failed
   */
  record Unassign(int node, String error) implements LayoutStep {}

  /**
   * Starts a handover that divides the sources' slots evenly among the targets.
   *
   * @param sources adjacent ranges, as the planner found them
   */
  record BeginHandover(List<SlotRange> sources, List<Integer> targets, String reason) implements LayoutStep {}

  /** A node has finished its stage of a handover. After the last target, the targets become writers. */
  record Prepared(long handover, int node) implements LayoutStep {}
}
