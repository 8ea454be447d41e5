package io.pika.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pika.node.log.FsyncMode;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index whose quantized vectors exceed the cache is cached as sign codes. It answers like one on a node with room for it. */
class LargeVectorIndexTest {
  private static final int DIMENSIONS = 130;
  private static final int DOCUMENTS = 4000;
  private static final int QUERIES = 30;
  private static final int NEIGHBORS = 10;

  private final Random random = new Random(1);
  private final double[][] topics = Stream.generate(() -> gaussian(1)).limit(20).toArray(double[][]::new);
  private Server tight;
  private Server roomy;

  private record Server(ServedNode node, RespConnection client, MeterRegistry metrics) {
    static Server start(Path directory, String cache) throws IOException {
      ServedNode node = new ServedNode(directory, FsyncMode.NO, "vector-cache=" + cache).finalized();
      MeterRegistry metrics = new SimpleMeterRegistry();
      node.server.accessMetrics().bindTo(metrics);
      node.put(ServedNode.table(1, "one", 1, ""));
      RespConnection client = node.connect();
      client.call("SELECT", "1");
      return new Server(node, client, metrics);
    }

    void put(String key, byte[] vector) throws IOException {
      assertThat(client.call(bytes("HSET"), bytes(key), bytes("v"), vector)).isEqualTo(new RespValue.Int(1));
    }

    List<String> nearest(byte[] query) throws IOException {
      List<RespValue> reply = client
          .call(bytes("FT.SEARCH"), bytes("i"), bytes("*=>[KNN " + NEIGHBORS + " @v $q]"), bytes("NOCONTENT"),
              bytes("PARAMS"), bytes("2"), bytes("q"), query)
          .items();
      assertThat(reply).hasSize(1 + NEIGHBORS);
      return reply.stream().skip(1).map(RespValue::text).toList();
    }

    double counter(String name) {
      return metrics.get("pika.search." + name).functionCounter().count();
    }

    double cachedBytes() {
      return metrics.get("pika.search.vector.cache.bytes").gauge().value();
    }
  }

  @BeforeEach
  void start(@TempDir Path first, @TempDir Path second) throws IOException {
    tight = Server.start(first, "400kb");
    roomy = Server.start(second, "8mb");
  }

  @AfterEach
  void stop() throws Exception {
    tight.node.close();
    roomy.node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"L2", "IP", "COSINE"})
  void itFindsTheSameNeighborsWithLessMemory(String metric) throws IOException {
    createAndFill(metric);
    List<byte[]> queries = Stream.generate(() -> vector(1)).limit(QUERIES).toList();
    long same = 0;
    for (byte[] query : queries) {
      same += tight.nearest(query).stream().filter(roomy.nearest(query)::contains).count();
    }
    assertThat(same).isGreaterThanOrEqualTo(QUERIES * NEIGHBORS * 99 / 100);
    assertThat(tight.cachedBytes()).isPositive().isLessThan(roomy.cachedBytes() / 2);
    assertThat(tight.counter("rows.read")).isLessThan(1.25 * roomy.counter("rows.read"));

    double loaded = tight.counter("vector.cache.misses");
    for (byte[] query : queries) {
      tight.nearest(query);
    }
    assertThat(tight.counter("vector.cache.misses")).isEqualTo(loaded);
  }

  @Test
  void itFollowsWritesAndBearsExtremeVectors() throws IOException {
    createAndFill("L2");
    byte[] query = vector(1);
    List<String> before = tight.nearest(query);

    tight.put("twin", query);
    assertThat(tight.nearest(query)).startsWith("twin", before.getFirst());
    tight.client.call("DEL", "twin");
    assertThat(tight.nearest(query)).isEqualTo(before);

    for (double scale : new double[]{0, 1e-40, 1e15}) {
      byte[] extreme = vector(scale);
      tight.put("times " + scale, extreme);
      roomy.put("times " + scale, extreme);
      assertThat(tight.nearest(extreme).getFirst()).isEqualTo(roomy.nearest(extreme).getFirst());
      assertThat(tight.nearest(query).getFirst()).isEqualTo(before.getFirst());
    }
    // Its squares overflow, and so do the bounds of its whole cell.
    tight.put("huge", vector(1e30));
    for (int i = 0; i < QUERIES; i++) {
      byte[] other = vector(1);
      assertThat(tight.nearest(other).getFirst()).isEqualTo(roomy.nearest(other).getFirst());
    }
  }

  private void createAndFill(String metric) throws IOException {
    List<byte[]> vectors = Stream.generate(() -> vector(1)).limit(DOCUMENTS).toList();
    for (Server server : List.of(tight, roomy)) {
      Transcript.check(server.client, "FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM " + DIMENSIONS
          + " DISTANCE_METRIC " + metric + " --> OK");
      for (int i = 0; i < DOCUMENTS; i++) {
        server.put("k" + i, vectors.get(i));
      }
    }
  }

  private double[] gaussian(double deviation) {
    return Stream.generate(() -> deviation * random.nextGaussian()).limit(DIMENSIONS)
        .mapToDouble(Double::doubleValue).toArray();
  }

  private byte[] vector(double scale) {
    double[] topic = topics[random.nextInt(topics.length)];
    double[] noise = gaussian(0.7);
    ByteBuffer blob = ByteBuffer.allocate(DIMENSIONS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < DIMENSIONS; i++) {
      blob.putFloat((float) (scale * (topic[i] + noise[i])));
    }
    return blob.array();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
