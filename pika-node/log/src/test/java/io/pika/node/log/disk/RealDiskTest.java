package io.pika.node.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RealDiskTest {
  private static final int MB = 1 << 20;

  @TempDir private Path directory;

  @Test
  void takesRoomAheadOfWhatIsWritten() throws IOException, InterruptedException {
    Path probe = Files.createFile(directory.resolve("probe"));
    assumeThat(FileHints.reserve(probe, 0, MB)).as("this file system can").isTrue();
    Path path = directory.resolve("log");
    try (Disk.File file = new RealDisk().open(path)) {
      file.write(0, ByteBuffer.allocate(MB));
      assertThat(bytesOnDisk(path)).isLessThan(2 * MB);
      file.write(MB, ByteBuffer.allocate(MB));
      assertThat(bytesOnDisk(path)).isGreaterThanOrEqualTo(16 * MB);
      assertThat(file.size()).isEqualTo(2 * MB);
      file.truncate(MB);
      assertThat(bytesOnDisk(path)).isLessThan(2 * MB);
      file.write(MB, ByteBuffer.allocate(1));
      assertThat(bytesOnDisk(path)).isGreaterThanOrEqualTo(16 * MB);
    }
  }

  @Test
  void aReservedFileHasRoomForItsLastWrite() throws IOException, InterruptedException {
    Path path = directory.resolve("spare");
    assumeThat(new RealDisk().reserve(path, 2 * MB)).as("this file system can").isTrue();
    assertThat(path).hasSize(2 * MB);
    assertThat(bytesOnDisk(path)).isGreaterThanOrEqualTo(3 * MB);
  }

  @Test
  void toSyncAPartChangesNothingAlsoForAnInterruptedThread() throws IOException {
    Path path = directory.resolve("log");
    byte[] bytes = "some bytes".repeat(1_000).getBytes(StandardCharsets.UTF_8);
    try (Disk.File file = new RealDisk().open(path)) {
      file.write(0, ByteBuffer.wrap(bytes));
      file.sync(5_000);
      Thread.currentThread().interrupt();
      try {
        file.sync(bytes.length);
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
    }
    assertThat(path).hasBinaryContent(bytes);
  }

  private static long bytesOnDisk(Path file) throws IOException, InterruptedException {
    Process stat = new ProcessBuilder("stat", "--format=%b", file.toString()).start();
    String blocks = new String(stat.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertThat(stat.waitFor()).isZero();
    return Long.parseLong(blocks) * 512;
  }
}
