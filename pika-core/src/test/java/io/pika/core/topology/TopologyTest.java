package io.pika.core.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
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

  @Test
  void aDatabaseNumberBelongsToOneTenantAndPassesToANewTable() {
    Tenancy third = new Tenancy(1, 3, Limits.NONE);
    Table old = table(7, Acks.NONE, 1).with(third);
    Table next = table(8, Acks.NONE, 1).with(third);
    Table dropping = new Table(7, old.name(), 1, TableState.DROPPING, false, "", old.ranges()).with(third);
    Tenant acme = new Tenant(1, "acme", "", Limits.NONE, List.of());
    topology.apply(TopologyCodec.decode(TopologyCodec.encode(
        new TopologyChange(1, true, List.of(), List.of(old), List.of(), List.of()).withTenants(List.of(acme),
            List.of()))));
    assertThat(topology.tenant("acme")).isEqualTo(acme);
    assertThat(topology.database(1, 3)).isEqualTo(old);
    assertThat(topology.database(2, 3)).isNull();
    assertThat(topology.database(Tenant.DEFAULT_ID, 7)).isNull();

    apply(false, List.of(next, dropping), List.of());
    apply(false, List.of(next), List.of(7));
    assertThat(topology.tablesOf(1)).containsExactly(next);

    apply(true, List.of(), List.of());
    assertThat(topology.tenant("acme")).isNull();
    assertThat(topology.tablesOf(1)).isEmpty();
  }
}
