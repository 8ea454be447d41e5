package io.pika.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartFailureTest {
  private static final String EARLIER = "2030-01-01T00:00:00.000Z ERROR NodeMain - an old failure\n";
  private static final String INFO = "2030-01-02T00:00:00.000Z INFO  Store - opened\n";

  private final Path log;

  StartFailureTest(@TempDir Path directory) {
    log = directory.resolve("node-1.log");
  }

  private LocalTrouble explain(String output) throws IOException {
    Files.writeString(log, EARLIER + output);
    return StartFailure.of("node-1 ended", log, EARLIER.length());
  }

  @Test
  void wrongSettingsComeFirstWithoutOldLines() throws IOException {
    LocalTrouble trouble = explain("Picked up JAVA_TOOL_OPTIONS: -Xss1m\na.yaml:2: wrong\na.yaml:3: also\n");
    assertThat(trouble).hasMessage("node-1 ended: a.yaml:2: wrong");
    assertThat(trouble.details()).containsExactly("a.yaml:3: also", "Its log is " + log);
  }

  @Test
  void theFirstErrorIsTheCause() throws IOException {
    assertThat(explain(INFO + "2030-01-02T00:00:01.000Z ERROR NodeMain - bind - is wrong\n" + INFO))
        .hasMessage("node-1 ended: bind - is wrong");
    assertThat(explain("2030-01-02T00:00:01.000+01:00 ERROR ManagerMain          set a - b\n"))
        .hasMessage("node-1 ended: set a - b");
  }

  @Test
  void withoutAnErrorItShowsTheEndOfThisStart() throws IOException {
    assertThat(explain(INFO).details()).containsExactly("the end of " + log + ":", "  " + INFO.strip());
    assertThat(explain("").details()).containsExactly("It has written nothing to " + log);
  }
}
