package io.pika.node.store.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WalOffsetsTest {
  @Test
  void onlyBoundariesAfterALengthenedRecordMove() {
    AtomicLong logged = new AtomicLong();
    WalOffsets wal = new WalOffsets(1000, logged::get);
    List<WalOffsets.Mark> marks = new ArrayList<>();
    for (int record = 0; record <= 4; record++) {
      logged.set(100L * record);
      marks.add(wal.mark());
    }
    wal.commit(200, 1290);
    wal.commit(0, 1290);
    wal.commit(200, 1580);
    marks.add(wal.mark());

    assertThat(marks.stream().map(mark -> wal.await(mark).orElseThrow())).containsExactly(1000L, 1100L, 1290L,
        1390L, 1580L, 1580L);
    assertThatThrownBy(() -> wal.commit(100, 1679)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> wal.commit(0, 1579)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void appendsEndAtMarksSoOtherWritersCannotShiftThem() {
    AtomicLong logged = new AtomicLong(100);
    WalOffsets wal = new WalOffsets(1000, logged::get);
    WalOffsets.Mark mark = wal.mark();
    logged.set(250);

    assertThat(wal.maxAppendBytes()).isEqualTo(100);
    wal.commit(100, 5000);
    assertThat(wal.await(mark)).hasValue(5000);
    assertThat(wal.maxAppendBytes()).isEqualTo(150);
  }
}
