package io.pika.tests.history;

import static io.pika.tests.history.Contents.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** PKASOF and PKCHANGES on an encrypted cluster. Each test has its own tenant, whose quota is used up by a table and a branch. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HistoryIT {
  private final int httpPort = FreePort.any();
  private ServerlessCluster cluster;
  private int tenants;
  private String tenant;
  private String table;
  private RespConnection client;
  private RespConnection other;

  @BeforeAll
  void start() {
    cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout()).withEncryption();
    cluster.gateway().set("http-port", Integer.toString(httpPort));
    cluster.startAll();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    tenant = "tenant" + tenants++;
    table = tenant + "/db0";
    cluster.createTenant(tenant, "shared");
    cluster.api().put("/tenants/" + tenant, Map.of("limits", Map.of("tables", 2))).good();
    cluster.createTable(table, Map.of("slots", 4, "crossSlot", "atomic"));
    client = cluster.connect(table);
    other = cluster.connect(table);
  }

  @AfterEach
  void disconnect() throws IOException {
    client.close();
    other.close();
  }

  /** Returns a time that is after these writes and before any later one. */
  private String write(String... commands) throws IOException {
    for (String command : commands) {
      assertThat(call(client, command)).as(command).isNotInstanceOf(RespValue.Err.class);
    }
    long nowMs = System.currentTimeMillis();
    while (System.currentTimeMillis() == nowMs) {
      Thread.onSpinWait();
    }
    return Long.toString(nowMs);
  }

  private String cursor() throws IOException {
    return call(client, "PKCHANGES $").items().getFirst().text();
  }

  private static List<String> changes(RespValue reply) {
    return reply.items().get(1).items().stream().map(RespValue::items)
        .map(change -> change.get(4).text() + (change.get(2).isNull() ? "" : " " + change.get(2).text()))
        .toList();
  }

  private void block(String cursor) throws IOException {
    other.send("PKCHANGES", cursor, "BLOCK", "0");
    other.flush();
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> call(client, "CLIENT LIST").text().contains("flags=b"));
  }

  static void assertPastEqualsBranch(ServerlessCluster cluster, String source, long atMs) throws IOException {
    String name = source + "-branch";
    cluster.awaitJob(cluster.api().post(TestCluster.path(source) + "/branches",
        Map.of("name", name, "at", Long.toString(atMs))));
    try (RespConnection past = cluster.connect(source); RespConnection branch = cluster.connect(name)) {
      assertThat(call(past, "PKASOF " + atMs)).isEqualTo(RespValue.OK);
      assertThat(Contents.of(past)).isEqualTo(Contents.of(branch));
    }
    cluster.dropTable(name);
  }

  @Test
  void aWriteThatChangesOnlyElementsIsReported() throws IOException {
    FeedCopy copy = new FeedCopy();
    for (String command : RandomWrites.IN_PLACE) {
      write(RandomWrites.fill(command, () -> 0));
      write("MULTI", "MSET a 1 b 1 c 1", RandomWrites.fill(command, () -> 1), "EXEC");
      // A read waits until all slots have applied the transaction.
      Map<String, String> source = Contents.of(client);
      assertThat(copy.contents(client)).as(command).isEqualTo(source);
    }
  }

  @Test
  void aSmallCollectionIsReportedWithoutItsIndexRows() throws IOException {
    FeedCopy copy = new FeedCopy();
    for (String command : List.of("RPUSH l a b c d e", "LREM l 0 c", "RPUSH m a b c d", "LINSERT m AFTER b x",
        "LTRIM m 1 3", "COPY l n", "LPOP l", "SORT m ALPHA STORE o", "ZADD z 1 a 2 b 3 c", "ZREM z b",
        "ZINCRBY z 5 a",
        "SADD s a b c", "SREM s b", "HSET h 0 a 1 b 2 c", "HEXPIRE h 900 FIELDS 1 1",
        "HPERSIST h FIELDS 1 1")) {
      write(command);
      Map<String, String> source = Contents.of(client);
      assertThat(copy.contents(client)).as(command).isEqualTo(source);
    }
  }

  @Test
  void aCopyAndThePastEqualTheirSources() throws IOException {
    RandomWrites writes = new RandomWrites(new Random(Sizes.seed("HistoryIT")));
    FeedCopy copy = new FeedCopy();
    for (int round = 0; round < 3; round++) {
      writes.write(client, 120);
      // Short TTLs may still be running.
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .untilAsserted(() -> assertThat(copy.contents(client)).isEqualTo(Contents.of(client)));
      cluster.suspend(table);
    }
    assertPastEqualsBranch(cluster, table, copy.seen.get(copy.seen.size() / 2).items().get(1).number());
    FeedCopy late = new FeedCopy();
    late.catchUp(client, 10_000);
    assertThat(late.seen).hasSizeGreaterThan(200).startsWith(copy.seen.toArray(RespValue[]::new));
    assertThat(cluster.state(table)).isEqualTo("suspended");
  }

  @Test
  void thePastServesReadsAndRefusesWrites() throws IOException {
    String time = write("MSET a 1 b 2", "SADD c x", "SADD d y", "FT.CREATE i SCHEMA f TAG", "HSET h f v");
    String sha = call(client, "SCRIPT LOAD return{redis.call('GET','a'),redis.call('GET','b')}").text();
    client.call("FUNCTION", "LOAD", """
        #!lua name=past
        redis.register_function{function_name='get', flags={'no-writes'},
          callback=function(keys) return redis.call('GET', keys[1]) end}""");
    List<String> reads = List.of("FCALL_RO get 1 a", "GET a", "MGET a b", "SUNION c d", "DBSIZE",
        "SCAN 0 COUNT 999",
        "FT.SEARCH i @f:{v}", "EVALSHA_RO " + sha + " 0",
        "PFCOUNT none", "WATCH a", "MULTI", "GET a", "GET b", "EXEC", "SELECT 0", "GET b");
    List<RespValue> expected = new ArrayList<>();
    for (String read : reads) {
      expected.add(call(client, read));
    }
    write("FLUSHALL");
    client.send("PKASOF", time);
    for (String read : reads) {
      client.send(read.split(" ", -1));
    }
    client.flush();
    assertThat(client.read()).isEqualTo(RespValue.OK);
    for (RespValue reply : expected) {
      assertThat(client.read()).isEqualTo(reply).isNotInstanceOf(RespValue.Err.class);
    }
    for (String command : List.of("SET a 1", "FLUSHALL", "EVAL return 0", "FCALL f 0", "MOVE a 1",
        "SWAPDB 0 1", "BLPOP l 0", "FT.DROPINDEX i", "FT.ALIASADD x i",
        "XGROUP CREATE x g 0 MKSTREAM", "PKPATTERNMATCHDEL *", "PUBLISH c m", "FUNCTION FLUSH")) {
      assertThat(call(client, command).toString()).as(command).contains("READONLY");
    }
    assertThat(call(client, "PKASOF 2d").text()).matches("ERR .* outside the retention window .*Z to .*Z");
    assertThat(call(client, "PKASOF 2999-01-01").text()).contains("outside the retention window");
    assertThat(call(client, "PKASOF soon").text()).startsWith("ERR invalid time");
    assertThat(call(client, "PKASOF").number()).hasToString(time);
    assertThat(call(other, "SELECT db0@" + time).isError()).isTrue();
    write("PKASOF now");
    assertThat(call(client, "INCR a").number()).isOne();
  }

  @Test
  void viewsAreBoundedAndHiddenAndShowWholeTransactions() throws IOException {
    write("MSET a 0 b 0 c 0");
    String start = cursor();
    for (int i = 0; i < 12; i++) {
      write("MULTI", "INCR a", "INCR b", "DECRBY c 2", "EXEC");
    }
    // The slots of a transaction apply it at different times, so these times fall between them.
    for (long time : call(client, "PKCHANGES " + start).items().get(1).items().stream()
        .map(change -> change.items().get(1).number()).distinct().limit(11).toList()) {
      write("PKASOF " + time);
      assertThat(
          call(client, "MGET a b c").items().stream().mapToLong(value -> Long.parseLong(value.text())).sum())
          .isZero();
    }
    assertThat(activeViews()).isBetween(1L, 8L);
    assertThat(cluster.api().get("/occurrences").good().toString()).doesNotContain("db0@");
    assertThat(cluster.api().get("/tables").good().toString()
        + cluster.api().get(TestCluster.path(table) + "/branches").good()).doesNotContain("db0@");
    cluster.createTable(tenant + "/db1");
    cluster.dropTable(table);
    ServerlessCluster.await("the views are dropped",
        () -> activeViews() == 0 && !cluster.api().get("/jobs").good().toString().contains(table + "@"));
  }

  private long activeViews() {
    return Pattern.compile(table + "@\\d+").matcher(cluster.status().toString()).results()
        .map(found -> found.group()).distinct().count();
  }

  @Test
  @Soak
  void anIdleViewIsDroppedAndComesBack() throws IOException {
    write("PKASOF " + write("SET a 1"), "GET a");
    call(other, "DEL a");
    ServerlessCluster.await("no view is left", () -> cluster.api().get("/cluster").good().get("tables")
        .asInt() == cluster.api().get("/tables").good().get("tables").size());
    assertThat(call(client, "GET a").text()).isEqualTo("1");
  }

  @Test
  void aBlockedConsumerLetsTheTableSleepAndHearsItWake() throws IOException {
    write("SET a 1");
    String id = Long.toString(call(other, "CLIENT ID").number());
    block(cursor());
    cluster.suspend(table);
    assertThat(changes(call(client, "PKCHANGES $ BLOCK 10"))).isEmpty();
    assertThat(cluster.state(table)).isEqualTo("suspended");
    write("DEL a");
    assertThat(changes(other.read())).containsExactly("delete a");
    block(cursor());
    write("CLIENT UNBLOCK " + id + " ERROR");
    assertThat(other.read().text()).startsWith("UNBLOCKED");
  }

  @Test
  void aRecordWithManyChangesIsPagedAndFiltered() throws IOException {
    client.call("EVAL", "for i = 1, 20000 do redis.call('SET', KEYS[1] .. i, i) end", "1", "{a}");
    String time = write();
    write("SET {a}" + "k".repeat(60_000) + " " + "v".repeat(20_000), "FLUSHDB");
    FeedCopy copy = new FeedCopy();
    copy.catchUp(client, 3000);
    assertThat(new HashSet<>(copy.seen)).hasSize(20_002).hasSameSizeAs(copy.seen);
    assertThat(copy.seen.get(20_000).items().get(5).isNull()).isTrue();
    assertThat(changes(call(client, "PKCHANGES " + time + " MATCH none BLOCK 0"))).containsExactly("flush");
    assertThat(changes(call(client, "PKCHANGES 0 MATCH {a}19999 COUNT 1 BLOCK 0")))
        .containsExactly("put {a}19999");
    assertThat(call(client, "PKCOST").number()).isEqualTo(200);
    for (String bad : List.of("x", "-1", "0 COUNT 0", "0 COUNT", "0 BLOCK -1", "0 MATCH", "0 LIMIT 1",
        "2999-01-01")) {
      assertThat(call(client, "PKCHANGES " + bad).text()).as(bad).startsWith("ERR ")
          .doesNotContain("internal");
    }
  }

  @Test
  void keyPermissionsApply() throws IOException {
    String time = write("SET open 1", "SET secret 2",
        "ACL SETUSER ann on >pw %R~open %W~secret +@read +eval_ro");
    assertThat(call(other, "AUTH ann pw")).isEqualTo(RespValue.OK);
    assertThat(changes(call(other, "PKCHANGES 0 BLOCK 0"))).containsExactly("put open");
    assertThat(call(other, "PKASOF " + time)).isEqualTo(RespValue.OK);
    assertThat(call(other, "GET secret").text()).startsWith("NOPERM");
    assertThat(call(other, "EVAL_RO return(redis.call('GET','secret')) 0").isError()).isTrue();
    assertThat(call(other, "EVAL_RO return(redis.call('GET','open')) 0").text()).isEqualTo("1");
    block(cursor());
    write("ACL SETUSER ann -pkchanges", "SET open 3");
    assertThat(other.read().text()).startsWith("NOPERM");
  }

  @Test
  void aRestoreEndsCursorsButNotThePast() throws IOException {
    String first = write("SET a 1");
    String second = write("SET a 2");
    String cursor = cursor();
    assertThat(call(client, "PKCHANGES 1" + cursor).text()).startsWith("STALECURSOR");
    block(cursor);
    cluster.awaitJob(cluster.api().post(TestCluster.path(table) + "/restore", Map.of("at", first)));
    assertThat(other.read().text()).startsWith("STALECURSOR").contains("before a restore");
    assertThat(call(client, "PKCHANGES " + cursor).text()).contains("before a restore",
        "copy the table again");
    write("SET b 1");
    assertThat(changes(call(client, "PKCHANGES 0 BLOCK 0"))).containsExactly("put b");
    write("PKASOF " + second);
    assertThat(call(client, "GET a").text()).isEqualTo("2");
  }

  @Test
  void aConsumerThatReadsNothingHoldsBackNeitherWritersNorExpiry() throws IOException {
    String cursor = cursor();
    for (int i = 0; i < 100; i++) {
      other.send("PKCHANGES", cursor, "BLOCK", "0");
    }
    other.flush();
    for (int i = 0; i < 40; i++) {
      write("SET a " + "v".repeat(16_000));
    }
    cluster.suspendAndTrim(table);
    String end = cursor();
    ServerlessCluster.await("a fold", () -> historyBytes() > 0);
    cluster.api().put(TestCluster.path(table) + "/retention", Map.of("retention", "1s")).good();
    ServerlessCluster.await("the history has expired", () -> historyBytes() == 0);
    cluster.api().put(TestCluster.path(table) + "/retention", Map.of("retention", "1h")).good();
    assertThat(call(client, "PKCHANGES " + cursor).text())
        .startsWith("STALECURSOR changes are retained only from ");
    assertThat(changes(call(client, "PKCHANGES 0"))).isEmpty();
    write("DEL a");
    assertThat(changes(call(client, "PKCHANGES " + end + " BLOCK 0"))).containsExactly("delete a");
  }

  private long historyBytes() {
    return cluster.api().get(TestCluster.path(table) + "/timeline").good().get("historyBytes").asLong();
  }

  @Test
  void httpHasAHeaderAndEventsThatResume() throws IOException {
    String token = cluster.api()
        .post(TestCluster.path(table) + "/access-tokens", Map.of("name", "web")).good()
        .get("token").asString();
    String time = write("SET a 1");
    try (HttpSocket http = new HttpSocket(httpPort);
        HttpSocket events = new HttpSocket(httpPort);
        HttpSocket resumed = new HttpSocket(httpPort)) {
      events.send(HttpSocket.post(token, "/changes?match=a", "")).readHead();
      assertThat(events.readEvent()).startsWith("id: ");
      write("SET b 1", "SET a x\n\ndata:forged", "DEL a");
      List<String> lines = List.of(events.readEvent(), events.readEvent());
      assertThat(lines.getLast().replace('"', '\''))
          .contains("'key':'a','type':'string','op':'put','value':'x\\n\\ndata:forged'");
      resumed
          .send(HttpSocket.post(token, "/changes/0", "", "Last-Event-ID: " + lines.getFirst().substring(4)))
          .readHead();
      assertThat(resumed.readEvent() + resumed.readEvent()).contains("\"delete\"");
      assertThat(http.call(token, "/get/a", "", "Pika-As-Of: " + time)).isEqualTo("200 {'result':'1'}");
      assertThat(http.call(token, "/get/a", "")).isEqualTo("200 {'result':null}");
      assertThat(http.call(token, "/get/a", "", "Pika-As-Of: 9d")).startsWith("400 ")
          .contains("retention window");
      assertThat(http.call(token, "/pkasof/" + time, "")).startsWith("400 ");
      assertThat(http.call(token, "/pkchanges/0/block/0", "")).contains("would block");
      assertThat(http.call(token, "/changes/9d", "")).startsWith("400 {'error':'STALECURSOR");
    }
  }

  @Test
  void theCliPrintsChangesAndRestoresKeys() throws IOException {
    String time = write("SETEX u:1 9000 old", "HSET u:2 f v", "EVAL redis.call('SET','bin','\\255') 0");
    Map<String, String> before = Contents.of(client);
    write("SET u:1 new", "DEL u:2");
    assertThat(cli("changes", table, "--match", "bin").lines()).singleElement().asString()
        .contains("\"value\":\"/w==\"", "base64");
    assertThat(cli("changes", table, "--from", time).lines()).hasSize(2);
    assertThat(cli("table", "restore-keys", table, "u:*", "--at", time, "--dry-run"))
        .contains("replace \"u:1\"\n", "create \"u:2\"\n", "would restore 2 of 2");
    assertThat(cli("table", "restore-keys", table, "u:*", "--at", time, "--missing-only"))
        .contains("restored 1 of 2");
    assertThat(call(client, "GET u:1").text()).isEqualTo("new");
    cli("table", "restore-keys", table, "u:*", "--at", time);
    assertThat(Contents.of(client)).isEqualTo(before);
  }

  private String cli(String... words) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    int exitCode = PikaCommand
        .create(new Surroundings(screen, Map.of("PIKA_TABLE_PASSWORD", TestCluster.passwordOf(tenant)),
            Path.of("target"), Path.of("java"),
            InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "test"))
        .execute(Stream
            .concat(Stream.of(words), Stream.of("--node", "127.0.0.1:" + cluster.gateway().clientPort()))
            .toArray(String[]::new));
    assertThat(exitCode).as("%s", output).isZero();
    return output.toString();
  }
}
