package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** A range table of a test cluster. */
public record RangeTable(TestCluster cluster, String name) {
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  public static RangeTable create(TestCluster cluster, String name, Map<String, ?> options) {
    Map<String, Object> body = new HashMap<>(options);
    body.putAll(Map.of("name", name, "partition", "range"));
    RangeTable table = new RangeTable(cluster, name);
    table.finish(cluster.api().post("/tables", body));
    cluster.awaitTable(name, "");
    return table;
  }

  public AdminApi.Answer start(String change, String at) {
    return cluster.api().post("/tables/" + name + "/ranges/" + change, Map.of("at", at));
  }

  public void split(String at) {
    finish(start("split", at));
  }

  /** On a loaded machine a follower may lag, which rolls a merge back. */
  public void merge(String at) {
    JsonNode job = awaitEnd(start("merge", at));
    for (int retry = 0; retry < 3 && job.get("error").asString().contains("rolled back"); retry++) {
      job = awaitEnd(start("merge", at));
    }
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
  }

  void finish(AdminApi.Answer started) {
    JsonNode job = awaitEnd(started);
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
  }

  public JsonNode awaitEnd(AdminApi.Answer started) {
    String path = "/jobs/" + started.good().get("id").asLong();
    return Awaitility.await().atMost(TIMEOUT).until(() -> cluster.api().get(path).body(),
        job -> job.has("finishedAt"));
  }

  /** One field of each range. */
  public List<String> column(String field) {
    return cluster.api().get("/tables/" + name + "/ranges").good().get("ranges").valueStream()
        .map(range -> range.path(field).asString("")).toList();
  }

  public RespConnection connect(int node) throws IOException {
    RespConnection client = TestCluster.connect(cluster.node(node), name, "");
    client.timeout(TIMEOUT);
    return client;
  }

  /** Returns the keys, in order. */
  public List<String> fill(String prefix, int count, String value) throws IOException {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + (100_000 + i)).toList();
    try (RespConnection client = connect(1)) {
      assertThat(
          client.call(Stream.concat(Stream.of("MSET"), keys.stream().flatMap(key -> Stream.of(key, value)))
              .toArray(String[]::new)))
          .isEqualTo(RespValue.OK);
    }
    return keys;
  }

  /** Scans from a cursor to the end, alternating between two nodes. */
  public List<String> scan(String from, String pattern) throws IOException {
    List<String> keys = new ArrayList<>();
    try (RespConnection one = connect(1); RespConnection other = connect(2)) {
      String cursor = from;
      int calls = 0;
      do {
        List<RespValue> page = (calls++ % 2 == 0 ? one : other)
            .call("SCAN", cursor, "MATCH", pattern, "COUNT", "37").items();
        cursor = page.get(0).text();
        keys.addAll(texts(page.get(1)));
      } while (!cursor.equals("0"));
    }
    return keys;
  }

  public static List<String> texts(RespValue array) {
    return array.items().stream().map(RespValue::text).toList();
  }
}
