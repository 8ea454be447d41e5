package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One connection sends many transactions for a table on three nodes before it reads a reply. */
@Timeout(120)
class PipelinedTransactionsTest {
  private final AtomicNodes cluster;
  private final RespConnection client;

  PipelinedTransactionsTest(@TempDir Path directory) throws Exception {
    cluster = new AtomicNodes(directory);
    client = cluster.nodes.connect(1);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private static String keyIn(int slot) {
    return IntStream.range(0, 10_000).mapToObj(i -> "k" + i)
        .filter(key -> SlotHash.slot(Bytes.of(key).array(), 64) == slot).findFirst().orElseThrow();
  }

  @Test
  void independentTransactionsStartEarlyButCommitInOrder() throws IOException {
    RespConnection blocker = cluster.nodes.connect(3);
    RespConnection observer = cluster.nodes.connect(1);
    send(blocker, "EVAL|while true do end|1|" + keyIn(50));
    TestCluster.await("the script holds its slot", Duration.ofSeconds(30),
        () -> cluster.nodes.executor(3).isHeld(0, 50));

    long logEnd = cluster.nodes.store(1).log().endPosition();
    send(client, "MSETNX " + keyIn(50) + " 1 " + keyIn(1) + " 1", "MULTI", "INCR " + keyIn(30),
        "RPUSH " + keyIn(2) + " done", "EXEC", "MSETNX " + keyIn(31) + " 1 " + keyIn(3) + " 1",
        "MSETNX " + keyIn(4) + " 1 " + keyIn(5) + " 1",
        "MSETNX " + keyIn(32) + " 1 " + keyIn(33) + " 1", "GET " + keyIn(1));
    TestCluster.await("the second has prepared", Duration.ofSeconds(30),
        () -> cluster.nodes.store(1).log().endPosition() > logEnd);
    assertThat(call(observer, "BLPOP " + keyIn(2) + " 0.2").isNull()).isTrue();
    String later = "EXISTS "
        + String.join(" ", IntStream.of(30, 2, 31, 3, 4, 5, 32, 33).mapToObj(slot -> keyIn(slot)).toList());
    assertThat(call(observer, later).number()).isZero();
    RespValue killed;
    do {
      killed = call(observer, "SCRIPT KILL");
    } while (killed.isError());

    assertThat(client.read().number()).isOne();
    assertThat(List.of(client.read().text(), client.read().text(), client.read().text()))
        .containsExactly("OK", "QUEUED", "QUEUED");
    assertThat(client.read().items()).hasSize(2);
    assertThat(List.of(client.read().number(), client.read().number(), client.read().number()))
        .containsOnly(1L);
    assertThat(call(observer, later).number()).isEqualTo(8);
    assertThat(client.read().text()).as("a plain command waits for all").isEqualTo("1");
  }

  @Test
  void repliesAreThoseOfRunningInOrder() throws IOException {
    cluster.nodes.put(ServedNode.table(8, "single", 1, ""));
    RespConnection model = cluster.nodes.connect(1);
    call(model, "SELECT single");
    Random random = new Random(1);
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String one = "k" + random.nextInt(30);
      String two = "k" + random.nextInt(30);
      lines.addAll(switch (random.nextInt(20)) {
        case 0 -> List.of("INCR " + one);
        case 1 -> List.of("EVAL|return redis.call('incr', ARGV[1])|1|" + one + "|" + two);
        case 2 -> List.of("MULTI", "INCR " + one, "DBSIZE", "EXEC");
        case 3 -> List.of("MULTI", "INCR " + one, "DISCARD");
        case 4, 5, 6 -> List.of("RENAME " + one + " " + two);
        default -> List.of("MULTI", "INCRBY " + one + " " + i, "INCR " + two, "EXEC");
      });
    }
    send(client, lines.toArray(String[]::new));
    for (String line : lines) {
      assertThat(client.read()).as(line).isEqualTo(call(model, line));
    }
  }
}
