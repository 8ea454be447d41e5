package io.pika.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.backup.ArchiveCut.LoggedSteps;
import io.pika.node.transaction.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the cut with one that is computed from the true dependencies of a random history. */
class ArchiveCutPropertyTest {
  private static final int SLOTS = 4;

  private record Event(int slot, int index, CommitStep step, List<Event> causes) {}

  private final List<Event> history = new ArrayList<>();
  private int[] lengths = new int[SLOTS];

  @Test
  void findsTheLatestConsistentCutWithinAnyPrefixes() {
    int shortened = 0;
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      writeHistory(random);
      int[] limits = IntStream.of(lengths).map(length -> Math.max(0, length - random.nextInt(8))).toArray();
      ArchiveCut cut = new ArchiveCut(0);
      for (int slot : shuffledSlots(random)) {
        history.stream().filter(event -> event.slot == slot && event.index < limits[slot])
            .forEach(event -> cut.add(new LoggedSteps(slot, event.index, 0, List.of(event.step))));
        cut.advance();
      }
      Map<Integer, Long> ends = cut.finish();
      shortened += ends.size();
      assertThat(IntStream.range(0, SLOTS)
          .map(slot -> ends.getOrDefault(slot, (long) limits[slot]).intValue()).toArray())
          .as("seed %d", seed).isEqualTo(consistentWithin(limits));
    }
    assertThat(shortened).isGreaterThan(1000);
  }

  @Test
  void prepareThatWasLostLongAgoDoesNotEndTheRestore() {
    ArchiveCut cut = new ArchiveCut(ArchiveCut.MAX_CLOCK_SKEW_MS + 1);
    for (int index = 0; index < 2; index++) {
      cut.add(new LoggedSteps(0, index, index,
          List.of(new CommitStep.Decide(new TransactionId(1, index), List.of(1)))));
    }
    assertThat(cut.finish()).isEqualTo(Map.of(0, 1L));
  }

  private int[] consistentWithin(int[] limits) {
    int[] ends = limits.clone();
    for (Event event : history) {
      if (event.causes.stream().anyMatch(cause -> cause.index >= ends[cause.slot])) {
        ends[event.slot] = Math.min(ends[event.slot], event.index);
      }
    }
    return ends;
  }

  private void writeHistory(Random random) {
    history.clear();
    lengths = new int[SLOTS];
    List<Runnable> forgets = new ArrayList<>();
    for (int sequence = 0; sequence < 12; sequence++) {
      TransactionId id = new TransactionId(1, sequence);
      List<Integer> slots = shuffledSlots(random);
      int primary = slots.getFirst();
      List<Integer> others = slots.subList(1, random.nextInt(1, SLOTS + 1));
      List<Event> prepares = others.stream()
          .map(slot -> log(slot, new CommitStep.Prepare(id, primary), List.of())).toList();
      if (random.nextInt(5) == 0) {
        others.forEach(this::discard);
        continue;
      }
      Event decision = log(primary, new CommitStep.Decide(id, others), prepares);
      List<Event> commits = others.stream()
          .map(slot -> random.nextInt(5) == 0
              ? discard(slot)
              : log(slot, new CommitStep.Commit(), List.of(decision)))
          .toList();
      forgets.add(() -> log(primary, new CommitStep.Forget(id), commits));
      while (!forgets.isEmpty() && random.nextBoolean()) {
        forgets.removeLast().run();
      }
    }
  }

  private Event discard(int slot) {
    return log(slot, new CommitStep.Discard(), List.of());
  }

  private Event log(int slot, CommitStep step, List<Event> causes) {
    history.add(new Event(slot, lengths[slot]++, step, causes));
    return history.getLast();
  }

  private static List<Integer> shuffledSlots(Random random) {
    List<Integer> slots = new ArrayList<>(IntStream.range(0, SLOTS).boxed().toList());
    Collections.shuffle(slots, random);
    return slots;
  }
}
