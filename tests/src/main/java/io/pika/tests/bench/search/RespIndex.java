package io.pika.tests.bench.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** A vector index in a server. Each client has a connection and a thread. */
abstract class RespIndex implements VectorIndex {
  static final String KEY_PREFIX = "v:";

  private final List<RespConnection> connections = new ArrayList<>();

  abstract RespConnection connect() throws IOException;

  /** Returns the keys of the nearest vectors. */
  abstract List<RespValue> search(RespConnection client, byte[] query, Search search) throws IOException;

  final RespConnection client(int number) throws IOException {
    while (connections.size() <= number) {
      connections.add(connect());
    }
    return connections.get(number);
  }

  static byte[][] command(List<String> before, byte[] vector, List<String> after) {
    return Stream.concat(Stream.concat(encoded(before), Stream.of(vector)), encoded(after))
        .toArray(byte[][]::new);
  }

  private static Stream<byte[]> encoded(List<String> words) {
    return words.stream().map(word -> word.getBytes(UTF_8));
  }

  @Override
  public final List<Integer> nearest(byte[] query, Search search) throws IOException {
    return search(client(0), query, search).stream()
        .map(key -> Integer.valueOf(key.text().substring(KEY_PREFIX.length()))).toList();
  }

  @Override
  public final double rate(Embeddings queries, Search search, int clients, Duration time)
      throws IOException, InterruptedException {
    List<Callable<Double>> tasks = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      RespConnection client = client(i);
      Embeddings own = queries.split();
      tasks.add(() -> Throughput.repeat(time, () -> search(client, own.next(), search)));
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
      double sum = 0;
      for (Future<Double> rate : threads.invokeAll(tasks)) {
        sum += rate.get();
      }
      return sum;
    } catch (ExecutionException failed) {
      throw new IOException("a search failed: " + failed.getCause(), failed);
    }
  }

  @Override
  public void close() throws IOException {
    for (RespConnection connection : connections) {
      connection.close();
    }
  }
}
