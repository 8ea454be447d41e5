package io.pika.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.rpc.CapacityReport;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.LoadSample;
import io.pika.core.rpc.StorageStatus;
import io.pika.core.rpc.TableUpload;
import io.pika.core.rpc.TieringStatus;
import io.pika.core.rpc.WalGroupStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatPaceTest {
  private static final HeartbeatRequest IDLE = HeartbeatRequest.newBuilder().setServes(true).build();

  private final HeartbeatPace pace = new HeartbeatPace();

  private long afterCalm(long leaseMs, boolean mayRest) {
    for (int i = 0; i < HeartbeatPace.CALM; i++) {
      pace.after(IDLE, 500, leaseMs, mayRest);
    }
    return pace.after(IDLE, 500, leaseMs, mayRest);
  }

  @Test
  void aNodeRestsUntilItHasSomethingToSay() {
    assertThat(afterCalm(6_000, true)).isEqualTo(2_000);
    assertThat(pace.after(IDLE.toBuilder().setOperations(1).build(), 500, 6_000, true)).isEqualTo(500);
    assertThat(afterCalm(6_000, true)).isEqualTo(2_000);
    assertThat(pace.after(IDLE.toBuilder().setAppliedVersion(1).build(), 500, 6_000, true)).isEqualTo(500);
  }

  @Test
  void workOfAnyRoleEndsTheRest() {
    for (HeartbeatRequest.Builder busy : List.of(
        IDLE.toBuilder().addWalGroups(WalGroupStatus.newBuilder().setAppliedIndex(1)),
        IDLE.toBuilder().setStorage(StorageStatus.newBuilder().addTables(TableUpload.getDefaultInstance())),
        IDLE.toBuilder().setStorage(StorageStatus.newBuilder().setError("unreachable")),
        IDLE.toBuilder()
            .setCapacity(CapacityReport.newBuilder().putTables(1, LoadSample.getDefaultInstance())),
        IDLE.toBuilder().setDiskStalledMs(3_000), IDLE.toBuilder().setDiskFull(true))) {
      assertThat(afterCalm(6_000, true)).isEqualTo(2_000);
      assertThat(pace.after(busy.build(), 500, 6_000, true)).as("%s", busy).isEqualTo(500);
      pace.after(IDLE, 500, 6_000, true);
    }
  }

  @Test
  void aChangeOfFreeSpaceDoesNotEndTheRest() {
    afterCalm(6_000, true);
    StorageStatus.Builder storage = StorageStatus.newBuilder()
        .setTiering(TieringStatus.newBuilder().setStoreFreeBytes(1));
    assertThat(pace.after(IDLE.toBuilder().setStorage(storage).build(), 500, 6_000, true)).isEqualTo(2_000);
  }

  @Test
  void itNeverRestsSoLongThatItIsSuspected() {
    assertThat(afterCalm(3_000, true)).isEqualTo(1_000);
    assertThat(afterCalm(1_000, true)).isEqualTo(500);
    assertThat(afterCalm(0, true)).as("its lease is not renewed").isEqualTo(500);
  }

  @Test
  void itNeverRestsWhereTablesHaveFollowers() {
    assertThat(afterCalm(6_000, false)).isEqualTo(500);
  }
}
