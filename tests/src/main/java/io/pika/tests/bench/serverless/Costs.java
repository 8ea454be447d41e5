package io.pika.tests.bench.serverless;

import io.pika.tests.bench.server.ProcessFigures;
import io.pika.tests.bench.server.ThreadFigures;
import io.pika.tests.bench.serverless.TenantCluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Adds up what all processes of a cluster use between each {@link #begin} and {@link #end}. Threads that end in between count only for CPU. */
final class Costs {
  private static final String COMMITS = "pika_compute_appends_total";
  private static final int TOP_THREADS = 16;

  private final TenantCluster cluster;
  private final Database database;
  private final Map<String, Double> cpuByRole = new TreeMap<>();
  private final Map<String, Double> cpuByThread = new TreeMap<>();
  private List<Sample> before = List.of();
  private double compilerSeconds;
  private long switches;
  private long writtenBytes;
  private long commits;
  private long peerRequests;
  private long commands;

  private record Sample(long pid, ProcessFigures process, Map<Long, ThreadFigures> threads) {
    static Sample of(long pid) throws IOException {
      return new Sample(pid, ProcessFigures.of(List.of(pid)), ThreadFigures.of(pid));
    }
  }

  Costs(TenantCluster cluster, Database database) {
    this.cluster = cluster;
    this.database = database;
  }

  /** Metrics are scraped outside the measured time, because a scrape costs CPU. */
  void begin() throws IOException {
    commits -= cluster.computeMetric(database, COMMITS);
    peerRequests -= cluster.peerRequests();
    before = sample(cluster.processes().pids());
  }

  void end(long answered) throws IOException {
    List<Sample> after = sample(before.stream().map(Sample::pid).toList());
    commits += cluster.computeMetric(database, COMMITS);
    peerRequests += cluster.peerRequests();
    commands += answered;
    Map<Long, String> roles = cluster.roles(database);
    for (int i = 0; i < after.size(); i++) {
      add(roles.getOrDefault(after.get(i).pid, "manager+pool"), before.get(i), after.get(i));
    }
  }

  private static List<Sample> sample(List<Long> pids) throws IOException {
    List<Sample> samples = new ArrayList<>();
    for (long pid : pids) {
      samples.add(Sample.of(pid));
    }
    return samples;
  }

  private void add(String role, Sample from, Sample to) {
    cpuByRole.merge(role, to.process.cpuSeconds() - from.process.cpuSeconds(), Double::sum);
    writtenBytes += to.process.writtenBytes() - from.process.writtenBytes();
    Map<Long, ThreadFigures> threads = new HashMap<>(to.threads);
    from.threads.forEach((id, earlier) -> threads.computeIfPresent(id, (_, now) -> now.minus(earlier)));
    for (ThreadFigures thread : threads.values()) {
      switches += thread.switches();
      compilerSeconds += thread.isCompiler() ? thread.cpuSeconds() : 0;
      cpuByThread.merge(role + "/" + thread.name().replaceAll("[-#]?\\d+$", ""), thread.cpuSeconds(),
          Double::sum);
    }
  }

  /** Commands, CPU and context switches. */
  String perCommit() {
    double cpuSeconds = cpuByRole.values().stream().mapToDouble(each -> each).sum();
    return String.format(Locale.ROOT, "%,.1f commands, %.2f ms of CPU, %,.0f switches",
        (double) commands / commits, 1000 * cpuSeconds / commits, (double) switches / commits);
  }

  /** In microseconds. The compilers' time is part of each role's. */
  String cpuPerCommand() {
    return cpuByRole.entrySet().stream().map(this::perCommand).collect(Collectors.joining(", ")) + "; "
        + perCommand(Map.entry("of these, JIT", compilerSeconds));
  }

  /** The busiest threads, in microseconds per command. */
  String threads() {
    return cpuByThread.entrySet().stream().sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(TOP_THREADS).map(this::perCommand).collect(Collectors.joining(", "));
  }

  private String perCommand(Map.Entry<String, Double> seconds) {
    return String.format(Locale.ROOT, "%s %,.1f", seconds.getKey(), 1e6 * seconds.getValue() / commands);
  }

  double writtenPerByte(int commandBytes) {
    return (double) writtenBytes / (commands * commandBytes);
  }

  double peerRequestsPerCommand() {
    return (double) peerRequests / commands;
  }
}
