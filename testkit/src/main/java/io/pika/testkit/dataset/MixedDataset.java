package io.pika.testkit.dataset;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Values of every type, in groups of 1 MiB that follow from their number. The groups are scattered over the key space. An eighth of the
 * bytes form one list, so that a single key can exceed the caches. Values are random Base64.
 *
 * @param megabytes the number of groups
 */
public record MixedDataset(int megabytes) {
  public static final int STRINGS_PER_GROUP = 384;
  public static final int VALUE_BYTES = 1024;
  private static final int ELEMENTS = 128;
  private static final int MEMBER_BYTES = 256;
  private static final int LARGE_BYTES = 32 << 10;
  private static final int OTHER_KEYS_PER_GROUP = 8;
  private static final String EXPIRY_MS = "4102444800000";

  /** A read, and the strings of its reply with nested arrays flattened. */
  private record Check(List<String> command, List<String> expected) {}

  public static String stringKey(int group, int number) {
    return prefix(group) + "string:" + number;
  }

  public static String randomText(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes).substring(0, length);
  }

  private static String prefix(int group) {
    return Integer.toHexString(group * 0x9E3779B1) + ":";
  }

  /** Fills an empty table. Any error reply is an exception. */
  public void write(RespConnection client) throws IOException {
    for (int group = 0; group < megabytes; group++) {
      pipeline(client, new Group(group).writes);
    }
  }

  /** Reads everything, and throws at the first difference. */
  public void verify(RespConnection client) throws IOException {
    long keys = (long) megabytes * (STRINGS_PER_GROUP + OTHER_KEYS_PER_GROUP) + 1;
    check(client, List.of(new Check(List.of("DBSIZE"), List.of(Long.toString(keys))),
        new Check(List.of("LLEN", "journal"), List.of(Integer.toString(megabytes * ELEMENTS)))));
    for (int group = 0; group < megabytes; group++) {
      check(client, new Group(group).checks);
    }
  }

  private static void check(RespConnection client, List<Check> checks) throws IOException {
    List<RespValue> replies = pipeline(client, checks.stream().map(Check::command).toList());
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      Stream<String> actual = flatten(replies.get(i));
      if (!(check.command().getFirst().equals("SMEMBERS") ? actual.sorted() : actual).toList()
          .equals(check.expected())) {
        throw new IOException("wrong reply to " + check.command() + ", starting with "
            + flatten(replies.get(i)).findFirst().orElse("nothing"));
      }
    }
  }

  private static Stream<String> flatten(RespValue reply) {
    return reply instanceof RespValue.Aggregate array
        ? array.values().stream().flatMap(MixedDataset::flatten)
        : Stream.of(reply.isNull() ? "(nil)" : reply.text());
  }

  /** Sends all commands before it reads their replies. Any error reply is an exception. */
  public static List<RespValue> pipeline(RespConnection client, List<List<String>> commands)
      throws IOException {
    for (List<String> command : commands) {
      client.send(command.toArray(String[]::new));
    }
    client.flush();
    List<RespValue> replies = new ArrayList<>();
    for (List<String> command : commands) {
      replies.add(client.read());
      if (replies.getLast().isError()) {
        throw new IOException(command.stream().limit(2).toList() + ": " + replies.getLast());
      }
    }
    return replies;
  }

  private static final class Group {
    final List<List<String>> writes = new ArrayList<>();
    final List<Check> checks = new ArrayList<>();
    private final SplittableRandom random;
    private final String prefix;

    Group(int number) {
      random = new SplittableRandom(number);
      prefix = prefix(number);
      strings(number);
      collections(number);
    }

    private void strings(int number) {
      for (int i = 0; i < STRINGS_PER_GROUP; i++) {
        List<String> value = texts(1, VALUE_BYTES);
        write(value, "SET", stringKey(number, i));
        expect(value, "GET", stringKey(number, i));
      }
      List<String> large = texts(2, LARGE_BYTES);
      write(List.of(large.getFirst(), "PXAT", EXPIRY_MS), "SET", prefix + "large");
      expect(List.of(large.getFirst()), "GET", prefix + "large");
      expect(List.of(EXPIRY_MS), "PEXPIRETIME", prefix + "large");
      write(List.of(large.getLast()), "SETRANGE", prefix + "paged", "1");
      expect(List.of("\0" + large.getLast()), "GET", prefix + "paged");
      write(List.of("a", "b", "c"), "PFADD", prefix + "hll");
      expect(List.of("3"), "PFCOUNT", prefix + "hll");
    }

    private void collections(int number) {
      List<String> fields = numbered(VALUE_BYTES);
      write(fields, "HSET", prefix + "hash");
      expect(fields, "HGETALL", prefix + "hash");
      List<String> items = texts(ELEMENTS, VALUE_BYTES);
      write(items, "RPUSH", prefix + "list");
      expect(items, "LRANGE", prefix + "list", "0", "-1");
      List<String> lines = texts(ELEMENTS, VALUE_BYTES);
      write(lines, "RPUSH", "journal");
      expect(lines, "LRANGE", "journal", Integer.toString(number * ELEMENTS),
          Integer.toString((number + 1) * ELEMENTS - 1));
      List<String> members = texts(ELEMENTS, MEMBER_BYTES);
      write(members, "SADD", prefix + "set");
      expect(members.stream().sorted().toList(), "SMEMBERS", prefix + "set");
      List<String> scored = numbered(MEMBER_BYTES);
      write(scored, "ZADD", prefix + "zset");
      expect(scored.reversed(), "ZREVRANGE", prefix + "zset", "0", "-1", "WITHSCORES");
      List<String> entries = new ArrayList<>();
      for (int i = 1; i <= ELEMENTS; i++) {
        List<String> entry = List.of(i + "-0", "field", randomText(random, VALUE_BYTES));
        write(entry, "XADD", prefix + "stream");
        entries.addAll(entry);
      }
      expect(entries, "XRANGE", prefix + "stream", "-", "+");
    }

    /** Pairs of a number and a text. The numbers have three digits, so they ascend as text too. */
    private List<String> numbered(int length) {
      return IntStream.range(100, 100 + ELEMENTS).boxed()
          .flatMap(i -> Stream.of(i.toString(), randomText(random, length))).toList();
    }

    private List<String> texts(int count, int length) {
      return IntStream.range(0, count).mapToObj(_ -> randomText(random, length)).toList();
    }

    private void write(List<String> values, String... command) {
      writes.add(Stream.concat(Stream.of(command), values.stream()).toList());
    }

    private void expect(List<String> expected, String... command) {
      checks.add(new Check(List.of(command), expected));
    }
  }
}
