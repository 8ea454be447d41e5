package io.pika.manager.control.provision;

import io.pika.core.grpc.ComputeTicket;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LocalProcess;
import io.pika.core.process.LogTail;
import io.pika.core.process.ProcessDirectory;
import io.pika.core.rate.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The processes compute-1, compute-2, ... of one revision. The pools of a directory share its names and one thread. Blocks; for one thread, except {@link #error}. */
final class ProcessPool {
  /** A refill usually follows a wake. While a spare remains it waits, so that the JVM's start does not take CPU from that wake. */
  static final long REFILL_DELAY_MS = 300;
  static final long MIN_BACKOFF_MS = 500;
  /** A process that has run this long counts as started successfully. */
  static final long STABLE_AFTER_MS = 10_000;
  private static final Backoff RETRY_MS = new Backoff(MIN_BACKOFF_MS, 10_000);
  private static final Logger LOG = LoggerFactory.getLogger(ProcessPool.class);
  private static final String PREFIX = "compute-";
  /** Stopped, released by the manager, SIGKILL and SIGTERM. */
  private static final Set<Integer> NORMAL_EXIT_CODES = Set.of(0, 7, 137, 143);
  private static final int LOG_LINES = 200;
  private static final int MAX_CAUSE_CHARS = 300;
  private static final long NEVER = Long.MAX_VALUE;
  /** The manager's other environment variables may hold secrets, such as object store keys. */
  private static final Pattern INHERITED = Pattern
      .compile("PATH|HOME|TMPDIR|TZ|LANG|LC_\\w+|JAVA_HOME|LD_LIBRARY_PATH|MALLOC_\\w+");

  /**
   * @param child null for an adopted process, whose exit code is unknown
   * @param launchedAtMs wall clock, just before the program began
   */
  private record Running(ProcessHandle handle, @Nullable Process child, long launchedAtMs) {
    boolean isAlive() { return child == null ? LocalProcess.isRunning(handle) : child.isAlive(); }
  }

  private final ProcessDirectory directory;
  private final Path commandFile;
  private final String revision;
  private final int spares;
  private final String clusterSecret;
  private final SortedMap<String, Running> running = new TreeMap<>();
  private boolean adopted;
  private long refillAtMs = NEVER;
  private long retryAtMs = Long.MIN_VALUE;
  private long backoffMs;
  private volatile String error = "";

  ProcessPool(ProcessDirectory directory, Path commandFile, String revision, int spares,
      String clusterSecret) {
    this.directory = directory;
    this.commandFile = revision.isEmpty() ? commandFile : Path.of(commandFile + "." + revision);
    this.revision = revision;
    this.spares = spares;
    this.clusterSecret = clusterSecret;
  }

  String error() {
    return error;
  }

  /**
   * Cleans up after processes that exited, and starts those that are missing and due.
   *
   * @param nowMs from a monotonic clock
   */
  void reconcile(int target, long nowMs) {
    try {
      if (!adopted) {
        adopt();
        adopted = true;
      }
      reap(nowMs);
      refill(target, nowMs);
    } catch (IOException | UncheckedIOException failure) {
      fail("cannot start a compute process: " + failure, nowMs);
    }
  }

  /** See {@link Provisioner#replace}. */
  void kill(String name, long startedAtMs) {
    Running process = running.get(name);
    if (process != null && process.launchedAtMs() <= startedAtMs && process.handle().destroyForcibly()) {
      LOG.info("killed {} (pid {})", name, process.handle().pid());
    }
  }

  private void adopt() throws IOException {
    for (int number : directory.numbers(PREFIX)) {
      String name = PREFIX + number;
      if (!revision.equals(Files.exists(revisionFile(name)) ? Files.readString(revisionFile(name)) : "")) {
        continue;
      }
      Optional<ProcessHandle> handle = LocalProcess.running(directory.pidFile(name));
      if (handle.isPresent()) {
        long launchedAtMs = Files.getLastModifiedTime(directory.pidFile(name)).toMillis();
        running.put(name, new Running(handle.get(), null, launchedAtMs));
        LOG.info("adopted {} (pid {})", name, handle.get().pid());
      } else {
        wipe(name);
      }
    }
  }

  private void reap(long nowMs) throws IOException {
    for (Map.Entry<String, Running> entry : new TreeMap<>(running).entrySet()) {
      if (entry.getValue().isAlive()) {
        continue;
      }
      String name = entry.getKey();
      running.remove(name);
      Process child = entry.getValue().child();
      if (child != null && !NORMAL_EXIT_CODES.contains(child.exitValue())) {
        fail(name + " exited with code " + child.exitValue() + ": " + cause(name) + " (see "
            + directory.log(name) + ")", nowMs);
      }
      wipe(name);
    }
  }

  private void refill(int target, long nowMs) throws IOException {
    int missing = target - running.size();
    if (missing <= 0) {
      refillAtMs = NEVER;
      if (hasRecovered(nowMs)) {
        error = "";
        backoffMs = 0;
      }
      return;
    }
    boolean spareRemains = missing < spares && !running.isEmpty();
    refillAtMs = Math.min(refillAtMs, spareRemains ? nowMs + REFILL_DELAY_MS : nowMs);
    if (nowMs < refillAtMs || nowMs < retryAtMs) {
      return;
    }
    for (int number = 1; running.size() < target; number++) {
      if (!running.containsKey(PREFIX + number) && Files.notExists(directory.pidFile(PREFIX + number))) {
        start(PREFIX + number);
      }
    }
    refillAtMs = NEVER;
  }

  /** The processes started after the last failure have had time to fail as well. */
  private boolean hasRecovered(long nowMs) {
    return nowMs >= retryAtMs + STABLE_AFTER_MS;
  }

  private void start(String name) throws IOException {
    List<String> command = new ArrayList<>(Files.readAllLines(commandFile));
    command.removeIf(line -> line.isBlank() || line.startsWith("#"));
    if (command.isEmpty()) {
      throw new IOException(commandFile + " contains no command");
    }
    for (String setting : List.of("name=" + name, "roles=compute", "dir=" + directory.data(name), "port=0",
        "peer-port=0", "admin-port=0")) {
      command.addAll(List.of("--set", setting));
    }
    if (!revision.isEmpty()) {
      command.addAll(List.of("--set", "revision=" + revision));
    }
    wipe(name);
    if (!clusterSecret.isEmpty()) {
      command.addAll(List.of("--set", "compute-ticket-file=" + writeTicket(name)));
    }
    Files.createDirectories(revisionFile(name).getParent());
    Files.writeString(revisionFile(name), revision);
    long launchedAtMs = System.currentTimeMillis();
    Process child = directory.start(name, command,
        environment -> environment.keySet().removeIf(INHERITED.asMatchPredicate().negate()));
    running.put(name, new Running(child.toHandle(), child, launchedAtMs));
    LOG.info("started {} (pid {})", name, child.pid());
  }

  /** Tells the next manager which pool the process belongs to. */
  private Path revisionFile(String name) {
    return directory.pidFile(name).resolveSibling(name + ".revision");
  }

  private Path writeTicket(String name) throws IOException {
    Path file = Files.createFile(Files.createDirectories(directory.data(name)).resolve("ticket"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.writeString(file, ComputeTicket.issue(clusterSecret, System.currentTimeMillis()));
  }

  private void wipe(String name) throws IOException {
    Files.deleteIfExists(directory.pidFile(name));
    LocalFiles.deleteTree(directory.data(name));
  }

  /** The last log line that is not part of a stack trace. */
  private String cause(String name) throws IOException {
    String line = LogTail.read(directory.log(name), LOG_LINES).reversed().stream()
        .filter(each -> !each.isBlank() && !each.startsWith("\t")).findFirst().orElse("no output");
    return line.substring(0, Math.min(line.length(), MAX_CAUSE_CHARS));
  }

  private void fail(String message, long nowMs) {
    error = message;
    if (nowMs >= retryAtMs) {
      backoffMs = RETRY_MS.next(backoffMs);
      retryAtMs = nowMs + backoffMs;
      LOG.warn("{}; next attempt in {} ms", message, backoffMs);
    }
  }
}
