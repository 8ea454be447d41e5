package io.pika.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Every pika command in the manual is one that the CLI accepts. */
final class ManualCommandsTest {
  /** The launcher runs these itself. */
  private static final Set<String> SCRIPTS = Set.of("test", "soak", "bench", "fmt", "build", "package",
      "server");
  private static final Pattern IN_BLOCK = Pattern
      .compile("(?m)^(?:\\./)?pika ([a-z](?:(?! #| [|<>]| &&|;).)*)");
  private static final Pattern IN_TEXT = Pattern.compile("`(?:\\./)?pika ([a-z][^`|<>]*)");
  private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]+\\b|\\$|\\.\\.\\.|…");

  private final List<String> faults = new ArrayList<>();
  private final CommandLine pika = commandLine();
  private int checked;

  @Test
  void examplesParseAndMentionsNameRealOptions() throws IOException {
    Path root = PagesTest.root();
    try (Stream<Path> docs = Files.walk(root.resolve("docs"))) {
      for (Path page : Stream
          .concat(Stream.of(root.resolve("README.md")), docs.filter(file -> file.toString().endsWith(".md")))
          .toList()) {
        // A usage line is not a command.
        String text = Files.readString(page).replace("\\\n", " ").replaceAll("(?m)^pika .*\\[.*$", "");
        IN_BLOCK.matcher(text).results().forEach(found -> check(page, found.group(1), true));
        IN_TEXT.matcher(text).results().forEach(found -> check(page, found.group(1), false));
      }
    }
    assertThat(faults).isEmpty();
    assertThat(checked).isGreaterThan(200);
  }

  /** A mention in a sentence may leave out arguments. */
  private void check(Path page, String line, boolean isExample) {
    String[] words = WORD.matcher(line).results().map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
        .toArray(String[]::new);
    if (SCRIPTS.contains(words[0])) {
      return;
    }
    checked++;
    try {
      pika.parseArgs(words);
    } catch (ParameterException refused) {
      boolean isExcused = switch (refused) {
        case UnmatchedArgumentException unknown ->
          unknown.getUnmatched().stream().allMatch(PLACEHOLDER.asPredicate());
        case MissingParameterException _ -> !isExample;
        default -> !isExample || PLACEHOLDER.matcher(line).find();
      };
      if (!isExcused) {
        faults.add(page.getFileName() + ": " + line + ": " + refused.getMessage());
      }
    }
  }

  private static CommandLine commandLine() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    return PikaCommand.create(
        new Surroundings(new Screen(nowhere, nowhere, Screen.TerminalTraits.NONE), Map.of(), Path.of(""),
            Path.of(""), InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "1.2"));
  }
}
