package io.pika.testkit.dataset;

import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes random documents, and compares random searches with a brute-force evaluation. It reads the documents back with ordinary
 * commands, so it can check any copy of a table. The table must allow cross-slot commands.
 */
public final class SearchModel {
  private static final List<String> WORDS = List.of("red", "reed", "fox", "box", "owl", "elm");
  private static final List<String> FIELDS = List.of("text", "tag", "n", "v");
  private static final String VECTOR = "VECTOR HNSW 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2";

  private final Random random;
  private final int keys;

  /** A missing field is empty. A vector is two letters. */
  private record Document(String key, String text, String tag, String number, String vector) {
    int distanceTo(String other) {
      return IntStream.range(0, 2).map(i -> vector.charAt(i) - other.charAt(i)).map(each -> each * each)
          .sum();
    }
  }

  private record Filter(String query, Predicate<Document> accepts) {}

  public SearchModel(long seed, int keys) {
    this.random = new Random(seed);
    this.keys = keys;
  }

  /** The indexes are named after the types of their keys. */
  public static void createIndexes(RespConnection client) throws IOException {
    for (String words : List.of(
        "hash PREFIX 1 doc: SCHEMA text TEXT NOSTEM tag TAG INDEXMISSING n NUMERIC v ",
        "ReJSON-RL ON JSON PREFIX 1 doc: SCHEMA $.text AS text TEXT NOSTEM $.tag AS tag TAG INDEXMISSING $.n AS n NUMERIC $.v AS v ")) {
      expect(words, RespValue.OK, client.call(("FT.CREATE " + words + VECTOR).split(" ", -1)));
    }
  }

  private String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  private String key() {
    return (random.nextInt(8) == 0 ? "other:" : "doc:") + random.nextInt(keys);
  }

  private String vector() {
    return Character.toString(random.nextInt('A', 'z')) + Character.toString(random.nextInt('A', 'z'));
  }

