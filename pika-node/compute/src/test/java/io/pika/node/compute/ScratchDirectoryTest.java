package io.pika.node.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchDirectoryTest {
  @Test
  void isEmptiedAfterACrashAndAtTheEnd(@TempDir Path dir) throws IOException {
    ScratchDirectory.open(dir).close();
    Path left = Files.createDirectories(dir.resolve("compute/db"));
    try (ScratchDirectory scratch = ScratchDirectory.open(dir)) {
      assertThat(left).doesNotExist();
      Files.createDirectories(scratch.path().resolve("db"));
    }
    assertThat(left).doesNotExist();
  }

  @Test
  void aDirectoryOfTheSameNameFromSomethingElseIsKept(@TempDir Path dir) throws IOException {
    Path foreign = Files.createDirectories(dir.resolve("compute/db"));
    assertThatThrownBy(() -> ScratchDirectory.open(dir))
        .hasMessageContaining("not created by a compute node");
    assertThat(foreign).exists();
  }
}
