package io.pika.tests.bench.serverless;

import io.pika.tests.bench.apps.BullMqJobs;
import io.pika.tests.bench.apps.Rounds;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.apps.Traffic;
import io.pika.tests.bench.load.Distribution;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.SequentialDraw;
import io.pika.tests.bench.run.Latencies;
import io.pika.tests.bench.server.Quiet;
import io.pika.tests.bench.serverless.LoadCase.Goals;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Measures reads and writes on woken serverless databases beside other servers, and prints a table with a column for each. */
public final class DataPath {
  public static final String BASELINE = "baseline";
  public static final String RAFT = "raft";
  private static final String VALKEY = "valkey";
  private static final int BACKLOG = 100;
  private static final int BULK_VALUE_BYTES = 1024;
  private static final int BULK_KEYS_PER_MB = (1 << 20) / BULK_VALUE_BYTES;
  private static final double MAX_PEER_REQUESTS = 0.1;
  /** The builds differ less in pipelined GETs than single turns do, so that case needs more turns. */
  private static final int GET_ROUNDS_FACTOR = 2;
  private static final Duration MAX_WARM_UP_TURN = Duration.ofSeconds(5);

  private final Plan plan;
  private final List<TenantCluster> clusters;
  private final List<Side> others;
  private final PrintWriter out;
  private final Consumer<Verdict> verdicts;
  private final Map<String, Duration> fillTimes = new HashMap<>();
  private double warmSetRate;
  /** The columns. They are replaced when the database or its processes change. */
  private List<Side> sides = List.of();

  /**
   * What to measure.
   *
   * @param warmUp of each Pika side, for the fill and all cases together
   * @param threads whether to list the busiest threads
   */
  public record Plan(Path checkout, Set<Part> parts, int rounds, Duration turn, Duration warmUp,
      int bulkMegabytes, Duration afterWake, boolean threads) {}

  /** The first cluster is the one that is judged. {@code others} are Valkey and, optionally, a raft table. */
  public DataPath(Plan plan, List<TenantCluster> clusters, List<Side> others, PrintWriter out,
      Consumer<Verdict> verdicts) {
    this.plan = plan;
    this.clusters = List.copyOf(clusters);
    this.others = List.copyOf(others);
    this.out = out;
    this.verdicts = verdicts;
  }

  /** Fills every side, and wakes the serverless ones. */
  public void prepare() throws IOException, InterruptedException {
    for (Side side : others) {
      if (side.name().equals(VALKEY)) {
        // A rewrite runs in a child process, and would continue into the next side's turn.
        side.run(Traffic.serial("CONFIG SET auto-aof-rewrite-percentage 0"), new SequentialDraw(1),
            Extent.of(1));
      }
      side.run(LoadCase.PIPELINED_SET, new SequentialDraw(1), Extent.of(LoadCase.KEYS));
    }
    for (TenantCluster cluster : clusters) {
      fillTimes.put(cluster.name(), cluster.prepare());
    }
    use(Database.MAIN);
  }

  /** Rotates through the selected cases, so that the JIT compiler sees all of them before the first is measured. */
  public void warmUp() throws IOException, InterruptedException {
    List<Rounds.Run> runs = new ArrayList<>();
    for (LoadCase each : cases().isEmpty() ? LoadCase.ALL : cases()) {
      runs.add((side, time, round) -> turn(each).run(side, time, round).perSecond());
    }
    if (plan.parts.contains(Part.BULLMQ)) {
      runs.add(new BullMqJobs(plan.checkout, BACKLOG));
    }
    long turns = runs.size()
        * Math.ceilDiv(plan.warmUp.toMillis(), runs.size() * MAX_WARM_UP_TURN.toMillis());
    for (Side side : sides.stream().filter(each -> !each.name().equals(VALKEY)).toList()) {
      long end = System.nanoTime()
          + plan.warmUp.minus(fillTimes.getOrDefault(side.name(), Duration.ZERO)).toNanos();
      for (int turn = 0; turn < turns; turn++) {
        long nanos = Math.max((end - System.nanoTime()) / (turns - turn), Duration.ofMillis(100).toNanos());
        runs.get(turn % runs.size()).rate(side, Duration.ofNanos(nanos), -turn);
      }
    }
    for (Side side : sides) {
      Quiet.awaitCluster(side.target(), TenantCluster.MAX_SETTLING);
    }
  }

