package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufUtil;
import io.pika.node.engine.EngineBench;
import io.pika.node.engine.background.Expirer;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.store.SlotStatistics;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.ChangeListener;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.format.PackedRows;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.Waits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on a remote engine whose cache keeps nothing. */
@Timeout(120)
class CacheMissTest {
  private RemoteSlot slot;

  @BeforeEach
  void open(@TempDir Path directory) {
    slot = new RemoteSlot(directory);
    slot.load("redis.call('MSET', 'a', 1, 'b', 2, 'c', 3)");
  }

  @AfterEach
  void close() {
    slot.close();
  }

  private static List<String> numbered(String format, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(format::formatted).toList();
  }

  @Test
  void pipelineKeepsItsOrderAndTakesOneRoundTrip() {
    assertThat(slot.pipeline(List.of("INCR a", "GET b", "INCR a", "DEL b", "MGET a c", "EXISTS b d")))
        .containsExactly(":2", "2", ":3", ":1", "[3, 3]", ":0");
    assertThat(slot.engine.roundTrips).hasValue(1);
  }

  @Test
  void theTimeLimitCoversAllAttemptsOfACommand() {
    slot.executor.limitTime(_ -> 5000);
    KeyHandler slow = (_, keys) -> {
      for (String key : List.of("a", "b", "c")) {
        slot.bench.bench.nowMs += 1500;
        keys.put(key.getBytes(StandardCharsets.UTF_8), Entry.string(new byte[1], 0));
        keys.work(1);
      }
      return Reply.OK;
    };
    List<String> told = new CopyOnWriteArrayList<>();

    slot.executor.run(List
        .of(slot.bench.task(0, slow, new EngineBench.Told(0, (_, text) -> told.add(text)), "LCS", "x", "y")));

    assertThat(told).singleElement().asString().contains("exceeded the time limit");
    assertThat(slot.call("MGET a b c")).isEqualTo("[1, 2, 3]");
  }

  /** Each attempt that misses is undone, while the rank index stays decoded between commands. */
  @Test
  void ranksOfALargeSortedSetCountEachRetriedWriteOnce() {
    slot.load("for i = 1, 3000 do redis.call('ZADD', 'z', i, i) end");
    for (int added = 1; added <= 80; added++) {
      assertThat(
          slot.eval("redis.call('ZADD', 'z', 1500, 'new" + added + "') redis.call('ZSCORE', 'z', " + added
              + ") return redis.call('ZRANK', 'z', 2900)"))
          .isEqualTo(":" + (2899 + added));
    }
    assertThat(slot.engine.roundTrips).hasValueGreaterThan(80);
    assertThat(slot.call("ZRANGE z 1580 1580")).isEqualTo("[1501]");
  }

