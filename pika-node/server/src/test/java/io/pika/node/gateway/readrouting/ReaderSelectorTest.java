package io.pika.node.gateway.readrouting;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReaderSelectorTest {
  private final ReaderSelector selector = new ReaderSelector();
  private final Random random = new Random(1);

  private static long hash(int key) {
    return ReaderSelector.hash(("key:" + key).getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void keysSpreadEvenlyAndMoveOnlyToANewReader() {
    Map<Integer, Integer> keys = new HashMap<>();
    for (int key = 0; key < 8000; key++) {
      int owner = ReaderSelector.owner(hash(key), List.of(7, 4, 3, 2));
      assertThat(owner).isIn(7, ReaderSelector.owner(hash(key), List.of(2, 3, 4)));
      keys.merge(owner, 1, Integer::sum);
    }
    assertThat(keys.values()).hasSize(4).allSatisfy(count -> assertThat(count).isBetween(1800, 2200));
  }

  @Test
  void keyIsHotOnlyWhileItGetsALargeShare() {
    IntStream.range(0, 20_000).forEach(i -> selector.count(hash(i % 8 == 0 ? 0 : i % 500), random));
    assertThat(IntStream.range(0, 500).filter(key -> selector.count(hash(key), random))).containsExactly(0);
    IntStream.range(0, 20_000).forEach(i -> selector.count(hash(i % 500), random));
    assertThat(selector.count(hash(0), random)).isFalse();
  }

  @Test
  void failedReaderIsAvoidedForAWhile() {
    selector.avoid(3, 0);
    assertThat(selector.candidates(SimulatedReplicas.SERVERLESS, 1)).containsExactly(2, 4);
    assertThat(selector.candidates(SimulatedReplicas.SERVERLESS, ReaderSelector.AVOID_MS)).containsExactly(2,
        3, 4);
  }
}
