package io.pika.manager.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Clusters that were filled by fewer nodes than they have now. */
final class RebalancingPropertyTest {
  @Property(tries = 300)
  void nodesHaveAboutAsMuchAndNothingIsTwiceOnANode(@ForAll @IntRange(min = 1, max = 6) int before,
      @ForAll @IntRange(min = 0, max = 3) int more, @ForAll @IntRange(min = 1, max = 3) int replicas,
      @ForAll @IntRange(min = 1, max = 12) int tables, @ForAll @IntRange(min = 0, max = 10) int sizes) {
    int copies = Math.min(replicas, before);
    List<TableRecord> placed = new ArrayList<>();
    for (int id = 0; id < tables; id++) {
      placed.add(
          table(id, 1 << (id + sizes) % 11, Placement.place(1 << (id + sizes) % 11, copies, nodes(before))));
    }
    List<Move> moves = Rebalancing.plan(placed, nodes(before + more), table -> 0);
    Map<Integer, Long> held = new HashMap<>();
    long all = 0;
    for (TableRecord table : placed) {
      for (int slot = 0; slot < table.slots(); slot++) {
        List<Integer> replicasAfter = replicas(table, slot, moves);
        assertThat(replicasAfter).doesNotHaveDuplicates().hasSize(copies);
        replicasAfter.forEach(node -> held.merge(node, 1L, Long::sum));
        all += copies;
      }
    }
    double average = (double) all / (before + more);
    for (int node = 1; node <= before + more; node++) {
      assertThat((double) held.getOrDefault(node, 0L)).as("slots of node %d", node)
          .isBetween(average * 0.85 - 3, average * 1.15 + 3);
    }
    if (more == 0) {
      assertThat(moves.stream().filter(move -> move.part() == Move.Part.REPLICA).mapToInt(Move::slots).sum())
          .as("slots moved where nothing was added").isLessThanOrEqualTo((int) (all * 0.2 + 3));
    }
  }

  private static List<Candidate> nodes(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(node -> new Candidate(node, 0, "")).toList();
  }

  private static TableRecord table(int id, int slots, List<SlotRange> ranges) {
    return new TableRecord(id, "t" + id, slots, TableState.READY, false, "", CrossSlot.REFUSE,
        Replication.NONE,
        ranges, 0, 1, Map.of(), List.of());
  }

  private static List<Integer> replicas(TableRecord table, int slot, List<Move> moves) {
    List<Integer> replicas = new ArrayList<>(
        table.ranges().stream().filter(range -> range.from() <= slot && slot <= range.to()).findFirst()
            .orElseThrow().replicas());
    moves.stream().filter(move -> move.table() == table.id() && move.part() == Move.Part.REPLICA
        && move.from() <= slot && slot <= move.to()).forEach(move -> {
          assertThat(replicas).contains(move.source());
          replicas.set(replicas.indexOf(move.source()), move.target());
        });
    return replicas;
  }
}
