package io.pika.manager.state.rules;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Leaders that are alive and let go of slots. What a leader has let go of it never serves again at that epoch, so the next one may
 * begin at once: no lease has to run out.
 */
final class LeadershipTransfers {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private LeadershipTransfers() {}

  /**
   * The heir has all that was ever answered, so it may lead also when it did not count before. Then it takes the leader's place
   * among those that count: every acknowledged record is on as many of them as before. If it is another process by now, it may have
   * lost something: then the replicas are asked.
   */
  static Decision decide(StateView state, LeadershipRequest.HandOver request) {
    boolean there = isThere(state, request.heir());
    return decide(state, request.table(), request.slots(), request.epoch(), request.leader(),
        (range, version) -> there && range.replicas().contains(request.heir().node())
            ? inherited(range, request.epoch(), request.heir().node(), version)
            : range.decidedAt(0));
  }

  /** Whoever decided about them is gone. They are contested from now on, and the old leader may be elected again. */
  static Decision vacate(StateView state, LeadershipRequest.Vacate request) {
    return decide(state, request.table(), request.slots(), request.epoch(), request.leader(),
        (range, version) -> range.decidedAt(0));
  }

  /** What becomes of a range that has been let go of. */
  private interface Succession {
    SlotRange after(SlotRange range, long version);
  }

  private static Decision decide(StateView state, int id, List<LeadershipRequest.SlotSpan> slots, long epoch,
      Request.Voter leader, Succession succession) {
    TableRecord table = state.table(id);
    if (table == null || !table.isReplicated() || !isThere(state, leader)) {
      return NOTHING;
    }
    long version = state.nextVersion();
    List<SlotRange> ranges = new ArrayList<>(table.ranges());
    for (SlotRange range : table.ranges()) {
      for (LeadershipRequest.SlotSpan span : slots) {
        int from = Math.max(range.from(), span.from());
        int to = Math.min(range.to(), span.to());
        if (from <= to && range.isReplicated() && range.epoch() + 1 == epoch
            && range.leader() == leader.node()) {
          SlotRange before = range.part(from, to);
          Ranges.replace(ranges, before, succession.after(before, version));
        }
      }
    }
    return ranges.equals(table.ranges())
        ? NOTHING
        : new Decision.Accepted(
            List.of(new Change.TablePut(table.withRanges(Ranges.joined(ranges), version))), id);
  }

  private static SlotRange inherited(SlotRange range, long epoch, int heir, long version) {
    List<Integer> learners = new ArrayList<>(range.learners());
    if (learners.remove((Integer) heir)) {
      learners.add(range.leader());
    }
    return new SlotRange(range.from(), range.to(), epoch, heir, range.replicas(), learners, version);
  }

  private static boolean isThere(StateView state, Request.Voter voter) {
    NodeRecord node = state.node(voter.node());
    return node != null && node.startedAtMs() == voter.process();
  }
}
