package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.time.TimeoutClock;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.protocol.Reply;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of slots that a prepared transaction holds. The lock table's clock stands still, so nothing times out. */
class LockedSlotsTest {
  private static final TransactionId ID = new TransactionId(1, 1);
  private static final int PRIMARY = 15;
  private static final int PIPELINE = 300;

  @TempDir Path directory;
  private ServedCluster cluster;
  private long epoch = 1;

  @BeforeEach
  void startCluster() throws IOException, InterruptedException {
    cluster = new ServedCluster(directory, 2, "request-timeout=1m");
    cluster.executor(1).locks().configure(_ -> true, () -> 0);
  }

  @AfterEach
  void stopCluster() throws Exception {
    cluster.close();
  }

  @Test
  void localAndForwardedPipelinesWaitAndKeepTheirOrder() throws IOException {
    prepare(0);
    List<RespConnection> clients = List.of(cluster.connect(1), cluster.connect(2));
    for (RespConnection client : clients) {
      for (int i = 0; i < PIPELINE; i++) {
        client.send("INCR", "{" + keyIn(0) + "}" + client.port());
      }
      client.flush();
    }
    awaitWaiting(2);
    assertThat(cluster.connect(2).call("INCR", keyIn(1)).number()).isOne();

    ask(0, new Message.Commit(ID));
    for (RespConnection client : clients) {
      for (int i = 1; i <= PIPELINE; i++) {
        assertThat(client.read().number()).isEqualTo(i);
      }
    }
  }

  @Test
  void anOverloadedNodeAdmitsAPipelineInPartsAndAnswersAllOfIt() throws IOException {
    cluster.extensionMs = TimeoutClock.OVERLOAD_MS;
    prepare(0);
    RespConnection client = cluster.connect(2);
    for (int i = 0; i < PIPELINE; i++) {
      client.send("XADD", keyIn(0), (i + 1) + "-0", "field", "value");
    }
    client.flush();
    awaitWaiting(1);
    assertThat(cluster.forwardedInFlight(2)).isBetween(1L, 64L);

    ask(0, new Message.Commit(ID));

    for (int i = 1; i <= PIPELINE; i++) {
      assertThat(client.read().text()).isEqualTo(i + "-0");
    }
  }

  @Test
  void aStarvedNodeWaitsForItsExtensionBeforeATransactionIsInDoubt() {
    AtomicLong nanos = new AtomicLong();
    var locks = cluster.executor(1).locks();
    locks.configure(_ -> true, nanos::get, () -> 60_000);
    prepare(0);

    nanos.set(Duration.ofSeconds(60).toNanos());

    assertThat(locks.inDoubt()).isEmpty();
  }

  @Test
  void requestsHeldDuringAFailoverWaitWithoutAThread() throws IOException, InterruptedException {
    int slots = 8;
    IntStream.range(0, slots).forEach(this::prepare);
    cluster.stop(2);
    moveTo(2);
    List<RespConnection> clients = new ArrayList<>();
    for (int slot = 0; slot < slots; slot++) {
      RespConnection client = cluster.connect(1);
      client.send("PING");
      client.send("RPUSH", keyIn(slot), "a");
      assertThat(client.call("RPUSH", keyIn(slot), "b").text()).isEqualTo("PONG");
      clients.add(client);
    }
    moveTo(1);
    awaitWaiting(slots);

    for (int slot = 0; slot < slots; slot++) {
      ask(slot, new Message.Abort(ID));
      assertThat(clients.get(slot).read().number()).isEqualTo(1);
      assertThat(clients.get(slot).read().number()).isEqualTo(2);
    }
  }

  /** Without the timer, a lost wake-up or an unreleased lock hangs the test. */
  @Test
  void plainPipelinesAndTransactionsLoseNoUpdate() throws IOException {
    cluster.finalizeUpgrade();
    cluster.put(new Table(0, "default", 16, TableState.READY, false, "", CrossSlot.ATOMIC,
        List.of(new SlotRange(0, 7, 2, 1, List.of(1)), new SlotRange(8, 15, 2, 2, List.of(2)))));
    List.of(1, 2).forEach(node -> cluster.executor(node).locks().stop());
    List<String> keys = List.of(keyIn(0), keyIn(8));
    List<RespConnection> clients = List.of(cluster.connect(1), cluster.connect(2), cluster.connect(1),
        cluster.connect(2));
    Random random = new Random(1);
    int total = 0;
    for (int round = 0; round < 80; round++) {
      List<RespConnection> expected = new ArrayList<>();
      for (RespConnection client : clients) {
        for (int left = random.nextInt(3) * 4; left > 0; left--, total++) {
          for (String key : keys) {
            client.send("INCR", key);
            expected.add(client);
          }
        }
        client.flush();
        client.send("EVAL", "redis.call('incr', KEYS[1]) return redis.call('incr', KEYS[2])", "2",
            keys.get(0), keys.get(1));
        client.flush();
        expected.add(client);
        total++;
      }
      for (RespConnection client : expected) {
        assertThat(client.read().number()).isPositive();
      }
    }
    for (String key : keys) {
      assertThat(clients.getFirst().call("GET", key).text()).isEqualTo(Integer.toString(total));
    }
  }

  /** The primary stays on node 2. */
  private void moveTo(int node) {
    cluster.put(new Table(0, "default", 16, TableState.READY, false, "",
        List.of(new SlotRange(0, PRIMARY - 1, ++epoch, node, List.of(node)),
            new SlotRange(PRIMARY, PRIMARY, 10, 2, List.of(2)))));
  }

  private static String keyIn(int slot) {
    Table table = ServedNode.table(0, "default", 16, "");
    return IntStream.range(0, 1000).mapToObj(i -> "k" + i)
        .filter(key -> table.slotOf(Bytes.of(key).array()) == slot).findFirst().orElseThrow();
  }

  private void awaitWaiting(int count) {
    await().atMost(Duration.ofSeconds(30)).until(() -> cluster.executor(1).locks().waiting() == count);
  }

  private void prepare(int slot) {
    Response.Locked lock = (Response.Locked) ask(slot, new Message.Lock(ID, 0, 0, List.of(), Bytes.EMPTY));
    assertThat(ask(slot, new Message.Prepare(ID, lock.token(), PRIMARY, lock.nowMs(), Bytes.EMPTY)))
        .isEqualTo(Response.DONE);
  }

  private Response ask(int slot, Message message) {
    CompletableFuture<Reply> result = new CompletableFuture<>();
    cluster.executor(1).run(List.of(new SlotTask(0, slot, epoch, MessageCodec.request(message),
        new TransactionStep(message), new TaskReply() {
          @Override
          public void done(Reply reply) {
            result.complete(reply);
          }

          @Override
          public void refused(Verdict why) {
            done(Reply.error(why.name()));
          }
        })));
    return MessageCodec.response(result.join());
  }
}
