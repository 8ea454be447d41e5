package io.pika.tests.bench.server;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.local.Ports;
import io.pika.core.process.LocalProcess;
import io.pika.testkit.process.AdminApi;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A manager and nodes as users have them: started by {@code ./pika up}, with the options of {@code etc/jvm}. Ended by their
 * process ids, as the launcher wrote them down.
 */
public final class PikaServers implements AutoCloseable {
  /** All ports made from these bases lie apart from those that tests give to processes: a bench is a test, too. */
  private static final int LEAST_BASE = 19_300;
  private static final int BASES = 800;
  private static final int ATTEMPTS = 100;
  private static final int ORDERS_AT_ONCE = 32;
  private static final long READY_MINUTES = 10;
  private static final long END_SECONDS = 15;
  private static final long BETWEEN_LOOKS_MS = 50;

  private final Path root;
  private final Path dir;
  private final Ports ports;
  private boolean standalone;

  private PikaServers(Path root, Path dir, Ports ports) {
    this.root = root;
    this.dir = dir;
    this.ports = ports;
  }

  /**
   * Starts a manager and one node, and waits until they serve; closed by the workplace.
   *
   * @param root of the checkout
   * @param settings of every node, by name
   */
  public static PikaServers start(Path root, Workplace workplace, Map<String, String> settings)
      throws IOException, InterruptedException {
    PikaServers servers = prepare(root, workplace);
    servers.setNode(1, settings);
    servers.up(1);
    return servers;
  }

  /** Chooses a directory and ports, and starts nothing. */
  public static PikaServers prepare(Path root, Workplace workplace) throws IOException {
    return workplace.keep(new PikaServers(root, workplace.directory("pika"), freePorts()));
  }

  /** What this node is told by its settings, from its next start on. */
  public void setNode(int number, Map<String, String> settings) throws IOException {
    Path etc = Files.createDirectories(dir.resolve("etc"));
    Files.writeString(etc.resolve("node-" + number + ".yaml"), settings.entrySet().stream()
        .map(each -> each.getKey() + ": " + each.getValue() + "\n").collect(Collectors.joining()));
  }

  /** Starts what is missing of a manager and so many nodes. */
  public void up(int nodes) throws IOException, InterruptedException {
    launcher("up", "--dir", dir.toString(), "--nodes", Integer.toString(nodes), "--base-port",
        Integer.toString(ports.base()));
  }

  /** Starts the serverless roles with dedicated compute. */
  public void upServerless(Workplace workplace, Map<String, String> environment, String... options)
      throws IOException, InterruptedException {
    up(Deployment.DEDICATED, workplace, environment, options);
  }

  /** Fails unless the data is encrypted. */
  public void up(Deployment deployment, Workplace workplace, Map<String, String> environment,
      String... options)
      throws IOException, InterruptedException {
    standalone = deployment == Deployment.STANDALONE;
    // The launcher knows how to stop a pool that the manager keeps refilling.
    workplace.keep(() -> launcher("down", "--dir", dir.toString()));
    launcher(environment, Stream.concat(
        Stream.of("up", standalone ? "--standalone" : "--serverless", "--dir", dir.toString(), "--base-port",
            Integer.toString(ports.base())),
        Stream.of(options)).toArray(String[]::new));
    try (AdminApi api = api()) {
      if (!api.get("/encryption").good().get("enabled").asBoolean()) {
        throw new IOException("the cluster of " + root + " does not encrypt its data");
      }
      // A released build has no compute classes, and is dedicated.
      if (!standalone && api.get("/tenants/default").good().has("compute")) {
        api.put("/tenants/default", Map.of("compute", deployment.toString())).good();
      }
    }
  }

  public boolean isStandalone() { return standalone; }

  /** Stops a standalone server, and returns the seconds that {@code ./pika up} then takes. */
  public double restartSeconds() throws IOException, InterruptedException {
    launcher("down", "--dir", dir.toString());
    long started = System.nanoTime();
    launcher("up", "--dir", dir.toString());
    return (System.nanoTime() - started) / 1e9;
  }

