package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.process.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code ./pika shell} against real nodes. */
@ExtendWith(SharedCluster.class)
class ShellIT {
  private record Run(int exitCode, String out, String err) {}

  @Test
  void oneCommandOrAFileOfThemIsSaidToATableWithAPassword(TestCluster cluster) {
    cluster.createTable("shell", 16, "its-password");
    Map<String, String> password = Map.of("PIKA_TABLE_PASSWORD", "its-password");
    assertThat(run(cluster, password, "", "shell", "SET", "a", "-1")).isEqualTo(new Run(0, "OK\n", ""));
    assertThat(run(cluster, password, "", "--no-raw", "shell", "MGET", "a", "b"))
        .isEqualTo(new Run(0, "1) \"-1\"\n2) (nil)\n", ""));
    assertThat(run(cluster, password, "INCR a\n\nLPUSH a x\nGET a\n", "shell"))
        .isEqualTo(
            new Run(1, "0\nWRONGTYPE Operation against a key holding the wrong kind of value\n0\n", ""));
    assertThat(run(cluster, Map.of("PIKA_TABLE_PASSWORD", "wrong"), "", "shell", "PING").err())
        .contains("WRONGPASS");
    assertThat(run(cluster, Map.of(), "", "shell", "PING").err())
        .contains("needs the password of table shell", "--password-file");
    assertThat(run(cluster, Map.of(), "", "nowhere", "PING").err()).contains("nowhere");
    assertThat(run(cluster, Map.of(), "", "default", "PING")).isEqualTo(new Run(0, "PONG\n", ""));
  }

  private static Run run(TestCluster cluster, Map<String, String> environment, String input,
      String... arguments) {
    StringWriter text = new StringWriter();
    StringWriter err = new StringWriter();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Screen screen = new Screen(new PrintWriter(text, true), new PrintWriter(err, true),
        Screen.TerminalTraits.NONE);
    List<String> all = new ArrayList<>(List.of("shell", "--manager",
        "http://127.0.0.1:" + cluster.manager().setting("port"), "--token", cluster.adminToken()));
    all.addAll(List.of(arguments));
    int exitCode = PikaCommand
        .create(new Surroundings(screen, environment, Path.of("/nowhere"), Path.of("java"),
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, _ -> null, "test"))
        .execute(all.toArray(String[]::new));
    return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }
}
