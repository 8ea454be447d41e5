package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.history.Flaw;
import io.pika.testkit.history.RegisterHistory;
import io.pika.testkit.history.Span;
import io.pika.testkit.process.ClusterNetwork;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Readers with small caches in an encrypted cluster. The gateway's counter proves that they answer the reads. {@code -Dpika.full=true} runs
 * each fault five times, on a WAL group of three.
 */
class ReaderHistoryIT {
  private static final String TABLE = "shop";
  private static final String TENANT_TABLE = "acme%2Fshop";
  private static final String PASSWORD = "password-of-acme";
  private static final int WAL_SERVERS = Sizes.of(1, 3);
  private static final int READS_PER_STEP = Sizes.of(25, 200);

  /** Below the time after which a strong read gives up on a reader. */
  private static final int MAX_WAL_DELAY_MS = 150;

  @TempDir static Path directory;

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(ReaderHistoryIT::prepare);

  private enum Fault {
    DELAY_WAL, CUT_READER_FROM_WAL, PARTITION_WRITER, KILL_WRITER, KILL_READER, PARTITION_READER,
    KILL_WAL_LEADER
  }

  private final ServerlessCluster cluster = CLUSTER.get();
  private final ClusterNetwork network = cluster.processes().network();
  private final long seed = Sizes.seed("ReaderHistoryIT");
  private final Random random = new Random(seed);

