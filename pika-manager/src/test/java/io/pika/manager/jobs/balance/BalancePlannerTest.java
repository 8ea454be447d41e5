package io.pika.manager.jobs.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.SlotLoad;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class BalancePlannerTest {
  private static final long MB = 1 << 20;
  private static final BalancePolicy MOVES = new BalancePolicy(true, 0, 0);
  private static final BalancePolicy SPLITS = new BalancePolicy(false, 100 * MB, 1000);
  /** Slot 2 starts at an automatic boundary. */
  private static final KeyRanges RANGES = KeyRanges.splitAt(List.of(Bytes.of("g")))
      .with(new RangeChange.Split(Bytes.of("p"), KeyRanges.Boundary.AUTOMATIC)).committed();

  @Test
  void largeAndBusyRangesSplit() {
    assertThat(plan(RANGES, SPLITS, new int[]{1, 1, 1}, new long[]{0, 1000, 1001}, new long[]{101, 100, 0}))
        .map(Proposal::subject).containsExactlyInAnyOrder("split 0", "split 2");
  }

  @Test
  void onlyColdNeighboursAtAnAutomaticBoundaryMerge() {
    int[] leaders = {1, 2, 3};
    assertThat(plan(RANGES, SPLITS, leaders, new long[3], new long[3])).map(Proposal::subject)
        .containsExactly("merge p");
    assertThat(plan(RANGES, SPLITS, leaders, new long[]{0, 150, 150}, new long[3])).isEmpty();
    assertThat(plan(RANGES, SPLITS, leaders, new long[3], new long[]{0, 0, 30})).isEmpty();
  }

  @Test
  void oneHotSlotOrATinyTableStays() {
    assertThat(plan(null, MOVES, new int[]{1, 2, 3}, new long[]{9000, 5, 5}, new long[3])).isEmpty();
    assertThat(plan(null, MOVES, new int[]{1, 1, 1}, new long[]{5, 5, 5}, new long[]{1, 1, 1})).isEmpty();
  }

  @Test
  void movesOfAHashTableConverge() {
    for (int seed = 0; seed < 50; seed++) {
      long[] weights = new Random(seed).longs(64, 1, 1000).toArray();
      long[] ops = seed % 2 == 0 ? weights : new long[64];
      long[] sizes = seed % 2 == 0 ? new long[64] : weights;
      int[] leaders = IntStream.generate(() -> 1).limit(64).toArray();
      for (int round = 0; round < 5; round++) {
        plan(null, MOVES, leaders, ops, sizes).stream()
            .flatMap(each -> ((Proposal.Relocate) each).moves().stream())
            .forEach(move -> Arrays.fill(leaders, move.from(), move.to() + 1, move.target()));
      }
      assertThat(plan(null, MOVES, leaders, ops, sizes)).isEmpty();
      for (int node : List.of(1, 2, 3)) {
        assertThat(IntStream.range(0, 64).filter(slot -> leaders[slot] == node)
            .mapToLong(slot -> weights[slot]).sum())
            .isLessThanOrEqualTo(Arrays.stream(weights).sum() * 5 / 12);
      }
    }
  }

  @Test
  void aSpikeIsIgnoredAndAFailureBacksOff() {
    Damper damper = new Damper();
    List<Proposal> hot = List.of(new Proposal.Split(0, ""));
    assertThat(Stream.of(hot, hot, List.<Proposal>of(), hot, hot, hot)
        .map(round -> damper.choose(round).isPresent()))
        .containsExactly(false, false, false, false, false, true);
    damper.backOff();
    assertThat(Stream.generate(() -> damper.choose(hot)).takeWhile(Optional::isEmpty))
        .hasSize(Damper.BACK_OFF_ROUNDS + Damper.ROUNDS - 1);
  }

  private static List<Proposal> plan(@Nullable KeyRanges ranges, BalancePolicy policy, int[] leaders,
      long[] ops,
      long[] megabytes) {
    List<SlotRange> placed = new ArrayList<>();
    Map<Integer, SlotLoad> loads = new HashMap<>();
    for (int slot = 0; slot < leaders.length; slot++) {
      placed.add(new SlotRange(slot, slot, 1, leaders[slot], List.of(leaders[slot])));
      loads.put(slot, SlotLoad.newBuilder().setSlot(slot).setKeys(100).setOpsPerSecond(ops[slot])
          .setBytes(megabytes[slot] * MB).build());
    }
    var table = new TableRecord(1, "t", leaders.length, TableState.READY, false, "", CrossSlot.REFUSE,
        Replication.NONE, placed, 0, 0, Map.of(), List.of(), 0, null,
        new TableDetails(null, 0, Tenancy.DEFAULT, ranges, policy, ReadConsistency.STRONG,
            ComputePolicy.DEDICATED));
    return new BalancePlanner(table, new TableLoad(loads), new TreeMap<>(Map.of(1, "", 2, "", 3, ""))).plan();
  }
}