  /** The load goes to a table through the gateway; every process that runs now is counted. */
  public Target gateway(String table) throws IOException {
    List<Long> pids = new ArrayList<>();
    for (Path file : processFiles()) {
      LocalProcess.running(file).ifPresent(process -> pids.add(process.pid()));
    }
    return new Target("gateway", ports.base(), pids, List.of(), table);
  }

  /** Like {@link #gateway}, but counts only the gateway, so that compute nodes may exit meanwhile. */
  public Target gatewayAlone(String table) throws IOException {
    return new Target("gateway", ports.base(), List.of(process("gateway-1").pid()), List.of(), table);
  }

  /** @param member as {@code ./pika status} names it */
  public ProcessHandle process(String member) throws IOException {
    return running(standalone ? "standalone" : member)
        .orElseThrow(() -> new IOException(member + " does not run"));
  }

  /** Ends a node in good order; its data stays. */
  public void down(int node) throws IOException, InterruptedException {
    launcher("down", "node-" + node, "--dir", dir.toString());
  }

  public int port(int node) {
    return ports.client(node);
  }

  public Path directory() {
    return dir;
  }

  public long pid(int node) throws IOException {
    return process("node-" + node).pid();
  }

  /** The manager, with the administrator's token. */
  public AdminApi api() throws IOException {
    return new AdminApi(URI.create("http://127.0.0.1:" + ports.managerRest()),
        Files.readString(new ClusterDir(dir).adminToken()).strip());
  }

  /** Reads of a node's clients that it had the slots' leaders answer, since its start. */
  public long readsPassedOn(int node) {
    String page = metrics(node);
    return metric(page, "pika_command_duration_seconds_count{command=\"get\"}")
        - metric(page, "pika_copies_read_total");
  }

  /** Look-ups of a node that RocksDB had to answer, since its start. */
  public long readTierMisses(int node) {
    return metric(metrics(node), "pika_read_tier_misses_total");
  }

  /**
   * Within how many milliseconds a share of the slots that a node handed over had their next leaders, so that requests for them went on.
   * The next greater of the bounds that it counts by; 0: it handed over none.
   */
  public double heldMs(int node, double share) {
    String bucket = "pika_slot_hold_seconds_bucket{le=\"";
    String page = metrics(node);
    double wanted = share * metric(page, "pika_slot_hold_seconds_count");
    return page.lines().filter(line -> line.startsWith(bucket))
        .map(line -> line.substring(bucket.length()).split("\"} "))
        .filter(words -> wanted > 0 && Double.parseDouble(words[1]) >= wanted)
        .mapToDouble(
            words -> words[0].equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(words[0]))
        .findFirst().orElse(0) * 1000;
  }

  /** The sum of these series, with their labels, over the three nodes of the serverless stack. */
  public long total(String... series) {
    return (standalone ? IntStream.of(0) : IntStream.rangeClosed(1, 3)).mapToObj(this::metrics)
        .flatMapToLong(page -> Stream.of(series).mapToLong(each -> metric(page, each))).sum();
  }

  public long gatewayMetric(String series) {
    return metric(metrics(0), series);
  }

  /** A series of any node, such as a compute node, whose admin port the manager knows. */
  public static long metricAt(int adminPort, String series) {
    return metric(metricsAt(adminPort), series);
  }

  private String metrics(int node) {
    return metricsAt(ports.admin(node));
  }

  private static String metricsAt(int adminPort) {
    try (
        InputStream metrics = URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException silent) {
      throw new UncheckedIOException(silent);
    }
  }

