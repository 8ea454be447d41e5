package io.pika.node.store.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.node.store.api.StoreOptions;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteStallControllerTest {
  private static final StoreOptions OPTIONS = StoreOptions.DEFAULT;
  private static final long WRITE_BYTES = 100;

  private final AtomicLong now = new AtomicLong(-5);
  private final WriteStallController room = new WriteStallController(OPTIONS, now::get);

  private void writeUntilItHasToWait() {
    while (!room.isWorthWaiting()) {
      room.grew(WRITE_BYTES);
    }
  }

  @Test
  void whileTheFlusherIsAwayWritersGetTheReserveStepByStepAndNoMore() {
    writeUntilItHasToWait();
    assertThat(room.bytes()).isGreaterThanOrEqualTo(OPTIONS.writersBytes() - OPTIONS.reserveBytes());
    int steps = 0;
    for (long before = 0; room.bytes() > before; steps++) {
      before = room.bytes();
      now.addAndGet(WriteStallController.PAUSE_NANOS);
      writeUntilItHasToWait();
    }
    assertThat(steps).isBetween(WriteStallController.STEPS - 2, WriteStallController.STEPS + 2);
    assertThat(room.bytes()).isBetween(OPTIONS.writersBytes(), OPTIONS.writersBytes() + WRITE_BYTES);
  }

  @Test
  void aPauseEndsWhenRocksDbHasTakenEnough() {
    writeUntilItHasToWait();
    room.handedOn(OPTIONS.reserveBytes());
    assertThat(room.isWorthWaiting()).isFalse();
  }

  /** As when a table is dropped. Time stands still here. */
  @Test
  void writersAreToldOfRoomThatNoRoundHasMade() throws Exception {
    room.grew(OPTIONS.tierBytes());
    Thread writer = Thread.ofPlatform().daemon().start(room::await);
    await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);

    room.grew(-OPTIONS.tierBytes());

    assertThat(writer.join(OPTIONS.stallDeadline().dividedBy(2))).isTrue();
  }

  @Test
  void aPauseIsNoReasonToRefuseWrites() {
    writeUntilItHasToWait();
    room.failing(true);
    assertThat(room.await()).isTrue();
    assertThat(room.isRefused()).isFalse();
  }
}