  public void measure() throws IOException, InterruptedException {
    rounds().header("a tenant's woken database");
    for (LoadCase each : cases()) {
      measure(each);
    }
    if (plan.parts.contains(Part.BULLMQ)) {
      judge("BullMQ jobs", rounds().measure("BullMQ jobs", new BullMqJobs(plan.checkout, BACKLOG)),
          new Goals(0, 0.4));
    }
    if (plan.parts.contains(Part.BULK) || plan.parts.contains(Part.UNCACHED)) {
      bulkLoad();
    }
    if (plan.parts.contains(Part.UNCACHED)) {
      uncachedReads();
    }
    if (plan.parts.contains(Part.AFTER_WAKE)) {
      afterWake();
    }
  }

  private List<LoadCase> cases() {
    return LoadCase.ALL.stream().filter(each -> plan.parts.contains(each.part())).toList();
  }

  private static MeteredRun.Turn turn(LoadCase load) {
    return (side, time, round) -> side.run(load.traffic(), Distribution.UNIFORM.draw(LoadCase.KEYS, 1, round),
        Extent.of(time));
  }

  private void measure(LoadCase load) throws IOException, InterruptedException {
    MeteredRun run = new MeteredRun(turn(load), sides, clusters, Database.MAIN);
    int turns = load.part() == Part.GET ? GET_ROUNDS_FACTOR * plan.rounds : plan.rounds;
    Rounds.Rates rates = rounds(turns).measure(load.title(), run);
    details(run, load.writtenBytes());
    judge(load.title(), rates, load.goals());
    if (load.isPipelined()) {
      costRow("peer requests per command", run, costs -> decimal(costs.peerRequestsPerCommand()));
      double requests = run.costs(sides.getFirst()).orElseThrow().peerRequestsPerCommand();
      verdicts.accept(new Verdict(load.title() + ", peer requests per command", decimal(requests),
          "required, at most " + MAX_PEER_REQUESTS, requests <= MAX_PEER_REQUESTS));
    }
    if (load.part() == Part.SET) {
      warmSetRate = rates.median(0);
    }
  }

  private void details(MeteredRun run, int writtenBytes) {
    rounds().row("- latency, p50 / p99", run::latency);
    if (writtenBytes > 0) {
      costRow("per commit", run, Costs::perCommit);
      costRow("bytes written per byte", run, costs -> decimal(costs.writtenPerByte(writtenBytes)));
    }
    costRow("CPU per command, µs", run, Costs::cpuPerCommand);
    if (plan.threads) {
      costRow("busiest threads, µs", run, Costs::threads);
    }
    rounds().row("- cores used by the waiting sides", run::disturbance);
  }

  private void costRow(String title, MeteredRun run, Function<Costs, String> cell) {
    rounds().row("- " + title, side -> run.costs(side).map(cell).orElse(""));
  }

  /** The database wakes on the tenant's warm process. Its folds and merges are over before the next side begins. */
  private void bulkLoad() throws IOException, InterruptedException {
    for (TenantCluster cluster : clusters) {
      cluster.wake(Database.BULK, Database.BULK.keys);
    }
    use(Database.BULK);
    MeteredRun run = new MeteredRun((side, _, _) -> {
      Outcome outcome = side.run(Traffic.pipelined(BULK_VALUE_BYTES, "SET b:{key} {value}"),
          new SequentialDraw(1), Extent.of(bulkKeys()));
      Quiet.awaitCluster(side.target(), TenantCluster.MAX_SETTLING);
      return outcome;
    }, sides, clusters, Database.BULK);
    Rounds.Rates rates = rounds().once("bulk load, " + plan.bulkMegabytes + " MB of 1 KB values", run);
    rounds().row("- MB/s", side -> decimal(rates.median(sides.indexOf(side)) / BULK_KEYS_PER_MB));
    details(run, LoadCase.KEY_BYTES + BULK_VALUE_BYTES);
    judge("bulk load", rates, new Goals(2, 0));
    verdicts.accept(Verdict.aim("bulk load, MB/s", rates.median(0) / BULK_KEYS_PER_MB, 30));
  }

