package io.pika.tests.bench.search;

import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A vector set of Redis 8 with its defaults: an HNSW graph of 8-bit vectors, without a log. It wakes by loading a snapshot. */
final class RedisVectorSet extends RespIndex {
  private static final String NAME = "Redis";
  private static final String KEY = "vectors";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  /** Redis stops a filtered search after so many candidates per result, however large {@code EF} is. */
  private static final int CANDIDATES_PER_RESULT = 100;

  private final RedisServer server;
  private final PrintWriter progress;

  RedisVectorSet(Path checkout, SearchSetup setup) throws IOException {
    Path program = CurrentServer.REDIS.program(checkout)
        .orElseThrow(() -> new IOException("Redis 8 is not in target/tools; leave it out with --rivals"));
    this.server = setup.workplace().keep(RedisServer.start(List.of(program.toString(), "--save", ""),
        setup.workplace().directory("redis"), "enable-debug-command", "local"));
    this.progress = setup.progress();
  }

  @Override
  RespConnection connect() throws IOException {
    RespConnection client = server.connect();
    client.timeout(TIMEOUT);
    return client;
  }

  @Override
  public Side side() {
    return new Side(NAME, new Target(NAME, server.port(), List.of(server.pid())), 0);
  }

  @Override
  public double load(int count) throws IOException {
    RespConnection client = client(0);
    Embeddings embeddings = new Embeddings();
    return Throughput.load(client, count, number -> client.send(
        command(List.of("VADD", KEY, "FP32"), embeddings.next(),
            List.of(KEY_PREFIX + number, "SETATTR", "{\"tag\":" + (number % TAGS) + "}"))),
        new RespValue.Int(1), progress);
  }

  @Override
  public double wakeMillis(byte[] query, Search search) throws IOException {
    RespConnection client = client(0);
    Activations.expect(RespValue.OK, client.call("SAVE"));
    Activations.expect(RespValue.OK, client.call("FLUSHDB", "SYNC"));
    long started = System.nanoTime();
    Activations.expect(RespValue.OK, client.call("DEBUG", "RELOAD", "NOSAVE"));
    search(client, query, search);
    return Activations.millisSince(started);
  }

  @Override
  List<RespValue> search(RespConnection client, byte[] query, Search search) throws IOException {
    List<String> options = new ArrayList<>(
        List.of("COUNT", Integer.toString(NEIGHBORS), "EF", Integer.toString(search.effort())));
    if (search.filter() == Filter.TAGGED) {
      options.addAll(List.of("FILTER", ".tag == 0", "FILTER-EF",
          Integer.toString(CANDIDATES_PER_RESULT * search.effort())));
    }
    return client.call(command(List.of("VSIM", KEY, "FP32"), query, options)).items();
  }

  @Override
  public void close() throws IOException {
    super.close();
    server.close();
  }
}