  /** The fields of a packed hash come with its key. */
  @ParameterizedTest
  @CsvSource({"0,1", PackedRows.MAX_BYTES + ",2"})
  void transactionFetchesAllKeysAndThenAllFields(int paddingBytes, int roundTrips) {
    slot.load("for i = 1, 200 do redis.call('HSET', 'h' .. i, 'f', i, 'pad', string.rep('x', " + paddingBytes
        + ")) end");
    assertThat(slot.call(RemoteSlot.transaction(numbered("HINCRBY h%d f 0", 200))))
        .isEqualTo(numbered(":%d", 200).toString());
    assertThat(slot.engine.roundTrips).hasValue(roundTrips);
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis.pcall('GET', 'c')", "select(2, pcall(redis.call, 'GET', 'c'))",
      "select(2, xpcall(function() return redis.call('GET', 'c') end, function() return 'caught' end))",
      "select(2, coroutine.resume(coroutine.create(function() return redis.call('GET', 'c') end)))"})
  void scriptCannotCatchAMissAndActsOnce(String read) {
    assertThat(slot.eval(
        "redis.call('INCR', 'a') redis.call('PUBLISH', 'news', 'x') redis.call('GET', 'b') return " + read))
        .isEqualTo("3");
    assertThat(slot.bench.announced).hasSize(1);
    assertThat(new SlotStatistics(slot.store).lookups(RemoteSlot.TABLE, 0, 0).hits()).isEqualTo(2);
    assertThat(slot.call("GET a")).isEqualTo("2");
  }

  @Test
  void scriptThatFollowsThousandsOfLinksDoesLinearWork() {
    slot.load(
        "for i = 1, 3000 do redis.call('SET', redis.sha1hex(i), redis.sha1hex(i + 1) .. string.rep('x', 4000)) end");
    assertThat(slot.eval("""
        local key, links = redis.sha1hex(1), -1
        redis.call('INCR', 'a')
        while key do key, links = redis.call('GET', key:sub(1, 40)), links + 1 end
        return links""")).isEqualTo(":3000");
    assertThat(slot.reads).hasValueLessThan(4 * 3000);
    assertThat(slot.call("GET a")).isEqualTo("2");
  }

  @Test
  void scriptOverSimilarKeysReadsAhead() {
    slot.load("for i = 1, 5000 do redis.call('SET', 'k' .. i, 1) end");
    assertThat(slot.eval("local n = 0 for i = 1, 5000 do n = n + redis.call('GET', 'k' .. i) end return n"))
        .isEqualTo(":5000");
    assertThat(slot.engine.roundTrips).hasValueLessThan(100);
  }

  @Test
  void pipelineOfLargeValuesHoldsOnlySomeAtATime() {
    slot.load("for i = 1, 250 do redis.call('SET', 'k' .. i, string.rep('x', 120000)) end");
    AtomicLong peak = new AtomicLong();
    slot.duringFetch = () -> peak.accumulateAndGet(slot.store.slots().fetchLimits().usedBytes(), Math::max);
    assertThat(slot.pipeline(numbered("GET k%d", 250))).allMatch(value -> value.length() == 120_000);
    assertThat(peak).hasValueLessThan(20 << 20);
  }

  @Test
  void longWalkTakesFewRoundTrips() {
    slot.load("for i = 1, 30000 do redis.call('RPUSH', 'list', i) end");
    assertThat(slot.pipeline(List.of("LPOS list 30000"))).containsExactly(":29999");
    assertThat(slot.call("LPOS list 1 RANK -1")).isEqualTo(":0");
    assertThat(slot.engine.roundTrips).hasValueLessThan(25);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'SPOP', 's'", "'SRANDMEMBER', 's'", "'HRANDFIELD', 'h'", "'ZRANDMEMBER', 'z'",
      "'RANDOMKEY'"})
  void randomPicksRepeatAcrossAttempts(String pick) {
    slot.load(
        """
            for i = 1, 1000 do
              redis.call('SADD', 's', i) redis.call('HSET', 'h', i, i) redis.call('ZADD', 'z', i, i) redis.call('SET', i, i)
            end""");
    String script = "return redis.call('INCR', 'new' .. redis.call(" + pick + ") .. math.random(1e9))";
    assertThat(slot.eval(script)).isEqualTo(":1");
    assertThat(slot.engine.roundTrips).hasValueLessThan(30);
  }

  @Test
  void scriptThatNamesKeysAfterTheTimeFinishes() {
    slot.load("for i = 1, 500 do redis.call('SET', redis.sha1hex(i), string.rep('x', 30000)) end");
    slot.duringFetch = () -> slot.bench.bench.nowMs += 1_000_000;
    assertThat(slot.eval("return redis.call('INCR', redis.sha1hex(redis.call('TIME')[1]))")).isEqualTo(":1");
    assertThat(slot.engine.roundTrips).hasValueLessThan(15);
  }

  @Test
  void writeAndTheClientThatItUnblocksAreOneStep() {
    slot.load("redis.call('RPUSH', 'done', 'old')");
    byte[] move = ByteBufUtil.getBytes(RemoteSlot.request("BLMOVE jobs done LEFT RIGHT 0").raw());
    CompletableFuture<Reply> blocked = slot
        .send(List.of(Request.of(StoreBench.bytes("WAIT"), StoreBench.bytes(Waits.PARK),
            StoreBench.bytes("ticket"), move)))
        .getFirst();
    await().until(() -> slot.executor.waiting() == 1);
    List<String> changed = trackChanges();
    assertThat(slot.pipeline(List.of("INCR a", "RPUSH jobs new", "LLEN jobs"))).containsExactly(":2", ":1",
        ":0");
    assertThat(EngineBench.text(blocked.join())).isEqualTo("new");
    assertThat(slot.call("LRANGE done 0 -1")).isEqualTo("[old, new]");
    assertThat(changed).containsExactlyInAnyOrder("a", "jobs", "jobs", "done");
  }

  private List<String> trackChanges() {
    List<String> changed = new CopyOnWriteArrayList<>();
    slot.store.reportChanges(_ -> new ChangeListener() {
      @Override
      public void changed(byte[] key) {
        changed.add(new String(key, StandardCharsets.UTF_8));
      }

      @Override
      public void changedAll() {
        changed.add("all");
      }
    });
    return changed;
  }

  @Test
  void failedFetchIsAnErrorForTheCommandsThatNeedIt() {
    slot.call("SET hot 1");
    slot.duringFetch = () -> {
      throw new StoreException(StoreException.Kind.DAMAGED, "object packs/7 is damaged");
    };
    String error = "-ERR the table's data cannot be read: object packs/7 is damaged";
    assertThat(slot.pipeline(List.of("GET a", "INCR hot", "SET b 5"))).containsExactly(error, ":2", error);
    assertThat(slot.eval("redis.call('INCR', 'hot') return redis.pcall('GET', 'a')")).isEqualTo(error);
    assertThat(slot.call(RemoteSlot.transaction(List.of("INCR hot", "GET a")))).isEqualTo(error);
    assertThat(slot.onTable(task -> slot.ranges.keys(task, KeyFilter.ALL, Runnable::run))).isEqualTo(error);
    slot.duringFetch = () -> {};
    assertThat(slot.call("MGET hot b")).isEqualTo("[2, 2]");
  }

  @Test
  void pipelineIsRefusedIfTheSlotIsLostDuringTheFetch() {
    slot.duringFetch = () -> slot.bench.verdict = Verdict.NOT_LEADER;
    assertThat(slot.send(List.of(RemoteSlot.request("INCR a"), RemoteSlot.request("INCR b"))))
        .allSatisfy(reply -> assertThatThrownBy(reply::join).hasMessageContaining("NOT_LEADER"));
  }

  @Test
  void tableCommandsAndExpirySeeEachKeyOnce() {
    slot.load("for i = 1, 1500 do redis.call('SADD', 's' .. i, i) redis.call('EXPIRE', 's' .. i, 10) end");
    slot.engine.missPercent = 5;
    assertThat(slot.onTable(slot.ranges::countByType)).startsWith("[:3, :0, :0, :0, :0, :0, :1500, :1500");
    assertThat(slot.onTable(slot.ranges::countExpiring)).isEqualTo("[:1500, :15000]");
    slot.engine.missPercent = 100;
    assertThat(slot.onTable(task -> slot.ranges.delete(task, (key, _) -> key.length == 5, Long.MAX_VALUE)))
        .isEqualTo(":501");
    slot.store.tellExpired(true);
    slot.bench.bench.nowMs += 20_000;
    new Expirer(slot.executor, () -> Instant.ofEpochMilli(slot.bench.bench.nowMs++))
        .catchUp(RemoteSlot.TABLE, Duration.ofMinutes(1));
    assertThat(slot.bench.announced).hasSize(1500).doesNotHaveDuplicates();
    assertThat(slot.onTable(slot.ranges::statistics)).isEqualTo("[:3, :0, :0, :999, :0]");
  }

  @Test
  void concurrentScriptsStayAtomicWhileEveryFetchOverlapsAFlush() {
    slot.load("for i = 1, 40 do redis.call('RPUSH', 'l' .. i, i, string.rep('x', 9000)) end");
    slot.engine.missPercent = 50;
    slot.duringFetch = slot.store::flush;
    Request move = Request.of("EVAL", """
        redis.call('LMOVE', 'l' .. math.random(40), 'l' .. math.random(40), 'LEFT', 'RIGHT')
        local n = 0
        for i = 1, 40 do n = n + #redis.call('LRANGE', 'l' .. i, 0, -1) end
        redis.call('INCR', 'a')
        return n""", "0");
    List<CompletableFuture<Reply>> replies = IntStream.range(0, 8).boxed()
        .flatMap(_ -> slot.send(Stream.generate(() -> Block.onHeap(move)).limit(10).toList()).stream())
        .toList();
    assertThat(replies.stream().map(reply -> EngineBench.text(reply.join()))).containsOnly(":80");
    assertThat(slot.call("GET a")).isEqualTo("81");
  }
}
