package io.pika.node.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.proxy.rdb.Payload;
import io.pika.proxy.rdb.RdbWriter;
import io.pika.proxy.rdb.StringDump;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short requests that would take the heap, or minutes, from everybody. */
@Timeout(120)
class GreedTest {
  private static final String MEGABYTE = "a".repeat(1 << 20);

  @TempDir Path directory = Path.of("");
  private ServedNode node;
  private RespConnection client;

  @BeforeEach
  void start() throws IOException {
    node = new ServedNode(directory, FsyncMode.NO, "proto-max-bulk-len=8mb");
    client = node.connect();
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  @Test
  void longMembersAreNotLoggedOneByOneWhenTheirSetGoes() throws IOException {
    for (int i = 0; i < 5; i++) {
      client.call("SADD", "set", i + MEGABYTE);
    }
    long before = node.logEnd();

    assertThat(client.call("DEL", "set").number()).isEqualTo(1);

    assertThat(node.logEnd() - before).isLessThan(MEGABYTE.length());
    client.call("SADD", "set", "new");
    assertThat(client.call("SMEMBERS", "set").items()).containsExactly(RespValue.bulk("new"));
  }

  @Test
  void aSmallChangeOfALongStringLogsLittle() throws IOException {
    client.call("SET", "long", MEGABYTE);
    client.call("APPEND", "long", "b");
    long before = node.logEnd();

    client.call("SETBIT", "long", "6", "1");
    client.call("BITFIELD", "long", "SET", "u8", "#5000", "120");
    client.call("SETRANGE", "long", "1023", "yz");
    client.call("APPEND", "long", "c");

    assertThat(node.logEnd() - before).isLessThan(8 << 10);
    String expected = new StringBuilder(MEGABYTE).replace(0, 1, "c").replace(5000, 5001, "x")
        .replace(1023, 1025, "yz").append("bc").toString();
    assertThat(client.call("GET", "long").text()).isEqualTo(expected);
    assertThat(client.call("PKSCANRANGE", "string_with_value", "", "").items().get(1).items())
        .containsExactly(RespValue.bulk("long"), RespValue.bulk(expected));
  }

  @Test
  void aTransactionMayChangeNoMoreThanACommand() throws IOException {
    client.call("SETRANGE", "{t}", "8000000", "x");
    client.call("MULTI");
    for (int i = 0; i < 60; i++) {
      client.call("BITOP", "NOT", "{t}" + i, "{t}");
    }

    assertThat(client.call("EXEC").text()).contains("changes more than");
    assertThat(client.call("EXISTS", "{t}0").number()).isZero();
  }

  @Test
  void theSameNameManyTimesIsRefusedWhereEachTakesMemory() throws IOException {
    client.call("ZADD", "z", "1", MEGABYTE);

    assertThat(callWith(2_000, "z", "ZUNION", "2000").text()).contains("use fewer keys");
    assertThat(callWith(2_000, "client", "COMMAND", "INFO").text()).contains("command names");
    assertThat(callWith(2_000, "client", "COMMAND", "DOCS").text()).contains("command names");
  }

  @Test
  void pagesOfLongMembersAreShortAndComplete() throws IOException {
    for (int i = 0; i < 5; i++) {
      client.call("ZADD", "{t}z", "1", i + MEGABYTE);
      client.call("SADD", "{t}s", (i + 2) + MEGABYTE);
    }

    assertThat(client.call("ZUNIONSTORE", "{t}all", "2", "{t}z", "{t}s").number()).isEqualTo(7);
  }

  @Test
  void aPatternThatWouldTakeMinutesIsRefused() throws IOException {
    String pattern = "*" + MEGABYTE.substring(1 << 19) + "b";
    client.call("SADD", "set", MEGABYTE);
    client.call("SET", MEGABYTE, "v");
    RespConnection listener = node.connect();
    listener.call("PSUBSCRIBE", pattern);
    listener.call("SUBSCRIBE", MEGABYTE);

    assertThat(client.call("SSCAN", "set", "0", "MATCH", pattern).text()).contains("takes too long");
    assertThat(client.call("SCAN", "0", "MATCH", pattern, "COUNT", "1000").text()).contains("takes too long");
    assertThat(client.call("KEYS", pattern).text()).contains("takes too long");
    assertThat(client.call("PUBSUB", "CHANNELS", pattern).text()).contains("takes too long");
    assertThat(client.call("PUBLISH", MEGABYTE, "message").number()).isEqualTo(1);
  }

  @Test
  void restoreMakesNoLongerStringThanOtherCommands() throws IOException {
    RdbWriter out = new RdbWriter(Long.MAX_VALUE);
    StringDump.write(out, new byte[9 << 20]);

    RespValue reply = client.call("RESTORE".getBytes(US_ASCII), new byte[]{'k'}, new byte[]{'0'},
        Payload.of(out));

    assertThat(reply.text()).contains("proto-max-bulk-len");
  }

  private RespValue callWith(int times, String word, String... begin) throws IOException {
    List<String> words = Stream.concat(Stream.of(begin), Collections.nCopies(times, word).stream()).toList();
    return client.call(words.toArray(String[]::new));
  }
}
