package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.Restrictions;
import io.pika.core.rpc.TableTraffic;
import io.pika.core.rpc.UsageBatch;
import io.pika.node.log.FsyncMode;
import io.pika.node.quota.UsageReporter;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Costs and quotas as a client sees them, on the slot's leader (node 1) and through a forwarding node (2). */
class MeteringTest {
  private final ServedNode leader;
  private final ServedNode forwarder;
  private final FakeManager manager = new FakeManager();

  MeteringTest(@TempDir Path directory) throws IOException {
    leader = new ServedNode(directory.resolve("1"), FsyncMode.NO, "throttle-max-delay=10ms",
        "long-reply-bytes=64kb").finalized();
    forwarder = ServedNode.neighbour(directory.resolve("2"), leader).finalized();
  }

  @AfterEach
  void stop() throws Exception {
    forwarder.close();
    leader.close();
  }

  private static final class FakeManager implements UsageReporter.Manager {
    final Restrictions.Builder restrictions = Restrictions.newBuilder();
    final List<UsageBatch> batches = new ArrayList<>();
    boolean acknowledges = true;

    @Override
    public Optional<QuotaReply> share(QuotaReport report) {
      return Optional.of(QuotaReply.newBuilder().setRestrictions(restrictions).build());
    }

    @Override
    public boolean record(UsageBatch batch) {
      batches.add(batch);
      return acknowledges;
    }

    long total(ToLongFunction<TableTraffic> field) {
      return batches.stream().flatMap(batch -> batch.getTrafficList().stream()).mapToLong(field).sum();
    }
  }

  private ServedNode node(int id) {
    return id == 1 ? leader : forwarder;
  }

  private void report(ServedNode node) {
    node.server.newUsageReporter(manager).tick();
  }

