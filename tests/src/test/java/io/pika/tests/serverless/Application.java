package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.testkit.process.ServerlessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A running program of tests/apps that reads numbers and prints their squares. */
final class Application implements AutoCloseable {
  static final Path DIRECTORY = Stream
      .iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
      .map(directory -> directory.resolve("tests/apps")).filter(Files::isDirectory).findFirst().orElseThrow();

  private final Path log;
  private final Process process;

  Application(Path log, String url, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(DIRECTORY.toFile())
        .redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("CELERY_"));
    builder.environment().putAll(Map.of("REDIS_URL", url, "PYTHONDONTWRITEBYTECODE", "1"));
    this.log = log;
    this.process = builder.start();
  }

  static Optional<String> pythonWithCelery() {
    return Stream.of("/usr/bin/python3", "python3").filter(python -> {
      try {
        return new ProcessBuilder(python, "-c", "import celery, redis").start().onExit().join()
            .exitValue() == 0;
      } catch (IOException notInstalled) {
        return false;
      }
    }).findFirst();
  }

  void assertSquares(int number) throws IOException {
    process.outputWriter().append(number + "\n").flush();
    String expected = "result " + number * number + "\n";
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
