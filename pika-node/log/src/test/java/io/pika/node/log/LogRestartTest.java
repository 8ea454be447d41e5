package io.pika.node.log;

import static io.pika.node.log.NodeLogTest.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The process is started again and the machine is not: the operating system shows files as the disk may not have them. */
class LogRestartTest {
  private static final LogOptions OPTIONS = new LogOptions(FsyncMode.ALWAYS, 1 << 20, false);

  private final CrashDisk disk = new CrashDisk();
  private final List<Long> recovered = new ArrayList<>();

  private NodeLog open(CrashDisk from, long position) throws Exception {
    recovered.clear();
    return NodeLog.open(from, Path.of("/log"), new UUID(7, 8), OPTIONS, position,
        (_, record) -> recovered.add(record.index())).log();
  }

  private void assertPowerLossesLeave(Long... indexes) throws Exception {
    for (int seed = 0; seed < 20; seed++) {
      open(disk.afterPowerLoss(new SplittableRandom(seed)), 0);
      assertThat(recovered).as("seed %d", seed).containsExactly(indexes);
    }
  }

  @Test
  void aFileThatAKilledProcessHasBegunKeepsItsName() throws Exception {
    NodeLog killed = open(disk, 0);
    killed.append(record(1));
    killed.abandon();

    NodeLog log = open(disk, 0);
    log.append(record(2));
    log.sync();

    assertPowerLossesLeave(1L, 2L);
  }

  @Test
  void nothingIsWrittenBehindWhatAFailedSyncHasDropped() throws Exception {
    NodeLog broken = open(disk, 0);
    broken.append(record(1));
    broken.sync();
    broken.append(record(2));
    disk.syncFails(true);
    assertThatThrownBy(broken::sync).isInstanceOf(LogException.class);
    broken.close();
    disk.syncFails(false);

    NodeLog log = open(disk, 0);
    log.append(record(3));
    log.sync();

    assertPowerLossesLeave(1L, 3L);
  }

  @Test
  void aFileOfWhichTheStoreHasAllStaysInMemory() throws Exception {
    NodeLog log = open(disk, 0);
    long end = log.append(record(1));
    log.close();

    open(disk, end);

    assertThat(disk.evicted).isEmpty();
  }
}
