package io.pika.node.wal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalFragment;
import io.pika.node.fairness.Share;
import io.pika.node.wal.Wal;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpaceBudgetTest {
  private static final Share QUIET = new Share(0, 0);
  private static final Share ACME = new Share(1, 0);

  @Test
  void tablesShareTheGroupsBoundOnceItIsReached() {
    assertThat(budget(17, 47, table -> new Share(0, table)).limitBytes(QUIET)).isEqualTo(100);
    assertThat(budget(20, 40, table -> new Share(0, table)).limitBytes(QUIET)).isEqualTo(40);
    assertThat(budget(2, 400, table -> new Share(0, table)).limitBytes(QUIET)).isEqualTo(100);
  }

  @Test
  void moreTablesGiveATenantNoMoreSpace() {
    SpaceBudget budget = budget(101, 50, table -> table == 0 ? QUIET : ACME);
    assertThat(budget.limitBytes(QUIET)).isEqualTo(100);
    assertThat(budget.limitBytes(ACME)).isEqualTo(4);
  }

  @Test
  void onlyTheTenantThatIgnoresItsLimitIsRefused() {
    WalCommand append = WalCommand.newBuilder().setAppend(ByteString.fromHex("00")).build();
    SpaceBudget budget = budget(2, 1 << 30, _ -> ACME);
    assertThat(budget.isOverdrawn(ACME, append)).isTrue();
    assertThat(budget.isOverdrawn(QUIET, append)).isFalse();
    assertThat(budget.isOverdrawn(ACME, WalCommand.newBuilder().setTrim(1).build())).isFalse();
  }

  private static SpaceBudget budget(int tables, long bytesEach, IntFunction<Share> shares) {
    return SpaceBudget.of(100, IntStream.range(0, tables)
        .mapToObj(table -> TableBacklog.newBuilder().setTable(table).setRetainedBytes(bytesEach).build())
        .toList(), shares, 1L << 40);
  }

  @Test
  void aLowDiskStopsWritersAndAFullOneStillTakesTrimsAndLeases() {
    WalCommand append = WalCommand.newBuilder().setAppend(ByteString.fromHex("00")).build();
    SpaceBudget low = new SpaceBudget(100, 0, Map.of(), 200 << 20);
    assertThat(low.limitBytes(QUIET)).isZero();
    assertThat(low.admits(append)).isTrue();
    assertThat(low.admits(
        WalCommand.newBuilder().setFragment(WalFragment.newBuilder().setTotalBytes(512 << 20)).build()))
        .isFalse();
    SpaceBudget full = new SpaceBudget(100, 0, Map.of(), 1 << 20);
    assertThat(full.limitBytes(QUIET)).isEqualTo(Wal.Extent.DISK_FULL);
    assertThat(full.admits(append)).isFalse();
    assertThat(full.admits(WalCommand.newBuilder().setTrim(1).build())).isTrue();
    assertThat(full.admits(WalCommand.newBuilder().setAppend(ByteString.EMPTY).build())).isTrue();
  }
}
