package io.pika.cli;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.PortOwner;
import io.pika.cli.local.Ports;
import io.pika.cli.local.Probe;
import io.pika.cli.local.Programs;
import io.pika.cli.local.ServerlessSetup;
import io.pika.cli.local.StartCache;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.startup.Startup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The JVM behind {@code pika train}: runs a cluster with every role in a directory of its own, asks them and the command line for a little
 * of everything, and ends them. Each JVM then writes what it has loaded to a cache that later starts read; this one too.
 */
final class Training {
  private static final int NODES = StartCache.TRAINED_NODE.number();
  private static final ServerlessSetup SETUP = new ServerlessSetup(ServerlessSetup.DEFAULT.objectStore(), "",
      1);
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  /** First of the ports that are tried; they are apart by more than a cluster of one node uses. */
  private static final int FIRST_BASE = 6_500;
  private static final int LAST_BASE = 7_900;
  private static final int STEP = 100;
  /** What a start and its first clients need. More would be compiled at each start before it serves. */
  private static final List<String> REQUESTS = List.of("PING", "SET greeting hello", "GET greeting",
      "DEL greeting",
      "COMMAND COUNT", "INFO", "HELLO 3", "CONFIG GET maxclients", "DBSIZE");
  private static final List<List<String>> COMMANDS = List.of(List.of("status"), List.of("--help"),
      List.of("table", "create", "trained", "--slots", "4"), List.of("table", "list"),
      List.of("table", "show", "trained"), List.of("shell", "trained", "PING"), List.of("node", "list"),
      List.of("job", "list"),
      List.of("slot", "move", "trained", "--slots", "0-3", "--to", "2"),
      List.of("slot", "move", "trained", "--slots", "0-3", "--to", Integer.toString(NODES)),
      List.of("table", "create", "lazy", "--serverless", "--password", "training"), List.of("serverless"),
      List.of("status", "--output", "json"), List.of("table", "drop", "trained", "--yes"));

  private final Programs programs;
  private final Path directory;

  private Training(Programs programs, Path directory) {
    this.programs = programs;
    this.directory = directory;
  }

  /** @param arguments the directory of the caches, and a temporary one for the clusters and the results */
  public static void main(String[] arguments)
      throws IOException, ApiException, LocalTrouble, InterruptedException {
    Path home = Path.of(System.getProperty("pika.home", "")).toAbsolutePath();
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Path output = Path.of(arguments[1]);
    Programs programs = new Programs(home, java, System.getenv().getOrDefault("PATH", ""))
        .training(new StartCache(Path.of(arguments[0]), StartCache.Use.MAKE, output));
    new Training(programs, Files.createTempDirectory(output, "cluster")).run();
    new Training(programs, Files.createTempDirectory(output, "standalone")).runStandalone();
    runDev(programs, output);
  }

  /** With the options and the class path that the launcher gives it. */
  private static void runDev(Programs programs, Path output)
      throws IOException, LocalTrouble, InterruptedException {
    Path options = programs.home().resolve("etc/jvm");
    ProcessBuilder dev = new ProcessBuilder(programs.java().toString(),
        "@" + options.resolve("pika-node.options"),
        "@" + options.resolve("pika-dev.options"), "-XX:AOTCacheOutput=" + output.resolve("aot/pika-dev.aot"),
        "-Djava.io.tmpdir=" + output, "-cp", System.getProperty("java.class.path"), PikaMain.class.getName(),
        "dev",
        "--port", "0", "--", "/bin/sh", "-c", ":").inheritIO();
    dev.environment().remove("TMPDIR");
    Process process = dev.start();
    if (!process.waitFor(PATIENCE) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new LocalTrouble("pika dev failed");
    }
  }

  private void run() throws IOException, ApiException, LocalTrouble, InterruptedException {
    LocalCluster cluster = new LocalCluster(new ClusterDir(directory), programs);
    Screen screen = silent();
    ClusterDir.Description description = new ClusterDir.Description(NODES, freeBase(), SETUP);
    try (LocalCluster.Hold _ = cluster.hold();
        Progress progress = new Progress(screen)) {
      cluster.dir().prepare(description, new SecureRandom());
      // One compute process at a time, so that only one writes the cache.
      Files.writeString(cluster.dir().settings(new Member.Manager()),
          "max-compute-nodes: 1\ndefault-compute: dedicated\ncompute-timeout: 1m\n");
      new Startup(cluster, progress, PATIENCE).run(description);
      programs.cache().keepLibrary();
      ask(description.ports());
      COMMANDS.forEach(this::command);
      wakeTwice(cluster, description);
      browse(cluster, description);
    } finally {
      stop(cluster, description);
      cluster.dir().purge();
    }
  }

