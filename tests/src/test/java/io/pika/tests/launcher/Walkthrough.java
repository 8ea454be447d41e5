package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.Ports;
import io.pika.tests.launcher.Launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the lines in the code blocks of a Markdown page in order, changing only the ports. Each must exit with 0 unless its comment says
 * "exits with 1", and a GET must print what the page has SET.
 */
final class Walkthrough {
  /** These would run the build inside itself. LauncherTest and InstalledPackage cover them. */
  private static final Pattern DEVELOPMENT = Pattern.compile("^\\./pika (test|package|soak|bench)\\b");
  private static final Pattern PORT = Pattern.compile("\\b9[23]\\d\\d\\b");
  private static final Pattern SET = Pattern.compile("^redis-cli .*? set (\\S+) (\\S+)");
  private static final Pattern GET = Pattern.compile("^redis-cli .*? get (\\S+)");

  private final Launcher pika;
  private final int base;
  private final Deque<String> remaining = new ArrayDeque<>();
  private final Map<String, String> values = new HashMap<>();
  private int linesAfterFirstBlock;

  Walkthrough(String page, Launcher pika, int base) throws IOException {
    this.pika = pika;
    this.base = base;
    boolean code = false;
    int blocks = 0;
    for (String line : Files.readAllLines(Launcher.root().resolve(page))) {
      if (line.startsWith("```")) {
        code = !code;
        blocks += code ? 1 : 0;
      } else if (code && !line.isBlank() && !DEVELOPMENT.matcher(line).find()) {
        assertThat(line).as("a command of %s that this test may run", page)
            .matches("(\\./pika|redis-cli|cat|echo|head) .*");
        remaining.add(line);
        linesAfterFirstBlock += blocks > 1 ? 1 : 0;
      }
    }
  }

  /** Runs the lines before the next one that contains the text. */
  void runUntil(String text) throws Exception {
    assertThat(remaining).as("lines that remain, one with %s", text).anyMatch(line -> line.contains(text));
    while (!remaining.element().contains(text)) {
      runNext();
    }
  }

  /** Also runs that line, and returns its result. */
  Run runThrough(String text) throws Exception {
    runUntil(text);
    return runNext();
  }

  /** Returns how many lines it ran. */
  int runRestOfFirstBlock() throws Exception {
    int lines = remaining.size() - linesAfterFirstBlock;
    for (int line = 0; line < lines; line++) {
      runNext();
    }
    return lines;
  }

  void runRest() throws Exception {
    while (!remaining.isEmpty()) {
      runNext();
    }
  }

  private Run runNext() throws Exception {
    String line = PORT.matcher(remaining.remove())
        .replaceAll(port -> Integer.toString(Integer.parseInt(port.group()) - Ports.DEFAULT_BASE + base));
    if (Files.notExists(pika.dir())) {
      assertThat(line).startsWith("./pika up");
      line = line.replace("./pika up", "./pika up --base-port " + base);
    }
    Run run = pika.execute(List.of("bash", "-c", line));
    assertThat(run.exitCode()).as("%s: %s", line, run).isEqualTo(line.contains("exits with 1") ? 1 : 0);
    Matcher set = SET.matcher(line);
    Matcher get = GET.matcher(line);
    if (set.find()) {
      values.put(set.group(1), set.group(2));
      assertThat(run.out().strip()).as(line).isEqualTo("OK");
    } else if (get.find()) {
      assertThat(run.out().strip()).as(line).isEqualTo(values.get(get.group(1)));
    }
    // After a failed login, redis-cli goes on with the default table.
    assertThat(run.err()).as(line).doesNotContain("AUTH failed");
    return run;
  }
}
