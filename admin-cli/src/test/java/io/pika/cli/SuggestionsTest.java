package io.pika.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuggestionsTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      tenant craete acme      | Did you mean: pika tenant create?
      table delete shop       | Did you mean: pika table drop?
      table rm shop           | Did you mean: pika table drop?
      table add shop          | Did you mean: pika table create?
      token delete 3          | Did you mean: pika token revoke?
      tenant lsit             | Did you mean: pika tenant list?
      start                   | Did you mean: pika up?
      connection              | Did you mean: pika connection-string?
      table list --tennant=a  | Did you mean: --tenant?
      table frobnicate        | ./pika table --help shows the usage
      """)
  void theSecondLineSaysWhatWasMeant(String line, String expected, @TempDir Path checkout) {
    StringWriter err = new StringWriter();
    assertThat(new InProcessCli(Map.of(), checkout, new StringWriter(), err).run(line.split(" ", -1)))
        .isEqualTo(ExitCode.USAGE);
    assertThat(err.toString().lines()).element(1).isEqualTo(expected);
  }
}
