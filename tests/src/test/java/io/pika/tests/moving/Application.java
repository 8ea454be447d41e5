package io.pika.tests.moving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A writer that uses all data types, expiry, renames, transactions, scripts and deletes until it is closed. */
final class Application implements AutoCloseable {
  private static final int KEYS = 40;
  private static final long FAR_SECONDS = 4_000_000_000L;
  private static final String SCRIPT = "redis.call('INCR', KEYS[1]); redis.call('RPUSH', KEYS[2], ARGV[1]);"
      + " return redis.call('LTRIM', KEYS[2], -20, -1)";

  private final RespConnection client;
  private final Random random;
  private final AtomicInteger rounds = new AtomicInteger();
  private final CompletableFuture<Void> done;
  private volatile boolean closed;

  Application(Endpoint endpoint, long seed) throws IOException {
    this.client = endpoint.connect();
    this.random = new Random(seed);
    this.done = CompletableFuture.runAsync(this::run, Thread::startVirtualThread);
  }

  /** Writes a collection of each type that takes several pages, and a long string. */
  static void fillLarge(Endpoint endpoint) throws IOException {
    try (RespConnection client = endpoint.connect()) {
      String filling = "x".repeat(100);
      for (int i = 1; i <= 1500; i++) {
        client.send("HSET", "large:hash", "field" + i, filling);
        client.send("RPUSH", "large:list", filling + i);
        client.send("SADD", "large:set", filling + i);
        client.send("ZADD", "large:zset", i + ".5", filling + i);
        client.send("XADD", "large:stream", i + "-1", "a", filling);
      }
      client.flush();
      for (int i = 0; i < 5 * 1500; i++) {
        assertThat(client.read().isError()).isFalse();
      }
      endpoint.send("SET large:string " + filling.repeat(2000), "EXPIREAT large:set " + FAR_SECONDS,
          "XGROUP CREATE large:stream g 0", "XREADGROUP GROUP g ann COUNT 5 STREAMS large:stream >",
          "XDEL large:stream 2-1", "XADD emptied 1-1 a b", "XDEL emptied 1-1", "SET empty ");
    }
  }

  void awaitRounds(int more) {
    int wanted = rounds.get() + more;
    ServerlessCluster.await("the application writes", () -> rounds.get() >= wanted || done.isDone());
  }

  private void run() {
    try (client) {
      while (!closed) {
        int round = rounds.incrementAndGet();
        writeStrings(round);
        writeCollections(round);
        writeStream(round);
      }
    } catch (IOException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private void writeStrings(int round) throws IOException {
    call("SET", key("string"), "v" + round);
    call("APPEND", key("string"), "+");
    call("MSET", key("string"), "m" + round, key("string"), "");
    call("SETBIT", key("bits"), Integer.toString(round % 200), "1");
    call("SET", key("short"), "soon gone", "PX", "150");
    call("EXPIREAT", key(anyType()), Long.toString(FAR_SECONDS + round));
    call("PERSIST", key(anyType()));
    call("DEL", key(anyType()));
    String renamed = key(random.nextBoolean() ? "string" : "hash");
    if (call("EXISTS", renamed).number() == 1) {
      call("RENAME", renamed, key("renamed"));
    }
    client.call("SET".getBytes(UTF_8),
        new byte[]{'"', ' ', '\\', '\n', 11, (byte) 200, (byte) random.nextInt(20)},
        new byte[]{0, (byte) round});
    String tag = "{" + random.nextInt(KEYS) + "}";
    call("EVAL", SCRIPT, "2", tag + "count", tag + "log", "r" + round);
  }

  private void writeCollections(int round) throws IOException {
    call("MULTI");
    call("HINCRBY", key("hash"), "f" + round % 7, "3");
    call("SADD", key("set"), "m" + round % 11);
    call("EXEC");
    call("SREM", key("set"), "m" + round % 5);
    call("ZINCRBY", key("zset"), "1.5", "m" + round % 9);
    call("RPUSH", key("list"), "a" + round, "b");
    call("RPOPLPUSH", key("list"), key("list"));
    call("SUNIONSTORE", key("set"), key("set"), key("set"));
    call("HSET", "large:hash", "field" + round % 2000, "r" + round);
    call("RPOPLPUSH", "large:list", "large:list");
  }

  private void writeStream(int round) throws IOException {
    String stream = "stream:" + random.nextInt(4);
    String id = call("XADD", stream, "MAXLEN", "10", "*", "round", Integer.toString(round)).text();
    // BUSYGROUP after the first time.
    client.call("XGROUP", "CREATE", stream, "g", "0");
    call("XREADGROUP", "GROUP", "g", "c" + round % 2, "STREAMS", stream, ">");
    if (round % 9 != 0 || round > 900) {
      call("XACK", stream, "g", id);
    }
  }

  private String anyType() {
    return List.of("string", "hash", "set", "zset", "list", "renamed").get(random.nextInt(6));
  }

  private String key(String type) {
    return type + ":" + random.nextInt(KEYS);
  }

  private RespValue call(String... command) throws IOException {
    RespValue reply = client.call(command);
    assertThat(reply.isError()).as("%s: %s", List.of(command), reply).isFalse();
    return reply;
  }

  /** Throws if a write has failed. */
  void stop() {
    closed = true;
    done.join();
  }

  @Override
  public void close() {
    stop();
  }
}
