package io.pika.manager.plan.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.manager.state.cluster.Rollout;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RolloutTest {
  private static Rollout.Rule everywhere(String revision, int percent) {
    return new Rollout.Rule(revision, percent, "", "");
  }

  @Test
  void raisingThePercentageOnlyAddsTenants() {
    Rollout rollout = Rollout.NONE;
    Set<String> before = Set.of();
    for (int percent : List.of(1, 5, 25, 50, 100)) {
      Rollout next = rollout.with(everywhere("v2", percent));
      Set<String> moved = IntStream.range(0, 10_000).mapToObj(i -> "t" + i)
          .filter(tenant -> next.revisionOf("", tenant, percent).equals("v2")).collect(Collectors.toSet());
      assertThat(moved.containsAll(before)).isTrue();
      assertThat(moved.size()).isBetween(percent * 80, percent * 120);
      rollout = next;
      before = moved;
    }
    assertThat(rollout.rules()).hasSize(1);
  }

  @Test
  void firstMatchingRuleApplies() {
    Rollout rollout = Rollout.NONE.with(everywhere("v2", 5)).with(new Rollout.Rule("v3", 100, "us", ""))
        .with(new Rollout.Rule("base", 100, "", "bank-")).with(everywhere("v2", 100));
    assertThat(rollout.revisionOf("us", "bank-1", 1)).isEqualTo("base");
    assertThat(rollout.revisionOf("us", "acme", 1)).isEqualTo("v3");
    assertThat(rollout.revisionOf("eu", "acme", 1)).isEqualTo("v2");
    assertThat(rollout.withoutRulesOf("v3").revisionOf("us", "acme", 1)).isEqualTo("v2");
    assertThat(rollout.with(everywhere("v4", 100)).with(everywhere("v2", 100)).revisionOf("eu", "acme", 1))
        .isEqualTo("v2");
  }

  @Test
  void completedRolloutKeepsOneSpareOfItsPredecessor() {
    Rollout half = Rollout.NONE.with(everywhere("v2", 100)).with(everywhere("v3", 50));
    assertThat(RevisionPools.spares(Rollout.NONE, "", 2)).isEqualTo(Map.of("base", 2));
    assertThat(RevisionPools.spares(half, "", 2)).containsEntry("v2", 2).containsEntry("v3", 2);
    assertThat(RevisionPools.spares(half.with(everywhere("v3", 100)), "", 2))
        .isEqualTo(Map.of("v3", 2, "v2", 1));
  }

  @Test
  void movesGetTheLastFreeNode() {
    Map<String, Integer> spares = Map.of("base", 2, "v2", 2);
    assertThat(RevisionPools.processes(Map.of("base", 3), Map.of("v2", 3), spares, 4))
        .isEqualTo(Map.of("base", 3, "v2", 1));
    assertThat(RevisionPools.processes(Map.of("base", 3), Map.of(), spares, 5))
        .isEqualTo(Map.of("base", 4, "v2", 1));
    assertThat(RevisionPools.processes(Map.of("base", 3), Map.of("v2", 3), spares, 16))
        .isEqualTo(Map.of("base", 5, "v2", 3));
  }
}
