package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyGuardTest {
  @TempDir Path directory = Path.of("");

  @Test
  void aCopyAtAnotherAddressIsRefusedUntilTheFileIsDeleted(@TempDir Path copy) throws Exception {
    CopyGuard.check(directory, "one:1");
    Path file = Files.copy(directory.resolve("location"), copy.resolve("location"));

    assertThatThrownBy(() -> CopyGuard.check(copy, "two:1"))
        .hasMessageContainingAll("copied from the node at one:1", "delete " + file);

    Files.delete(file);
    CopyGuard.check(copy, "two:1");
    assertThat(file).content().endsWith("two:1\n");
  }

  @Test
  void eitherTheDirectoryOrTheAddressMayChange() throws Exception {
    Path file = Files.writeString(directory.resolve("location"), "1\n0\none:1\n");

    CopyGuard.check(directory, "one:1");
    CopyGuard.check(directory, "two:1");

    assertThat(file).hasContent("1\n" + Files.getAttribute(directory, "unix:ino") + "\ntwo:1\n");
  }

  @Test
  void aNewerFormatIsRefused() throws Exception {
    Files.writeString(directory.resolve("location"), "2\n");

    assertThatThrownBy(() -> CopyGuard.check(directory, "one:1")).hasMessageContaining("has format 2");
  }
}
