package io.pika.tests.bench.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Builds other commits of this repository, so that they can run beside the current code. */
public final class Builds {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final Path checkout;

  public Builds(Path checkout) {
    this.checkout = checkout.toAbsolutePath();
  }

  /** HEAD if there are uncommitted changes, otherwise its parent. */
  public String previousCommit() throws IOException, InterruptedException {
    return commit(
        run(checkout, "git", "status", "--porcelain", "--untracked-files=no").isBlank() ? "HEAD~1" : "HEAD");
  }

  public String commit(String revision) throws IOException, InterruptedException {
    return run(checkout, "git", "rev-parse", "--verify", "--end-of-options", revision + "^{commit}").strip();
  }

  /** Returns a built checkout, given one or a git revision. Builds are kept in {@code target/builds}. */
  public Path obtain(String directoryOrRevision) throws IOException, InterruptedException {
    return build(directoryOrRevision, "target/dist/built", "./pika", "build");
  }

  /** Like {@link #obtain}, but builds neither the console nor the AOT caches. */
  public Path obtainJars(String directoryOrRevision) throws IOException, InterruptedException {
    return build(directoryOrRevision, "target/dist/lib/admin-cli-0.1.0-SNAPSHOT.jar", "sh", "-c",
        "JAVA_HOME=$PIKA_JAVA_HOME ./mvnw $PIKA_MAVEN_OPTS -q -Dquick -Dmaven.test.skip -Dexec.skip -pl admin-cli -am package");
  }

  /** Runs the command unless the file that it writes last exists. */
  private Path build(String directoryOrRevision, String result, String... command)
      throws IOException, InterruptedException {
    Path named = Path.of(directoryOrRevision).toAbsolutePath();
    if (Files.exists(named.resolve(result))) {
      return named;
    }
    String commit = commit(directoryOrRevision);
    Path root = Files.createDirectories(checkout.resolve("target/builds").resolve(commit));
    // Test processes run side by side, and may need the same commit.
    try (
        FileChannel lock = FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
        FileLock _ = lock.lock()) {
      if (Files.notExists(root.resolve(result))) {
        String archive = root.resolve("source.tar").toString();
        run(checkout, "git", "archive", "--output", archive, commit);
        run(root, "tar", "-xf", archive);
        run(root, command);
      }
    }
    return root;
  }

  private static String run(Path directory, String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().remove("PIKA_NO_BUILD");
    builder.environment().put("PIKA_JAVA_HOME", System.getProperty("java.home"));
    return Subprocess.output(builder, TIMEOUT);
  }
}
