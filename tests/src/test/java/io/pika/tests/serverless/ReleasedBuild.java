package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A built copy of the last release without feature levels. {@code -Dpika.released=DIR} names one; otherwise it is built from git. */
record ReleasedBuild(Path root) {
  private static final String COMMIT = "8e02b715";
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

  static ReleasedBuild obtain() throws IOException, InterruptedException {
    String named = System.getProperty("pika.released");
    if (named != null) {
      return new ReleasedBuild(Path.of(named));
    }
    Path root = Files.createDirectories(Path.of("target/released-" + COMMIT).toAbsolutePath());
    if (!Files.exists(root.resolve("target/dist/built"))) {
      String archive = root.resolve("source.tar").toString();
      run(root, "git", "-C", Path.of("..").toRealPath().toString(), "archive", "--output", archive, COMMIT);
      run(root, "tar", "-xf", archive);
      run(root, root.resolve("pika").toString(), "build");
    }
    return new ReleasedBuild(root);
  }

  Path jar(String module) {
    Path jar = root.resolve("target/dist/lib/" + module + "-0.1.0-SNAPSHOT.jar");
    assertThat(jar).as("the build of commit " + COMMIT).exists();
    return jar;
  }

  private static void run(Path directory, String... command) throws IOException, InterruptedException {
    Path log = directory.resolve("command.log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    builder.environment().remove("PIKA_NO_BUILD");
    builder.environment().put("PIKA_JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    if (!process.waitFor(BUILD_TIMEOUT) || process.exitValue() != 0) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw new IOException(String.join(" ", command) + " failed; name a built copy of commit " + COMMIT
          + " with -Dpika.released=DIR\n" + Files.readString(log));
    }
  }
}
