package io.pika.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.api.FakeManager;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.InProcessCli;
import io.pika.cli.command.Surroundings;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UrlLoginTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      redis://acme:p%40ss@HOST/3                    | AUTH acme p@ss, SELECT 3
      redis://acme%2Fshop:pw@HOST                   | AUTH acme/shop pw
      redis://acme:pw@HOST/acme/shop                | AUTH acme/shop pw
      redis://app:pw@HOST/acme/shop                 | AUTH acme/app@shop pw
      redis://acme:@HOST/3                          | AUTH acme typed, SELECT 3
      redis://:pw@HOST/shop                         | AUTH pw, SELECT shop
      --node redis://acme:pw@HOST shop              | AUTH acme pw, SELECT shop
      --node redis://HOST --user app acme/shop      | AUTH acme/app@shop typed
      --node redis://HOST shop                      | SELECT shop
      """)
  void theShellLogsInAsTheAddressSays(String arguments, String login) throws IOException {
    try (FakeNode node = new FakeNode()) {
      PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
      Surroundings surroundings = new Surroundings(new Screen(nowhere, nowhere, Screen.TerminalTraits.NONE),
          Map.of(), Path.of(""), Path.of(""),
          InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> "typed", "1.2");
      String line = "shell " + arguments.replace("HOST", "acme.localhost:" + node.address().port())
          + " GET k";

      assertThat(PikaCommand.execute(surroundings, line.split(" "))).isZero();
      assertThat(String.join(", ", node.asked).replace("ACL WHOAMI, ", "")).isEqualTo(login + ", GET k");
    }
  }

  @Test
  void pikaUrlsUseTls() {
    assertThat(RedisAddress.parse("pika://app:pw@acme.example.com:6380/shop"))
        .isEqualTo(new RedisAddress("acme.example.com", 6380, true, "app", "pw", "shop"));
  }

  @Test
  void anImportCheckpointTellsTenantsApart() {
    assertThat(RedisAddress.parse("redis://acme:secret@host/3").identity()).doesNotContain("secret")
        .isNotEqualTo(RedisAddress.parse("redis://beta:secret@host/3").identity());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      changes acme/db0                       | false | the password of tenant acme;
      export acme/db0 OUT                    | false | the password of tenant acme;
      table restore-keys acme/db0 * --at 1m  | false | the password of tenant acme;
      changes acme/db0                       | true  | the password of table acme/db0;
      changes acme/db0 --user app            | false | the password of user app of table acme/db0;
      """)
  void aMissingPasswordIsAskedForByItsOwner(String line, boolean hasOwn, String expected,
      @TempDir Path directory)
      throws IOException {
    try (FakeNode node = new FakeNode(); FakeManager manager = new FakeManager()) {
      manager.otherwise = """
          {"id": 1, "name": "acme/db0", "tenant": "acme", "password": %s,
           "nodes": [{"id": 1, "state": "alive", "host": "127.0.0.1", "clientPort": %d}]}""".formatted(hasOwn,
          node.address().port());
      StringWriter err = new StringWriter();

      assertThat(new InProcessCli(Map.of("PIKA_MANAGER", manager.url()), directory, new StringWriter(), err)
          .run(line.replace("OUT", directory.resolve("out.rdb").toString()).split(" ", -1)))
          .isEqualTo(ExitCode.NOT_PERMITTED);
      assertThat(err.toString()).contains(expected);
    }
  }
}
