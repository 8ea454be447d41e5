package io.pika.tests.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.cli.local.Programs;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LocalProcess;
import io.pika.testkit.process.AdminApi;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The servers under load. {@code ./pika up} starts them, so they have the JVM options and the {@code memory} of production. */
final class Deployment {
  static final Ports PORTS = new Ports(16_520);

  private static final Path LAUNCHER = Path.of("../pika").toAbsolutePath().normalize();
  private static final String JVM_OPTIONS = System.getProperty("pika.server-options", "");
  private static final int TAIL_LINES = 40;

  enum Kind {
    STANDALONE, CLUSTER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The peak resident memory of a process.
   *
   * @param limitBytes its {@code memory}, or 0 for a manager, which has no such setting
   */
  record Peak(String process, long bytes, long limitBytes) {
    boolean isOverLimit() { return limitBytes > 0 && bytes > limitBytes; }

    @Override
    public String toString() {
      return process + " " + (bytes >> 20) + (limitBytes > 0 ? "/" + (limitBytes >> 20) : "");
    }
  }

  private record Server(Member member, long pid, long limitBytes) {
    Path procFile(String name) {
      return Path.of("/proc", Long.toString(pid), name);
    }

    /** Empty once the process has ended. */
    OptionalLong peakBytes() {
      try {
        return Files.readAllLines(procFile("status")).stream().filter(line -> line.startsWith("VmHWM:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10).findFirst();
      } catch (IOException ended) {
        return OptionalLong.empty();
      }
    }
  }

  private final Path temporary;
  private final ClusterDir dir;
  private final List<Server> servers = new ArrayList<>();

  Deployment(Path temporary) {
    this.temporary = temporary;
    this.dir = new ClusterDir(temporary.resolve("cluster"));
  }

  void start(Kind kind) throws IOException, InterruptedException {
    String port = Integer.toString(PORTS.base());
    if (kind == Kind.STANDALONE) {
      pika("up", "--standalone", "--base-port", port);
      return;
    }
    // Otherwise the manager would move busy tables to a second shared node.
    Path settings = dir.settings(new Member.Manager());
    Files.createDirectories(settings.getParent());
    Files.writeString(settings, "max-compute-nodes: 1\n");
    // A WAL without replicas leaves the cores to the gateway and the compute node.
    pika("up", "--serverless", "--wal-mode", "block", "--pool", "1", "--base-port", port);
  }

  AdminApi openApi() throws IOException {
    return new AdminApi(URI.create("http://127.0.0.1:" + PORTS.managerRest()),
        Files.readString(dir.adminToken()).strip());
  }

  /** Notes the processes that run now, none of which may end, and returns their names and ids. */
  String watchProcesses() throws IOException {
    ClusterDir.Description cluster = dir.description().orElseThrow();
    List<Member> members = new ArrayList<>(cluster.members());
    if (!cluster.isStandalone()) {
      members.addAll(dir.computeMembers());
    }
    for (Member member : members) {
      servers.add(new Server(member, LocalProcess.running(dir.processFile(member)).orElseThrow().pid(),
          member instanceof Member.Manager ? 0 : Programs.memoryBytes(member, dir)));
    }
    return servers.stream().map(server -> server.member().name() + " " + server.pid())
        .collect(Collectors.joining(", "));
  }

  void assertRunning() throws IOException {
    for (Server server : servers) {
      peakBytes(server);
    }
  }

  /** The peaks since the previous call. */
  List<Peak> takePeaks() throws IOException {
    List<Peak> peaks = new ArrayList<>();
    for (Server server : servers) {
      peaks.add(new Peak(server.member().name(), peakBytes(server), server.limitBytes()));
      // Resets VmHWM to the current size; see proc_pid_clear_refs(5).
      Files.writeString(server.procFile("clear_refs"), "5");
    }
    return peaks;
  }

  private long peakBytes(Server server) throws IOException {
    OptionalLong peak = server.peakBytes();
    if (peak.isEmpty()) {
      throw new AssertionError(server.member().name() + " has ended. The end of its log:\n"
          + String.join("\n", dir.tail(server.member(), TAIL_LINES)));
    }
    return peak.getAsLong();
  }

  /** Ends the processes, and replaces the directory {@code logs} with a copy of theirs. */
  void stop(Path logs) throws IOException, InterruptedException {
    if (dir.description().isEmpty()) {
      return;
    }
    if (JVM_OPTIONS.isEmpty()) {
      pika("down", "--kill");
    } else {
      // A profiler writes its file when the JVM exits.
      pika("down");
    }
    if (Files.exists(logs)) {
      LocalFiles.deleteTree(logs);
    }
    Files.createDirectories(logs);
    try (Stream<Path> files = Files.list(dir.root().resolve("logs"))) {
      for (Path file : files.toList()) {
        Files.copy(file, logs.resolve(file.getFileName()));
      }
    }
  }

  private void pika(String... arguments) throws IOException, InterruptedException {
    Path output = temporary.resolve("launcher.txt");
    ProcessBuilder builder = new ProcessBuilder(
        Stream.concat(Stream.of(LAUNCHER.toString()), Stream.of(arguments)).toList())
        .directory(temporary.toFile()).redirectInput(new File("/dev/null")).redirectErrorStream(true)
        .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PIKA_") || name.startsWith("AWS_"));
    builder.environment().put("PIKA_NO_BUILD", "1");
    builder.environment().put("PIKA_DIR", dir.root().toString());
    builder.environment().put("XDG_CACHE_HOME", temporary.resolve("cache").toString());
    if (!JVM_OPTIONS.isEmpty() && arguments[0].equals("up")) {
      builder.environment().put("JAVA_TOOL_OPTIONS", JVM_OPTIONS);
    }
    Process process = builder.start();
    boolean succeeded = process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
    process.destroyForcibly();
    assertThat(succeeded).as("pika %s: %s", List.of(arguments), Files.readString(output)).isTrue();
  }
}
