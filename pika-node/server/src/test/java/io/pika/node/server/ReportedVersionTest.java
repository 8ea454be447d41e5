package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.node.log.FsyncMode;
import io.pika.testkit.Scale;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.CurrentGrammars;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Judgement;
import io.pika.testkit.differential.Program;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Older commands whose replies changed up to Redis 7.4, the version that a finalized node reports. The oracle is Redis 8.8. */
@Timeout(120)
class ReportedVersionTest {
  private static final int PROGRAMS = Scale.count("pika.differential.programs", 500);
  private static final long SEED = Long.getLong("pika.differential.seed", 1);

  @TempDir private static Path directory;
  private static ServedNode node;
  private static RedisServer redis;

  private RespConnection ours;
  private RespConnection theirs;

  @BeforeEach
  void connect() throws IOException {
    ours = node.connect();
    theirs = redis.connect();
    dialogue("FLUSHDB");
  }

  @BeforeAll
  static void start() throws IOException {
    assumeTrue(CurrentServer.REDIS.program().isPresent(), "Redis 8.8 is not installed");
    node = new ServedNode(directory.resolve("node"), FsyncMode.NO, "notify-keyspace-events=EAn").finalized();
    node.put(ServedNode.table(0, "default", 1, ""));
    redis = CurrentServer.REDIS.start(Files.createDirectory(directory.resolve("redis")),
        "notify-keyspace-events", "EAn");
  }

