package io.pika.cli.local;

import io.pika.core.process.LogTail;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains a failed start from what that process has logged, with the cause first. */
final class StartFailure {
  private static final int READ_LINES = 500;
  private static final int SHOWN_LINES = 15;
  private static final Pattern LOGGED = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ].*|\\{.*|Picked up .*|\\s*");
  private static final Pattern ERROR = Pattern.compile("\\d{4}-[\\d:.,TZ +-]+ ERROR +\\S+ +(?:- )?(.*)");

  private StartFailure() {}

  /** The process's output begins at the offset. What is before it is of earlier processes. */
  static LocalTrouble of(String what, Path log, long offset) throws IOException {
    List<String> lines = LogTail.read(log, offset, READ_LINES);
    for (int i = 0; i < lines.size(); i++) {
      Matcher error = ERROR.matcher(lines.get(i));
      // Wrong settings and JVM options are reported before the log is set up.
      boolean isEarly = !LOGGED.matcher(lines.get(i)).matches()
          && lines.subList(0, i).stream().allMatch(line -> line.isBlank() || line.startsWith("Picked up "));
      if (isEarly || error.matches()) {
        List<String> details = new ArrayList<>(lines.stream().skip(i + 1L)
            .takeWhile(line -> !LOGGED.matcher(line).matches()).limit(SHOWN_LINES).toList());
        details.add("Its log is " + log);
        return new LocalTrouble(what + ": " + (isEarly ? lines.get(i) : error.group(1)), details);
      }
    }
    List<String> details = new ArrayList<>(
        List.of(lines.isEmpty() ? "It has written nothing to " + log : "the end of " + log + ":"));
    lines.stream().skip(Math.max(0, lines.size() - SHOWN_LINES)).forEach(line -> details.add("  " + line));
    return new LocalTrouble(what, details);
  }
}
