package io.pika.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What somebody sees who types. */
class KeyboardTest {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  private Path directory;

  @SuppressWarnings("NullAway.Init") // set up for each test
  private FakeNode node;

  @BeforeEach
  void setUp() throws IOException {
    node = new FakeNode();
  }

  @AfterEach
  void tearDown() throws IOException {
    node.close();
  }

  @Test
  void promptShowsTableAndTransaction() throws IOException {
    node.answer("INCR n", "+QUEUED\r\n").answer("EXEC", "*1\r\n:1\r\n");
    String seen = type("SELECT shop", "MULTI", "INCR n", "EXEC", "GET x");
    assertThat(seen).containsSubsequence("default> ", "OK", "shop> ", "OK", "shop(TX)> ", "QUEUED",
        "shop(TX)> ",
        "1) (integer) 1", "shop> ");
  }

  @Test
  void newConnectionIsWhereTheLastOneWas() throws IOException {
    node.answer("INCR n", "");
    String seen = type("AUTH shop secret", "MULTI", "INCR n", "GET x");
    assertThat(seen).contains("this command may or may not have run; the transaction was discarded");
    assertThat(node.asked).containsSubsequence("AUTH shop secret", "MULTI", "INCR n", "AUTH shop secret",
        "GET x");
  }

  @Test
  void helpComesFromTheCommandTable() throws IOException {
    assertThat(type("help incrby", "help client list", "help nonsense"))
        .contains("INCRBY (3 words) ").contains("CLIENT LIST (2 words or more) ")
        .doesNotContain("INCRBYFLOAT")
        .contains("there is no command nonsense");
    assertThat(node.asked).isEmpty();
  }

  @Test
  void quoteThatIsNotClosedIsNotSent() throws IOException {
    assertThat(type("SET a \"b")).contains("a quote is not closed");
    assertThat(node.asked).isEmpty();
  }

  @Test
  void passwordsAreNotInTheHistory() throws IOException {
    type("AUTH shop secret", "GET x");
    assertThat(Files.readString(directory.resolve("history"))).contains("GET x").doesNotContain("secret");
  }

  @Test
  void commandsAndTheirSubCommandsAreCompleted() {
    assertThat(CommandHelp.next(List.of())).extracting(CommandHelp.Entry::name).contains("GET", "CLIENT")
        .doesNotContain("SHUTDOWN");
    assertThat(CommandHelp.next(List.of("client"))).extracting(CommandHelp.Entry::name).contains("LIST",
        "KILL");
    assertThat(CommandHelp.next(List.of("GET"))).isEmpty();
  }

  /** Types these lines and then Ctrl-D. */
  private String type(String... lines) throws IOException {
    ByteArrayInputStream keys = new ByteArrayInputStream(
        (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    try (Terminal terminal = new DumbTerminal(keys, screen);
        Conversation conversation = new Conversation(List.of(node.address()), null)) {
      conversation.connect();
      new Keyboard(terminal, conversation, new Shell(conversation, screen, Shell.Form.TYPED),
          directory.resolve("history")).run();
    }
    return screen.toString(StandardCharsets.UTF_8);
  }
}