  private static ServerlessCluster prepare() {
    TestCluster.Builder layout = TestCluster.of(0).node("gateway-1", "gateway")
        .node("storage-1", "data,storage")
        .nodeSetting("compute-cache", "2mb").nodeSetting("upload-interval", "1s")
        .nodeSetting("wake-timeout", "15s")
        .nodeSetting("request-timeout", "15s").breakableNetwork();
    IntStream.rangeClosed(1, WAL_SERVERS).forEach(i -> layout.node("wal-" + i, "wal"));
    IntStream.rangeClosed(1, 4).forEach(i -> layout.node("compute-" + i, "compute"));
    ServerlessCluster cluster = ServerlessCluster.prepare(layout).withDedicatedCompute();
    Member manager = cluster.processes().manager();
    manager.set("heartbeat-interval", "500ms");
    manager.set("compute-timeout", "5s");
    try {
      manager.set("master-key-file",
          Files.writeString(directory.resolve("key"), "A".repeat(43) + "=").toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return cluster;
  }

  @Test
  void strongReadsPassTheCheckerAndEventualReadsFailIt() throws Exception {
    cluster.createTable(TABLE, Map.of("slots", 4));
    scale(TABLE, Map.of("readers", 2));
    HistoryLoad load = new HistoryLoad(cluster.processes(),
        List.of(cluster.gateway(), cluster.processes().node("storage-1")), TABLE, random);
    try (load) {
      for (int i = 0; i < Sizes.of(4, 5 * Fault.values().length); i++) {
        Fault fault = Fault.values()[i % Fault.values().length];
        inject(fault, awaitNodes(TABLE, "reader", 2), load);
        network.heal();
        awaitReaderReads(() -> {});
        System.out.printf("%s %s: readers have answered %d reads%n", Instant.now(), fault, readerReads());
      }
    }
    load.checkHistories("ReaderHistoryIT, seed " + seed);

    assertThat(readWhileTheWalIsHeld("STRONG").flaws).isEmpty();
    Probe eventual = eventually("a reader answers an eventual read")
        .until(() -> readWhileTheWalIsHeld("EVENTUAL"), Probe::byReader);
    assertThat(eventual.flaws).extracting(Flaw::kind).containsExactly(Flaw.Kind.STALE);
  }

  private void inject(Fault fault, List<Member> readers, HistoryLoad load) {
    Member reader = readers.get(random.nextInt(readers.size()));
    switch (fault) {
      case DELAY_WAL -> awaitReaderReads(() -> delayWal(readers));
      case CUT_READER_FROM_WAL -> {
        holdWal(reader);
        eventually("the reader reports that it is not ready")
            .until(() -> !nodes(TABLE, "reader").contains(reader));
        awaitReaderReads(() -> {});
      }
      // A gateway still reaches the old writer and a reader that agrees with it.
      case PARTITION_WRITER ->
        failOver(writer -> network.isolate(List.of(writer, reader, cluster.gateway())));
      case KILL_WRITER -> failOver(Member::kill);
      case KILL_READER -> reader.kill();
      case PARTITION_READER -> {
        network.cutOff(reader);
        awaitReaderReads(() -> {});
      }
      case KILL_WAL_LEADER -> {
        Member leader = eventually("the WAL has a leader")
            .until(() -> cluster.node(cluster.status().at("/walGroups/0/leader").asInt(0)),
                Optional::isPresent)
            .orElseThrow();
        leader.kill();
        leader.start();
        cluster.awaitHealthyWal();
      }
    }
    load.awaitWork();
  }

  /** For one reader at a time, so that the other is ahead. */
  private void delayWal(List<Member> readers) {
    for (int i = 0; i < 20; i++) {
      holdWal(readers.get(i % readers.size()));
      Pause.millis(random.nextInt(MAX_WAL_DELAY_MS));
      network.heal();
    }
  }

  private void failOver(Consumer<Member> fault) {
    long epoch = cluster.epoch(TABLE);
    fault.accept(awaitNodes(TABLE, "writer", 1).getFirst());
    eventually("the writer is replaced").until(() -> cluster.epoch(TABLE) > epoch);
  }

  private record Probe(boolean byReader, List<Flaw> flaws) {}

  /** Writes a new key that no reader can learn of, reads it at the given level, and reads it again after the WAL is delivered. */
  private Probe readWhileTheWalIsHeld(String level) throws IOException {
    String key = "probe" + random.nextLong();
    RegisterHistory history = new RegisterHistory(key);
    awaitNodes(TABLE, "reader", 2);
    try (RespConnection client = cluster.connect(TABLE)) {
      eventually("a reader answers").until(() -> isReadByReader(client, "STRONG", key, history));
      Member writer = awaitNodes(TABLE, "writer", 1).getFirst();
      cluster.nodes(NodeRole.COMPUTE).stream().filter(node -> !node.equals(writer)).forEach(this::holdWal);
      long started = System.nanoTime();
      assertThat(client.call("SET", key, "1")).isEqualTo(RespValue.OK);
      history.wrote(1, new Span(started, System.nanoTime()));
      boolean byReader = isReadByReader(client, level, key, history);
      network.heal();
      eventually("a reader answers again").until(() -> isReadByReader(client, "STRONG", key, history));
      return new Probe(byReader, history.flaws());
    }
  }

  private boolean isReadByReader(RespConnection client, String level, String key, RegisterHistory history)
      throws IOException {
    assertThat(client.call("PKCONSISTENCY", level)).isEqualTo(RespValue.OK);
    long before = readerReads();
    long started = System.nanoTime();
    RespValue value = client.call("GET", key);
    history.read(value.isNull() ? RegisterHistory.ABSENT : Integer.parseInt(value.text()),
        new Span(started, System.nanoTime()));
    return readerReads() > before;
  }

  @Test
  @Soak
  void readerOfATenantsTableAnswersLikeItsWritersForEveryType() throws Exception {
    cluster.api().post("/tenants", Map.of("name", "acme", "password", PASSWORD)).good();
    cluster
        .awaitJob(cluster.api().post("/tables", Map.of("name", "acme/shop", "serverless", true, "slots", 2)));
    cluster.awaitIdleCompute();
    MixedDataset data = new MixedDataset(Sizes.of(1, 16));
    try (RespConnection client = connectAsTenant()) {
      data.write(client);
      scale(TENANT_TABLE, Map.of("readers", 1));
      awaitNodes(TENANT_TABLE, "reader", 1);
      awaitReaderReads(() -> data.verify(client));

      cluster.api().post("/tenants/acme/keys", Map.of()).good();
      scale(TENANT_TABLE, Map.of("writers", 2));
      awaitNodes(TENANT_TABLE, "writer", 2);
      assertThat(client.call("FLUSHDB")).isEqualTo(RespValue.OK);
      data.write(client);
      awaitReaderReads(() -> data.verify(client));
    }
    compareRandomPrograms();
    cluster.dropTable(TENANT_TABLE);
  }

  private void compareRandomPrograms() throws IOException {
    try (StepwiseTarget writers = new StepwiseTarget(connectAsTenant());
        Target reader = new StepwiseTarget(connectAsTenant())) {
      // A connection that watches a key does not use readers.
      assertThat(writers.client().call("WATCH", "anything")).isEqualTo(RespValue.OK);
      Grammar commands = Grammars.allTypes(Vocabulary.scattered(), Payloads.of(writers));
      Differential differential = new Differential(writers, reader, Compatibility.OVER_SLOTS);
      for (int round = 0; round < Sizes.of(2, 10); round++) {
        awaitReaderReads(() -> assertThat(differential.search(commands, random.nextLong(), 5))
            .as("-Dpika.seed=%d", seed).isEmpty());
      }
    }
  }

  private RespConnection connectAsTenant() throws IOException {
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    eventually("the gateway knows the table")
        .until(() -> !client.call("AUTH", "acme/shop", PASSWORD).isError());
    return client;
  }

  private void holdWal(Member compute) {
    cluster.nodes(NodeRole.WAL).forEach(wal -> network.separate(compute, wal));
  }

  private void scale(String table, Map<String, Integer> size) {
    cluster.api().put("/tables/" + table + "/scaling", Map.of("min", size, "max", size)).good();
  }

  /** The ready ones. */
  private List<Member> nodes(String table, String role) {
    return cluster.view(table).path("compute").valueStream()
        .filter(node -> node.get("role").asString().equals(role) && node.get("ready").asBoolean())
        .map(node -> cluster.processes().node(node.get("name").asString())).toList();
  }

  private List<Member> awaitNodes(String table, String role, int count) {
    return eventually(count + " ready in role " + role).until(() -> nodes(table, role),
        found -> found.size() == count);
  }

  private long readerReads() {
    return ReadCounter.ANSWERED.of(cluster.gateway());
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Repeats a step until readers have answered enough reads during it. */
  private void awaitReaderReads(Step step) {
    long wanted = readerReads() + READS_PER_STEP;
    eventually("readers answer reads").until(() -> {
      step.run();
      return readerReads() >= wanted;
    });
  }

  private static ConditionFactory eventually(String what) {
    return Awaitility.await(what).atMost(ServerlessCluster.TIMEOUT).pollInSameThread()
        .pollInterval(Duration.ofMillis(100));
  }
}
