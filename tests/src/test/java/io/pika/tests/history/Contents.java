package io.pika.tests.history;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Keys in a form that does not depend on how they are stored. */
final class Contents {
  private Contents() {}

  static RespValue call(RespConnection client, String command) throws IOException {
    return client.call(command.split(" ", -1));
  }

  static Map<String, String> of(RespConnection client) throws IOException {
    Map<String, String> all = new TreeMap<>();
    for (RespValue key : client.call("KEYS", "*").items()) {
      all.put(key.text(), read(client, key.text()));
    }
    return all;
  }

  static String read(RespConnection client, String key) throws IOException {
    String type = client.call("TYPE", key).text();
    RespValue value = call(client, switch (type) {
      case "string" -> "GET " + key;
      case "hash" -> "HGETALL " + key;
      case "list" -> "LRANGE " + key + " 0 -1";
      case "set" -> "SMEMBERS " + key;
      case "zset" -> "ZRANGE " + key + " 0 -1 WITHSCORES";
      case "ReJSON-RL" -> "JSON.GET " + key;
      default -> "DUMP " + key;
    });
    RespValue fieldTtls = type.equals("hash")
        ? call(client, "HPEXPIRETIME " + key + " FIELDS 3 0 1 2")
        : RespValue.OK;
    boolean hasFieldTtls = type.equals("hash")
        && fieldTtls.items().stream().anyMatch(ttl -> ttl.number() > 0);
    return describe(type, value, client.call("PEXPIRETIME", key).number()) + (hasFieldTtls ? fieldTtls : "");
  }

  static String describe(String type, RespValue value, long expireAtMs) {
    return "%s until %d #%x %.60s".formatted(type, expireAtMs, value.hashCode(), value);
  }
}
