package io.pika.tests.launcher;

import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * About 40 MB of every data type, as it is after one of six phases of writes, overwrites and deletes. The
 * contents follow from the phase, so any copy of a table can be checked. Every tenth key is written only once.
 */
record PhasedDataset(int phase) {
  /** Two thirds of the keys. */
  static final PhasedDataset FIRST = new PhasedDataset(1);
  /** The other keys. */
  static final PhasedDataset SECOND = new PhasedDataset(2);
  /** Too few changes for a fold. */
  static final PhasedDataset TAIL = new PhasedDataset(3);
  /** A tenth is overwritten, which is enough for a fold of a suspended table. */
  static final PhasedDataset FOURTH = new PhasedDataset(4);
  /** Another tenth is overwritten. */
  static final PhasedDataset FIFTH = new PhasedDataset(5);
  /** Most strings are overwritten with short ones, which leaves a third of the live data. */
  static final PhasedDataset SHRUNK = new PhasedDataset(6);

  private static final int ABSENT = 0;
  private static final int SHRUNK_BYTES = 256;
  private static final int HUGE_BYTES = 3 << 20;
  private static final int ELEMENT_BYTES = 400;
  private static final int DOCUMENTS = 300;
  /** The huge string and the five large collections. */
  private static final int OTHER_KEYS = 6;
  private static final int PIPELINE = 64;
  private static final long EXPIRY_MS = 4_102_444_800_000L;
  private static final List<Strings> STRINGS = List.of(new Strings("short:", 3000, 30, Text.RANDOM),
      new Strings("random:", 6000, 2000, Text.RANDOM), new Strings("text:", 4000, 2500, Text.COMPRESSIBLE),
      new Strings("long:", 100, 100_000, Text.RANDOM));

  private enum Action {
    KEEP, WRITE, DELETE
  }

  private enum Text {
    RANDOM, COMPRESSIBLE
  }

  private record Strings(String prefix, int count, int bytes, Text text) {
    String value(int key, int version) {
      int length = version == SHRUNK.phase() ? SHRUNK_BYTES : bytes;
      String seed = prefix + key + ":" + version;
      return text == Text.RANDOM ? random(seed, length) : compressible(seed, length);
    }
  }

  /** A read, and the strings of its reply with nested arrays flattened. */
  private record Check(List<String> command, List<String> expected) {}

