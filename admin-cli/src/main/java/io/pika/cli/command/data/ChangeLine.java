package io.pika.cli.command.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.cli.redis.RedisReply;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A change of PKCHANGES as JSON. If its key or value is not UTF-8, both are in Base64 and the line says so. */
final class ChangeLine {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final List<String> FIELDS = List.of("cursor", "time", "key", "type", "op", "value",
      "expiresAt", "slot");
  private static final int KEY = FIELDS.indexOf("key");
  private static final int VALUE = FIELDS.indexOf("value");

  private ChangeLine() {}

  static ObjectNode of(List<RedisReply> fields) {
    boolean binary = !isText(fields.get(KEY)) || !isText(fields.get(VALUE));
    ObjectNode line = JSON.objectNode();
    for (int i = 0; i < FIELDS.size(); i++) {
      line.set(FIELDS.get(i), toJson(fields.get(i), binary && (i == KEY || i == VALUE)));
    }
    return binary ? line.put("encoding", "base64") : line;
  }

  /** A line with only a key. */
  static ObjectNode ofKey(RedisReply key) {
    ObjectNode line = JSON.objectNode().set("key", toJson(key, !isText(key)));
    return isText(key) ? line : line.put("encoding", "base64");
  }

  private static boolean isText(RedisReply reply) {
    return switch (reply) {
      case RedisReply.Bulk(byte[] bytes) -> Arrays.equals(reply.text().getBytes(UTF_8), bytes);
      case RedisReply.Items(List<RedisReply> items) -> items.stream().allMatch(ChangeLine::isText);
      default -> true;
    };
  }

  private static JsonNode toJson(RedisReply reply, boolean base64) {
    return switch (reply) {
      case RedisReply.Bulk(byte[] bytes) ->
        JSON.stringNode(base64 ? Base64.getEncoder().encodeToString(bytes) : reply.text());
      case RedisReply.Items(List<RedisReply> items) ->
        JSON.arrayNode().addAll(items.stream().map(item -> toJson(item, base64)).toList());
      case RedisReply.Int(long number) -> JSON.numberNode(number);
      default -> JSON.nullNode();
    };
  }
}
