package io.pika.tests.moving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A server or table as a plain client sees it. Its snapshots share no code with the importer. */
@FunctionalInterface
interface Endpoint {
  RespConnection connect() throws IOException;

  /** Runs commands that must succeed, and returns the last reply. */
  default RespValue send(String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    try (RespConnection client = connect()) {
      for (String command : commands) {
        reply = client.call(command.split(" ", -1));
        assertThat(reply.isError()).as("%s: %s", command, reply).isFalse();
      }
    }
    return reply;
  }

  /** Writes strings whose names are the prefix and a number. */
  default void fill(String prefix, int keys) throws IOException {
    try (RespConnection client = connect()) {
      for (int from = 0; from < keys; from += 500) {
        Stream<String> pairs = IntStream.range(from, Math.min(keys, from + 500)).boxed()
            .flatMap(i -> Stream.of(prefix + i, "value" + i));
        assertThat(client.call(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new)))
            .isEqualTo(RespValue.OK);
      }
    }
  }

  /** Every key's type, expiry time in seconds and whole value. A stream's groups are entries of their own. */
  default Map<String, String> snapshot() throws IOException {
    Map<String, String> all = new TreeMap<>();
    try (RespConnection client = connect()) {
      for (RespValue name : client.call("KEYS", "*").items()) {
        byte[] key = ((RespValue.Bulk) name).bytes();
        String type = ask(client, "TYPE", key, "").text().replace("bitmap", "string");
        long expiry = ask(client, "PEXPIRETIME", key, "").number();
        all.put(text(name),
            type + " until " + (expiry < 0 ? expiry : Math.round((double) expiry / 1000)) + ": "
                + value(client, type, key));
        if (type.equals("stream")) {
          all.put("groups of " + text(name), groups(client, key));
        }
      }
    }
    return all;
  }

  private static String value(RespConnection client, String type, byte[] key) throws IOException {
    return switch (type) {
      case "string" -> text(ask(client, "GET", key, ""));
      case "list" -> text(ask(client, "LRANGE", key, "0 -1"));
      case "zset" -> text(ask(client, "ZRANGE", key, "0 -1 WITHSCORES"));
      case "stream" -> text(ask(client, "XRANGE", key, "- +"));
      case "set" ->
        ask(client, "SMEMBERS", key, "").items().stream().map(Endpoint::text).sorted().toList().toString();
      case "hash" -> pairs(ask(client, "HGETALL", key, "")).toString();
      case "ReJSON-RL" -> text(ask(client, "JSON.GET", key, ""));
      default -> "";
    };
  }

  private static String groups(RespConnection client, byte[] key) throws IOException {
    StringJoiner text = new StringJoiner("; ");
    for (RespValue each : client.call("XINFO".getBytes(UTF_8), "GROUPS".getBytes(UTF_8), key).items()) {
      Map<String, String> group = pairs(each);
      text.add(group.get("name") + " at " + group.get("last-delivered-id"));
      for (RespValue pending : ask(client, "XPENDING", key, group.get("name") + " - + 100000").items()) {
        List<RespValue> fields = pending.items();
        text.add(text(fields.get(0)) + " " + text(fields.get(1)) + " " + text(fields.get(3)));
      }
    }
    return text.toString();
  }

  private static Map<String, String> pairs(RespValue reply) {
    Map<String, String> pairs = new TreeMap<>();
    for (int i = 0; i + 1 < reply.items().size(); i += 2) {
      pairs.put(text(reply.items().get(i)), text(reply.items().get(i + 1)));
    }
    return pairs;
  }

  private static String text(RespValue reply) {
    return switch (reply) {
      case RespValue.Bulk bulk -> new String(bulk.bytes(), ISO_8859_1);
      case RespValue.Int(long number) -> Long.toString(number);
      case RespValue.Null _,RespValue.Err _,RespValue.Simple _ -> reply.toString();
      default -> reply.items().stream().map(Endpoint::text).toList().toString();
    };
  }

  private static RespValue ask(RespConnection client, String command, byte[] key, String rest)
      throws IOException {
    Stream<byte[]> arguments = Stream.of(rest.split(" ", -1)).filter(word -> !word.isEmpty())
        .map(word -> word.getBytes(UTF_8));
    return client
        .call(Stream.concat(Stream.of(command.getBytes(UTF_8), key), arguments).toArray(byte[][]::new));
  }
}