  /** Many writes fail, for a missing key or a wrong type. Whatever expires has done so when this returns. */
  public void write(RespConnection client, int count) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    while (commands.size() < count) {
      commands.addAll(random.nextInt(12) == 0
          ? List.of(List.of("MULTI"), command(), command(), List.of("EXEC"))
          : List.of(command()));
    }
    for (List<String> command : commands) {
      client.send(command.toArray(String[]::new));
    }
    client.flush();
    for (List<String> command : commands) {
      RespValue reply = client.read();
      expect(command + ": " + reply, false, reply.toString().contains("internal error"));
    }
    client.call("SET", "clock", "1", "PX", "5");
    await(client, RespValue::isNull, "GET", "clock");
  }

  private List<String> command() {
    String text = word() + " " + word() + " " + word();
    String number = Integer.toString(random.nextInt(-20, 20));
    String vector = vector();
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> List.of("HSET", key(), "text", text, "tag", word(), "n", number, "v", vector);
      case 4, 5, 6, 7 -> List.of("JSON.SET", key(), "$", "{\"text\":\"%s\",\"tag\":\"%s\",\"n\":%s,\"v\":%s}"
          .formatted(text, word(), number, vector.chars().boxed().toList()));
      case 8 -> List.of("HSET", key(), "tag", word(), "unpacked", "x".repeat(4000));
      case 9 -> List.of("HINCRBY", key(), "n", "3");
      case 10 -> List.of("HDEL", key(), FIELDS.get(random.nextInt(4)));
      case 11 -> List.of("HPEXPIRE", key(), "1", "FIELDS", "1", FIELDS.get(random.nextInt(4)));
      case 12 -> List.of("JSON.NUMINCRBY", key(), "$.n", "2");
      case 13 -> List.of("JSON.DEL", key(), "$." + FIELDS.get(random.nextInt(4)));
      case 14 -> List.of("PEXPIRE", key(), random.nextBoolean() ? "1" : "9000000");
      case 15 -> List.of("RENAME", key(), key());
      case 16 -> List.of("COPY", key(), key(), "REPLACE");
      case 17 -> random.nextInt(3) == 0 ? List.of("SET", key(), "plain") : List.of("DEL", key());
      case 18 -> List.of("EVAL", "redis.call('RESTORE', KEYS[2], 0, redis.call('DUMP', KEYS[1]), 'REPLACE')",
          "2", key(), key());
      default -> List.of("EVAL",
          "redis.pcall('HSET', KEYS[1], 'text', ARGV[1]) redis.pcall('HINCRBY', KEYS[1], 'text', 1)", "1",
          key(), text);
    };
  }

  /** Throws at the first difference. Returns the number of documents. */
  public int check(RespConnection client, int queries) throws IOException {
    int total = 0;
    for (String index : List.of("hash", "ReJSON-RL")) {
      await(client, info -> info.toString().contains("indexing, (integer) 0"), "FT.INFO", index);
      List<Document> all = documents(client, index);
      total += all.size();
      for (int i = 0; i < queries; i++) {
        Filter filter = i == 0 ? new Filter("*", _ -> true) : filter(3);
        List<Document> matches = all.stream().filter(filter.accepts).toList();
        compare(client, index, filter.query, "SORTBY n", matches.stream()
            .sorted(Comparator.comparingInt(
                each -> each.number.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(each.number))));
        expect(index + " count of " + filter.query, List.of(new RespValue.Int(matches.size())),
            client.call("FT.SEARCH", index, filter.query, "DIALECT", "2", "LIMIT", "0", "0").items());
        String near = vector();
        compare(client, index, "(" + filter.query + ")=>[KNN 3 @v $near]", "PARAMS 2 near " + near,
            matches.stream()
                .filter(each -> !each.vector.isEmpty())
                .sorted(Comparator.comparingInt(each -> each.distanceTo(near))).limit(3));
      }
    }
    return total;
  }

  private void compare(RespConnection client, String index, String query, String options,
      Stream<Document> expected) throws IOException {
    List<RespValue> wanted = new ArrayList<>(expected.map(each -> RespValue.bulk(each.key)).toList());
    wanted.addFirst(new RespValue.Int(wanted.size()));
    expect(index + " " + query + " " + options, new RespValue.Aggregate('*', wanted),
        client.call(Stream.concat(Stream.of("FT.SEARCH", index, query),
            Stream.of(("NOCONTENT DIALECT 2 LIMIT 0 " + keys + " " + options).split(" ", -1)))
            .toArray(String[]::new)));
  }

  private Filter filter(int depth) {
    String word = word();
    String phrase = word + " " + word();
    int low = random.nextInt(-20, 20);
    int kind = random.nextInt(depth == 0 ? 7 : 13);
    return switch (kind) {
      case 0 -> new Filter(word, each -> each.text.contains(word));
      case 1 -> new Filter("@text:\"" + phrase + "\"", each -> each.text.contains(phrase));
      case 2 -> new Filter("re*", each -> each.text.contains("re"));
      case 3 -> new Filter("@tag:{*ox}", each -> each.tag.endsWith("ox"));
      case 4 -> new Filter("@tag:{" + word + "}", each -> each.tag.equals(word));
      case 5 -> new Filter("ismissing(@tag)", each -> each.tag.isEmpty());
      case 6 -> new Filter("@n:[(" + low + " " + (low + 9) + "]",
          each -> !each.number.isEmpty() && Integer.parseInt(each.number) > low
              && Integer.parseInt(each.number) <= low + 9);
      default -> {
        Filter one = filter(depth - 1);
        Filter other = filter(depth - 1);
        yield switch (kind % 3) {
          case 0 -> new Filter("(" + one.query + ") (" + other.query + ")", one.accepts.and(other.accepts));
          case 1 -> new Filter("(" + one.query + ") | (" + other.query + ")", one.accepts.or(other.accepts));
          default -> new Filter("-(" + one.query + ")", one.accepts.negate());
        };
      }
    };
  }

  /** In key order. */
  private List<Document> documents(RespConnection client, String type) throws IOException {
    List<String> names = client.call("KEYS", "doc:*").items().stream().map(RespValue::text).sorted().toList();
    for (String key : names) {
      client
          .send((type.equals("hash") ? "HMGET " + key + " text tag n v" : "JSON.GET " + key).split(" ", -1));
    }
    client.flush();
    List<Document> all = new ArrayList<>();
    for (String key : names) {
      RespValue reply = client.read();
      if (!reply.toString().contains("WRONGTYPE")) {
        List<String> values = type.equals("hash")
            ? reply.items().stream().map(each -> each.isNull() ? "" : each.text()).toList()
            : FIELDS.stream().map(JsonMapper.shared().readTree(reply.text())::path).map(SearchModel::text)
                .toList();
        all.add(new Document(key, values.get(0), values.get(1), values.get(2), values.get(3)));
      }
    }
    return all;
  }

  private static String text(JsonNode value) {
    return value.isArray()
        ? value.valueStream().map(each -> Character.toString(each.asInt())).collect(Collectors.joining())
        : value.asString("");
  }

  private static void await(RespConnection client, Predicate<RespValue> condition, String... command) {
    TestCluster.await(String.join(" ", command), Duration.ofMinutes(1), () -> {
      try {
        return condition.test(client.call(command));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError(what + ": expected " + expected + " but got " + actual);
    }
  }
}
