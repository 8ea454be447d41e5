package io.pika.tests.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.PortOwner;
import io.pika.cli.local.ServerlessSetup;
import io.pika.core.process.LocalProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs {@code pika} for a cluster in a temporary directory.
 *
 * @param temporary the working directory
 * @param dir the cluster's directory
 * @param script the launcher of the checkout or of a package
 * @param prefix put before every command, to set its user and environment
 */
record Launcher(Path temporary, Path dir, Path script, List<String> prefix) {
  static final Duration PATIENCE = Duration.ofMinutes(8);
  static final String SHORT_LIVED = "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1";

  record Run(int exitCode, String out, String err) {}

  /** The checkout's launcher, on the jars that Maven has just built. */
  static Launcher ofCheckout(Path temporary, Map<String, String> environment) {
    Path dir = temporary.resolve("a cluster");
    List<String> prefix = new ArrayList<>(
        List.of("env", "PIKA_NO_BUILD=1", "PIKA_DIR=" + dir, "XDG_CACHE_HOME=" + temporary.resolve("cache")));
    environment.forEach((name, value) -> prefix.add(name + "=" + value));
    return new Launcher(temporary, dir, root().resolve("pika"), prefix);
  }

  /** With another environment variable, given as NAME=VALUE. */
  Launcher with(String variable) {
    return new Launcher(temporary, dir, script, Stream.concat(prefix.stream(), Stream.of(variable)).toList());
  }

  void assertFails(String cause, String... arguments) throws Exception {
    Run run = run(arguments);
    assertThat(run.err()).contains(cause);
    assertThat(run.exitCode()).isEqualTo(1);
  }

  Run succeed(String... arguments) throws Exception {
    Run run = run(arguments);
    assertThat(run.exitCode()).as("pika %s: %s%s", List.of(arguments), run.out(), run.err()).isZero();
    return run;
  }

  JsonNode status() throws Exception {
    return JsonMapper.shared().readTree(run("status", "-o", "json").out());
  }

  List<ProcessHandle> processes() throws IOException {
    List<ProcessHandle> running = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(dir().resolve("run"), "*.json")) {
      for (Path file : files) {
        LocalProcess.running(file).ifPresent(running::add);
      }
    }
    return running;
  }

  Run run(String... arguments) throws Exception {
    return execute(Stream.concat(Stream.of(script.toString()), Stream.of(arguments)).toList());
  }

  ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(Stream.concat(prefix.stream(), command.stream()).toList())
        .directory(temporary.toFile()).redirectInput(new File("/dev/null"));
    builder.environment().keySet().removeIf(name -> name.startsWith("PIKA_") || name.startsWith("AWS_"));
    return builder;
  }

  /** Runs any program as the launcher's user. */
  Run execute(List<String> command) throws Exception {
    return execute(command, PATIENCE);
  }

  Run execute(List<String> command, Duration timeout) throws Exception {
    File out = Files.createTempFile(temporary, "out", "").toFile();
    File err = Files.createTempFile(temporary, "err", "").toFile();
    Process process = builder(command).redirectOutput(out).redirectError(err).start();
    try {
      assertThat(process.waitFor(timeout))
          .as("%s ends; it printed: %s", command, new String(Files.readAllBytes(err.toPath()), UTF_8))
          .isTrue();
    } finally {
      // Children that outlive a timeout would load the machine during later suites.
      List<ProcessHandle> children = process.isAlive() ? process.descendants().toList() : List.of();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    return new Run(process.exitValue(), Files.readString(out.toPath()), Files.readString(err.toPath()));
  }

  static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.exists(here.resolve("mvnw"))) {
      here = Objects.requireNonNull(here.getParent(), "the tests run inside the project");
    }
    return here;
  }

  /** A base whose ports nobody uses now. Test classes that may run at the same time start from different ports. */
  static int freeBase(int first) {
    for (int candidate = first; candidate < 50_000; candidate += 200) {
      ClusterDir.Description cluster = new ClusterDir.Description(3, candidate, ServerlessSetup.DEFAULT);
      if (cluster.members().stream().flatMap(member -> cluster.ports().of(member).values().stream())
          .allMatch(PortOwner::isFree)) {
        return candidate;
      }
    }
    throw new IllegalStateException("no free ports");
  }
}
