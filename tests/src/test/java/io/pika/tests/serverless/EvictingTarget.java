package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Target;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Runs a program on a serverless table in short pipelines, and pushes its data out of the compute node in between. A program is always cut
 * at the same places, so that a difference can be confirmed.
 */
final class EvictingTarget implements Target {
  /** More than the smallest write buffer and caches hold. */
  private static final String FILL = "for i = 1, 100 do redis.call('SET', 'filler' .. i, string.rep('x', 700)) end return 1";
  private static final String EMPTY = "for i = 1, 100 do redis.call('DEL', 'filler' .. i) end return 1";

  private final ServerlessCluster cluster;
  private final String table;
  private final RespConnection filler;
  private boolean suspends;

  EvictingTarget(ServerlessCluster cluster, String table) throws IOException {
    this.cluster = cluster;
    this.table = table;
    this.filler = cluster.connect(table);
  }

  void suspendWithinPrograms() {
    suspends = true;
  }

  void stopSuspending() {
    suspends = false;
  }

  @Override
  public List<byte[]> run(int protocol, List<Call> calls) {
    Random random = new Random(calls.getFirst().toString().hashCode());
    List<byte[]> replies = new ArrayList<>();
    try (RespConnection client = cluster.connect(table)) {
      client.call("HELLO", Integer.toString(protocol));
      assertThat(client.call("FLUSHDB")).isEqualTo(RespValue.OK);
      send(client, calls, 1 + random.nextInt(10), replies);
      if (suspends) {
        cluster.suspendUnderLoad(table);
      }
      while (replies.size() < calls.size()) {
        assertThat(filler.call("EVAL", FILL, "0").number()).isEqualTo(1);
        assertThat(filler.call("EVAL", EMPTY, "0").number()).isEqualTo(1);
        send(client, calls, 1 + random.nextInt(8), replies);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return replies;
  }

  private static void send(RespConnection client, List<Call> calls, int count, List<byte[]> replies)
      throws IOException {
    int end = Math.min(calls.size(), replies.size() + count);
    for (Call call : calls.subList(replies.size(), end)) {
      client.send(call.array());
    }
    client.flush();
    while (replies.size() < end) {
      replies.add(client.readRaw());
    }
  }

  @Override
  public void close() {
    try {
      filler.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
