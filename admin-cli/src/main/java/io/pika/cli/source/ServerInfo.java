package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A source's reply to INFO.
 *
 * @param text empty if it refused
 */
record ServerInfo(String text) {
  /** Redis writes {@code db0:keys=1}; classic Pika writes a line per type, {@code db0 Strings_keys=1}. */
  private static final Pattern KEYSPACE = Pattern.compile("(?m)^db(\\d{1,9})[: ]\\w*keys=(\\d{1,18})");

  static ServerInfo read(RedisConnection connection) throws IOException {
    RedisReply reply = connection.call("INFO");
    return new ServerInfo(reply.isError() ? "" : reply.text());
  }

  /** Empty if the source does not report it. */
  String field(String name) {
    return text.lines().filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1)).findFirst().orElse("");
  }

  Map<Long, Long> keysByDatabase() {
    return KEYSPACE.matcher(text).results().collect(Collectors.toMap(line -> Long.valueOf(line.group(1)),
        line -> Long.valueOf(line.group(2)), Long::sum));
  }

  /** The C++ Pika. Our own nodes report a pika_version too, but also a redis_mode. */
  boolean isClassicPika() {
    return !field("pika_version").isEmpty() && field("redis_mode").isEmpty();
  }
}
