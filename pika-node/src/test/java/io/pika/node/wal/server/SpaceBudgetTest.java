package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalFragment;
import org.junit.jupiter.api.Test;

class SpaceBudgetTest {
  @Test
  void tablesShareTheGroupsBoundOnceItIsReached() {
    assertThat(new SpaceBudget(100, 799, 20, 1L << 40).limitBytes()).isEqualTo(100);
    assertThat(new SpaceBudget(100, 800, 20, 1L << 40).limitBytes()).isEqualTo(40);
    assertThat(new SpaceBudget(100, 800, 2, 1L << 40).limitBytes()).isEqualTo(100);
  }

  @Test
  void aLowDiskStopsWritersAndAFullOneStillTakesTrimsAndLeases() {
    WalCommand append = WalCommand.newBuilder().setAppend(ByteString.fromHex("00")).build();
    SpaceBudget low = new SpaceBudget(100, 0, 0, 200 << 20);
    assertThat(low.limitBytes()).isZero();
    assertThat(low.admits(append)).isTrue();
    assertThat(low.admits(
        WalCommand.newBuilder().setFragment(WalFragment.newBuilder().setTotalBytes(512 << 20)).build()))
        .isFalse();
    SpaceBudget full = new SpaceBudget(100, 0, 0, 1 << 20);
    assertThat(full.admits(append)).isFalse();
    assertThat(full.admits(WalCommand.newBuilder().setTrim(1).build())).isTrue();
    assertThat(full.admits(WalCommand.newBuilder().setAppend(ByteString.EMPTY).build())).isTrue();
  }
}
