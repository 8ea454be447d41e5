package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.send;
import static io.pika.node.server.AtomicNodes.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.CrossSlot;
import io.pika.node.engine.task.Escalation;
import io.pika.node.script.Sha1;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands, transactions and scripts over several slots, as a client sees them. */
@Timeout(120)
class AtomicSessionTest {
  private static final String INCR_BOTH = "redis.call('incr', KEYS[1]) return redis.call('incr', ARGV[1])";
  /** Most replies depend on the commands before them, in other slots. */
  private static final String DIALOGUE = """
      FLUSHDB
      SET a 1
      RENAME a b
      INCR b
      MSETNX a 1 b 9
      COPY b c
      EVAL|redis.call('incr', KEYS[1]) return redis.pcall('incr', 'b')|1|a
      EVAL|redis.call('incr', KEYS[1]) return {pcall(redis.call, 'incr', 'b')}|1|a
      EVAL|return {xpcall(function() return redis.call('incr', 'b') end, function() return 0 end)}|1|a
      EVAL|return {coroutine.resume(coroutine.create(function() return redis.call('incr', 'b') end))}|1|a
      EVAL|redis.call('incr', 'c') redis.call('incr', 'd') return redis.call('lpop', 'c')|0
      EVAL_RO|return redis.call('mget', 'a', 'b', 'c', 'd')|0
      EVAL_RO|redis.call('get', 'a') return redis.call('del', 'b')|0
      EVAL|return {redis.call('dbsize'), #redis.call('keys', '*'), #redis.call('scan', 0)[2]}|0
      EVAL|return {type(redis.call('info')), #redis.call('randomkey'), redis.call('spublish', 'b', 1)}|1|a
      FCALL bump 1 a b
      FCALL bump 2 a c d
      RPUSH l d c b a
      SORT l BY * GET # GET *
      SORT l BY * GET * STORE sorted
      LRANGE sorted 0 -1
      EVAL|return redis.pcall('sort', KEYS[1], 'by', '*')|1|l
      MULTI
      RPUSH l a
      SORT_RO l BY *
      EXEC
      MULTI
      INCR a
      EVAL|return redis.call('incr', 'b')|1|a
      EXEC
      WATCH a b c
      MULTI
      MSET a 5 e 6
      PING
      LPOP a
      MGET a b e
      BLPOP x y 0
      BLMOVE x y LEFT LEFT 0
      DEL c d
      DBSIZE
      KEYS s*
      EXEC
      DBSIZE
      BLPOP x l a 0
      BLPOP x a l 0
      BLPOP x y 0.01
      BLPOP x y -1
      BLMOVE l x LEFT RIGHT 0
      BLMOVE y x UP DOWN 0
      BRPOPLPUSH l a 0
      BRPOPLPUSH y a 0.01
      BLMPOP 0 2 y l RIGHT COUNT 2
      BLMPOP 0 2 y z RIGHT COUNT 0
      XADD s 1-1 f v
      XADD t 2-1 f v
      XREAD STREAMS s t 0 0
      XREAD BLOCK 0 STREAMS s t $ 0
      XREAD BLOCK 1 STREAMS s t $ $
      XREAD BLOCK 0 STREAMS s t 0 x
      XREAD BLOCK 0 STREAMS s a 0 0
      XGROUP CREATE s g 0
      XREADGROUP GROUP g c BLOCK 0 STREAMS s t > >
      XGROUP CREATE t g $
      XREADGROUP GROUP g c BLOCK 0 STREAMS s t > >
      XREADGROUP GROUP g c BLOCK 0 STREAMS s t > 0
      MULTI
      FLUSHDB
      SET b 1
      RANDOMKEY
      EXEC
      KEYS *
      """;

  private final AtomicNodes cluster;
  private final RespConnection client;
  private final RespConnection other;

