package io.pika.core.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskProbeTest {
  @Test
  void failuresAddUpToAStallUntilAWriteSucceeds(@TempDir Path parent) throws IOException {
    AtomicLong nanos = new AtomicLong();
    Path directory = parent.resolve("missing");
    DiskProbe probe = new DiskProbe(directory, TimeoutClock.of(nanos::get));
    probe.probe();
    assertThat(probe.stall()).isEmpty();

    nanos.set(TimeUnit.MILLISECONDS.toNanos(DiskProbe.STALLED_MS));
    probe.probe();
    assertThat(probe.stall().orElseThrow()).startsWith("the disk of " + directory + " refuses writes");
    assertThat(probe.isFull()).isFalse();

    Files.createDirectory(directory);
    probe.probe();
    assertThat(probe.stalledMs()).isZero();
    assertThat(directory).isEmptyDirectory();
  }
}
