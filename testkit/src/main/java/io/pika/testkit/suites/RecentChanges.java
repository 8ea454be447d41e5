package io.pika.testkit.suites;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * What was committed in the four hours before HEAD's commit time, or is not committed yet. CI knows nothing but the git history.
 *
 * @param files paths from the root, including deleted ones
 */
record RecentChanges(Instant commitTime, List<String> files) {
  private static final Duration WINDOW = Duration.ofHours(4);

  static RecentChanges of(Path root) throws IOException, InterruptedException {
    Instant head = Instant
        .ofEpochSecond(Long.parseLong(git(root, "log", "-1", "--format=%ct").getFirst()));
    return new RecentChanges(head, Stream.of(
        git(root, "log", "--since=" + head.minus(WINDOW), "--name-only", "--no-renames", "--format="),
        git(root, "diff", "--name-only", "--no-renames", "HEAD"),
        git(root, "ls-files", "--others", "--exclude-standard"))
        .flatMap(List::stream).distinct().sorted().toList());
  }

  private static List<String> git(Path root, String... arguments) throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("git"), Stream.of(arguments)).toList();
    Process git = new ProcessBuilder(command).directory(root.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed; the selection needs the git history");
    }
    return output.lines().filter(line -> !line.isBlank()).toList();
  }
}
