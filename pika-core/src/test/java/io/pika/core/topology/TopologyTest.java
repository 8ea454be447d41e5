package io.pika.core.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private final Topology topology = new Topology();

  private static Table table(int id, Acks acks, Integer... replicas) {
    return new Table(id, "t-" + id, 1, TableState.READY, false, "", CrossSlot.REFUSE, acks,
        List.of(new SlotRange(0, 0, 1, replicas[0], List.of(replicas))));
  }

  private void apply(boolean snapshot, List<Table> tables, List<Integer> removed) {
    topology
        .apply(new TopologyChange(topology.version() + 1, snapshot, List.of(), tables, List.of(), removed));
  }

  @Test
  void tablesWhoseIdsEndAlikeComeChangeAndGoEachByItself() {
    int other = 1 + Topology.AT_HAND;
    apply(false, List.of(table(1, Acks.NONE, 1), table(other, Acks.NONE, 2)), List.of());
    assertThat(topology.table(1)).isEqualTo(table(1, Acks.NONE, 1));
    assertThat(topology.table(other + Topology.AT_HAND)).isNull();
    apply(false, List.of(table(1, Acks.NONE, 3)), List.of());
    assertThat(topology.table(1)).isEqualTo(table(1, Acks.NONE, 3));
    apply(false, List.of(), List.of(1));
    assertThat(topology.table(1)).isNull();
    assertThat(topology.table(other)).isEqualTo(table(other, Acks.NONE, 2));
    apply(false, List.of(table(other, Acks.NONE, 3)), List.of());
    apply(true, List.of(), List.of());
    assertThat(topology.table(other)).isNull();
  }

  @Test
  void tablesThatFollowersHaveToDoWithAreKnownByThemselves() {
    Table alone = table(1, Acks.NONE, 1);
    Table followed = table(2, Acks.NONE, 1, 2);
    Table asking = table(3, Acks.MAJORITY, 1);
    apply(false, List.of(alone, followed, asking), List.of());
    assertThat(topology.replicatedTables()).containsExactlyInAnyOrder(followed, asking);
    apply(false, List.of(table(1, Acks.NONE, 1, 2), table(2, Acks.NONE, 1)), List.of(3));
    assertThat(topology.replicatedTables()).containsExactly(table(1, Acks.NONE, 1, 2));
    apply(true, List.of(followed), List.of());
    assertThat(topology.replicatedTables()).containsExactly(followed);
  }
}