  /** Takes a table from the previous phase to this one. The first phase needs an empty table. */
  void write(RespConnection client) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    if (phase == FIRST.phase()) {
      commands.add(words("FT.CREATE documents PREFIX 1 hash: SCHEMA version NUMERIC number NUMERIC"));
      commands.add(List.of("SET", "huge", random("huge", HUGE_BYTES)));
    }
    for (Strings strings : STRINGS) {
      change(commands, strings.prefix(), strings.count(), key -> set(strings, key));
    }
    change(commands, "hash:", DOCUMENTS,
        key -> words("HSET hash:" + key + " version " + phase + " number " + key));
    change(commands, "json:", DOCUMENTS, key -> List.of("JSON.SET", "json:" + key, "$", json(key, phase)));
    moveCollections(commands);
    for (List<List<String>> batch : commands.stream().gather(Gatherers.windowFixed(PIPELINE)).toList()) {
      MixedDataset.pipeline(client, batch);
    }
  }

  private void change(List<List<String>> commands, String prefix, int count,
      IntFunction<List<String>> write) {
    for (int key = 0; key < count; key++) {
      Action action = action(phase, key);
      if (action != Action.KEEP) {
        commands.add(action == Action.WRITE ? write.apply(key) : List.of("DEL", prefix + key));
      }
    }
  }

  private List<String> set(Strings strings, int key) {
    List<String> command = new ArrayList<>(List.of("SET", strings.prefix() + key, strings.value(key, phase)));
    if (expires(key)) {
      command.addAll(List.of("PXAT", Long.toString(EXPIRY_MS + phase)));
    }
    return command;
  }

  /** Each large collection has a range of numbered elements. A phase adds to its end and removes from its start. */
  private void moveCollections(List<List<String>> commands) {
    for (int i = endElement(phase - 1); i < endElement(phase); i++) {
      String element = element(i);
      commands.add(List.of("HSET", "hash", "field-" + i, element));
      commands.add(List.of("RPUSH", "list", element));
      commands.add(List.of("SADD", "set", element));
      commands.add(List.of("ZADD", "zset", Integer.toString(i), element));
      commands.add(List.of("XADD", "stream", i + "-1", "field", element));
    }
    for (int i = firstElement(phase - 1); i < firstElement(phase); i++) {
      commands.add(List.of("HDEL", "hash", "field-" + i));
      commands.add(List.of("LPOP", "list"));
      commands.add(List.of("SREM", "set", element(i)));
      commands.add(List.of("ZREM", "zset", element(i)));
      commands.add(List.of("XDEL", "stream", i + "-1"));
    }
  }

  /** Reads everything, and fails at the first difference. */
  void verify(RespConnection client, String table) throws IOException {
    List<Check> checks = new ArrayList<>();
    long keys = OTHER_KEYS + 2 * liveKeys(DOCUMENTS)
        + STRINGS.stream().mapToLong(strings -> liveKeys(strings.count())).sum();
    checks.add(new Check(words("DBSIZE"), List.of(Long.toString(keys))));
    checks.add(new Check(words("GET huge"), List.of(random("huge", HUGE_BYTES))));
    STRINGS.forEach(strings -> expectStrings(checks, strings));
    expectDocuments(checks);
    expectCollections(checks);
    for (List<Check> batch : checks.stream().gather(Gatherers.windowFixed(PIPELINE)).toList()) {
      List<RespValue> replies = MixedDataset.pipeline(client, batch.stream().map(Check::command).toList());
      for (int i = 0; i < batch.size(); i++) {
        Check check = batch.get(i);
        Stream<String> reply = flatten(replies.get(i));
        List<String> actual = (check.command().getFirst().equals("SMEMBERS") ? reply.sorted() : reply)
            .toList();
        if (!actual.equals(check.expected())) {
          throw new AssertionError("%s in phase %d: %.100s gives %.200s instead of %.200s".formatted(table,
              phase, check.command(), actual, check.expected()));
        }
      }
    }
  }

  private void expectStrings(List<Check> checks, Strings strings) {
    for (int key = 0; key < strings.count(); key++) {
      int version = version(key);
      checks.add(new Check(List.of("GET", strings.prefix() + key),
          version == ABSENT ? List.of() : List.of(strings.value(key, version))));
      if (version != ABSENT && expires(key)) {
        checks.add(new Check(List.of("PEXPIRETIME", strings.prefix() + key),
            List.of(Long.toString(EXPIRY_MS + version))));
      }
    }
  }

  private void expectDocuments(List<Check> checks) {
    for (int key = 0; key < DOCUMENTS; key++) {
      int version = version(key);
      checks.add(new Check(words("HMGET hash:" + key + " version number"),
          version == ABSENT ? List.of() : words(version + " " + key)));
      checks.add(new Check(words("JSON.GET json:" + key),
          version == ABSENT ? List.of() : List.of(json(key, version))));
    }
    for (int version = 1; version <= phase; version++) {
      int wanted = version;
      List<String> keys = IntStream.range(0, DOCUMENTS).filter(key -> version(key) == wanted)
          .mapToObj(key -> "hash:" + key).toList();
      checks.add(new Check(
          concat(List.of("FT.SEARCH", "documents", "@version:[" + wanted + " " + wanted + "]"),
              words("NOCONTENT DIALECT 2 LIMIT 0 " + DOCUMENTS + " SORTBY number")),
          concat(List.of(Integer.toString(keys.size())), keys)));
    }
  }

  private void expectCollections(List<Check> checks) {
    List<String> elements = forElements(i -> List.of(element(i)));
    checks.add(new Check(words("HLEN hash"), List.of(Integer.toString(elements.size()))));
    checks.add(new Check(concat(words("HMGET hash"), forElements(i -> List.of("field-" + i))), elements));
    checks.add(new Check(words("LRANGE list 0 -1"), elements));
    checks.add(new Check(words("SMEMBERS set"), elements.stream().sorted().toList()));
    checks.add(new Check(words("ZRANGE zset 0 -1 WITHSCORES"),
        forElements(i -> List.of(element(i), Integer.toString(i)))));
    checks.add(new Check(words("XRANGE stream - +"),
        forElements(i -> List.of(i + "-1", "field", element(i)))));
  }

  private static Action action(int phase, int key) {
    boolean writes = switch (phase) {
      case 1 -> key % 3 != 0;
      case 2 -> key % 3 == 0 || key % 10 == 2;
      case 3 -> key % 100 == 3;
      case 4, 5 -> key % 10 == phase;
      default -> key % 10 != 0;
    };
    if (writes) {
      return Action.WRITE;
    }
    return key % 20 == phase + 13 ? Action.DELETE : Action.KEEP;
  }

  /** The phase that has last written a key; {@link #ABSENT} if the key does not exist. */
  private int version(int key) {
    for (int earlier = phase; earlier > 0; earlier--) {
      Action action = action(earlier, key);
      if (action != Action.KEEP) {
        return action == Action.WRITE ? earlier : ABSENT;
      }
    }
    return ABSENT;
  }

  private long liveKeys(int count) {
    return IntStream.range(0, count).filter(key -> version(key) != ABSENT).count();
  }

  private static boolean expires(int key) {
    return key % 7 == 0;
  }

  private static int firstElement(int phase) {
    return 20 * phase;
  }

  private static int endElement(int phase) {
    return phase == 0 ? 0 : 700 + 50 * phase;
  }

  private List<String> forElements(IntFunction<List<String>> strings) {
    return IntStream.range(firstElement(phase), endElement(phase)).mapToObj(strings).flatMap(List::stream)
        .toList();
  }

  private static String element(int number) {
    return random("element:" + number, ELEMENT_BYTES);
  }

  private static String json(int key, int version) {
    return "{\"version\":" + version + ",\"tags\":[\"a\",\"b\"],\"text\":\""
        + compressible("json:" + key, 500) + "\"}";
  }

  private static String random(String seed, int length) {
    return MixedDataset.randomText(new SplittableRandom(seed.hashCode()), length);
  }

  private static String compressible(String seed, int length) {
    return (seed + " ").repeat(length / seed.length() + 1).substring(0, length);
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** A nil has no strings. */
  private static Stream<String> flatten(RespValue reply) {
    if (reply instanceof RespValue.Aggregate array) {
      return array.values().stream().flatMap(PhasedDataset::flatten);
    }
    return reply.isNull() ? Stream.empty() : Stream.of(reply.text());
  }
}