  private int bulkKeys() {
    return plan.bulkMegabytes * BULK_KEYS_PER_MB;
  }

  private void uncachedReads() throws IOException, InterruptedException {
    List<UncachedReads> reads = new ArrayList<>();
    for (TenantCluster cluster : clusters) {
      reads.add(new UncachedReads(cluster, bulkKeys()));
    }
    for (int turn = 0; turn < UncachedReads.TURNS; turn++) {
      for (UncachedReads each : reads) {
        each.turn();
      }
    }
    clusterRow("uncached GET after a wake", reads, each -> each.latencies().toString());
    clusterRow("- per GET", reads, UncachedReads::counters);
    clusterRow("- that wake, to the first reply", reads, each -> Latencies.format(each.wakeMillis()));
    if (!reads.stream().allMatch(UncachedReads::missed)) {
      verdicts.accept(
          new Verdict("uncached GET", "some keys were cached; raise --bulk", "every GET misses", false));
      return;
    }
    double median = reads.getFirst().latencies().p50();
    if (column(BASELINE).isPresent()) {
      verdicts.accept(Verdict.required("uncached GET, the baseline's median relative to ours",
          reads.getLast().latencies().p50() / median, 2));
    }
    verdicts
        .accept(
            new Verdict("uncached GET, median", Latencies.format(median), "aim, at most 2 ms", median <= 2));
  }

  /** The load itself wakes the database, on a new process of an otherwise warm cluster. Only the first cluster takes part. */
  private void afterWake() throws IOException, InterruptedException {
    TenantCluster cluster = clusters.getFirst();
    cluster.suspend();
    cluster.settle();
    long peerRequests = cluster.peerRequests();
    Outcome outcome = cluster.side(Database.MAIN).run(LoadCase.PIPELINED_SET,
        Distribution.UNIFORM.draw(LoadCase.KEYS, 1, 0), Extent.of(plan.afterWake));
    String title = "SET, P16, first " + plan.afterWake.toSeconds() + " s after a wake";
    clusterRow(title, List.of(outcome.perSecond()), rate -> String.format(Locale.ROOT, "%,.0f/s", rate));
    clusterRow("- peer requests per command",
        List.of((double) (cluster.peerRequests() - peerRequests) / outcome.requests()), DataPath::decimal);
    if (plan.parts.contains(Part.SET)) {
      verdicts.accept(
          Verdict.aim(title + ", relative to the warm rate", outcome.perSecond() / warmSetRate, 0.5));
    }
  }

  /** A row for results that only the serverless clusters have. They are the first columns. */
  private <T> void clusterRow(String title, List<T> results, Function<T, String> cell) {
    rounds().row(title,
        side -> sides.indexOf(side) < results.size() ? cell.apply(results.get(sides.indexOf(side))) : "");
  }

  private void judge(String title, Rounds.Rates rates, Goals goals) {
    column(BASELINE).filter(_ -> goals.baseline() > 0).ifPresent(side -> verdicts
        .accept(Verdict.required(title + ", relative to the baseline", rates.ratio(side), goals.baseline())));
    column(VALKEY).filter(_ -> goals.valkey() > 0).ifPresent(
        side -> verdicts
            .accept(Verdict.aim(title + ", relative to Valkey", rates.ratio(side), goals.valkey())));
    column(RAFT).ifPresent(side -> verdicts
        .accept(Verdict.aim(title + ", a raft table relative to serverless", 1 / rates.ratio(side), 1)));
  }

  private Optional<Integer> column(String name) {
    return sides.stream().filter(side -> side.name().equals(name)).findFirst().map(sides::indexOf);
  }

  private void use(Database database) throws IOException {
    List<Side> all = new ArrayList<>();
    for (TenantCluster cluster : clusters) {
      all.add(cluster.side(database));
    }
    all.addAll(others);
    sides = List.copyOf(all);
  }

  private Rounds rounds() {
    return rounds(plan.rounds);
  }

  private Rounds rounds(int count) {
    return new Rounds(sides, new Rounds.Timing(count, plan.turn, Duration.ZERO), out);
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%,.2f", value);
  }
}
