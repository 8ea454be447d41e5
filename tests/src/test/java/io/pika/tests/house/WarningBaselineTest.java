package io.pika.tests.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A stale line in the baseline would exempt a future file of that name from Error Prone's warnings. */
final class WarningBaselineTest {
  private static final String BASELINE = "build-config/errorprone-baseline.txt";

  @Test
  void everyListedFileExists() throws IOException {
    Path root = Sources.root();
    assertThat(Files.readAllLines(root.resolve(BASELINE)))
        .filteredOn(line -> !line.startsWith("#") && !Files.exists(root.resolve(line)))
        .as("update or delete these lines of " + BASELINE).isEmpty();
  }
}
