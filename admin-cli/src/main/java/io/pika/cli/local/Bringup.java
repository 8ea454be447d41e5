package io.pika.cli.local;

import io.pika.cli.show.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts what is missing of a cluster and waits until all of it serves. Either everything that was started serves in
 * the end, or nothing of it runs any more.
 */
public final class Bringup implements AutoCloseable {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);
  private static final Duration STOP_DEADLINE = Duration.ofSeconds(30);

  private final LocalCluster cluster;
  private final ClusterDir.Description description;
  private final Progress progress;
  private final Endpoints endpoints;
  private final Probe probe;
  private final Map<Member, ProcessHandle> started = new LinkedHashMap<>();
  private final Map<Member, ProcessHandle> restarted = new LinkedHashMap<>();
  /** Where the output of each started process begins. */
  private final Map<Member, Long> logOffsets = new LinkedHashMap<>();
  private final long deadline;
  private boolean kept;
  private boolean closed;

  public Bringup(LocalCluster cluster, ClusterDir.Description description, Progress progress,
      Duration timeout) throws IOException {
    this.endpoints = new Endpoints(cluster.dir(), description);
    this.probe = new Probe(endpoints.managerTrust());
    this.cluster = cluster;
    this.description = description;
    this.progress = progress;
    this.deadline = System.nanoTime() + timeout.toNanos();
    // Ctrl-C while waiting: nothing half started stays behind.
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeQuietly, "stop-what-was-started"));
  }

  /**
   * Starts the members that do not run, restarts outdated ones one at a time, and waits until all are ready. Their ports are free.
   *
   * @throws LocalTrouble with the end of the log of what did not come up
   */
  public void start(List<Member.Fixed> members) throws IOException, LocalTrouble, InterruptedException {
    // The manager assigns ids in the order of registration. New nodes start one at a time, so that node-N becomes node N.
    List<Member.Fixed> deferred = members.stream()
        .filter(member -> member instanceof Member.Numbered && !Files.exists(cluster.dir().data(member)))
        .skip(1).toList();
    for (Member.Fixed member : members) {
      // The first leader writes the admin token, which the CLI reads from the first manager's directory.
      boolean standby = member instanceof Member.Manager(int number) && number > 1
          && !Files.exists(cluster.dir().adminToken());
      if (!deferred.contains(member) && !standby) {
        startIfMissing(member);
      }
    }
    for (Member.Fixed member : members) {
      startIfMissing(member);
      if (Files.exists(cluster.dir().outdatedMarker(member))) {
        restart(member);
      } else {
        await(member);
      }
    }
  }

  private synchronized void startIfMissing(Member member) throws IOException {
    if (!closed && !hasStarted(member) && cluster.running(member).isEmpty()) {
      started.put(member, start(member));
    }
  }

  private ProcessHandle start(Member member) throws IOException {
    Path log = cluster.dir().log(member);
    long before = Files.exists(log) ? Files.size(log) : 0;
    ProcessHandle process = cluster.start(member, description);
    // A start rotates a long log.
    logOffsets.put(member, Files.size(log) < before ? 0 : before);
    return process;
  }

  /** The member ran before, so it keeps running even if a later step fails. */
  public void restart(Member.Fixed member) throws IOException, LocalTrouble, InterruptedException {
    progress.waiting("restarting " + member.name());
    cluster.stop(member, STOP_DEADLINE);
    restarted.put(member, start(member));
    await(member);
  }

  public boolean hasStarted(Member member) {
    return started.containsKey(member) || restarted.containsKey(member);
  }

  /** Leaves the started processes running when this is closed. */
  public synchronized void keep() {
    kept = true;
  }

  private void await(Member.Fixed member) throws IOException, LocalTrouble, InterruptedException {
    while (!isReady(member)) {
      failIfEnded();
      // A process that was found running may have been on its way out.
      startIfMissing(member);
      if (System.nanoTime() > deadline) {
        throw trouble(member, member.name() + " is not ready");
      }
      progress.waiting("waiting for " + member.name() + " on port " + mainPort(member));
      pause();
    }
    progress.done(member.name() + " is ready on port " + mainPort(member)
        + (hasStarted(member) ? "" : " (already running)"));
  }

  public void awaitDefaultTable() throws IOException, LocalTrouble, InterruptedException {
    Member.Fixed first = description.members().get(description.managers().size());
    Optional<String> reply = probe.redis(mainPort(first), "DBSIZE");
    while (reply.isEmpty() || !reply.get().startsWith(":")) {
      failIfEnded();
      if (System.nanoTime() > deadline) {
        throw trouble(first, "the default table is not available: " + reply.orElse("no reply"));
      }
      progress.waiting("waiting for the default table");
      pause();
      reply = probe.redis(mainPort(first), "DBSIZE");
    }
    progress.done("the default table is ready");
  }

  private boolean isReady(Member.Fixed member) throws IOException, InterruptedException {
    Optional<Probe.Answer> answer = probe.get(endpoints.ready(member));
    return answer.isPresent() && answer.get().isServing();
  }

  private int mainPort(Member.Fixed member) {
    return description.ports().main(member);
  }

  private void failIfEnded() throws IOException, LocalTrouble {
    Map<Member, ProcessHandle> watched = new LinkedHashMap<>(started);
    watched.putAll(restarted);
    for (Map.Entry<Member, ProcessHandle> each : watched.entrySet()) {
      if (!each.getValue().isAlive()) {
        throw trouble(each.getKey(), each.getKey().name() + " ended while starting");
      }
    }
  }

  private LocalTrouble trouble(Member member, String message) throws IOException {
    return StartFailure.of(message, cluster.dir().log(member), logOffsets.getOrDefault(member, 0L));
  }

  private static void pause() throws InterruptedException {
    Thread.sleep(BETWEEN_LOOKS);
  }

  /** Stops what was started, unless it is kept. The shutdown hook stays registered and has nothing left to do. */
  @Override
  public synchronized void close() throws IOException {
    boolean done = kept || closed;
    closed = true;
    if (done) {
      return;
    }
    try {
      started.values().forEach(ProcessHandle::destroy);
      for (Member member : started.keySet()) {
        cluster.stop(member, STOP_DEADLINE);
      }
      // Otherwise compute nodes may be serving tables through members that ran before.
      if (cluster.missing(description).equals(description.members())) {
        for (Member member : cluster.runningCompute()) {
          cluster.stop(member, STOP_DEADLINE);
        }
      }
    } catch (InterruptedException stop) {
      started.values().forEach(ProcessHandle::destroyForcibly);
      Thread.currentThread().interrupt();
    }
  }

  private void closeQuietly() {
    try {
      close();
    } catch (IOException ending) {
      Thread.currentThread().interrupt(); // the JVM is ending: nobody is left to tell
    }
  }
}
