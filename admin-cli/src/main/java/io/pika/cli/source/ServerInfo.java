package io.pika.cli.source;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A source's reply to INFO.
 *
 * @param text empty if it refused
 */
public record ServerInfo(String text) {
  /** Stands for a server that is known to serve one of our own tables. */
  public static final ServerInfo TABLE = new ServerInfo("pika_version:any\r\nredis_mode:standalone\r\n");

  /** Redis writes {@code db0:keys=1}; classic Pika writes a line per type, {@code db0 Strings_keys=1}. */
  private static final Pattern KEYSPACE = Pattern.compile("(?m)^db(\\d{1,9})[: ]\\w*keys=(\\d{1,18})");
  private static final Pattern EXPIRES = Pattern.compile("(?m)^db(\\d{1,9}):keys=\\d+,expires=(\\d{1,18})");

  public static ServerInfo read(RedisConnection connection) throws IOException {
    RedisReply reply = connection.call("INFO");
    return new ServerInfo(reply.isError() ? "" : reply.text());
  }

  /** Key counts add up, and any other field is the first server's. */
  static ServerInfo join(List<ServerInfo> servers) {
    return new ServerInfo(servers.stream().map(ServerInfo::text).collect(Collectors.joining("\r\n")));
  }

  /** Empty if the source does not report it. */
  public String field(String name) {
    return text.lines().filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1)).findFirst().orElse("");
  }

  Map<Long, Long> keysByDatabase() {
    return KEYSPACE.matcher(text).results().collect(Collectors.toMap(line -> Long.valueOf(line.group(1)),
        line -> Long.valueOf(line.group(2)), Long::sum));
  }

  /** Empty if the source does not report its key space. */
  OptionalLong keys(long database) {
    return text.contains("# Keyspace")
        ? OptionalLong.of(keysByDatabase().getOrDefault(database, 0L))
        : OptionalLong.empty();
  }

  /** Of all databases on one of our own nodes, where a login can choose the table without its number. */
  public long expiringKeys(long database) {
    boolean all = !field("pika_version").isEmpty();
    return EXPIRES.matcher(text).results().filter(line -> all || Long.parseLong(line.group(1)) == database)
        .mapToLong(line -> Long.parseLong(line.group(2))).sum();
  }

  /** The number of writes since an earlier reply. A save in between resets the counter and hides them. */
  long writesSince(ServerInfo earlier) {
    String before = earlier.field("rdb_changes_since_last_save");
    String now = field("rdb_changes_since_last_save");
    return before.matches("\\d{1,18}") && now.matches("\\d{1,18}")
        ? Math.max(0, Long.parseLong(now) - Long.parseLong(before))
        : 0;
  }

  /** One of our own nodes or gateways. */
  public boolean isTable() {
    return !field("pika_version").isEmpty() && !isClassicPika();
  }

  public boolean isKvrocks() { return !field("kvrocks_version").isEmpty(); }

  /** The C++ Pika. Our own nodes report a pika_version too, but also a redis_mode. */
  public boolean isClassicPika() {
    return !field("pika_version").isEmpty() && field("redis_mode").isEmpty();
  }
}
