package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.ServedNode;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client cannot tell whether its commands have run as a streak. Each test has new connections, which try one with their first read. */
@Timeout(60)
class FastPathTest {
  @TempDir Path directory;
  private ServedNode node;

  @BeforeEach
  void start() throws IOException {
    node = new ServedNode(directory, FsyncMode.ALWAYS);
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private long inStreaks() {
    return node.server.statistics().commandsInStreaks.sum();
  }

  private static String request(String... words) {
    return Request.of(words).raw().toString(StandardCharsets.ISO_8859_1);
  }

  private static void send(RespConnection client, String text) throws IOException {
    client.sendRaw(text.getBytes(StandardCharsets.ISO_8859_1));
    client.flush();
  }

  @Test
  void theyAreCountedAndShownAsOtherCommandsAre() throws IOException {
    RespConnection admin = node.connect();
    admin.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
    RespConnection client = node.connect();
    send(client, request("SET", "k", "1") + request("INCR", "k") + request("INCR", "k"));
    assertThat(List.of(client.read().text(), client.read().text(), client.read().text()))
        .containsExactly("OK", "2", "3");
    assertThat(inStreaks()).isEqualTo(3);
    assertThat(admin.call("SLOWLOG", "GET", "3").items().getLast().items().get(3).items())
        .containsExactly(RespValue.bulk("SET"), RespValue.bulk("k"), RespValue.bulk("1"));
    assertThat(admin.call("INFO", "commandstats").text()).contains("cmdstat_incr:calls=2,",
        "cmdstat_set:calls=1,");
    assertThat(admin.call("CLIENT", "LIST").text()).contains("cmd=incr");
  }

  @Test
  void thoseThatAreAnsweredAtOnceAreCountedTooAndLeaveNothingInTheBudget() throws Exception {
    node.close();
    node = new ServedNode(directory, FsyncMode.EVERYSEC);
    RespConnection admin = node.connect();
    admin.call("CONFIG", "SET", "slowlog-log-slower-than", "-1");
    RespConnection client = node.connect();
    for (int i = 1; i <= 100; i++) {
      assertThat(client.call("INCR", "k").number()).isEqualTo(i);
      assertThat(inStreaks()).as("before the client has its reply").isEqualTo(i);
    }
    assertThat(admin.call("INFO", "commandstats").text()).contains("cmdstat_incr:calls=100,");
    assertThat(admin.call("CLIENT", "LIST").text().lines().filter(line -> line.contains("cmd=incr")))
        .singleElement().asString().contains(" qbuf=0 ");
  }

  @Test
  void oneThatNeedNotWaitDoesNotOvertakeOneThatDoes() throws IOException {
    RespConnection client = node.connect();
    client.call("SET", "other", "safe");
    int pairs = 2_000;
    send(client, request("INCR", "k").repeat(pairs) + request("GET", "other").repeat(pairs));
    client.shutdownOutput();
    assertThat(new String(client.readToEnd(), StandardCharsets.ISO_8859_1)).isEqualTo(
        IntStream.rangeClosed(1, pairs).mapToObj(i -> ":" + i + "\r\n").collect(Collectors.joining())
            + "$4\r\nsafe\r\n".repeat(pairs));
  }

  @Test
  void aLongPipelineInAnyPiecesIsAnsweredInOrderAlsoAfterItsClientHasClosedItsSide() throws IOException {
    StringBuilder text = new StringBuilder();
    StringBuilder expected = new StringBuilder();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 1; i <= 20_000; i++) {
      boolean other = random.nextInt(3_000) == 0;
      text.append(request("INCR", "k")).append(other ? request("STRLEN", "none") : "");
      expected.append(':').append(i).append("\r\n").append(other ? ":0\r\n" : "");
    }
    RespConnection client = node.connect();
    for (int at = 0; at < text.length();) {
      int to = Math.min(text.length(), at + random.nextInt(500, 100_000));
      send(client, text.substring(at, to));
      at = to;
    }
    client.shutdownOutput();
    assertThat(new String(client.readToEnd(), StandardCharsets.ISO_8859_1)).isEqualTo(expected.toString());
    assertThat(inStreaks()).isPositive();
  }

  @Test
  void theyWaitForKeysThatAreOnTheDiskOnlyAndNothingOvertakesThem() throws Exception {
    int keys = 300;
    StringBuilder counting = new StringBuilder();
    for (int i = 0; i < keys; i++) {
      counting.append(request("INCR", "k" + i));
    }
    RespConnection writer = node.connect();
    send(writer, counting.toString());
    writer.shutdownOutput();
    writer.readToEnd();
    node.flush();
    node.close();
    start();
    // The node learns how long its disk takes.
    assertThat(node.connect().call("STRLEN", "k0").number()).isOne();

    RespConnection client = node.connect();
    send(client, counting + request("DEL", "k7") + request("GET", "k7"));
    client.shutdownOutput();
    assertThat(new String(client.readToEnd(), StandardCharsets.ISO_8859_1))
        .isEqualTo(":2\r\n".repeat(keys) + ":1\r\n$-1\r\n");
    assertThat(inStreaks()).isGreaterThan(1);
  }

