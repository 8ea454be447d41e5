package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.PortOwner;
import io.pika.cli.local.ServerlessSetup;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code ./pika} for a cluster in a temporary directory. */
record Launcher(Path temporary, Map<String, String> environment) {
  static final Duration PATIENCE = Duration.ofMinutes(4);

  record Run(int exitCode, String out, String err) {}

  Run succeed(String... arguments) throws Exception {
    Run run = run(arguments);
    assertThat(run.exitCode()).as("pika %s: %s%s", List.of(arguments), run.out(), run.err()).isZero();
    return run;
  }

  JsonNode status() throws Exception {
    return JsonMapper.shared().readTree(run("status", "-o", "json").out());
  }

  Path dir() {
    return temporary.resolve("a cluster");
  }

  Run run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("bash", root().resolve("pika").toString()));
    command.addAll(List.of(arguments));
    File out = Files.createTempFile(temporary, "out", "").toFile();
    File err = Files.createTempFile(temporary, "err", "").toFile();
    ProcessBuilder builder = new ProcessBuilder(command).directory(temporary.toFile()).redirectOutput(out)
        .redirectError(err).redirectInput(new File("/dev/null"));
    // Maven has just built it; and it must not matter what is set where the tests run.
    builder.environment().keySet().removeIf(name -> name.startsWith("PIKA_") || name.startsWith("AWS_"));
    builder.environment().putAll(environment);
    builder.environment().putAll(Map.of("PIKA_NO_BUILD", "1", "PIKA_DIR", dir().toString(), "XDG_CACHE_HOME",
        temporary.resolve("cache").toString()));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).as("pika %s ends", command)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    return new Run(process.exitValue(), Files.readString(out.toPath()), Files.readString(err.toPath()));
  }

  private static Path root() {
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
