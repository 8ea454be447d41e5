package io.pika.core.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class DiskIdTest {
  @Test
  void directoriesHaveTheIdOfTheirFileSystem(@TempDir Path directory) throws IOException {
    assertThat(DiskId.of(directory)).isNotZero()
        .isEqualTo(DiskId.of(Files.createDirectory(directory.resolve("node-2"))))
        .isNotEqualTo(DiskId.of(Path.of("/proc")));
    assertThat(DiskId.of(directory.resolve("missing"))).isZero();
  }
}
