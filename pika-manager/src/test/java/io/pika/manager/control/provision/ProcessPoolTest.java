package io.pika.manager.control.provision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.grpc.ComputeTicket;
import io.pika.core.process.LocalProcess;
import io.pika.core.process.LogTail;
import io.pika.core.process.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes that only sleep, with the clock in the test's hand. */
class ProcessPoolTest {
  private static final String SECRET = "the-secret-of-the-test";

  private final ProcessDirectory directory;
  private final Path command;
  private final ProcessPool pool;

  ProcessPoolTest(@TempDir Path root) throws IOException {
    directory = new ProcessDirectory(root);
    command = root.resolve("compute.command");
    pool = new ProcessPool(directory, command, "", 2, SECRET);
    program("echo \"$@\"; exec sleep 600");
  }

  @AfterEach
  void killAll() throws IOException {
    for (int number : directory.numbers("compute-")) {
      process(number).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void refillWaitsOnlyWhileASpareRemains() throws IOException {
    pool.reconcile(2, 0);
    pool.reconcile(3, 0);
    assertThat(directory.numbers("compute-")).containsExactly(1, 2);
    pool.reconcile(3, ProcessPool.REFILL_DELAY_MS);
    assertThat(process(3)).isPresent();
    pool.reconcile(5, ProcessPool.REFILL_DELAY_MS);
    assertThat(process(5)).isPresent();
  }

  @Test
  void scalingDownKillsNothingAndTheLowestFreeNumberIsWipedAndReused() throws IOException {
    pool.reconcile(3, 0);
    Files.createDirectories(directory.data("compute-1").resolve("db"));
    process(1).orElseThrow().destroyForcibly();
    reconcileUntil(1, 0, () -> !Files.exists(directory.data("compute-1")));
    assertThat(process(1)).isEmpty();
    assertThat(process(3)).isPresent();
    pool.reconcile(4, 0);
    assertThat(process(1)).isPresent();
    assertThat(directory.numbers("compute-")).containsExactly(1, 2, 3, 4);
    assertThat(pool.error()).isEmpty();
  }

  @Test
  void nextManagerAdoptsAProcessAndKillsItButNotItsSuccessor() throws IOException {
    pool.reconcile(1, 0);
    ProcessHandle first = process(1).orElseThrow();
    long startedAtMs = System.currentTimeMillis();
    ProcessPool next = new ProcessPool(directory, command, "", 2, SECRET);
    next.reconcile(1, 0);
    assertThat(process(1)).contains(first);

    next.kill("compute-1", startedAtMs);
    await().until(() -> !first.isAlive() && System.currentTimeMillis() > startedAtMs);
    program("trap 'echo terminated; exit' TERM; echo ready; while sleep 0.05; do :; done");
    next.reconcile(1, 0);
    next.kill("compute-1", startedAtMs);
    await().until(() -> log().contains("ready"));
    process(1).orElseThrow().destroy();
    await().until(() -> log().contains("terminated"));
  }

  @Test
  void failedStartIsReportedAndRetriedAfterABackoff() throws IOException {
    program("echo no such setting; exit 2");
    reconcileUntil(1, 0, () -> !pool.error().isEmpty());
    assertThat(pool.error()).contains("compute-1 exited with code 2: no such setting");
    program("exec sleep 600");
    pool.reconcile(1, ProcessPool.MIN_BACKOFF_MS - 1);
    assertThat(process(1)).isEmpty();
    pool.reconcile(1, ProcessPool.MIN_BACKOFF_MS);
    assertThat(process(1)).isPresent();
    pool.reconcile(1, ProcessPool.MIN_BACKOFF_MS + ProcessPool.STABLE_AFTER_MS);
    assertThat(pool.error()).isEmpty();
  }

  @Test
  void processGetsItsSettingsAndOutlivesTheProvisioner() throws IOException {
    try (Provisioner provisioner = new LocalProvisioner(_ -> pool)) {
      provisioner.scaleTo(List.of(new Provisioner.Pool("", "", 1)));
      await().until(() -> log()
          .contains("--set name=compute-1 --set roles=compute --set dir=" + directory.data("compute-1")));
    }
    assertThat(process(1)).isPresent();
  }

  @Test
  void processGetsAPrivateTicketAndNotTheManagersEnvironment() throws IOException {
    program("env > environment; echo \"$@\"; exec sleep 600");
    pool.reconcile(1, 0);
    Path ticket = directory.data("compute-1").resolve("ticket");
    await().until(() -> log().contains("compute-ticket-file=" + ticket));
    assertThat(ComputeTicket.verify(SECRET, Files.readString(ticket))).isPresent();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(ticket))).isEqualTo("rw-------");
    assertThat(Files.readAllLines(directory.root().resolve("environment"))).map(line -> line.split("=", 2)[0])
        .contains("PATH")
        .allMatch(name -> name
            .matches("PWD|SHLVL|_|PATH|HOME|TMPDIR|TZ|LANG|LC_.*|JAVA_HOME|LD_LIBRARY_PATH|MALLOC_.*"));
  }

  private void reconcileUntil(int target, long nowMs, BooleanSupplier done) {
    await().pollInSameThread().until(() -> {
      pool.reconcile(target, nowMs);
      return done.getAsBoolean();
    });
  }

  private void program(String script) throws IOException {
    Files.write(command, List.of("# A comment.", "sh", "-c", script, "sh"));
  }

  private String log() throws IOException {
    return String.join("\n", LogTail.read(directory.log("compute-1"), 10));
  }

  private Optional<ProcessHandle> process(int number) throws IOException {
    return LocalProcess.running(directory.pidFile("compute-" + number));
  }
}