  @Test
  void aStreakEndsBeforeAKeyOfAnotherNode() throws IOException {
    node.put(new Table(0, "default", 2, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1)), new SlotRange(1, 1, 1, 2, List.of(2)))));
    RespConnection client = node.connect();
    send(client, request("INCR", "b").repeat(10) + request("GET", "a") + request("INCR", "b"));
    String[] replies = new String[12];
    for (int i = 0; i < replies.length; i++) {
      replies[i] = client.read().text();
    }
    assertThat(Arrays.copyOfRange(replies, 9, 12)).containsExactly("10", ServedNode.FROM_PEER, "11");
    assertThat(inStreaks()).isEqualTo(10);
  }

  @Test
  void aWatchSeesThemAndATransactionQueuesThem() throws IOException {
    RespConnection writer = node.connect();
    writer.call("SET", "k", "1");
    RespConnection watcher = node.connect();
    watcher.call("WATCH", "k");
    writer.call("SET", "k", "2");
    watcher.call("MULTI");
    assertThat(watcher.call("SET", "k", "3").text()).isEqualTo("QUEUED");
    assertThat(watcher.call("EXEC").isNull()).isTrue();
    assertThat(inStreaks()).isEqualTo(2);
  }

  @Test
  void noneGetsPastWhatTheSessionMayNotDo() throws IOException {
    RespConnection shopper = node.shopper();
    shopper.call("ACL", "SETUSER", "ann", "on", ">secret", "~a*", "+get");
    RespConnection ann = node.connect();
    assertThat(ann.call("AUTH", "ann@shop", "secret")).isEqualTo(RespValue.OK);
    assertThat(ann.call("GET", "b").text()).startsWith("NOPERM");
    RespConnection subscriber = node.connect();
    subscriber.call("SUBSCRIBE", "news");
    assertThat(subscriber.call("GET", "k").text()).startsWith("ERR Can't execute");
    node.put(ServedNode.shop(true, TableState.READY));
    assertThat(shopper.call("GET", "k").text()).contains("blocked");
    node.put(ServedNode.table(0, "default", 16, ServedNode.hash("new")));
    assertThat(node.connect().call("GET", "k").text()).startsWith("NOAUTH");
    assertThat(inStreaks()).isZero();
  }

  @Test
  void anAclUsersBatchEndsAtADeniedKeyWhichIsLoggedOnce() throws IOException {
    RespConnection owner = node.shopper();
    owner.call("ACL", "SETUSER", "ann", "on", "nopass", "~a*", "+@all");
    RespConnection ann = node.connect();
    ann.call("AUTH", "ann@shop", "secret");

    send(ann,
        request("INCR", "a").repeat(10) + request("MSET", "a", "0", "b", "0") + request("SADD", "as", "m")
            + request("SADD", "b", "m") + request("INCR", "a"));
    ann.shutdownOutput();

    assertThat(new String(ann.readToEnd(), StandardCharsets.ISO_8859_1).lines().skip(9)
        .map(line -> line.split(" ", -1)[0]))
        .containsExactly(":10", "-NOPERM", ":1", "-NOPERM", ":11");
    assertThat(inStreaks()).isEqualTo(10);
    assertThat(owner.call("EXISTS", "b").number()).isZero();
    assertThat(
        owner.call("ACL", "LOG").items().stream().mapToLong(entry -> entry.items().get(1).number()).sum())
        .isEqualTo(2);
  }

  @Test
  void aRevokedRightHoldsForTheNextBatch() throws IOException {
    RespConnection owner = node.shopper();
    owner.call("ACL", "SETUSER", "ann", "on", "nopass", "~*", "&*", "+@all");
    RespConnection ann = node.connect();
    ann.call("AUTH", "ann@shop", "secret");
    assertThat(ann.call("INCR", "a").number()).isOne();

    owner.call("ACL", "SETUSER", "ann", "-incr");

    assertThat(ann.call("INCR", "a").text()).startsWith("NOPERM");
    assertThat(inStreaks()).isOne();
  }

  @Test
  void repliesAreWhatTheSessionHasAskedFor() throws IOException {
    RespConnection client = node.connect();
    client.call("HELLO", "3");
    send(client, request("GET", "none"));
    assertThat(client.readRaw()).asString().isEqualTo("_\r\n");
    assertThat(inStreaks()).isOne();
    send(client, request("PING") + request("CLIENT", "REPLY", "SKIP"));
    client.read();
    send(client, request("INCR", "k") + request("INCR", "k"));
    assertThat(client.read().number()).isEqualTo(2);
  }

  @Test
  void keyEventsAreTold() throws IOException {
    RespConnection subscriber = node.connect();
    subscriber.call("CONFIG", "SET", "notify-keyspace-events", "E$");
    subscriber.call("SUBSCRIBE", "__keyevent@0__:set");
    node.connect().call("SET", "k", "v");
    assertThat(subscriber.read().items().getLast().text()).isEqualTo("k");
  }
}
