package io.pika.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the script {@code pika} makes and checks the AOT caches, in a package whose runtime is a shell script. */
class LauncherCachesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String USES_CACHE = "-XX:AOTCache=";
  /** A training run writes its cache at once. While the file "hold" exists, it goes on, and has a child process. */
  private static final String JAVA = """
      #!/bin/sh
      for argument; do
        case "$argument" in -XX:AOTCacheOutput=*) cache=${argument#*=} ;; esac
      done
      if [ -z "$cache" ]; then echo "$* valid=[$PIKA_VALID_CACHES]"; exit "${CLI_EXIT:-0}"; fi
      echo cache > "$cache"
      nice >> "$HOME/runs"
      while [ -f "$HOME/hold" ]; do sleep 0.1; done &
      echo $! > "$HOME/child.part" && mv "$HOME/child.part" "$HOME/child"
      wait
      exit "${TRAINING_EXIT:-0}"
      """;

  private final Path home;
  private final Path installation;
  private final Map<String, String> environment = new HashMap<>();

  LauncherCachesTest(@TempDir Path temporary) throws IOException {
    home = temporary.toRealPath();
    installation = home.resolve("a package");
    for (String name : List.of("lib/admin-cli-1.jar", "lib/pika-node-1.jar", "lib/library-7.jar",
        "runtime/release")) {
      Files.setLastModifiedTime(write(name, "old"), FileTime.fromMillis(1_000_000));
    }
    write("bin/pika", Files.readString(Path.of("../pika")));
    assertThat(write("runtime/bin/java", JAVA).toFile().setExecutable(true)).isTrue();
  }

  @AfterEach
  void stopTraining() throws Exception {
    pika("down");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lib/admin-cli-1.jar", "lib/pika-node-1.jar", "runtime/release"})
  void cacheIsNotUsedAfterAChangeThatKeepsSizeAndTime(String name) throws Exception {
    pika("train");
    assertThat(pika("status")).contains(USES_CACHE + installation, "valid=[" + installation + "]");
    rewriteKeepingTime(name, "new");
    assertNoCacheIsUsed();
    pika("train");
    assertThat(pika("status")).contains(USES_CACHE);
  }

  @Test
  void cacheIsNotUsedAfterALibraryChanges() throws Exception {
    pika("train");
    rewriteKeepingTime("lib/library-7.jar", "patched");
    assertNoCacheIsUsed();
    rewriteKeepingTime("lib/library-7.jar", "old");
    assertThat(pika("status")).contains(USES_CACHE);
    replaceLibrary();
    assertNoCacheIsUsed();
  }

  @Test
  void cacheWithoutAFingerprintIsNotUsed() throws Exception {
    write("aot/pika.aot", "cache");
    environment.put("PIKA_VALID_CACHES", installation.toString());
    assertNoCacheIsUsed();
    assertThat(pika("server", "node")).contains("run 'pika train'");
  }

  @Test
  void failedTrainingLeavesNoCacheButANodeJar() throws Exception {
    write("aot/pika-node.jar", "joined from older jars");
    environment.put("TRAINING_EXIT", "1");
    assertThat(pika("train")).contains("the training run failed").endsWith("exit 1");
    assertNoCacheIsUsed();
    assertThat(installation.resolve("aot/pika.aot")).doesNotExist();
    assertThat(installation.resolve("aot/pika-node.jar")).hasContent("old");
  }

  @Test
  void upReturnsBeforeOneTrainingRunAtLowPriority() throws Exception {
    upAndHoldTraining();
    assertThat(pika("up")).doesNotContain(USES_CACHE).endsWith("exit 0");
    Files.delete(home.resolve("hold"));
    awaitEndOfTraining();
    assertThat(pika("up")).contains(USES_CACHE).doesNotContain("background");
    assertThat(home.resolve("runs")).hasContent("19");
  }

  @Test
  void downEndsTrainingWithItsProcessesAndFiles() throws Exception {
    ProcessHandle child = upAndHoldTraining();
    pika("down");
    assertThat(child.info().command()).as("a dead process has no command").isEmpty();
    assertThat(installation.toFile().list()).containsExactlyInAnyOrder("aot", "bin", "lib", "runtime",
        "training.log");
    assertNoCacheIsUsed();
  }

  @Test
  void newJarEndsTraining() throws Exception {
    upAndHoldTraining();
    replaceLibrary();
    awaitEndOfTraining();
    assertThat(installation.resolve("aot/pika.aot")).doesNotExist();
  }

  @Test
  void cachesOfJarsThatChangedDuringTrainingAreDropped() throws Exception {
    upAndHoldTraining();
    rewriteKeepingTime("lib/pika-node-1.jar", "new");
    Files.delete(home.resolve("hold"));
    awaitEndOfTraining();
    assertThat(installation.resolve("aot/pika.aot")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PIKA_NO_BUILD", "PIKA_NO_CACHES", "CLI_EXIT"})
  void upStartsNoTrainingIfItFailsOrIsToldNotTo(String variable) throws Exception {
    environment.put(variable, "3");
    assertThat(pika("up")).doesNotContain("background")
        .endsWith(variable.equals("CLI_EXIT") ? "exit 3" : "exit 0");
    assertThat(installation.resolve("aot")).doesNotExist();
  }

  @Test
  void helpStartsNoTraining() throws Exception {
    pika("up", "--help");
    assertThat(pika("train", "--help")).contains("Usage");
    assertThat(installation.resolve("aot")).doesNotExist();
  }

  @Test
  void installationThatCannotBeWrittenUsesTheUsersCache() throws Exception {
    write("aot", "unlike permissions, a file in the way also stops root");
    pika("train");
    Path caches = Path.of(home + "/.cache/pika/caches" + installation);
    assertThat(pika("status")).contains(USES_CACHE + caches, "valid=[" + caches + "]");
    assertThat(caches.resolve("aot/pika-node.jar")).hasContent("old");
  }

  private ProcessHandle upAndHoldTraining() throws Exception {
    Files.createFile(home.resolve("hold"));
    assertThat(pika("up")).contains("in the background").endsWith("exit 0");
    await().atMost(TIMEOUT).until(() -> Files.exists(home.resolve("child")));
    return ProcessHandle.of(Long.parseLong(Files.readString(home.resolve("child")).strip())).orElseThrow();
  }

  private void awaitEndOfTraining() {
    await().atMost(TIMEOUT).until(() -> !Files.isSymbolicLink(installation.resolve("training.lock")));
  }

  private void assertNoCacheIsUsed() throws Exception {
    assertThat(pika("status")).contains("valid=[]").doesNotContain(USES_CACHE);
  }

  private void replaceLibrary() throws IOException {
    Files.setLastModifiedTime(write("lib/library-7.jar", "new"),
        FileTime.from(Instant.now().plusSeconds(5)));
  }

  private void rewriteKeepingTime(String name, String text) throws IOException {
    FileTime time = Files.getLastModifiedTime(installation.resolve(name));
    Files.setLastModifiedTime(write(name, text), time);
  }

  private Path write(String name, String text) throws IOException {
    Path file = installation.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  /** Returns the output, followed by the exit code. */
  private String pika(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("bash", installation.resolve("bin/pika").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8) + "exit " + process.waitFor();
  }
}
