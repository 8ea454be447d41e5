package io.pika.tests.faults;

import static io.pika.testkit.process.ServerlessCluster.TIMEOUT;
import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients of one node that accept no error and no lost, repeated or reordered write: a pipeline of INCR and GET, and blocked BLPOPs. */
final class StrictLoad implements AutoCloseable {
  private static final int KEYS = 16;

  private final String prefix;
  private final RespConnection client;
  private final List<RespConnection> blocked = new ArrayList<>();
  private final AtomicInteger rounds = new AtomicInteger();
  private final FutureTask<Integer> writer = new FutureTask<>(this::write);
  private volatile boolean stopped;

  /** @param run makes the keys unique */
  StrictLoad(Member node, String table, String run) throws IOException {
    prefix = run + ":" + node.name();
    client = TestCluster.connect(node, table, "");
    client.timeout(TIMEOUT);
    for (int i = 0; i < KEYS; i++) {
      RespConnection waiter = TestCluster.connect(node, table, "");
      blocked.add(waiter);
      waiter.send("BLPOP", key("queue", i), "0");
      waiter.flush();
    }
    Thread.ofPlatform().daemon().start(writer);
    awaitProgress();
  }

  /** These hash tags cover every slot of a table with up to eight. */
  private String key(String kind, int number) {
    return prefix + ":" + kind + "{" + number + "}";
  }

  private int write() throws IOException {
    while (!stopped) {
      Sizes.thinkTime();
      for (int i = 0; i < KEYS; i++) {
        client.send("INCR", key("counter", i));
        client.send("GET", key("counter", i));
      }
      client.flush();
      int expected = rounds.incrementAndGet();
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.read()).as(key("counter", i)).isEqualTo(new RespValue.Int(expected));
        assertThat(client.read()).as(key("counter", i)).isEqualTo(RespValue.bulk(Integer.toString(expected)));
      }
    }
    return rounds.get();
  }

  private void awaitProgress() {
    int target = rounds.get() + 10;
    await("the load makes progress", () -> writer.isDone() || rounds.get() >= target);
  }

  /** Ends the load and checks that every blocked client is still served. */
  void verify() throws IOException, InterruptedException, ExecutionException {
    awaitProgress();
    stopped = true;
    writer.get();
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.call("RPUSH", key("queue", i), "job")).isEqualTo(new RespValue.Int(1));
      assertThat(blocked.get(i).read())
          .isEqualTo(
              new RespValue.Aggregate('*', List.of(RespValue.bulk(key("queue", i)), RespValue.bulk("job"))));
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
    for (RespConnection waiter : blocked) {
      waiter.close();
    }
  }
}
