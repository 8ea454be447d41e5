package io.pika.manager.state.request;

import io.pika.manager.state.request.Step.Reshaped;
import java.util.List;

/** Changes who leads the slots of a replicated or raft table. */
public sealed interface LeadershipRequest extends Request {
  /** The lease of a process is over, for sure: it leads no slots with several replicas by what was decided so far. */
  record Depose(int node, long process) implements LeadershipRequest {}

  /**
   * Gives slots new leaders.
   *
   * @param elected ascending, of one table
   */
  record Elect(int table, List<Elected> elected) implements LeadershipRequest {
    public Elect {
      elected = List.copyOf(elected);
    }
  }

  /**
   * A leader for some slots of one range.
   *
   * @param voters whose answers it was chosen by, itself too
   */
  record Elected(int from, int to, long epoch, int leader, List<Voter> voters) {
    public Elected {
      voters = List.copyOf(voters);
    }
  }

  /**
   * The leader of slots has let go of them, and another replica has all that they had.
   *
   * @param epoch that the heir leads at
   */
  record HandOver(int table, List<SlotSpan> slots, long epoch, Voter leader,
      Voter heir) implements LeadershipRequest {
    public HandOver {
      slots = List.copyOf(slots);
    }
  }

  /** Neighbouring slots; both ends belong to them. */
  record SlotSpan(int from, int to) {}

  /** The leader of slots has let go of them, and nobody knows for whom: a leader is elected. */
  record Vacate(int table, List<SlotSpan> slots, long epoch, Voter leader) implements LeadershipRequest {
    public Vacate {
      slots = List.copyOf(slots);
    }
  }

  /** The next step for ranges of a raft table: a new leader, or progress in a move. */
  record ChangeRaftRanges(int table, List<Reshaped> changes) implements LeadershipRequest {}
}
