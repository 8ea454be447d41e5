package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RaftRecordsTest {
  @Test
  void tableOfFeatureLevel2StaysReadable() {
    TableRecord table = Records.table(Bytes
        .of("""
            {"id":7,"n":"t","s":1,"st":"READY","b":false,"at":1,"v":9,"rs":3,"acks":-1,"log":"RAFT","r":[[0,0,8589934597,2,[1,2,3],[3],9,
            {"group":[1,4,[1,2,3]],"pending":[3],"closed":true,"next":[2,8,[1,2,4]]}]]}"""));

    assertThat(table.replication().isRaft()).isTrue();
    assertThat(table.ranges().getFirst().epoch()).isEqualTo(RaftEpoch.of(2, 5));
    assertThat(table.ranges().getFirst().raft()).isEqualTo(new RaftPlacement(
        new RaftGroup(1, 4, List.of(1, 2, 3)), List.of(3), new RaftGroup(2, 8, List.of(1, 2, 4)), true));
    assertThat(Records.table(Records.write(table))).isEqualTo(table);
  }

  @Test
  void groupIdsAreNotReused() {
    Counters counters = new Counters(1, 2, 3, 4, 5, 6, 1, 7);
    assertThat(Records.counters(Records.write(counters))).isEqualTo(counters);
  }
}
