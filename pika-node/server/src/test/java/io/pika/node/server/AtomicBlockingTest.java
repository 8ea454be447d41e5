package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.send;
import static io.pika.node.server.AtomicNodes.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Blocking commands whose keys are in several slots. */
@Timeout(120)
class AtomicBlockingTest {
  private final AtomicNodes cluster;
  private final RespConnection client;
  private final RespConnection other;

  AtomicBlockingTest(@TempDir Path directory) throws Exception {
    cluster = new AtomicNodes(directory);
    client = cluster.nodes.connect(1);
    other = cluster.nodes.connect(2);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private void awaitParked(int requests) {
    await().pollInterval(Duration.ofMillis(5))
        .until(() -> IntStream.rangeClosed(1, 3).map(node -> cluster.nodes.executor(node).waiting()).sum(),
            parked -> parked == requests);
  }

  private RespValue wake(String blocking, int sources, String... writes) throws IOException {
    send(client, blocking);
    awaitParked(sources);
    assertThat(call(other, writes).isError()).isFalse();
    RespValue reply = client.read();
    awaitParked(0);
    return reply;
  }

  @Test
  void popsAndMovesTakeExactlyOneElement() throws IOException {
    assertThat(texts(wake("BLPOP a b c 0", 3, "SET a text", "DEL a", "RPUSH c x"))).containsExactly("c", "x");
    assertThat(texts(wake("BRPOP a b 0", 2, "MULTI", "RPUSH a x", "RPUSH b y", "EXEC"))).containsExactly("a",
        "x");
    assertThat(wake("BLMOVE a b LEFT RIGHT 0", 1, "RPUSH a z").text()).isEqualTo("z");
    assertThat(wake("BRPOPLPUSH a b 0", 1, "RPUSH c w", "RENAME c a").text()).isEqualTo("w");
    assertThat(texts(wake("BLMPOP 0 2 a c LEFT COUNT 9", 2, "RENAME b c").items().getLast()))
        .containsExactly("w", "y", "z");
    assertThat(texts(wake("BZPOPMIN a b a 0", 2, "ZADD b 1 m"))).containsExactly("b", "m", "1");
    assertThat(wake("BZMPOP 0 2 a b MAX", 2, "ZADD a 1 m").items().getFirst().text()).isEqualTo("a");
    assertThat(call(other, "DBSIZE").number()).isZero();
  }

  @Test
  void streamReadersGetOnlyNewEntriesAndLearnOfDeletions() throws IOException {
    call(other, "XADD a 1-1 f old", "XADD b 1-1 f old");
    assertThat(wake("XREAD BLOCK 0 STREAMS a b $ $", 2, "XADD b 2-1 f new").toString()).contains("new")
        .doesNotContain("old");
    call(other, "XGROUP CREATE a g $", "XGROUP CREATE b g $", "XADD a 3-1 f old", "XDEL a 3-1");
    String read = "XREADGROUP GROUP g c BLOCK 0 STREAMS a b > >";
    assertThat(wake(read, 2, "XADD a 4-1 f new").toString()).contains("4-1").doesNotContain("old");
    assertThat(call(other, "XPENDING a g").items().getFirst().number()).isOne();
    assertThat(wake(read, 2, "XGROUP DESTROY b g").text()).startsWith("NOGROUP");
    call(other, "XGROUP CREATE b g $");
    assertThat(wake(read, 2, "DEL a").text()).startsWith("NOGROUP No such key 'a'");
    call(other, "XGROUP CREATE a g $ MKSTREAM");
    wake("XREADGROUP GROUP g newcomer BLOCK 0 STREAMS a b > >", 2, "XADD a 5-1 f new");
    assertThat(call(other, "XINFO CONSUMERS b g").toString()).contains("newcomer");
  }

  @Test
  void claimsAreServedByAReleaseAndByTime() throws IOException {
    call(other, "XADD b 1-1 f v", "XGROUP CREATE a g $ MKSTREAM", "XGROUP CREATE b g 0",
        "XREADGROUP GROUP g first STREAMS b >");
    assertThat(
        wake("XREADGROUP GROUP g second BLOCK 0 CLAIM 9000000 STREAMS a b > >", 2, "XNACK b g FAIL IDS 1 1-1")
            .toString())
        .contains("1-1");
    assertThat(call(client, "XREADGROUP GROUP g third BLOCK 0 CLAIM 300 STREAMS a b > >").toString())
        .contains("1-1");
    assertThat(call(other, "XPENDING b g").toString()).contains("third");
  }

  @Test
  void aClientThatIsUnblockedOrGoneTakesNothing() throws IOException {
    long id = call(client, "CLIENT ID").number();
    send(client, "BLPOP a b 0");
    send(other, "BLPOP a b 0");
    awaitParked(4);
    call(cluster.nodes.connect(1), "CLIENT UNBLOCK " + id + " ERROR");
    assertThat(client.read().text()).startsWith("UNBLOCKED");
    other.close();
    awaitParked(0);
    assertThat(call(client, "RPUSH a x", "LLEN a").number()).isOne();
  }

  @Test
  void aBlockedCommandSurvivesTheSplitThatSeparatesItsKeys() throws IOException {
    cluster.nodes.put(table(1));
    call(client, "SELECT growing");
    send(client, "BLMOVE a d LEFT LEFT 0");
    awaitParked(1);
    Table split = table(2);
    assertThat(split.slotOf(new byte[]{'a'})).isNotEqualTo(split.slotOf(new byte[]{'d'}));
    cluster.nodes.put(split);
    call(other, "SELECT growing", "RPUSH a x");
    assertThat(client.read().text()).isEqualTo("x");
    assertThat(texts(call(other, "LRANGE d 0 -1"))).containsExactly("x");
  }

  private static Table table(int slots) {
    return new Table(9, "growing", slots, TableState.READY, false, "", CrossSlot.ATOMIC,
        List.of(new SlotRange(0, slots - 1, slots, 3, List.of(3))));
  }

  @Test
  void workersWithAndWithoutTimeoutsGetEveryJobOnce() throws Exception {
    List<String> jobs = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
    List<Future<List<String>>> workers = new ArrayList<>();
    List<String> taken = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 6; i++) {
        RespConnection worker = cluster.nodes.connect(1 + i % 3);
        String pop = i % 2 == 0 ? "BRPOP a b c stop 0" : "BRPOP c b a stop 0.002";
        workers.add(threads.submit(() -> work(worker, pop)));
      }
      for (int i = 0; i < jobs.size(); i++) {
        call(client, "LPUSH " + "abc".charAt(i % 3) + " " + jobs.get(i));
      }
      call(client, "LPUSH stop" + " now".repeat(workers.size()));
      for (Future<List<String>> worker : workers) {
        taken.addAll(worker.get());
      }
    }
    assertThat(taken).containsExactlyInAnyOrderElementsOf(jobs);
    awaitParked(0);
  }

  private static List<String> work(RespConnection worker, String pop) throws IOException {
    List<String> taken = new ArrayList<>();
    while (!taken.remove("now")) {
      RespValue reply = call(worker, pop);
      if (!reply.isNull()) {
        taken.add(texts(reply).getLast());
      }
    }
    return taken;
  }
}