  AtomicSessionTest(@TempDir Path directory) throws Exception {
    cluster = new AtomicNodes(directory);
    client = cluster.nodes.connect(1);
    other = cluster.nodes.connect(2);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void anUnbalancedReadOfSeveralSlotsFailsInTheWordsOfRedis74() throws Exception {
    assertThat(call(client, "XREAD BLOCK 0 STREAMS s t u 0 0").text()).isEqualTo(
        "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified.");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aPipelineGetsTheRepliesOfRedisThroughEveryNode(int leaders, @TempDir Path directory) throws Exception {
    if (leaders == 1) {
      cluster.placeOn(1);
    }
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    String library = "FUNCTION|LOAD|#!lua name=l\nredis.register_function('bump', function(KEYS, ARGV) "
        + INCR_BOTH + " end)";
    String[] lines = DIALOGUE.lines().toArray(String[]::new);
    SoftAssertions softly = new SoftAssertions();
    try (RedisServer redis = RedisServer.start(directory); RespConnection theirs = redis.connect()) {
      assertThat(call(client, library)).isEqualTo(call(theirs, library));
      for (int node = 1; node <= 3; node++) {
        RespConnection ours = cluster.nodes.connect(node);
        for (RespConnection each : List.of(ours, theirs)) {
          call(each, node == 2 ? "HELLO 3" : "HELLO 2");
          send(each, lines);
        }
        for (String line : lines) {
          softly.assertThat(ours.read()).as("node %d: %s", node, line).isEqualTo(theirs.read());
        }
      }
    }
    softly.assertAll();
  }

  @Test
  void aChangeOfAnyWatchedKeyAbortsTheTransaction() throws IOException {
    for (String key : List.of("a", "b", "c")) {
      call(client, "WATCH a b", "WATCH c");
      call(other, "MULTI", "INCR " + key, "INCR z", "EXEC");
      assertThat(call(client, "MULTI", "SET d 1", "EXEC").isNull()).as(key).isTrue();
    }
    assertThat(call(client, "WATCH a b", "INCR b", "MULTI", "EXEC").isNull()).isTrue();
    assertThat(call(client, "WATCH a b", "MULTI", "EXEC").items()).isEmpty();
    assertThat(call(client, "WATCH a", "MULTI", "INCR d", "EXEC").items())
        .containsExactly(new RespValue.Int(1));
  }

  @Test
  void theModeAtExecDecides() throws IOException {
    call(client, "MULTI", "MSET a 1 b 1");
    cluster.publish(CrossSlot.REFUSE, 2);
    assertThat(call(client, "EXEC").text()).startsWith("CROSSSLOT").contains("cross-slot TABLE atomic");
    call(client, "WATCH a", "WATCH b", "INCR b", "MULTI", "INCR a");
    cluster.publish(CrossSlot.ATOMIC, 2);
    assertThat(call(client, "EXEC").isNull()).isTrue();
  }

  @Test
  void anUnforeseenEscalationRunsIfNothingHasOvertakenIt() throws IOException {
    cluster.publish(CrossSlot.REFUSE, 2);
    call(client, "MULTI", "EVAL|" + INCR_BOTH + "|1|a|b");
    cluster.publish(CrossSlot.ATOMIC, 2);
    assertThat(texts(call(client, "EXEC", "MGET a b"))).containsExactly("1", "1");
  }

  @Test
  void aScriptThatReturnsTheEscalationErrorRunsOnce() throws IOException {
    String signal = Escalation.signal().reply().text();
    for (RespConnection each : List.of(client, other)) {
      assertThat(call(each, "EVAL|redis.call('incr', KEYS[1]) return {err=ARGV[1]}|1|a|" + signal).text())
          .startsWith(signal);
    }
    assertThat(call(client, "GET a").text()).isEqualTo("2");
  }

  @Test
  void aScriptIsKnownEverywhereAfterEvalOrLoad() throws IOException {
    String run = "EVALSHA " + Sha1.of(Bytes.of(INCR_BOTH).array()) + " 1 a b";
    call(client, "EVAL|" + INCR_BOTH + "|2|a|c|b");
    assertThat(call(other, run).number()).isEqualTo(2);
    assertThat(call(cluster.nodes.connect(3), "MULTI", run, "INCR c", "EXEC").items().getFirst().number())
        .isEqualTo(3);
    assertThat(call(client, "SCRIPT FLUSH", run).text()).startsWith("NOSCRIPT");
    assertThat(call(other, "MULTI", "SCRIPT|LOAD|" + INCR_BOTH, run, "EXEC").items().getLast().number())
        .isEqualTo(4);
    send(client, "SCRIPT FLUSH", "SCRIPT|LOAD|" + INCR_BOTH, run);
    assertThat(List.of(client.read(), client.read(), client.read())).endsWith(new RespValue.Int(5));
  }

  @Test
  void anEscalatedScriptKeepsItsUsersPermissionsAndLogsADenialOnce() throws IOException {
    call(client, "ACL SETUSER ann on nopass ~a ~b +@all", "SET secret 1");
    RespValue reply = call(other, "AUTH ann@default x",
        "EVAL|local r = redis.pcall('get', 'secret') redis.call('incr', 'b') return r|1|a");
    assertThat(reply.text()).contains("can't access");
    assertThat(call(client, "GET b").text()).isEqualTo("1");
    List<RespValue> entries = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      entries.addAll(call(cluster.nodes.connect(node), "ACL LOG").items());
    }
    assertThat(entries).extracting(entry -> entry.items().get(1).number()).containsExactly(1L);
  }

  @Test
  void anEscalatedScriptNotifiesOnceAndInvalidatesCaches() throws IOException {
    call(client, "CONFIG SET notify-keyspace-events E$");
    PushClient cache = new PushClient(other, "CLIENT TRACKING ON", "GET b");
    RespConnection events = cluster.nodes.subscriber(3, "SUBSCRIBE", "news", "__keyevent@0__:incrby");
    call(client, "EVAL|redis.call('publish', 'news', 'hello') " + INCR_BOTH + "|1|a|b");
    assertThat(cache.invalidatedBefore("b")).isEmpty();
    assertThat(List.of(events.read(), events.read(), events.read()))
        .extracting(message -> texts(message).getLast())
        .containsExactlyInAnyOrder("hello", "a", "b");
    call(client, "INCR {a}end");
    assertThat(texts(events.read())).endsWith("{a}end");
  }

  @Test
  void scanCursorsAreTheSameInsideAndOutsideOfScripts() throws IOException {
    List<String> keys = IntStream.range(0, 150).mapToObj(i -> "k" + i).toList();
    call(client, "MSET " + String.join(" 1 ", keys) + " 1");
    List<String> found = new ArrayList<>();
    String cursor = "0";
    for (int page = 0; page == 0 || !cursor.equals("0"); page++) {
      RespValue reply = call(client,
          (page % 2 == 0 ? "EVAL|return redis.call('scan', tonumber(ARGV[1]))|0|" : "SCAN|") + cursor);
      cursor = reply.items().getFirst().text();
      found.addAll(texts(reply.items().getLast()));
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void singleSlotWorkIsNoBarrierAndAKilledFunctionReleasesItsSlots() throws IOException {
    String proven = "EVAL|return redis.call('incr', KEYS[1])|1|a";
    call(client, proven, "FUNCTION|LOAD|#!lua name=l\nredis.register_function('spin', function(keys)"
        + " redis.call('mset', keys[1], 100, keys[2], 100) while true do end end)");
    RespConnection spinner = cluster.nodes.connect(2);
    send(spinner, "FCALL spin 2 a c");
    await().until(() -> call(other, "FUNCTION STATS").toString().contains("spin"));

    // Node 1 leads the locked slot of "a", so this node forwards the requests and does not wait for them.
    RespConnection pipeline = cluster.nodes.connect(3);
    send(pipeline, proven, "MULTI", proven, "INCR a", "EXEC", "SET b 1",
        "EVAL|return redis.call('incr', 'b')|1|b");
    await().until(() -> !call(other, "GET b").isNull());
    assertThat(call(other, "GET b").text()).isEqualTo("1");

    assertThat(call(client, "FUNCTION KILL")).isEqualTo(RespValue.OK);
    assertThat(spinner.read().text()).contains("killed");
    await().until(() -> call(other, "GET b").text().equals("2"));
    assertThat(call(other, "MGET a c").items()).containsExactly(RespValue.bulk("4"), new RespValue.Null());
  }

  @Test
  void shardChannelsNeedNoCommonSlot() throws IOException {
    RespConnection subscriber = cluster.nodes.subscriber(3, "SSUBSCRIBE", "a", "b");
    call(client, "EVAL|redis.call('spublish', 'b', 'hello')|1|a");
    assertThat(texts(subscriber.read())).containsExactly("smessage", "b", "hello");
  }
}
