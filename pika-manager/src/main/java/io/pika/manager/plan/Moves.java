package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.Move.Part;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What an operator's choice of slots and nodes comes to. */
public final class Moves {
  private Moves() {}

  /**
   * Where the target has a copy already, only the leadership can go there.
   *
   * @param slots those that are meant
   * @param source 0: whoever leads them
   */
  public static List<Move> chosen(TableRecord table, IntPredicate slots, int source, int target) {
    List<Move> moves = new ArrayList<>();
    for (SlotRange range : table.ranges()) {
      int giver = source == 0 ? range.leader() : source;
      boolean hasCopy = hasCopy(table, range, target);
      if (giver == target || !range.replicas().contains(giver) || hasCopy && range.leader() != giver) {
        continue;
      }
      int from = -1;
      for (int slot = range.from(); slot <= range.to() + 1; slot++) {
        boolean meant = slot <= range.to() && slots.test(slot);
        if (meant && from < 0) {
          from = slot;
        } else if (!meant && from >= 0) {
          moves.add(
              new Move(table.id(), from, slot - 1, giver, target, hasCopy ? Part.LEADERSHIP : Part.REPLICA));
          from = -1;
        }
      }
    }
    return moves;
  }

  /**
   * The first piece of slots that a job has yet to hand over to another node than the one they are meant for now; null: there is none.
   *
   * @param source 0: whoever leads them
   */
  public static @Nullable SlotRange onTheirWay(TableRecord table, IntPredicate slots, int source, int target,
      JobRecord job) {
    if (job.status() != JobStatus.RUNNING && job.status() != JobStatus.PAUSED) {
      return null;
    }
    return job.moves().stream()
        .filter(move -> move.table() == table.id() && move.target() != target
            && (source == 0 || source == move.source()))
        .flatMap(move -> move.pieces(table).stream()
            .filter(piece -> piece.leader() == move.source() && !move.isDone(table, piece)))
        .filter(piece -> IntStream.rangeClosed(piece.from(), piece.to()).anyMatch(slots)).findFirst()
        .orElse(null);
  }

  /** One that is there for good, or comes for good: not what another job is about to take away, or to bring. */
  private static boolean hasCopy(TableRecord table, SlotRange range, int node) {
    return range.replicas().contains(node)
        && (!range.learners().contains(node) || range.counting() < table.replication().replicas());
  }
}
