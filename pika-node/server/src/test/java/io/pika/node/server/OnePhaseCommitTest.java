package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.send;
import static io.pika.node.server.AtomicNodes.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.core.topology.BackupAttachments;
import io.pika.node.store.transaction.TransactionGate;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions over 64 slots of node 1. The keys a and b are in different slots. */
@Timeout(120)
class OnePhaseCommitTest {
  private static final String[] TRANSFER = {"MULTI", "DECR a", "INCR b", "EXEC"};
  private static final int TRIES = 50;

  private final AtomicNodes cluster;
  private final RespConnection client;
  private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();

  OnePhaseCommitTest(@TempDir Path directory) throws Exception {
    cluster = new AtomicNodes(directory);
    cluster.placeOn(1);
    cluster.nodes.server(1).transactionMetrics().bindTo(metrics);
    client = cluster.nodes.connect(1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private double commits() {
    return metrics.get("pika_transaction_one_phase_commits").functionCounter().count();
  }

  /** A run that loses its core for long falls back to two phases, so it is repeated. */
  private boolean commitsInOnePhase(RespConnection through, String... lines) throws IOException {
    double before = commits();
    for (int i = 0; i < TRIES && commits() == before; i++) {
      assertThat(call(through, lines).isError()).isFalse();
    }
    return commits() > before;
  }

  @Test
  void transactionsAndScriptsCommitInOnePhaseThroughAnyNode() throws IOException {
    for (RespConnection each : List.of(client, cluster.nodes.connect(2))) {
      assertThat(commitsInOnePhase(each, TRANSFER)).isTrue();
      assertThat(
          commitsInOnePhase(each, "EVAL|redis.call('decr', KEYS[1]) return redis.call('incr', 'b')|1|a"))
          .isTrue();
    }
    assertThat(call(client, "GET a").text()).isEqualTo("-" + call(client, "GET b").text());
  }

  @Test
  void aTableWithAFollowerKeepsTwoPhases() throws IOException {
    cluster.nodes.put(new Table(0, "default", 64, TableState.READY, false, "", CrossSlot.ATOMIC,
        List.of(new SlotRange(0, 63, 3, 1, List.of(1, 2), List.of(), 1))));
    assertThat(commitsInOnePhase(client, TRANSFER)).isFalse();
  }

  @Test
  void aTableWithALogArchiveKeepsTwoPhases() throws IOException {
    Bytes policy = Bytes.of(BackupPolicy.newBuilder().setArchive(true).build().toByteArray());
    cluster.nodes.attachments().change(0, AttachmentKind.BACKUP,
        _ -> List.of(new AttachmentEdit(BackupAttachments.POLICY, policy)));
    assertThat(commitsInOnePhase(client, TRANSFER)).isFalse();
  }

  @Test
  void aBackupsCutIsNeverPassedUnnoticed() throws IOException {
    assertThat(commitsInOnePhase(client, TRANSFER)).isTrue();
    TransactionGate.Pause cut = cluster.nodes.store(1).transactionGate().pause(0,
        IntStream.range(0, 64).boxed().toList(),
        Set.of(TransactionGate.Step.values()));
    assertThat(call(client, TRANSFER).items()).hasSize(2);
    assertThat(cut.isBroken()).as("the transfer has waited until the pause expired").isTrue();
  }

  @Test
  void watchesAndBlockedClientsSeeItsWrites() throws IOException {
    assertThat(commitsInOnePhase(client, TRANSFER)).isTrue();
    RespConnection watcher = cluster.nodes.connect(1);
    RespConnection consumer = cluster.nodes.connect(1);
    call(watcher, "WATCH b");
    send(consumer, "BLPOP jobs 0");
    TestCluster.await("the consumer blocks", Duration.ofSeconds(30),
        () -> cluster.nodes.executor(1).waiting() == 1);

    assertThat(call(client, "MULTI", "INCR b", "RPUSH jobs one", "EXEC", "LLEN jobs").number()).isZero();
    assertThat(texts(consumer.read())).containsExactly("jobs", "one");
    assertThat(call(watcher, TRANSFER).isNull()).isTrue();
  }

  @Test
  void itIsIsolatedFromOthersAndFromTransactionsThatFallBack() throws Exception {
    assertThat(commitsInOnePhase(client, TRANSFER)).isTrue();
    List<Callable<Long>> clients = new ArrayList<>();
    for (int seed = 0; seed < 6; seed++) {
      RespConnection own = cluster.nodes.connect(1 + seed % 2);
      Random random = new Random(seed);
      clients.add(() -> transferAndAudit(own, random));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(clients.size())) {
      for (Future<Long> imbalance : threads.invokeAll(clients)) {
        assertThat(imbalance.get()).isZero();
      }
    }
    assertThat(call(client, "GET runs").text()).isEqualTo("600");
    assertThat(commits()).isBetween(1.0, 599.0);
  }

  /** The last transfers include long ones, which write before they exceed the work limit. */
  private static long transferAndAudit(RespConnection own, Random random) throws IOException {
    String script = "redis.call('incr', 'runs') redis.call('decr', KEYS[1]) for i = 1, ARGV[2] do end redis.call('incr', ARGV[1])"
        + " local sum = 0 for i = 0, 7 do sum = sum + (redis.call('get', 'k' .. i) or 0) end return sum";
    long imbalance = 0;
    for (int i = 0; i < 100; i++) {
      imbalance += Math.abs(own.call("EVAL", script, "1", "k" + random.nextInt(8), "k" + random.nextInt(8),
          i > 50 && i % 10 == 0 ? "200000" : "0").number());
    }
    return imbalance;
  }
}
