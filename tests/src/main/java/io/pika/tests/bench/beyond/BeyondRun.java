package io.pika.tests.bench.beyond;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.s3.MinioServer;
import io.pika.tests.bench.server.Builds;
import io.pika.tests.bench.server.Deployment;
import io.pika.tests.bench.server.Kvrocks;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Workplace;
import io.pika.tests.bench.serverless.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a plan, one server at a time. A server's data is deleted before the next one starts, and a failure ends only what depends on it. */
public final class BeyondRun {
  /** A cluster loads slowly, so its data exceeds memory by means of a smaller compute cache. */
  private static final int DATA_TO_MEMORY_RATIO = 8;
  /** The cache also receives the deltas and the layers that merges replace. */
  private static final int CACHE_TO_DATA_RATIO = 8;
  private static final int MIN_CACHE_MB = 2048;

  private final Path root;
  private final Plan plan;
  private final Results results;

  public BeyondRun(Path root, Plan plan, PrintWriter out) {
    this.root = root;
    this.plan = plan;
    this.results = new Results(out);
  }

  /** Prints each result, and then the table of all. Returns whether everything that is installed could be measured. */
  public boolean run() throws InterruptedException {
    results.printLegend();
    Map<Side, Path> builds = builds();
    if (plan.setups().contains(Setup.STANDALONE)) {
      measureBuilds(builds, Setup.STANDALONE);
      if (plan.sides().stream().anyMatch(Side::isKvrocks) && hasKvrocks()) {
        for (DataSet data : plan.dataSets(Setup.STANDALONE)) {
          results.attempt(Side.KVROCKS + ": " + data.title("start"), () -> measureKvrocks(data));
        }
      }
    }
    if (plan.setups().contains(Setup.CLUSTER) && hasMinio()) {
      measureBuilds(builds, Setup.CLUSTER);
    }
    results.say("done");
    results.printTable();
    return results.failureCount() == 0;
  }

  public List<Verdict> verdicts() {
    return new Goals(results).verdicts();
  }

  private Map<Side, Path> builds() throws InterruptedException {
    Map<Side, Path> builds = new EnumMap<>(Side.class);
    if (plan.sides().contains(Side.PIKA)) {
      builds.put(Side.PIKA, root);
    }
    if (plan.sides().contains(Side.BASELINE)) {
      results.say("finding or building " + plan.baseline());
      results.attempt("the build of " + plan.baseline(),
          () -> builds.put(Side.BASELINE, new Builds(root).obtain(plan.baseline())));
    }
    return builds;
  }

  private boolean hasKvrocks() {
    try {
      results.say(Kvrocks.version());
      return true;
    } catch (IOException missing) {
      results.say("Kvrocks is SKIPPED: " + missing.getMessage());
      return false;
    }
  }

  private boolean hasMinio() {
    boolean installed = MinioServer.program().isPresent();
    if (!installed) {
      results.say("the cluster is SKIPPED: minio is not on the PATH. conda-forge has it as minio-server");
    }
    return installed;
  }

  private void measureBuilds(Map<Side, Path> builds, Setup setup) throws InterruptedException {
    for (Map.Entry<Side, Path> build : builds.entrySet()) {
      Subject subject = new Subject(build.getKey(), setup);
      results.attempt(subject.toString(), () -> measureBuild(subject, build.getValue()));
    }
  }

  private void measureBuild(Subject subject, Path checkout) throws IOException, InterruptedException {
    try (Workplace workplace = Workplace.in(root)) {
      int failures = results.failureCount();
      PikaServers pika = PikaServers.prepare(checkout, workplace);
      if (results.attempt(subject + ": start", () -> start(subject, pika, workplace))) {
        AdminApi api = workplace.keep(pika.api());
        for (DataSet data : plan.dataSets(subject.setup())) {
          results.attempt(subject + ": " + data.title("create or suspend"),
              () -> measureTenant(subject, data, pika, api));
        }
      }
      if (results.failureCount() > failures) {
        keepLogs(subject, pika.directory().resolve("logs"));
      }
    }
  }