  private static long cost(RespConnection client, String... command) throws IOException {
    client.call(command);
    return client.call("PKCOST").number();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void eachCommandCostsWhatTheFormulaSays(int id) throws IOException {
    RespConnection client = node(id).shopper();
    // With its reply, this SET is 33 bytes longer than its value.
    assertThat(cost(client, "SET", "k", "v".repeat(991))).isEqualTo(2);
    assertThat(cost(client, "SET", "k", "v".repeat(992))).isEqualTo(4);
    assertThat(cost(client, "GET", "k")).isEqualTo(1);
    assertThat(cost(client, "MGET", "k", "k", "k")).isEqualTo(3);
    assertThat(cost(client, "HGET", "k", "wrong-type")).isEqualTo(1);
    assertThat(cost(client, "EVAL", "return redis.error_reply('TRYAGAIN fake')", "0")).isEqualTo(2);
    for (String free : List.of("PING", "INFO server", "BLPOP queue 0.01", "RPOP queue", "XREAD STREAMS s 0",
        "GET", "UNKNOWN")) {
      client.call("GET", "k");
      assertThat(cost(client, free.split(" ", -1))).as(free).isZero();
    }
    client.call("RPUSH", "queue", "job");
    assertThat(cost(client, "BLPOP", "queue", "0")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void pipelinesAddUpToTheFormulaAndKeepTheFastPathUnderALimit(int id) throws IOException {
    limit(node(id), 1_000_000, 0);
    RespConnection client = node(id).shopper();
    Random random = new Random(id);
    long units = 0;
    long egress = 0;
    for (int round = 0; round < 60; round++) {
      List<String[]> pipeline = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        String key = "k" + random.nextInt(10);
        String value = "v".repeat(random.nextInt(round < 30 ? 1200 : 4000));
        pipeline.add(switch (random.nextInt(round < 30 ? 2 : 5)) {
          case 0 -> new String[]{"SET", key, value};
          case 1 -> new String[]{"GET", key};
          case 2 -> new String[]{"INCR", key};
          case 3 -> new String[]{"RPUSH", "list", value};
          default -> new String[]{"LRANGE", "list", "0", "-1"};
        });
        client.send(pipeline.getLast());
      }
      client.flush();
      long last = 0;
      for (String[] command : pipeline) {
        int replyBytes = client.readRaw().length;
        last = (command[0].matches("GET|LRANGE") ? 1L : 2L)
            * Math.ceilDiv(Request.of(command).rawLength() + replyBytes, 1024);
        units += last;
        egress += replyBytes;
      }
      assertThat(client.call("PKCOST").number()).isEqualTo(last);
    }
    report(leader);
    report(forwarder);
    assertThat(manager.total(TableTraffic::getRequestUnits)).isEqualTo(units);
    assertThat(manager.total(TableTraffic::getEgressBytes)).isEqualTo(egress);
    assertThat(node(id).server.statistics().commandsInStreaks.sum()).isPositive();
    assertThat(leader.server.longReplies()).isPositive();
  }

  @Test
  void aBatchIsRepeatedUnchangedAndAnIdleMeterLosesNothing() throws IOException {
    UsageReporter reporter = leader.server.newUsageReporter(manager);
    RespConnection client = leader.shopper();
    manager.acknowledges = false;
    for (int i = 0; i < 3; i++) {
      client.call("GET", "k");
      IntStream.range(0, 40).forEach(_ -> reporter.tick());
    }
    manager.acknowledges = true;
    reporter.tick();
    reporter.tick();
    assertThat(manager.batches.stream().distinct()
        .map(batch -> batch.getSequence() + ":" + batch.getTraffic(0).getRequestUnits()))
        .containsExactly("1:1", "2:2");
  }

  private RespConnection aclUser() throws IOException {
    leader.shopper().call("ACL", "SETUSER", "ann", "on", "nopass", "~k*", "+@all");
    RespConnection client = leader.connect();
    client.call("AUTH", "ann@shop", "secret");
    assertThat(cost(client, "SET", "k", "old")).isEqualTo(2);
    return client;
  }

  @Test
  void quotasStopAnAclUserOnTheFastPath() throws IOException {
    RespConnection full = aclUser();
    RespConnection throttled = aclUser();

    manager.restrictions.addFullTables(ServedNode.SHOP);
    report(leader);
    assertThat(full.call("SET", "k", "new").text()).startsWith("OOM");

    manager.restrictions.clear();
    limit(leader, 1, 1);
    report(leader);
    assertThat(leader.shopper().call("SET", "debt", "v".repeat(1 << 20))).isEqualTo(RespValue.OK);
    assertThat(throttled.call("SET", "k", "new").text()).startsWith("THROTTLED");
    assertThat(leader.server.statistics().commandsInStreaks.sum()).isEqualTo(2);
  }

  @Test
  void messagesAreEgress() throws IOException {
    RespConnection subscriber = leader.shopper();
    subscriber.call("SUBSCRIBE", "news");
    leader.shopper().call("PUBLISH", "news", "v".repeat(500));
    int messageBytes = subscriber.readRaw().length;
    report(leader);
    assertThat(manager.total(TableTraffic::getEgressBytes)).isEqualTo(messageBytes + 4);
  }

  private static void limit(ServedNode node, long rate, long burst) {
    node.put(ServedNode.shop(false, TableState.READY).with(
        new Tenancy(0, 0, Limits.of(Map.of("requestUnitsPerSecond", rate, "burstRequestUnits", burst)))));
  }

  @Test
  void overTheRateCommandsAreRefusedWithoutEffectAndOthersAreServed() throws IOException {
    limit(leader, 1, 1);
    RespConnection client = leader.shopper();
    assertThat(client.call("SET", "debt", "v".repeat(1 << 20))).isEqualTo(RespValue.OK);
    assertThat(client.call("SET", "k", "v").text())
        .isEqualTo("THROTTLED this table is over its limit of 1 request units per second; retry later");
    assertThat(client.call("PKCOST").number()).isZero();
    assertThat(client.call("PING").text()).isEqualTo("PONG");
    assertThat(leader.connect().call("SET", "k", "v")).isEqualTo(RespValue.OK);
    client.call("MULTI");
    assertThat(client.call("SET", "k", "v").text()).startsWith("THROTTLED");
    assertThat(client.call("EXEC").text()).startsWith("EXECABORT");
    limit(leader, 0, 0);
    report(leader);
    assertThat(client.call("GET", "k").isNull()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void overTheStorageQuotaTheRulesOfMaxmemoryApply(int id) throws IOException {
    RespConnection client = node(id).shopper();
    client.call("SET", "k", "old");
    client.call("MULTI");
    client.call("SET", "k", "new");
    manager.restrictions.addFullTables(ServedNode.SHOP);
    report(node(id));
    assertThat(client.call("EXEC").text()).startsWith("EXECABORT").contains("OOM");
    client.send("GET", "k");
    client.send("SET", "k", "new");
    client.flush();
    assertThat(client.read().text()).isEqualTo("old");
    assertThat(client.read().text()).startsWith("OOM").contains("table is over its storage quota");

    String set = "return redis.call('set', KEYS[1], 'new')";
    assertThat(client.call("EVAL", set, "1", "k").text()).startsWith("OOM");
    assertThat(client.call("EVAL", "#!lua\nreturn 1", "0").text()).startsWith("OOM");
    assertThat(client.call("EVAL", "#!lua flags=no-writes\nreturn 1", "0").number()).isEqualTo(1);
    client.call("MULTI");
    client.call("EVAL", set, "1", "k");
    client.call("GETDEL", "k");
    List<RespValue> replies = client.call("EXEC").items();
    assertThat(replies.getFirst().text()).startsWith("OOM");
    assertThat(replies.getLast().text()).isEqualTo("old");
    assertThat(client.call("EVAL", "#!lua flags=allow-oom\n" + set, "1", "k")).isEqualTo(RespValue.OK);
    assertThat(client.call("EVAL", "redis.call('del', KEYS[1]) " + set, "1", "k")).isEqualTo(RespValue.OK);

    manager.restrictions.clear();
    report(node(id));
    assertThat(client.call("SET", "k", "new")).isEqualTo(RespValue.OK);
  }

  @Test
  void aTableOfTheLargestSizeRefusesGrowthButServesReadsAndDeletes() throws IOException {
    RespConnection client = leader.shopper();
    client.call("SET", "k", "old");
    manager.restrictions.addFullTables(ServedNode.SHOP).addMaxSizeTables(ServedNode.SHOP);
    report(leader);
    assertThat(client.call("SET", "l", "new").text()).startsWith("OOM").contains("largest size of a table");
    assertThat(client.call("GET", "k").text()).isEqualTo("old");
    assertThat(client.call("DEL", "k").number()).isEqualTo(1);
  }

  @Test
  void anEscalatedScriptStaysUnderTheStorageQuota() throws IOException {
    Table shop = ServedNode.shop(false, TableState.READY);
    leader.put(new Table(shop.id(), shop.name(), shop.slots(), shop.state(), false, shop.passwordHash(),
        CrossSlot.ATOMIC, shop.ranges()));
    RespConnection client = leader.shopper();
    client.call("MSET", "a", "1", "b", "1");
    manager.restrictions.addFullTables(ServedNode.SHOP);
    report(leader);
    assertThat(client.call("EVAL", "redis.call('get', 'b') redis.call('incr', 'b')", "1", "a").text())
        .startsWith("OOM");
    assertThat(client.call("EVAL", "return redis.call('del', 'a', 'b')", "1", "a").number()).isEqualTo(2);
  }

  @Test
  void aUsersScriptKeepsItsPermissionsOverTheStorageQuota() throws IOException {
    RespConnection client = leader.shopper();
    client.call("ACL", "SETUSER", "app", "on", "nopass", "~*", "+@all", "-del");
    assertThat(client.call("AUTH", "app@shop", "any")).isEqualTo(RespValue.OK);
    manager.restrictions.addFullTables(ServedNode.SHOP);
    report(leader);
    assertThat(client.call("EVAL", "return redis.call('incr', 'k')", "1", "k").text()).startsWith("OOM");
    assertThat(client.call("EVAL", "return redis.call('del', 'k')", "1", "k").text())
        .contains("can't run this command");
  }
}
