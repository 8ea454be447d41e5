package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.dataset.SearchModel;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Documents and indexes that an earlier release has written, and the answers that it gave. */
final class ReleasedIndexes {
  /** Of the word "common". */
  static final int MATCHES = 2000;
  private static final int BATCH = 1000;
  private static final String LOAD = """
      for i = tonumber(ARGV[1]), ARGV[1] + 999 do
        local text = string.rep('pad' .. i % 50 .. ' ', i % 23) .. 'running w' .. i % 1000
        redis.call('HSET', 'text:' .. i, 'body', i % 20 == 0 and 'common ' .. text or text)
      end
      for i = ARGV[1] / 10, ARGV[1] / 10 + 99 do
        redis.call('HSET', 'vector:' .. i, 'v', string.char(1 + i % 100, 1 + math.floor(i / 100)))
      end""";

  private final SearchModel model = new SearchModel(1, 200);
  private final List<RespValue> answers;

  ReleasedIndexes(RespConnection released) throws IOException {
    SearchModel.createIndexes(released);
    for (String index : List.of("texts PREFIX 1 text: SCHEMA body TEXT",
        "vectors PREFIX 1 vector: SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2")) {
      assertThat(released.call(("FT.CREATE " + index).split(" ", -1))).isEqualTo(RespValue.OK);
    }
    for (int from = 0; from < 20 * MATCHES; from += BATCH) {
      assertThat(released.call("EVAL", LOAD, "0", Integer.toString(from)).isNull()).isTrue();
    }
    released.call("JSON.SET", "large", "$", "{\"items\":[" + "\"some text\",".repeat(30_000) + "7]}");
    model.write(released, 400);
    answers = answers(released);
    assertThat(answers.getFirst().items().getFirst().number()).isEqualTo(MATCHES);
  }

  private static List<RespValue> answers(RespConnection client) throws IOException {
    List<RespValue> answers = new ArrayList<>();
    for (String query : List.of("common", "w7|w8", "common pad20", "\"running w40\"", "w99*", "w20 runs")) {
      answers.add(client.call("FT.SEARCH", "texts", query, "NOCONTENT", "DIALECT", "2"));
    }
    answers
        .add(client.call("FT.SEARCH", "vectors", "*=>[KNN 5 @v $q]", "NOCONTENT", "PARAMS", "2", "q", "B!"));
    answers.add(client.call("JSON.GET", "large"));
    return answers;
  }

  /** The writes change none of the recorded answers. */
  void verifyAndWrite(RespConnection client) throws IOException {
    assertThat(answers(client)).isEqualTo(answers);
    assertThat(model.check(client, 10)).isGreaterThan(50);
    model.write(client, 100);
    client.call("JSON.NUMINCRBY", "large", "$.items[-1]", "1");
    client.call("JSON.NUMINCRBY", "large", "$.items[-1]", "-1");
    assertThat(model.check(client, 10)).isGreaterThan(50);
  }

  /** It falls as the conversion goes on, and below the number of matches at its end. */
  static long rowsOfTopTen(RespConnection client) {
    try {
      RespValue profile = client.call("FT.PROFILE", "texts", "SEARCH", "QUERY", "common", "NOCONTENT");
      return profile.items().getLast().items().get(1).items().getFirst().items().getLast().number();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
