package io.pika.cli.transfer;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.rdb.RdbValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the expiry times of a hash's fields from a server, a page at a time. */
public final class FieldExpiry {
  /** Takes the fields of one page that expire, with their Unix times in milliseconds. May use the connection. */
  @FunctionalInterface
  public interface Page {
    void take(List<Map.Entry<byte[], Long>> deadlines) throws IOException;
  }

  private FieldExpiry() {}

  /** Returns the server's error if it refuses HPEXPIRETIME. */
  public static Optional<RedisReply> read(RedisConnection server, byte[] key, Page to) throws IOException {
    String cursor = "0";
    do {
      List<RedisReply> page = server.call(ascii("HSCAN"), key, ascii(cursor), ascii("COUNT"), ascii("1000"))
          .items();
      cursor = page.get(0).text();
      List<RedisReply> pairs = page.get(1).items();
      if (pairs.isEmpty()) {
        continue;
      }
      List<byte[]> command = new ArrayList<>(
          List.of(ascii("HPEXPIRETIME"), key, ascii("FIELDS"), Numbers.format(pairs.size() / 2)));
      for (int i = 0; i < pairs.size(); i += 2) {
        command.add(pairs.get(i).bytes());
      }
      RedisReply times = server.call(command.toArray(byte[][]::new));
      if (times.isError()) {
        return Optional.of(times);
      }
      List<Map.Entry<byte[], Long>> deadlines = new ArrayList<>();
      for (int i = 0; i < times.items().size(); i++) {
        long time = times.items().get(i).number();
        if (time > 0) {
          deadlines.add(Map.entry(pairs.get(2 * i).bytes(), time));
        }
      }
      to.take(deadlines);
    } while (!cursor.equals("0"));
    return Optional.empty();
  }

  /** Passes the expiry times on to a value. Returns the server's error if it refuses HPEXPIRETIME. */
  public static Optional<RedisReply> copy(RedisConnection server, byte[] key, RdbValue to)
      throws IOException {
    return read(server, key, page -> page.forEach(each -> to.fieldExpiry(each.getKey(), each.getValue())));
  }

  /** Whether a reply to HPEXPIRETIME says that the server has no field expiry. */
  public static boolean isUnsupported(RedisReply reply) {
    return reply.isError() && reply.text().matches("(?s).*(needs feature level|unknown command).*");
  }

  public static byte[][] command(byte[] key, byte[] field, long expireAtMs) {
    return new byte[][]{ascii("HPEXPIREAT"), key, Numbers.format(expireAtMs), ascii("FIELDS"), ascii("1"),
        field};
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
