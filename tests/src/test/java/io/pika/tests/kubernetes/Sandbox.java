package io.pika.tests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;

/** The one-node Kubernetes of tests/pods. Commands run inside its namespaces, where the checkout is /src. */
final class Sandbox implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(40);

  private final Path directory;
  private final Process process;

  Sandbox(Path directory) throws IOException {
    this.directory = directory;
    Path log = directory.resolve("sandbox.log");
    process = new ProcessBuilder("bash", Tools.ETC.resolveSibling("tests/pods/sandbox.sh").toString(),
        directory.toString(),
        System.getProperty("java.home")).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Awaitility.await().atMost(TIMEOUT)
        .until(() -> !process.isAlive() || Files.readAllLines(log).contains("ready"));
    assertThat(process.isAlive()).as("this machine cannot run pods: %s", Files.readString(log)).isTrue();
  }

  /** The sandbox's /work. */
  Path work() {
    return directory.resolve("shared");
  }

  /** Builds pika:first and pika:second from a copy of the files that git knows, or from the jars in a directory of the checkout. */
  void buildImages(String jars) throws IOException, InterruptedException {
    Path copy = Files.createDirectories(work().resolve("checkout"));
    await(new ProcessBuilder("bash", "-c",
        "git ls-files -zco --exclude-standard | tar --null -T - -cf - | tar -xf - -C \"$0\"",
        copy.toString()).directory(Tools.ETC.resolve("..").toFile()), TIMEOUT);
    await(
        inside("bash", "-c", "bash /src/tests/pods/images.sh pika " + (jars.isEmpty() ? "" : "/src/" + jars)),
        BUILD_TIMEOUT);
  }

  /** Runs a bash script in /work, and returns its output. Fails unless all its commands succeed. */
  @FormatMethod
  String run(String script, Object... arguments) throws IOException, InterruptedException {
    return await(inside("bash", "-euo", "pipefail", "-c", String.format(Locale.ROOT, script, arguments)),
        TIMEOUT);
  }

  /** Starts a class of the tests in the sandbox's network. */
  Process startJava(Class<?> main, Path output, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(
        List.of("nsenter", "--target", pid(), "--net", System.getProperty("java.home") + "/bin/java",
            "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp",
            System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private ProcessBuilder inside(String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("nsenter", "--target", pid(), "--all", "--root", "--wd",
        "env", "-C", "/work", "-i", "HOME=/root",
        "PATH=/cache/tools-kubernetes/bin:/usr/sbin:/usr/bin");
    builder.command().addAll(List.of(command));
    return builder;
  }

  private String pid() throws IOException {
    return Files.readString(work().resolve("pid")).strip();
  }

  private String await(ProcessBuilder builder, Duration timeout) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "command", ".log");
    Process command = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    command.getOutputStream().close();
    boolean succeeded = command.waitFor(timeout) && command.exitValue() == 0;
    command.destroyForcibly();
    String text = Files.readString(output).strip();
    assertThat(succeeded).as("%s%n%s", builder.command().getLast(), text).isTrue();
    return text;
  }

  /** The sandbox ends with its input, and so also with this JVM. */
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }
}
