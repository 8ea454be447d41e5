package io.pika.testkit.process;

import io.pika.testkit.patch.PatchedMain;
import io.pika.testkit.patch.Patches;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One of our programs in a JVM of its own, with the class path of the tests but without their own classes and
 * log settings. Output goes to a file that later starts of the same name add to. Ended with this JVM at the
 * latest; always by its own process id.
 */
public final class JavaProcess implements AutoCloseable {
  private static final Duration END = Duration.ofMinutes(2);
  private static final int LOG_LINES_SHOWN = 80;
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
  }

  private final String name;
  private final Path log;
  private final Process process;

  private JavaProcess(String name, Path log, Process process) {
    this.name = name;
    this.log = log;
    this.process = process;
  }

  /**
   * @param name for messages
   * @param log where output goes
   * @param jvm arguments of the JVM, such as its heap
   * @param arguments of the program
   */
  public static JavaProcess start(String name, Path log, String mainClass, List<String> jvm,
      List<String> arguments) {
    return start(name, log, new Program(classPath(), mainClass, Map.of()), jvm, arguments);
  }

  /** Starts a manager or node outside a {@link TestCluster}, with the same JVM options and start caches. */
  public static JavaProcess startTuned(String name, Path log, String mainClass, List<String> jvm,
      List<String> arguments) {
    List<String> options = new ArrayList<>(jvm);
    options.addAll(TestJvm.DEFAULT.arguments());
    options.addAll(StartCaches.shared().arguments(mainClass));
    return start(name, log, mainClass, options, arguments);
  }

  /** @param environment variables added to those of this process */
  record Program(String classPath, String mainClass, Map<String, String> environment) {}

  static JavaProcess start(String name, Path log, Program program, List<String> jvm, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvm);
    command.addAll(List.of("-cp", program.classPath()));
    if (program.classPath().equals(classPath())) {
      command.add(PatchedMain.class.getName());
    }
    command.add(program.mainClass());
    command.addAll(arguments);
    try {
      Path directory = Objects.requireNonNull(log.getParent(), "the log needs a directory");
      Files.createDirectories(directory);
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
      // Tests that freeze a process wait for its failover, also on a loaded machine.
      builder.environment().put(Patches.MAX_TIMEOUT_EXTENSION, "5000");
      builder.environment().putAll(program.environment());
      Process process = builder.directory(directory.toFile())
          .redirectErrorStream(true)
          .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
      RUNNING.add(process);
      return new JavaProcess(name, log, process);
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.replace('\\', '/').replaceFirst("/$", "").endsWith("/target/test-classes"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() { return process.isAlive(); }

  /** {@code kill -9}, and waits until it is gone. */
  public void kill() {
    process.destroyForcibly();
    awaitExit(END);
  }

  /** SIGSTOP: when this returns it does nothing any more, none of its threads; its connections stay. */
  public void freeze() {
    Signals.stop(process);
  }

  /** SIGCONT: it goes on where it was. */
  public void thaw() {
    Signals.goOn(process);
  }

  /** SIGQUIT: the JVM writes its threads' stacks to the log. */
  public void dumpThreads() {
    Signals.send("-QUIT", process);
  }

  /** SIGTERM, and waits until it has ended by itself; the exit code. */
  public int terminate() {
    return terminate(END);
  }

  int terminate(Duration patience) {
    process.destroy();
    return awaitExit(patience);
  }

  /** Waits for the end of the process; the exit code. */
  public int awaitExit(Duration timeout) {
    try {
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException(name + " has not ended after " + timeout + "\n" + tail());
      }
      RUNNING.remove(process);
      return process.exitValue();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the end of " + name, interrupted);
    }
  }

  /** Resident memory as the kernel counts it. */
  public long residentBytes() {
    return 1024 * statusKilobytes("VmRSS:");
  }

  public int openFiles() {
    String[] entries = Path.of("/proc", Long.toString(pid()), "fd").toFile().list();
    return entries == null ? 0 : entries.length;
  }

  private long statusKilobytes(String field) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid()), "status"))) {
        if (line.startsWith(field)) {
          return Long.parseLong(line.replaceAll("\\D", ""));
        }
      }
    } catch (IOException gone) {
      throw new UncheckedIOException(name + " is not there any more", gone);
    }
    throw new IllegalStateException("no " + field + " in /proc of " + name);
  }

  /** Everything it has printed, over all its starts. */
  public String log() {
    try {
      return Files.exists(log) ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8) : "";
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  /** The last lines of its log, under its name. */
  public String tail() {
    List<String> lines = log().lines().toList();
    String last = String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
    return "---- " + name + " (pid " + pid() + (isAlive() ? ", alive" : ", exit code " + process.exitValue())
        + ")\n" + last;
  }

  @Override
  public void close() {
    if (isAlive()) {
      process.destroyForcibly();
    }
    awaitExit(END);
  }
}