  private void runStandalone() throws IOException, ApiException, LocalTrouble, InterruptedException {
    LocalCluster cluster = new LocalCluster(new ClusterDir(directory), programs);
    ClusterDir.Description description = ClusterDir.Description.standalone(freeBase(), SETUP);
    try (LocalCluster.Hold _ = cluster.hold(); Progress progress = new Progress(silent())) {
      new Startup(cluster, progress, PATIENCE).run(description);
      command(List.of("table", "create", "lazy", "--serverless", "--password", "training"));
      useServerlessTable(description.basePort());
      command(List.of("table", "suspend", "lazy"));
      useServerlessTable(description.basePort());
      browse(cluster, description);
    } finally {
      cluster.stop(new Member.Standalone(), PATIENCE);
      cluster.dir().purge();
    }
  }

  /** The first request of the console's data browser. */
  private static void browse(LocalCluster cluster, ClusterDir.Description description)
      throws IOException, ApiException, InterruptedException {
    cluster.api(description).post("/tables/lazy/query",
        Map.of("commands", List.of(List.of("SCAN", "0", "MATCH", "*", "WITHTYPE"))));
  }

  private static int freeBase() throws LocalTrouble {
    for (int base = FIRST_BASE; base < LAST_BASE; base += STEP) {
      ClusterDir.Description candidate = new ClusterDir.Description(NODES, base, SETUP);
      if (candidate.members().stream().flatMap(member -> candidate.ports().of(member).values().stream())
          .allMatch(PortOwner::isFree)) {
        return base;
      }
    }
    throw new LocalTrouble("no ports are free from " + FIRST_BASE + " to " + LAST_BASE);
  }

  private static void ask(Ports ports) {
    Probe probe = new Probe();
    for (int node = 1; node <= NODES; node++) {
      for (String request : REQUESTS) {
        probe.redis(ports.client(node), request);
      }
    }
  }

  /** The second compute process writes the cache, because only its wake loads data. */
  private void wakeTwice(LocalCluster cluster, ClusterDir.Description description) throws IOException {
    useServerlessTable(description.ports());
    cluster.writeComputeCommand(StartCache.TRAINED_COMPUTE, description);
    command(List.of("table", "suspend", "lazy"));
    useServerlessTable(description.ports());
    cluster.writeComputeCommand(Member.Compute.ANY, description);
  }

  /** Through the node whose cache gateways read. */
  private static void useServerlessTable(Ports ports) throws IOException {
    useServerlessTable(ports.main(StartCache.TRAINED_NODE));
  }

  private static void useServerlessTable(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      String requests = "AUTH lazy training\r\nGET kept\r\nSET kept 1\r\n" + String.join("\r\n", REQUESTS)
          + "\r\nQUIT\r\n";
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  private void command(List<String> command) {
    Surroundings surroundings = new Surroundings(silent(), Map.of(), programs.home(), programs.java(),
        new ByteArrayInputStream(new byte[0]), OutputStream.nullOutputStream(), question -> null, "training");
    List<String> whole = new ArrayList<>(command);
    if (!command.contains("--help")) {
      whole.addAll(List.of("--dir", directory.toString()));
    }
    PikaCommand.execute(surroundings, whole.toArray(String[]::new));
  }

  /** Without haste: each writes its cache before it ends. Compute goes last, because a running manager would kill or replace it. */
  private static void stop(LocalCluster cluster, ClusterDir.Description description)
      throws IOException, InterruptedException {
    for (Member member : description.members()) {
      Optional<ProcessHandle> process = cluster.running(member);
      process.ifPresent(ProcessHandle::destroy);
    }
    cluster.stop(new Member.Manager(), PATIENCE);
    for (Member member : cluster.members(description).reversed()) {
      cluster.stop(member, PATIENCE);
    }
  }

  private static Screen silent() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter(), false);
    return new Screen(nowhere, nowhere, Screen.TerminalTraits.NONE);
  }
}