  @AfterEach
  void disconnect() throws IOException {
    ours.close();
    theirs.close();
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : Arrays.asList(redis, node)) {
      if (each != null) {
        each.close();
      }
    }
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }

  private void dialogue(String... lines) throws IOException {
    for (String line : lines) {
      assertThat(ours.call(words(line))).as(line).isEqualTo(theirs.call(words(line)));
    }
  }

  /** Of the first group or consumer. */
  private static RespValue field(RespConnection client, String command, String name) throws IOException {
    List<RespValue> fields = client.call(words(command)).items().getFirst().items();
    assertThat(fields).contains(RespValue.bulk(name));
    return fields.get(fields.indexOf(RespValue.bulk(name)) + 1);
  }

  @Test
  void consumerGroupsAnswerAsRedisDoes() {
    List<Call> setup = Stream.of("XADD k 1-0 a 1", "XADD k 1-1 a 1", "XADD k 1-2 a 1", "XADD k 1-3 a 1",
        "XADD k 1-4 a 1", "XGROUP CREATE k g 0").map(line -> Call.of(words(line))).toList();
    try (Target judge = new WithoutLaterFields(new RespTarget("127.0.0.1", redis.port()));
        Target tested = new RespTarget("127.0.0.1", node.port())) {
      Differential differential = new Differential(judge, tested, new Judgement());
      for (long seed = SEED; seed < SEED + PROGRAMS; seed++) {
        Program drawn = CurrentGrammars.consumerGroups().program(seed);
        assertThat(differential.check(
            new Program(seed, drawn.protocol(),
                Stream.concat(setup.stream(), drawn.calls().stream()).toList())))
            .isEmpty();
      }
    }
  }

  /** Removes what Redis 8 added to XINFO STREAM FULL. */
  private record WithoutLaterFields(Target redis) implements Target {
    private static final String OF_STREAM = "\\$13\r\nidmp-duration\r\n(?s:.*)\\$15\r\niids-duplicates\r\n:\\d+\r\n";

    @Override
    public List<byte[]> run(int protocol, List<Call> calls) {
      String header = protocol == 2 ? "*" : "%";
      int width = protocol == 2 ? 2 : 1;
      return redis.run(protocol, calls).stream().map(reply -> {
        String text = new String(reply, StandardCharsets.ISO_8859_1);
        if (!text.contains("idmp-duration")) {
          return reply;
        }
        int fields = Integer.parseInt(text.substring(1, text.indexOf('\r'))) - 6 * width;
        return (header + fields + text.substring(text.indexOf('\r'))).replaceFirst(OF_STREAM, "")
            .replaceAll("\\$12\r\nnacked-count\r\n:0\r\n", "")
            .replace(header + 8 * width + "\r\n$4\r\nname", header + 7 * width + "\r\n$4\r\nname")
            .getBytes(StandardCharsets.ISO_8859_1);
      }).toList();
    }

    @Override
    public void close() {
      redis.close();
    }
  }

  @Test
  void aReadCounterBeyondTheStreamMakesNoNegativeLag() throws IOException {
    dialogue("XADD s 1-1 f v", "XGROUP CREATE s g 0 ENTRIESREAD 7");

    assertThat(field(ours, "XINFO GROUPS s", "lag")).isEqualTo(field(theirs, "XINFO GROUPS s", "lag"))
        .isEqualTo(new RespValue.Int(1));
  }

  @Test
  void wordsAreThoseOfRedis() throws IOException {
    dialogue("XINFO HELP", "XGROUP HELP", "XREADGROUP GROUP g c STREAMS s t >", "CLIENT KILL MAXAGE x",
        "CLIENT KILL MAXAGE 0", "CLIENT KILL MAXAGE -1", "CLIENT KILL MAXAGE 99999");
  }

  @Test
  void restoreKeepsAConsumersActiveTime() throws IOException {
    dialogue("XGROUP CREATE s g 0 MKSTREAM", "XREADGROUP GROUP g c STREAMS s >");
    byte[] payload = ((RespValue.Bulk) theirs.call("DUMP", "s")).bytes();
    ours.call("RESTORE".getBytes(StandardCharsets.UTF_8), new byte[]{'r'}, new byte[]{'0'}, payload);

    assertThat(field(ours, "XINFO CONSUMERS r g", "inactive").number()).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL s", "SET s x", "RENAME s other", "XGROUP DESTROY s g", "FLUSHDB", "FLUSHALL"})
  void aBlockedGroupReadFailsAsInRedis(String change) throws IOException {
    dialogue("XGROUP CREATE s g $ MKSTREAM");
    try (RespConnection ourReader = node.connect(); RespConnection theirReader = redis.connect()) {
      for (RespConnection reader : List.of(ourReader, theirReader)) {
        reader.send(words("XREADGROUP GROUP g c BLOCK 0 STREAMS s >"));
        reader.flush();
      }
      for (RespConnection writer : List.of(ours, theirs)) {
        await().pollInSameThread()
            .until(() -> writer.call("XINFO", "CONSUMERS", "s", "g").items().size() == 1);
      }
      dialogue(change);

      assertThat(ourReader.read()).isInstanceOf(RespValue.Err.class).isEqualTo(theirReader.read());
    }
  }

  @Test
  void eventsOfGroupsAndOfServedBlockingCommandsAreThoseOfRedis() throws IOException {
    try (RespConnection ourListener = node.connect();
        RespConnection theirListener = redis.connect();
        RespConnection ourPopper = node.connect();
        RespConnection theirPopper = redis.connect()) {
      for (RespConnection popper : List.of(ourPopper, theirPopper)) {
        popper.send("BLPOP", "list", "0");
        popper.flush();
      }
      for (RespConnection writer : List.of(ours, theirs)) {
        await().pollInSameThread().until(() -> writer.call("CLIENT", "LIST").text().contains("flags=b"));
      }
      await().until(() -> node.waiting() == 1);
      ourListener.call("PSUBSCRIBE", "__keyevent@*");
      theirListener.call("PSUBSCRIBE", "__keyevent@*");
      dialogue("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATE s g 0", "XGROUP CREATECONSUMER s g a",
          "XGROUP CREATECONSUMER s g a", "XREADGROUP GROUP g b STREAMS s >", "XADD s 1-1 f v",
          "XREADGROUP GROUP g c STREAMS s >", "XCLAIM s g d 0 1-1", "XAUTOCLAIM s g e 0 0", "XACK s g 1-1",
          "XGROUP setid s g 0", "XGROUP DELCONSUMER s g a", "XGROUP DELCONSUMER s g a", "XGROUP DESTROY s g",
          "XGROUP DESTROY s g", "GEOADD places 1 1 a", "GEORADIUS places 1 1 1 km STORE near", "RPUSH list x",
          "XADD s MAXLEN 2 2-1 f v", "XADD s MAXLEN 2 3-1 f v", "XADD empty MAXLEN 0 1-1 f v",
          "SET end 1");

      assertThat(eventsUntilEnd(ourListener)).contains("xgroup-setid s", "lpop list")
          .isEqualTo(eventsUntilEnd(theirListener));
    }
  }

  private static List<String> eventsUntilEnd(RespConnection listener) throws IOException {
    List<String> events = new ArrayList<>();
    while (!events.contains("set end")) {
      List<RespValue> message = listener.read().items();
      events.add(message.get(2).text().split(":", -1)[1] + " " + message.get(3).text());
    }
    return events;
  }

  @Test
  void clientKillMaxAgeClosesOlderConnections() throws IOException {
    try (RespConnection victim = node.connect()) {
      String id = Long.toString(victim.call("CLIENT", "ID").number());
      assertThat(ours.call("CLIENT", "KILL", "ID", id, "MAXAGE", "9999").number()).isZero();
      await().pollInSameThread()
          .until(() -> ours.call("CLIENT", "KILL", "ID", id, "MAXAGE", "1").number() == 1);

      assertThatIOException().isThrownBy(victim::read);
    }
  }

  @Test
  void clientInfoCountsWatchedKeys() throws IOException {
    dialogue("WATCH a b");

    assertThat(List.of(ours.call("CLIENT", "INFO").text(), theirs.call("CLIENT", "INFO").text()))
        .allSatisfy(line -> assertThat(line).contains(" multi=-1 watch=2 qbuf="));
  }

  @Test
  void lastSaveIsSetBeforeTheFirstBackup() throws IOException {
    long lastSave = ours.call("LASTSAVE").number();

    assertThat(List.of(lastSave, theirs.call("LASTSAVE").number())).allMatch(seconds -> seconds > 0);
    assertThat(ours.call("INFO", "persistence").text()).contains("rdb_last_save_time:" + lastSave);
  }

  @ParameterizedTest
  @ValueSource(strings = {"unpack(t)", "unpack(t, 1)", "unpack(t, 1, n)",
      "string.byte(table.concat(t), 1, n)"})
  void luaReturnsAsManyValuesAsInRedis(String call) throws IOException {
    String script = "local n, t = tonumber(ARGV[1]), {} for i = 1, n do t[i] = 1 end return #{" + call + "}";
    for (int values = 7996; values <= 8000; values++) {
      String[] eval = {"EVAL", script, "0", Integer.toString(values)};
      assertThat(ours.call(eval)).as("%d values", values).isEqualTo(theirs.call(eval));
    }
  }
}
