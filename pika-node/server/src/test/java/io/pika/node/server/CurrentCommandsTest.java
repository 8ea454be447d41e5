package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.node.log.FsyncMode;
import io.pika.node.type.string.Xxh3;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandDocs;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import io.pika.testkit.Scale;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.CurrentGrammars;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Judgement;
import io.pika.testkit.differential.Program;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands added after Redis 7.0, against Redis 8.8 and Valkey 9.1. */
class CurrentCommandsTest {
  private static final int PROGRAMS = Scale.count("pika.differential.programs", 300);
  private static final long SEED = Long.getLong("pika.differential.seed", 1);

  @TempDir private static Path directory;
  private static ServedNode node;
  private static RedisServer redis;
  private static RedisServer valkey;

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(CurrentServer.REDIS.program().isPresent() && CurrentServer.VALKEY.program().isPresent(),
        "Redis 8.8 and Valkey 9.1 are not installed");
    node = new ServedNode(directory.resolve("node"), FsyncMode.NO, "notify-keyspace-events=EA").finalized();
    node.put(ServedNode.table(0, "default", 1, ""));
    redis = CurrentServer.REDIS.start(Files.createDirectory(directory.resolve("redis")),
        "notify-keyspace-events", "EA");
    valkey = CurrentServer.VALKEY.start(Files.createDirectory(directory.resolve("valkey")));
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : Arrays.asList(redis, valkey, node)) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void hashesAnswerAsRedisDoes() {
    compare(redis, CurrentGrammars.hashes());
  }

  @Test
  void stringsAnswerAsRedisDoes() {
    compare(redis, CurrentGrammars.strings());
  }

  @Test
  void stringsAnswerAsValkeyDoes() {
    compare(valkey, CurrentGrammars.valkeyStrings());
  }

  @Test
  void ranksAnswerAsBothDo() {
    compare(redis, CurrentGrammars.ranks());
    compare(valkey, CurrentGrammars.ranks());
  }

  @Test
  void streamsAnswerAsRedisDoes() {
    compare(redis, CurrentGrammars.streams(), "XADD k 1-0 a 1", "XADD k 1-1 a 1", "XADD k 1-2 a 1",
        "XADD k 1-3 a 1", "XADD k 1-4 a 1", "XGROUP CREATE k g 0", "XGROUP CREATE k h 1-1",
        "XREADGROUP GROUP g c STREAMS k >", "XREADGROUP GROUP h c COUNT 2 STREAMS k >");
  }

  @Test
  void boundedIncrementsAnswerAsRedisDoes() {
    compare(redis, CurrentGrammars.boundedIncrements());
  }

  @Test
  void releasesAndClaimsAnswerAsRedisDoes() {
    compare(redis, CurrentGrammars.releasesAndClaims(), "XADD k 1-0 a 1", "XADD k 1-1 a 1", "XADD k 1-2 a 1",
        "XADD k 1-3 a 1", "XADD k 1-4 a 1", "XGROUP CREATE k g 0",
        "XREADGROUP GROUP g c COUNT 3 CLAIM 0 STREAMS k >", "COPY k other");
  }

  @Test
  void dumpsCarryReleasedEntriesInTheirOrder() throws IOException {
    try (RespConnection theirs = redis.connect(); RespConnection ours = node.connect()) {
      for (List<RespConnection> way : List.of(List.of(theirs, ours), List.of(ours, theirs))) {
        for (String line : List.of("DEL s", "XADD s 1-1 a 1", "XADD s 1-2 a 2", "XADD s 1-3 a 3",
            "XGROUP CREATE s g 0", "XGROUP CREATE s idle 0", "XREADGROUP GROUP g c STREAMS s >",
            "XNACK s g FATAL IDS 1 1-3", "XNACK s g SILENT IDS 1 1-1")) {
          way.getFirst().call(line.split(" "));
        }
        byte[] payload = ((RespValue.Bulk) way.getFirst().call("DUMP", "s")).bytes();
        assertThat(
            way.getLast().call(bytes("RESTORE"), bytes("s"), bytes("0"), payload, bytes("REPLACE")).text())
            .isEqualTo("OK");
        Transcript.check(way.getLast(), "XPENDING s g --> (3 1-1 1-3 ((c 1)))");
        assertThat(
            way.getLast().call("XREADGROUP GROUP g d CLAIM 0 STREAMS s >".split(" ")).items().getFirst()
                .items().getLast().items())
            .extracting(entry -> entry.items().getFirst().text() + " " + entry.items().getLast().number())
            .containsExactly("1-3 " + Long.MAX_VALUE, "1-1 0", "1-2 1");
      }
    }
  }

  @Test
  void listpackEntriesOfEveryLengthAroundABoundaryAreRestored() throws IOException {
    try (RespConnection theirs = redis.connect(); RespConnection ours = node.connect()) {
      theirs.call("DEL", "s");
      for (int length = 16_374; length < 16_384; length++) {
        theirs.call("XADD", "s", "1-" + length, "f", "x".repeat(length));
      }
      byte[] payload = ((RespValue.Bulk) theirs.call("DUMP", "s")).bytes();
      assertThat(ours.call(bytes("RESTORE"), bytes("s"), bytes("0"), payload, bytes("REPLACE")).text())
          .isEqualTo("OK");
      assertThat(ours.call("XRANGE", "s", "-", "+")).isEqualTo(theirs.call("XRANGE", "s", "-", "+"));
    }
  }

  @Test
  void rareFormsAnswerAsTheirOriginDoes() throws IOException {
    dialogue(redis, "HSET h a 1 b 2", "HSCAN h 0 NOVALUES", "HSCAN h 0 NOVALUES MATCH b",
        "HEXPIRE h 99999999999999 FIELDS 1 a", "HPEXPIREAT h 70368744177664 FIELDS 1 a",
        "HEXPIRE h 9999 FIELDS 1 a NX", "OBJECT ENCODING h", "HEXPIRE h 9 NX XX FIELDS 1 a",
        "HPEXPIRE h 0 FIELDS 2 a a", "HTTL h FIELDS 2 a b", "HPTTL none FIELDS 1 a",
        "XGROUP CREATE x g 0 MKSTREAM", "XREADGROUP GROUP g c STREAMS x +", "XDELEX none IDS 1 1",
        "WAITAOF 2 0 0", "WAITAOF 0 -1 0", "WAITAOF 0 0 -1",
        "COMMAND GETKEYSANDFLAGS SET a b IFEQ c", "COMMAND GETKEYSANDFLAGS DELEX a",
        "COMMAND GETKEYSANDFLAGS DELEX a IFEQ b", "COMMAND GETKEYS MSETEX 2 a 1 b 2 NX",
        "XREAD CLAIM 0 STREAMS x 0", "XNACK h g FAIL IDS 1 1", "XNACK x none FAIL IDS 1 1", "INCREX n EX 0",
        "INCREX n EX 100", "TTL n", "INCREX n PX 900000 ENX", "TTL n", "INCREX n BYFLOAT 1e4933");
    dialogue(valkey, "HSETEX h XX FIELDS 1 a 1", "HSETEX h NX PXAT 4000000000000 FIELDS 1 a 1",
        "HSETEX h NX FIELDS 1 b 1", "HSETEX h XX KEEPTTL FIELDS 1 a 2", "HPEXPIRETIME h FIELDS 2 a b",
        "HGETEX h PERSIST FIELDS 1 a", "HGETDEL h FIELDS 1 a", "EXISTS h");
  }

  @Test
  void digestsOfAllLengthsAreThoseOfRedis() throws IOException {
    Random random = new Random(SEED);
    try (RespConnection oracle = redis.connect()) {
      for (int length = 0; length < 2200; length++) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        oracle.call(bytes("SET"), bytes("k"), value);
        assertThat(Xxh3.hex(value)).as("%d bytes", length).isEqualTo(oracle.call("DIGEST", "k").text());
      }
    }
  }

  @Test
  void dumpsCarryFieldExpiry() throws IOException {
    try (RespConnection fromRedis = redis.connect(); RespConnection fromValkey = valkey.connect()) {
      for (String value : List.of("packed", "long".repeat(50))) {
        transfer(fromRedis, node.connect(), value);
        transfer(fromValkey, node.connect(), value);
        transfer(node.connect(), fromRedis, value);
      }
    }
  }

  private static void transfer(RespConnection from, RespConnection to, String value) throws IOException {
    from.call("DEL", "h");
    from.call("HSET", "h", "a", value, "b", "2", "c", "3");
    from.call("HPEXPIREAT h 4000000000007 FIELDS 1 a".split(" "));
    from.call("HPEXPIREAT h 4000000000001 FIELDS 1 c".split(" "));
    byte[] payload = ((RespValue.Bulk) from.call("DUMP", "h")).bytes();
    assertThat(to.call(bytes("RESTORE"), bytes("h"), bytes("0"), payload, bytes("REPLACE")).text())
        .isEqualTo("OK");
    assertThat(to.call("HPEXPIRETIME h FIELDS 3 a b c".split(" ")).items()).extracting(RespValue::number)
        .containsExactly(4000000000007L, -1L, 4000000000001L);
    assertThat(to.call("HGET", "h", "a").text()).isEqualTo(value);
  }

  @Test
  void keyspaceEventsAreThoseOfRedis() throws IOException {
    try (RespConnection theirs = redis.connect(); RespConnection ours = node.connect()) {
      for (RespConnection subscriber : List.of(theirs, ours)) {
        subscriber.call("PSUBSCRIBE", "__keyevent@*");
      }
      dialogue(redis, "HSETEX ev EX 9999 FIELDS 4 a 1 b 2 c 3 d 4", "HPERSIST ev FIELDS 1 a",
          "HPERSIST ev FIELDS 1 a", "HEXPIRE ev 9999 FIELDS 1 a", "HEXPIRE ev 0 FIELDS 1 a",
          "HGETEX ev PERSIST FIELDS 1 b", "HGETEX ev PXAT 1 FIELDS 1 b", "HGETDEL ev FIELDS 2 c d",
          "MSETEX 1 ev 1", "DELEX ev IFEQ 1", "INCREX ev EX 9999", "INCREX ev UBOUND 0",
          "INCREX ev EX 9999 ENX", "INCREX ev BYFLOAT 1 PERSIST", "INCREX ev PERSIST", "INCREX ev PXAT 1",
          "XADD ev 1 a b", "XGROUP CREATE ev g 0", "XREADGROUP GROUP g c STREAMS ev >",
          "XNACK ev g FAIL IDS 1 1", "XREADGROUP GROUP g d COUNT 1 CLAIM 99999999999999 STREAMS ev >",
          "XCLAIM ev g d 0 1", "XDELEX ev IDS 1 1", "RENAME ev end");
      assertThat(eventsUntilEnd(ours)).hasSizeGreaterThan(12).isEqualTo(eventsUntilEnd(theirs));
    }
  }

  private static List<String> eventsUntilEnd(RespConnection subscriber) throws IOException {
    List<String> events = new ArrayList<>();
    for (List<RespValue> next = subscriber.read().items(); !next.getLast().text()
        .equals("end"); next = subscriber.read().items()) {
      if (next.getLast().text().equals("ev")) {
        events.add(next.get(2).text());
      }
    }
    return events;
  }

  @Test
  void newerRowsHaveTheArityFlagsAndCategoriesOfTheirOrigin() throws IOException {
    RespConnection ours = node.connect();
    for (Command command : Command.values()) {
      // The packaged Redis has no modules.
      if ((CommandDocs.of(command.spec()).isAfterRedis70() && !command.spec().group().isModule())
          || command == Command.ZRANK
          || command == Command.ZREVRANK) {
        try (RespConnection theirs = (command == Command.DELIFEQ ? valkey : redis).connect()) {
          String[] info = {"COMMAND", "INFO", command.redisName()};
          assertThat(ours.call(info).items().getFirst().items().subList(0, 8))
              .isEqualTo(theirs.call(info).items().getFirst().items().subList(0, 8));
        }
      }
    }
  }

  @Test
  void everyApplicationCommandOfTheReportedVersionIsServed() throws IOException {
    RespConnection ours = node.connect();
    String version = ours.call("HELLO").items().get(3).text();
    assertThat(version).isEqualTo("7.4.0");
    assertThat(ours.call("INFO", "server").text()).contains("redis_version:" + version);
    assertThat(ours.call("EVAL", "return redis.REDIS_VERSION .. ' ' .. redis.REDIS_VERSION_NUM", "0").text())
        .isEqualTo(version + " " + 0x070400);
    List<String> missing = new ArrayList<>();
    try (RespConnection theirs = redis.connect()) {
      for (RespValue name : theirs.call("COMMAND", "LIST").items()) {
        List<RespValue> docs = theirs.call("COMMAND", "DOCS", name.text()).items().getLast().items();
        String group = docs.get(docs.indexOf(RespValue.bulk("group")) + 1).text();
        if (Set.of("server", "cluster", "module").contains(group)
            || docs.get(docs.indexOf(RespValue.bulk("since")) + 1).text().compareTo(version) > 0) {
          continue;
        }
        if (Stream
            .concat(Stream.of(Command.values()).map(Command::spec),
                Stream.of(SubCommand.values()).map(SubCommand::spec))
            .noneMatch(row -> row.redisName().equals(name.text()) && row.support() != Support.REFUSED)) {
          missing.add(name.text());
        }
      }
    }
    // Debugging aids, and moves between servers.
    assertThat(missing).containsExactlyInAnyOrder("pfdebug", "pfselftest", "script|debug", "migrate");
  }

  private static void dialogue(RedisServer oracle, String... lines) throws IOException {
    try (RespConnection theirs = oracle.connect(); RespConnection ours = node.connect()) {
      theirs.call("FLUSHDB");
      ours.call("FLUSHDB");
      for (String line : lines) {
        assertThat(ours.call(line.split(" "))).as(line).isEqualTo(theirs.call(line.split(" ")));
      }
    }
  }

  private static void compare(RedisServer oracle, Grammar grammar, String... setup) {
    // Redis 7.2 reworded this error of an older command.
    Judgement judgement = new Judgement((call, expected, actual, before) -> Stream.of(expected, actual)
        .allMatch(reply -> new String(reply, StandardCharsets.UTF_8).startsWith("-ERR Unbalanced ")));
    try (Target judge = new RespTarget("127.0.0.1", oracle.port());
        Target tested = new RespTarget("127.0.0.1", node.port())) {
      Differential differential = new Differential(judge, tested, judgement);
      for (long seed = SEED; seed < SEED + PROGRAMS; seed++) {
        Program drawn = grammar.program(seed);
        List<Call> calls = Stream
            .concat(Stream.of(setup).map(line -> Call.of(line.split(" "))), drawn.calls().stream()).toList();
        assertThat(differential.check(new Program(seed, drawn.protocol(), calls))).isEmpty();
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
