package io.pika.node.storage.file;

import static io.pika.node.storage.file.ReadMode.BATCHED;
import static io.pika.node.storage.file.ReadMode.BLOCKING;
import static io.pika.node.storage.file.ReadMode.IMMEDIATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.node.storage.WouldBlockException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
  private static final int IDLE_SWEEPS = 10;

  @TempDir Path directory;
  private final byte[] content = new byte[200_000];
  private OpenFiles files;

  @BeforeEach
  void writeFiles() throws IOException {
    files = OpenFiles.in(directory);
    assumeTrue(NativeFile.SUPPORTED, "files stay open only on Linux");
    new Random(1).nextBytes(content);
    Files.write(directory.resolve("a"), content);
    Files.write(directory.resolve("b"), content);
  }

  @AfterEach
  void close() {
    files.close();
  }

  @Test
  void readsShareADescriptorAndALongRangeIsCut() throws IOException {
    assertReads("a", BLOCKING);
    assertThat(files.read("a", 7, 150_000, BLOCKING))
        .isEqualTo(Arrays.copyOfRange(content, 7, 7 + (96 << 10)));
    assertThat(files.readBytes()).isEqualTo(100 + (96 << 10));
    assertOpen(1);
  }

  @Test
  void onlyIdleFilesAreClosedBySweeps() throws IOException {
    assertReads("a", BLOCKING);
    assertReads("b", BLOCKING);
    for (int sweep = 0; sweep < IDLE_SWEEPS; sweep++) {
      files.sweep();
      assertReads("b", BLOCKING);
    }
    assertOpen(2);

    files.sweep();
    assertOpen(1);
    assertThatThrownBy(() -> files.read("a", 0, 1, IMMEDIATE)).isInstanceOf(WouldBlockException.class);
    assertReads("a", BLOCKING);
  }

  @Test
  void aDeletedFileIsReadUntilItIsForgotten() throws IOException {
    assertReads("a", BLOCKING);
    Files.delete(directory.resolve("a"));
    assertReads("a", BLOCKING);

    files.forget("a");
    files.forget("a");
    assertThat(files.read("a", 0, 1, BLOCKING)).isNull();
    assertOpen(0);
  }

  @Test
  void aShortOrMissingFileGivesNoBytes() {
    for (String name : List.of("a", "missing")) {
      assertThat(files.read(name, content.length - 5, 6, BLOCKING)).isNull();
      for (ReadMode mode : List.of(BATCHED, IMMEDIATE)) {
        assertThatThrownBy(() -> files.read(name, content.length - 5, 6, mode))
            .isInstanceOf(WouldBlockException.class);
      }
    }
    assertThat(files.readBytes()).isZero();
  }

  @Test
  void anEventLoopReadsOnlyFilesThatAreOpen() throws IOException {
    assertThatThrownBy(() -> files.read("a", 0, 1, IMMEDIATE)).isInstanceOf(WouldBlockException.class);
    assertOpen(0);

    NonWaitingReads.assumeSupported(directory);
    assertReads("a", BATCHED);
    assertReads("a", IMMEDIATE);
  }

  @Test
  void anInterruptClosesNoFile() throws IOException {
    Thread.currentThread().interrupt();
    try {
      assertReads("a", BLOCKING);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertOpen(1);
  }

  @Test
  void aReadAfterCloseKeepsNoDescriptor() throws IOException {
    assertReads("a", BLOCKING);
    files.close();
    assertOpen(0);
    assertReads("b", BLOCKING);
    assertOpen(0);
  }

  @Test
  void withoutRoomAFileIsOpenedForEachRead() throws IOException {
    files = OpenFiles.keepingNone(directory);
    assertReads("a", BLOCKING);
    assertOpen(0);
  }

  private void assertReads(String name, ReadMode mode) {
    assertThat(files.read(name, 5000, 100, mode)).isEqualTo(Arrays.copyOfRange(content, 5000, 5100));
  }

  /** Also asks the kernel, which shows a descriptor that has leaked. */
  private void assertOpen(int count) throws IOException {
    Path real = directory.toRealPath();
    int descriptors = 0;
    try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
      for (Path link : links.toList()) {
        try {
          descriptors += Files.readSymbolicLink(link).startsWith(real) ? 1 : 0;
        } catch (NoSuchFileException _) {
          // Another thread has closed it.
        }
      }
    }
    assertThat(files.count()).isEqualTo(count);
    assertThat(descriptors).isEqualTo(count);
  }
}
