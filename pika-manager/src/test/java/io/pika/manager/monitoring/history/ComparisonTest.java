package io.pika.manager.monitoring.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.monitoring.history.Look.Seen;
import io.pika.manager.plan.Health;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What two looks at a cluster make of what happened between them. */
final class ComparisonTest {
  private static Seen seen(int id, Health health, long silentMs) {
    return new Seen(
        new NodeRecord(new NodeInfo(id, "host", 9220 + id, 1, 2, ""), "store" + id, "1", 1, false, false, 1,
            1,
            1),
        health, silentMs);
  }

  private static Look look(int leader, Seen... nodes) {
    SortedMap<Integer, Seen> all = new TreeMap<>();
    for (Seen node : nodes) {
      all.put(node.node().id(), node);
    }
    TableRecord table = new TableRecord(7, "shop", 64, TableState.READY, false, "", CrossSlot.REFUSE,
        new Replication(2, Acks.NONE),
        List.of(new SlotRange(0, 63, leader, leader, List.of(1, 2), List.of(), 1)), 1,
        1, Map.of(), List.of());
    return new Look(all, new TreeMap<>(Map.of(7, table)), new TreeMap<>());
  }

  @Test
  void nothingHappensWhenNothingChanges() {
    Look look = look(1, seen(1, Health.ALIVE, 5), seen(2, Health.ALIVE, 700));
    assertThat(Comparison.of(look, look(1, seen(1, Health.ALIVE, 900), seen(2, Health.ALIVE, 0)))).isEmpty();
  }

  @Test
  void aFailoverSaysWhoLeadsNowAndForHowLongNobodyDid() {
    List<Occurrence> found = Comparison.of(look(1, seen(1, Health.SUSPECT, 6_400), seen(2, Health.ALIVE, 0)),
        look(2, seen(1, Health.SUSPECT, 7_400), seen(2, Health.ALIVE, 0)));
    assertThat(found).singleElement().satisfies(failover -> {
      assertThat(failover.kind()).isEqualTo(Occurrence.Kind.FAILOVER);
      assertThat(failover.node()).isEqualTo(1);
      assertThat(failover.table()).isEqualTo("shop");
      assertThat(failover.text())
          .isEqualTo("64 slots failed over from node 1 after at most 7.4 s without a leader: 64 to node 2");
    });
  }

  @Test
  void aLeaderThatIsWellAndLetsGoIsNoFailover() {
    assertThat(Comparison.of(look(1, seen(1, Health.ALIVE, 5), seen(2, Health.ALIVE, 5)),
        look(2, seen(1, Health.ALIVE, 5), seen(2, Health.ALIVE, 5)))).isEmpty();
  }

  @Test
  void aNodeDiesAndComesBack() {
    Look well = look(2, seen(1, Health.ALIVE, 5));
    Look dead = look(2, seen(1, Health.DEAD, 31_000));
    assertThat(Comparison.of(well, dead)).extracting(Occurrence::kind)
        .containsExactly(Occurrence.Kind.NODE_DEAD);
    assertThat(Comparison.of(dead, well)).extracting(Occurrence::kind)
        .containsExactly(Occurrence.Kind.NODE_BACK);
  }
}
