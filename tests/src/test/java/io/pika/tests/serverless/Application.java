package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.ServerlessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A running client program. The job queues in tests/apps read numbers and print their squares. */
final class Application implements AutoCloseable {
  static final Path DIRECTORY = Stream
      .iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
      .map(directory -> directory.resolve("tests/apps")).filter(Files::isDirectory).findFirst().orElseThrow();

  private final Path log;
  private final Process process;

  Application(Path log, String url, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(DIRECTORY.toFile())
        .redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet()
        .removeIf(name -> name.startsWith("CELERY_") || name.startsWith("RQ_") || name.startsWith("REDIS"));
    builder.environment().putAll(Map.of("REDIS_URL", url, "PYTHONDONTWRITEBYTECODE", "1"));
    this.log = log;
    this.process = builder.start();
  }

  static void assumeInstalled(String program) {
    assumeTrue(Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1)).anyMatch(
        directory -> Files.isExecutable(Path.of(directory, program))), program + " is not installed");
  }

  /** Skips the test if no interpreter has the module. */
  static String pythonWith(String module) {
    return Stream.of("/usr/bin/python3", "python3").filter(python -> {
      try {
        return new ProcessBuilder(python, "-c", "import redis, " + module).start().onExit().join()
            .exitValue() == 0;
      } catch (IOException notInstalled) {
        return false;
      }
    }).findFirst()
        .orElseGet(() -> Assumptions.abort("install python3-redis and python3-" + module.replace('_', '-')));
  }

  void assertSquares(int number) throws IOException {
    send(Integer.toString(number));
    awaitOutput("result " + number * number + "\n");
  }

  void send(String line) throws IOException {
    process.outputWriter().append(line + "\n").flush();
  }

  /** Waits for a successful exit and returns the output. */
  String finish() throws IOException {
    await().atMost(ServerlessCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(process.isAlive()).as("running: %s", output()).isFalse());
    assertThat(process.exitValue()).as("%s", output()).isZero();
    return output();
  }

  void awaitOutput(String expected) throws IOException {
    await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(
        () -> assertThat(output()).matches(text -> text.contains(expected) || !process.isAlive()));
    assertThat(output()).contains(expected);
  }

  String output() throws IOException {
    return Files.readString(log);
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
