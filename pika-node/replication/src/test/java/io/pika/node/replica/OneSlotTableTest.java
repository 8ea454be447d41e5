package io.pika.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.LogStats;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A one-slot table that node 1 leads and node 2 follows, used through node 2. */
class OneSlotTableTest {
  private ReplicatedCluster cluster;
  private RespConnection client;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ReplicatedCluster(directory, 2, "lua-time-limit=60000");
    cluster.put(new Table(7, "one", 1, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1, 2), List.of(), 1))));
    client = cluster.connect(2);
    call("SELECT one");
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aRateLimiterWithRandomMembersAdmitsItsLimit() throws IOException {
    long admitted = 0;
    for (int i = 0; i < 50; i++) {
      admitted += eval(
          "if redis.call('ZCARD', 'z') >= 5 then return 0 end redis.call('ZADD', 'z', 1, 'm' .. math.random()) return 1")
          .number();
    }
    assertThat(admitted).isEqualTo(5);
  }

  @Test
  void scriptsSeeTheWholeTable() throws IOException {
    assertThat(
        eval("for i = 1, 12000 do redis.call('SET', 'k' .. i, 1) end return redis.call('DBSIZE')").number())
        .isEqualTo(12_000);
    assertThat(eval("return #redis.call('KEYS', 'k*0')").number()).isEqualTo(1200);
    assertThat(eval("return redis.call('INFO')").text()).contains("redis_version:", "db7:keys=12000,");
    String cursor = call("SCAN 0").items().getFirst().text();
    assertThat(eval("return redis.call('SCAN', " + cursor + ")")).isEqualTo(call("SCAN " + cursor));
    assertThat(eval(
        "local c, n = 0, 0 repeat local page = redis.call('SCAN', c, 'COUNT', 700) c = tonumber(page[1]) "
            + "n = n + redis.call('DEL', unpack(page[2])) until c == 0 return n")
        .number()).isEqualTo(12_000);
    call("SELECT shop");
    assertThat(eval("return redis.call('DBSIZE')").text()).contains("cannot run in a script");
  }

  @Test
  void transactionsSeeTheWholeTable() throws IOException {
    cluster.finalizeUpgrade();
    for (String line : List.of("SET old 1", "MULTI", "FLUSHDB", "SET a 1", "DBSIZE", "KEYS *", "SCAN 0",
        "RANDOMKEY", "SET b 1", "INFO server")) {
      assertThat(call(line).isError()).as(line).isFalse();
    }
    List<RespValue> replies = call("EXEC").items();
    assertThat(replies.get(2).number()).isEqualTo(1);
    assertThat(replies.get(3).items()).containsExactly(RespValue.bulk("a"));
    assertThat(replies.get(4).items()).containsExactly(RespValue.bulk("0"), replies.get(3));
    assertThat(replies.get(5).text()).isEqualTo("a");
    assertThat(replies.get(7).text()).contains("redis_version:7.4.0");
  }

  @Test
  void fieldExpiryWaitsForTheFeatureLevelAndReachesTheFollower() throws IOException {
    assertThat(call("HSETEX h PX 1 FIELDS 1 a 1").text()).contains("'hsetex' needs feature level 2");
    cluster.finalizeUpgrade();
    call("HSETEX h EX 9999 FIELDS 1 a 1");
    Awaitility.await().until(() -> cluster.store(2).keys(7, 0, 0) == 1);
    call("HPEXPIRE h 1 FIELDS 1 a");
    Awaitility.await().until(() -> cluster.store(2).keys(7, 0, 0) == 0);
  }

  @Test
  void waitAofSyncsTheLogsOfLeaderAndFollower() throws IOException {
    cluster.finalizeUpgrade();
    call("SET a 1");
    assertThat(call("WAITAOF 1 1 0").items()).extracting(RespValue::number).containsExactly(1L, 1L);
    for (int node = 1; node <= 2; node++) {
      LogStats log = cluster.store(node).log().stats();
      assertThat(log.syncedPosition()).isEqualTo(log.endPosition());
    }
  }

  private RespValue call(String line) throws IOException {
    return client.call(line.split(" "));
  }

  private RespValue eval(String script) throws IOException {
    return client.call("EVAL", script, "0");
  }
}
