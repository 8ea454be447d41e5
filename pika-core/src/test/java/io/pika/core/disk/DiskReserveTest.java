package io.pika.core.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskReserveTest {
  private static final long MEGABYTE = 1 << 20;

  @TempDir Path directory;
  private long freeBytes = 1L << 40;
  private DiskReserve reserve;

  @BeforeEach
  void fillOneStep() {
    reserve = new DiskReserve(directory, () -> freeBytes);
    reserve.refill();
  }

  @AfterEach
  void close() throws IOException {
    reserve.close();
  }

  @Test
  void releasesOnlyWhatEachWriteNeedsAndRefillsWhenSpaceReturns() {
    long held = reserve.heldBytes();
    assertThat(directory).isEmptyDirectory();
    assertThat(reserve.makeRoom(MEGABYTE)).isTrue();
    assertThat(reserve.heldBytes()).isEqualTo(held);

    freeBytes = 0;
    assertThat(reserve.makeRoom(MEGABYTE)).isTrue();
    assertThat(reserve.makeRoom(held)).isFalse();
    reserve.refill();
    assertThat(reserve.heldBytes()).isEqualTo(held - MEGABYTE);

    freeBytes = 1L << 40;
    reserve.refill();
    assertThat(reserve.heldBytes()).isGreaterThan(held);
  }

  @Test
  void repeatsAWriteWithReleasedSpace() throws IOException {
    long held = reserve.heldBytes();
    freeBytes = 0;
    reserve.write(MEGABYTE, () -> {
      if (held - reserve.heldBytes() < MEGABYTE) {
        throw new IOException("No space left on device");
      }
    });
    assertThat(held - reserve.heldBytes()).isBetween(MEGABYTE, 2 * MEGABYTE);
  }

  @Test
  void spendsNothingOnOtherErrors() {
    long held = reserve.heldBytes();
    assertThatThrownBy(() -> reserve.write(MEGABYTE, () -> {
      throw new IOException("Input/output error");
    })).hasMessage("Input/output error");
    assertThat(reserve.heldBytes()).isEqualTo(held);
  }
}