  /** {@link PikaServers#up} fails unless encryption is on. */
  private void start(Subject subject, PikaServers pika, Workplace workplace)
      throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>();
    if (subject.side() == Side.PIKA && !plan.jvmOptions().isEmpty()) {
      environment.put("_JAVA_OPTIONS", plan.jvmOptions());
    }
    if (subject.setup() == Setup.STANDALONE) {
      pika.up(Deployment.STANDALONE, workplace, environment);
    } else {
      MinioServer minio = workplace.keep(MinioServer.start(workplace.directory("minio")));
      environment.putAll(minio.environment());
      int megabytes = plan.dataSets(Setup.CLUSTER).stream()
          .mapToInt(data -> plan.megabytes(Setup.CLUSTER, data)).max().orElseThrow();
      pika.up(Deployment.DEDICATED, workplace, environment, "--pool", "1", "--object-store",
          minio.createBucket("bench"), "--s3-endpoint", minio.endpoint(), "--storage-cache",
          Math.max(MIN_CACHE_MB, CACHE_TO_DATA_RATIO * megabytes) + "mb", "--compute-cache",
          Math.max(1, megabytes / DATA_TO_MEMORY_RATIO) + "mb");
    }
    results.say(subject + ": started with encryption in " + pika.directory() + ", process ids "
        + pika.gateway("").pids());
  }

  /** The data sets share the server's processes, so later ones find compiled code. Earlier ones sleep. */
  private void measureTenant(Subject subject, DataSet data, PikaServers pika, AdminApi api)
      throws IOException, InterruptedException {
    String tenant = "beyond-" + data.name().toLowerCase(Locale.ROOT).replace('_', '-');
    TenantDatabase database = TenantDatabase.create(pika, api, tenant);
    DataSetRun run = new DataSetRun(database, data, subject.setup(), plan);
    if (results.measure(subject, data.title(DataSet.LOAD), run::load)) {
      measureCases(subject, run, plan.casesAfterLoad(subject.setup(), data));
    }
    if (data != plan.dataSets(subject.setup()).getLast()) {
      database.suspend();
    }
  }

  /** Syncing changes only writes, so that side repeats the updates on the data of the other one. */
  private void measureKvrocks(DataSet data) throws IOException, InterruptedException {
    List<Case> cases = plan.casesAfterLoad(Setup.STANDALONE, data);
    List<Case> synced = cases.stream()
        .filter(each -> each.isUpdate() && plan.sides().contains(Side.KVROCKS_SYNC)).toList();
    boolean unsynced = plan.sides().contains(Side.KVROCKS);
    if (!unsynced && synced.isEmpty()) {
      return;
    }
    try (Workplace workplace = Workplace.in(root)) {
      KvrocksDatabase database = workplace.keep(new KvrocksDatabase(workplace.directory("kvrocks")));
      DataSetRun run = new DataSetRun(database, data, Setup.STANDALONE, plan);
      Subject subject = new Subject(Side.KVROCKS, Setup.STANDALONE);
      if (!results.measure(subject, data.title(DataSet.LOAD), run::load)) {
        return;
      }
      if (unsynced) {
        measureCases(subject, run, cases);
      }
      if (!synced.isEmpty()) {
        database.restartWithSync();
        measureCases(new Subject(Side.KVROCKS_SYNC, Setup.STANDALONE), run, synced);
      }
    }
  }

  private void measureCases(Subject subject, DataSetRun run, List<Case> cases) throws InterruptedException {
    for (Case each : cases) {
      results.measure(subject, each.title(), () -> run.measure(each));
    }
  }

  private void keepLogs(Subject subject, Path logs) throws IOException {
    if (!Files.isDirectory(logs)) {
      return;
    }
    Path kept = Files.createDirectories(
        root.resolve("target/bench").resolve("beyond-" + ProcessHandle.current().pid() + "-" + subject));
    try (Stream<Path> files = Files.list(logs)) {
      for (Path file : files.toList()) {
        Files.copy(file, kept.resolve(file.getFileName()));
      }
    }
    results.say(subject + ": the logs are in " + kept);
  }
}