  private static long metric(String page, String name) {
    return page.lines().filter(line -> line.startsWith(name + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1))).sum();
  }

  /** Waits for the end of the job that an order began. */
  public void await(AdminApi api, AdminApi.Answer order) throws IOException, InterruptedException {
    long job = order.good().get("id").asLong();
    while (true) {
      JsonNode now = api.get("/jobs/" + job + "?wait=1").good();
      switch (now.get("status").asString()) {
        case "done" -> {
          return;
        }
        case "running" -> Thread.sleep(BETWEEN_LOOKS_MS);
        default -> throw new IOException("the job ended otherwise: " + now);
      }
    }
  }

  /** Has so many empty tables of eight slots made, and waits until all are ready. */
  public void createTables(int count) throws IOException, InterruptedException {
    try (AdminApi api = api()) {
      IntStream.range(0, count).boxed()
          .gather(Gatherers.mapConcurrent(ORDERS_AT_ONCE,
              number -> api.post("/tables", Map.of("name", "t-" + number, "slots", 8))))
          .forEach(AdminApi.Answer::good);
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(READY_MINUTES);
      while (api.get("/cluster").good().get("runningJobs").asInt() > 0) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException("the tables are not ready after " + READY_MINUTES + " minutes");
        }
        Thread.sleep(BETWEEN_LOOKS_MS);
      }
    }
  }

  /** How the launcher called a node that runs. */
  public ProcessBuilder call(int node) throws IOException {
    Path process = Path.of("/proc", Long.toString(pid(node)));
    ProcessBuilder call = new ProcessBuilder(Files.readString(process.resolve("cmdline")).split("\0"));
    call.environment().putAll(variables(Files.readString(process.resolve("environ"))));
    return call;
  }

  /** Some versions of glibc cut their tunables apart where these lie, and Linux shows what lies there. */
  static Map<String, String> variables(String environ) {
    return Stream.of(environ.replace("\0glibc.", ":glibc.").split("\0")).map(each -> each.split("=", 2))
        .filter(pair -> pair.length == 2)
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
  }

  /** The load goes to the first of these nodes; what all of them take is counted. */
  public Target target(String name, int... nodes) throws IOException, InterruptedException {
    List<Long> pids = new ArrayList<>();
    List<CollectorLog> collectors = new ArrayList<>();
    for (int node : nodes) {
      pids.add(pid(node));
      collectors.add(CollectorLog.of(pid(node), dir));
    }
    return new Target(name, port(nodes[0]), pids, collectors);
  }

  private Optional<ProcessHandle> running(String member) throws IOException {
    return LocalProcess.running(dir.resolve("run").resolve(member + ".json"));
  }

  private void launcher(String... arguments) throws IOException, InterruptedException {
    launcher(Map.of(), arguments);
  }

  private void launcher(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(root.resolve("pika").toString()));
    command.addAll(List.of(arguments));
    File log = dir.resolve("launcher.log").toFile();
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
        .redirectInput(new File("/dev/null")).redirectOutput(log);
    builder.environment().putAll(environment);
    builder.environment().put("PIKA_NO_BUILD", "1");
    builder.environment().put("PIKA_JAVA_HOME", System.getProperty("java.home"));
    int code = builder.start().waitFor();
    if (code != 0) {
      throw new IOException("./pika " + String.join(" ", arguments) + " ended with " + code + ":\n"
          + Files.readString(log.toPath()));
    }
  }

  private static Ports freePorts() throws IOException {
    Random random = new Random();
    for (int i = 0; i < ATTEMPTS; i++) {
      Ports ports = new Ports(LEAST_BASE + random.nextInt(BASES));
      Stream<Member.Fixed> members = Stream.of(new Member.Manager(), new Member.Gateway(),
          new Member.StorageNode(1), new Member.StorageNode(2), new Member.StorageNode(3));
      if (members.flatMap(member -> ports.of(member).values().stream()).allMatch(PikaServers::isFree)) {
        return ports;
      }
    }
    throw new IOException("no free ports from " + LEAST_BASE + " on");
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  private List<Path> processFiles() throws IOException {
    Path run = dir.resolve("run");
    if (!Files.isDirectory(run)) {
      return List.of();
    }
    try (Stream<Path> listed = Files.list(run)) {
      return listed.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    for (Path file : processFiles().reversed()) {
      Optional<ProcessHandle> process = LocalProcess.running(file);
      if (process.isPresent()) {
        end(process.get());
      }
    }
  }

  private static void end(ProcessHandle process) throws InterruptedException {
    process.destroy();
    try {
      process.onExit().get(END_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException late) {
      process.destroyForcibly();
    }
  }
}
