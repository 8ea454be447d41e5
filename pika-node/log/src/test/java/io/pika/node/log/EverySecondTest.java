package io.pika.node.log;

import static io.pika.node.log.NodeLogTest.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EverySecondTest {
  private final CrashDisk disk = new CrashDisk();
  /** By the clock of {@link System#nanoTime}. */
  private final BlockingQueue<Long> syncsBegun = new LinkedBlockingQueue<>();
  private final Semaphore syncsMayEnd = new Semaphore(0);

  private long nanosUntilASync(long since) throws InterruptedException {
    Long begun = syncsBegun.poll(30, TimeUnit.SECONDS);
    assertThat(begun).isNotNull();
    return begun - since;
  }

  @Test
  void theTimeThatASyncTakesCountsForWhatCameMeanwhile() throws Exception {
    disk.beforeSync(() -> {
      syncsBegun.add(System.nanoTime());
      syncsMayEnd.acquireUninterruptibly();
    });
    try (NodeLog log = NodeLog.open(disk, Path.of("/log"), new UUID(7, 8),
        new LogOptions(FsyncMode.EVERYSEC, 1 << 20, false), 0, (_, _) -> {}).log()) {
      log.start();
      long first = System.nanoTime();
      log.append(record(1));
      long period = nanosUntilASync(first);
      log.append(record(2));
      assertThat(syncsBegun.poll(period, TimeUnit.NANOSECONDS)).as("one at a time").isNull();
      long ended = System.nanoTime();
      syncsMayEnd.release(Short.MAX_VALUE);

      assertThat(nanosUntilASync(ended)).isLessThan(period * 3 / 4);
    }
  }
}
