package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.patch.Patches;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/**
 * An encrypted cluster with the default timeouts, on a machine that starves or pauses all of its processes. Replies get slower, but none
 * fails and no leader changes. {@code -Dpika.busy.seconds} and {@code -Dpika.pause.seconds} set the lengths of the faults.
 */
@Soak
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BusyMachineIT {
  private static final int LOOPS = 8;
  private static final long BUSY_MS = 1000L * Integer.getInteger("pika.busy.seconds", Sizes.of(60, 300));
  private static final long PAUSE_MS = 1000L * Integer.getInteger("pika.pause.seconds", 60);
  /** A failover that a fault has set off needs this long to reach the timeline. */
  private static final long AFTERMATH_MS = 4_000;
  private static final Set<String> FAILOVERS = Set.of("manager-leads", "node-dead", "node-restarted",
      "node-removed", "failover", "compute-failover", "wal-members-changed");

  private final ServerlessCluster cluster = prepare();
  private final List<CountingClient> clients = new ArrayList<>();
  private Map<Path, String> termsBefore = Map.of();
  private List<String> failoversBefore = List.of();

  private static ServerlessCluster prepare() {
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout()).withDedicatedCompute()
        .withEncryption();
    Stream.of("failover-after", "compute-timeout", "wal-groups")
        .forEach(cluster.processes().manager()::unset);
    Map<String, String> defaultExtension = Map.of(Patches.MAX_TIMEOUT_EXTENSION, "");
    cluster.processes().manager().setEnvironment(defaultExtension);
    for (Member node : cluster.processes().nodes()) {
      node.setEnvironment(defaultExtension);
      Stream.of("upload-interval", "wake-timeout", "request-timeout").forEach(node::unset);
    }
    return cluster;
  }

  @BeforeAll
  void start() {
    cluster.startAll();
    cluster.createTable("active");
    cluster.createTable("waking");
    createClassic(Map.of("name", "replicated", "slots", 4, "replicas", 3, "acks", "majority"));
    createClassic(Map.of("name", "raft", "slots", 1, "log", "raft"));
  }

  private void createClassic(Map<String, Object> table) {
    cluster.awaitJob(cluster.api().post("/tables", table));
    cluster.processes().awaitTable(String.valueOf(table.get("name")), "");
  }

  @BeforeEach
  void startLoad() throws IOException {
    for (String table : List.of("active", "active", "replicated", "raft")) {
      clients.add(new CountingClient(cluster, table, "counter-" + clients.size()));
    }
    clients.add(CountingClient.acrossSlots(cluster, "default", "counter"));
    clients.forEach(CountingClient::awaitRound);
    cluster.awaitHealthyWal();
    termsBefore = raftTerms();
    failoversBefore = failovers();
  }

  @AfterEach
  void stopLoad() throws IOException {
    for (CountingClient client : clients) {
      System.out.println(Instant.now() + " " + client + ", failures: " + client.failures());
      client.close();
    }
    clients.clear();
  }

  @AfterAll
  void stop() throws IOException {
    try (cluster) {
      System.out.println(cluster.api().get("/occurrences?limit=1000").good().toPrettyString());
      ClusterPerClass.copyLogs(cluster.processes(), "BusyMachineIT");
    }
  }

  @Test
  @Order(1)
  void busyLoopsCauseNoErrorAndNoFailover() throws IOException {
    System.out.println(Instant.now() + " the busy loops start");
    try (BusyLoops loops = new BusyLoops(LOOPS)) {
      Pause.millis(BUSY_MS / 3);
      clients.add(new CountingClient(cluster, "waking", "counter"));
      Pause.millis(BUSY_MS - BUSY_MS / 3);
      clients.forEach(CountingClient::awaitRound);
      assertThat(loops.running()).isEqualTo(LOOPS);
    }
    assertNothingFailed();
  }

  @Test
  @Order(2)
  void pauseOfAllProcessesCausesNoErrorAndNoFailover() throws IOException {
    TestCluster processes = cluster.processes();
    List<JavaProcess> all = Stream.concat(processes.nodes().stream(), processes.managers().stream())
        .map(Member::process).toList();
    System.out.println(Instant.now() + " the pause starts");
    all.parallelStream().forEach(JavaProcess::freeze);
    Pause.millis(PAUSE_MS);
    all.parallelStream().forEach(JavaProcess::thaw);
    assertNothingFailed();
  }

  /** Runs last, while the timeouts may still be widened by the earlier faults. */
  @Test
  @Order(3)
  void killedWalLeaderAndComputeNodeAreReplaced() {
    cluster.dropTable("waking");
    cluster.awaitIdleCompute();
    int group = cluster.view("active").get("walGroup").asInt();
    int leader = cluster.status().get("walGroups").valueStream()
        .filter(each -> each.get("id").asInt() == group)
        .findFirst().orElseThrow().get("leader").asInt();
    killAndAwaitReplies(cluster.node(leader).orElseThrow());
    killAndAwaitReplies(cluster.compute("active").orElseThrow());
    assertThat(clients.getFirst().failures()).isEmpty();
  }

  private void killAndAwaitReplies(Member member) {
    long started = System.nanoTime();
    member.kill();
    clients.getFirst().awaitRound();
    System.out
        .println(member.name() + " was replaced after " + (System.nanoTime() - started) / 1_000_000 + " ms");
  }

  private void assertNothingFailed() throws IOException {
    clients.forEach(CountingClient::awaitRound);
    Pause.millis(AFTERMATH_MS);
    List<String> trouble = new ArrayList<>(failovers());
    trouble.removeAll(failoversBefore);
    raftTerms().forEach((file, term) -> {
      if (!term.equals(termsBefore.get(file))) {
        trouble.add(file + " went from " + termsBefore.get(file) + " to " + term);
      }
    });
    clients.forEach(client -> trouble.addAll(client.failures()));
    assertThat(trouble).isEmpty();
  }

  private List<String> failovers() {
    JsonNode timeline = cluster.api().get("/occurrences?limit=1000").good().get("occurrences");
    return timeline.valueStream().filter(event -> FAILOVERS.contains(event.get("kind").asString()))
        .map(event -> event.get("at").asString() + " " + event.get("text").asString()).toList();
  }

  /** The timeline does not list the elections of WAL groups, but each one raises the term that the members store. */
  private Map<Path, String> raftTerms() throws IOException {
    Map<Path, String> terms = new TreeMap<>();
    for (Member node : cluster.nodes(NodeRole.WAL)) {
      collectTerms(node.dir(), terms);
    }
    assertThat(terms).isNotEmpty();
    return terms;
  }

  /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
  private static void collectTerms(Path path, Map<Path, String> terms) throws IOException {
    if (path.endsWith("raft-meta")) {
      terms.put(path,
          Files.readAllLines(path).stream().filter(line -> line.startsWith("term=")).findFirst()
              .orElseThrow());
    }
    String[] children = path.toFile().list();
    for (String child : children == null ? new String[0] : children) {
      collectTerms(path.resolve(child), terms);
    }
  }
}
