package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Clients that can predict every reply, so that a lost or repeated command, an error or a disconnect fails their next check. */
final class ExactLoad implements AutoCloseable {
  private static final int FRAME_PAIRS = 8;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Client> clients = new ArrayList<>();
  private final ServerlessCluster cluster;
  private final String table;

  private record Client(RespConnection connection, AtomicLong rounds, Future<?> running) {}

  private interface Round {
    /** Rounds count from 1. */
    void run(RespConnection client, long round) throws IOException;
  }

  ExactLoad(ServerlessCluster cluster, String table) throws IOException {
    this.cluster = cluster;
    this.table = table;
    start((client, round) -> expect(client.call("INCR", "counter"), round));
    start((client, round) -> expect(client.call("LPUSH", "list", "x"), round));
    start((client, round) -> expect(
        client.call("EVAL", "return redis.call('hincrby', KEYS[1], 'n', 1)", "1", "script"), round));
    start(ExactLoad::transaction);
    start(ExactLoad::fastPathFrame);
    start((client, round) -> mixedFrame(client, round, "{m}", "{m}"));
    start((client, round) -> mixedFrame(client, round, "{x}", "{y}"));
    start(ExactLoad::splitCommands);
    start((client, round) -> {
      assertThat(client.call("LPUSH", "{q}ping", Long.toString(round))).isEqualTo(new RespValue.Int(1));
      expectPop(client, "{q}pong", round);
    });
    start((client, round) -> {
      expectPop(client, "{q}ping", round);
      assertThat(client.call("LPUSH", "{q}pong", Long.toString(round))).isEqualTo(new RespValue.Int(1));
    });
  }

  private static void expect(RespValue reply, long number) {
    assertThat(reply).isEqualTo(new RespValue.Int(number));
  }

  private static void expectPop(RespConnection client, String queue, long round) throws IOException {
    assertThat(client.call("BLPOP", queue, "0").items()).containsExactly(RespValue.bulk(queue),
        RespValue.bulk(Long.toString(round)));
  }

  private static void transaction(RespConnection client, long round) throws IOException {
    client.call("MULTI");
    client.call("INCR", "{t}up");
    client.call("DECR", "{t}down");
    assertThat(client.call("EXEC").items()).containsExactly(new RespValue.Int(round),
        new RespValue.Int(-round));
  }

  private static void fastPathFrame(RespConnection client, long round) throws IOException {
    for (int i = 0; i < FRAME_PAIRS; i++) {
      client.send("INCR", "{a}frame");
      client.send("GET", "{a}frame");
    }
    client.flush();
    for (long value = (round - 1) * FRAME_PAIRS + 1; value <= round * FRAME_PAIRS; value++) {
      expect(client.read(), value);
      assertThat(client.read()).isEqualTo(RespValue.bulk(Long.toString(value)));
    }
  }

  /** Starts on the fast path and continues on the general one, with a read and an empty pop before the writes that would change them. */
  private static void mixedFrame(RespConnection client, long round, String tag, String otherTag)
      throws IOException {
    client.send("INCR", tag + "string");
    client.send("HINCRBY", otherTag + "hash", "n", "1");
    client.send("LLEN", tag + "queue");
    client.send("LPOP", tag + "queue");
    client.send("LPUSH", tag + "queue", Long.toString(round));
    client.send("ZADD", otherTag + "set", "1", Long.toString(round));
    client.send("LPOP", tag + "queue");
    client.send("HINCRBY", otherTag + "hash", "n", "1");
    client.flush();
    expect(client.read(), round);
    expect(client.read(), 2 * round - 1);
    expect(client.read(), 0);
    assertThat(client.read().isNull()).isTrue();
    expect(client.read(), 1);
    expect(client.read(), 1);
    assertThat(client.read()).isEqualTo(RespValue.bulk(Long.toString(round)));
    expect(client.read(), 2 * round);
  }

  private static void splitCommands(RespConnection client, long round) throws IOException {
    String value = Long.toString(round);
    client.send("DEL", "a", "b", "c");
    client.send("DEL", "a", "b", "c");
    client.send("EXISTS", "a", "b", "c");
    client.send("MSET", "a", value, "b", value, "c", value);
    client.flush();
    expect(client.read(), round == 1 ? 0 : 3);
    expect(client.read(), 0);
    expect(client.read(), 0);
    assertThat(client.read().text()).isEqualTo("OK");
  }

  private void start(Round round) throws IOException {
    RespConnection connection = cluster.connect(table);
    AtomicLong rounds = new AtomicLong();
    clients.add(new Client(connection, rounds, threads.submit(() -> {
      while (!threads.isShutdown()) {
        round.run(connection, rounds.get() + 1);
        rounds.incrementAndGet();
        // Leaves CPU for the processes that refill the pool.
        Pause.millis(5);
      }
      return rounds;
    })));
  }

  /** Waits until every client has run a whole round from now, and throws the first failure. */
  void awaitProgress() throws ExecutionException, InterruptedException {
    long[] before = clients.stream().mapToLong(client -> client.rounds.get()).toArray();
    ServerlessCluster.await("every client gets replies",
        () -> clients.stream().anyMatch(client -> client.running.isDone())
            || IntStream.range(0, before.length).allMatch(i -> clients.get(i).rounds.get() >= before[i] + 2));
    for (Client client : clients) {
      if (client.running.isDone()) {
        client.running.get();
      }
    }
  }

  long rounds() {
    return clients.stream().mapToLong(client -> client.rounds.get()).sum();
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    threads.close();
    for (Client client : clients) {
      client.connection.close();
    }
  }
}
