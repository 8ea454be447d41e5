package io.pika.tests.tenant;

import static io.pika.tests.tenant.TenantCluster.call;
import static io.pika.tests.tenant.TenantCluster.eventually;
import static io.pika.tests.tenant.TenantCluster.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Differential.Difference;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.Piece;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A tenant's databases 0 to 15 as one server, seen through two gateways. The second one is behind a load balancer too. */
class SharedDatabasesIT {
  private static final String BALANCER = "127.0.0.7";
  private static final String LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";

  @RegisterExtension static final TenantCluster TENANTS = new TenantCluster(() -> {
    ServerlessCluster cluster = ServerlessCluster
        .prepare(TenantCluster.layout().node("gateway-2", "gateway"));
    cluster.processes().node("gateway-2").set("proxy-protocol-from", BALANCER);
    return cluster;
  });

  private final ServerlessCluster cluster = TENANTS.get();
  private final Member second = cluster.processes().node("gateway-2");

  private RespConnection tenant(String name) throws IOException {
    TENANTS.createTenant(name, Map.of("compute", "shared"));
    return TENANTS.connect(name);
  }

  private RespConnection database(String tenant, int number) throws IOException {
    RespConnection client = TENANTS.connect(second, tenant);
    call(client, "SELECT " + number);
    return client;
  }

  @Test
  void channelsAndEventsSpanTheDatabasesButNotNamedTables() throws IOException {
    RespConnection listener = tenant("channels");
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "channels/shop", "serverless", true)));
    call(listener, "CONFIG SET notify-keyspace-events Egx", "SUBSCRIBE news",
        "SUBSCRIBE __keyevent@4__:expired");
    RespConnection four = database("channels", 4);

    assertThat(call(TENANTS.connect("channels/shop"), "PUBLISH news unheard").number()).isZero();
    assertThat(call(four, "PUBLISH news hello").number()).isEqualTo(1);
    assertThat(words(listener.read())).isEqualTo("message news hello");
    assertThat(four.call("EVAL", "return redis.call('publish', 'news', 'counted')", "0").number())
        .isEqualTo(1);
    assertThat(words(listener.read())).isEqualTo("message news counted");
    call(four, "SET timer 1 PX 50");
    assertThat(words(listener.read())).isEqualTo("message __keyevent@4__:expired timer");
  }

  @Test
  void aLoginThatNamesATableHearsItsEventsUnderIndexZeroAndUnderItsOwnNumber() throws IOException {
    tenant("zero");
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "zero/shop", "serverless", true)));
    RespConnection writer = TENANTS.connect("zero/shop");
    RespConnection listener = TENANTS.connect(second, "zero/shop");
    call(writer, "CONFIG SET notify-keyspace-events Eg");
    call(listener, "SUBSCRIBE __keyevent@0__:del", "SUBSCRIBE __keyevent@16__:del",
        "PSUBSCRIBE __keyevent@*__:del", "SUBSCRIBE end");

    call(writer, "SET x 1", "DEL x");
    assertThat(List.of(words(listener.read()), words(listener.read()), words(listener.read())))
        .containsExactlyInAnyOrder(
            "message __keyevent@0__:del x", "message __keyevent@16__:del x",
            "pmessage __keyevent@*__:del __keyevent@16__:del x");
    call(writer, "PUBLISH end now");
    assertThat(words(listener.read())).isEqualTo("message end now");
  }

  @Test
  void scriptsFunctionsAndUsersOfOneDatabaseWorkInAll() throws IOException {
    RespConnection zero = tenant("server");
    String sha = zero.call("SCRIPT", "LOAD", "redis.call('select', 4); return redis.call('incr', KEYS[1])")
        .text();
    assertThat(zero.call("FUNCTION", "LOAD", LIBRARY).text()).isEqualTo("lib");
    call(zero, "ACL SETUSER app on >secret ~app:* &* +@all");

    RespConnection app = TENANTS.connect(second, "server/app", "secret");
    assertThat(call(app, "SELECT 4", "EVALSHA " + sha + " 1 app:n").number()).isEqualTo(1);
    assertThat(app.call("EVAL", "return redis.call('get', 'other')", "0").text()).contains("can't access");
    assertThat(call(app, "SELECT 9", "FCALL one 0").number()).isEqualTo(1);
    assertThat(app.call("GET", "other").text()).startsWith("NOPERM");
    assertThat(call(app, "INFO memory").text()).contains("number_of_cached_scripts:");
    assertThat(cluster.api().get("/tables/server%2Fdb9/users").good().findValuesAsString("name"))
        .containsExactly("app");

    call(zero, "SCRIPT FLUSH");
    assertThat(call(app, "SELECT 4").text()).isEqualTo("OK");
    assertThat(app.call("EVALSHA", sha, "1", "app:n").text()).startsWith("NOSCRIPT");
    call(zero, "ACL DELUSER app");
    assertThat(TENANTS.open(second).call("AUTH", "server/app", "secret").text()).startsWith("WRONGPASS");
  }

  @Test
  void thePasswordOfOneDatabaseDoesNotAdministerTheOthers() throws IOException {
    call(tenant("narrow"), "SELECT 3", "SET k v");
    cluster.awaitJob(cluster.api().put("/tables/narrow%2Fdb3/password", Map.of("password", "only-three")));
    RespConnection three = TENANTS.connect(second, "narrow/3", "only-three");

    assertThat(three.call("ACL", "SETUSER", "wide", "on", "nopass", "~*", "+@all").text())
        .startsWith("NOPERM");
    assertThat(words(call(three, "CONFIG SET maxmemory-policy allkeys-lru", "CONFIG GET maxmemory-policy")))
        .endsWith("allkeys-lru");
    assertThat(words(call(TENANTS.connect("narrow"), "CONFIG GET maxmemory-policy"))).endsWith("noeviction");
    assertThat(three.call("MOVE", "k", "4").text()).contains("names no table");
    assertThat(three.call("SWAPDB", "3", "4").isError()).isTrue();
    assertThat(three.call("SELECT", "4").isError()).isTrue();
  }

  @Test
  void separateDatabasesBecomeOneServerWithOneSettingAndBack() throws IOException {
    TENANTS.createTenant("older", Map.of("compute", "shared", "databases", "separate"));
    RespConnection listener = TENANTS.connect("older");
    RespConnection four = database("older", 4);
    call(listener, "CONFIG SET notify-keyspace-events Eg", "SUBSCRIBE news");
    call(four, "ACL SETUSER app on >secret ~* +@all", "CONFIG SET notify-keyspace-events Ex", "SET k v");
    assertThat(call(four, "PUBLISH news unheard").number()).isZero();
    assertThat(four.call("MOVE", "k", "0").text()).contains("--databases shared");

    assertThat(cluster.api().put("/tenants/older", Map.of("databases", "shared")).body().toString())
        .contains("databases_differ");
    call(four, "CONFIG SET notify-keyspace-events Eg");
    assertThat(
        cluster.api().put("/tenants/older", Map.of("databases", "shared")).good().get("databases").asString())
        .isEqualTo("shared");
    eventually(() -> assertThat(call(four, "PUBLISH news heard").number()).isEqualTo(1));
    assertThat(call(four, "MOVE k 0").number()).isEqualTo(1);
    assertThat(call(TENANTS.connect(second, "older/app", "secret"), "GET k").text()).isEqualTo("v");

    cluster.api().put("/tenants/older", Map.of("databases", "separate")).good();
    eventually(() -> assertThat(call(four, "PUBLISH news unheard").number()).isZero());
    assertThat(call(TENANTS.connect(second, "older/app@0", "secret"), "GET k").text()).isEqualTo("v");
  }

  @Test
  void aTokenLogsInWithoutAUserNameUntilItsPasswordChanges() throws IOException {
    String token = cluster.api().post("/tenants", Map.of("name", "token", "generatePassword", true)).good()
        .get("generatedToken").asString();
    RespConnection client = TENANTS.open(second);

    assertThat(call(client, "AUTH " + token, "CLIENT INFO").text()).contains("user=token");
    assertThat(call(TENANTS.open(second), "HELLO 3 AUTH default " + token, "SELECT 15").text())
        .isEqualTo("OK");
    cluster.api().put("/tenants/token/password", Map.of("generatePassword", true)).good();
    assertThat(TENANTS.open(second).call("AUTH", token).text()).startsWith("WRONGPASS");
  }

  @Test
  void anAllowListSeesTheClientThatAListedBalancerNames() throws IOException {
    TENANTS.createTenant("fenced", Map.of("allowList", List.of("192.0.2.0/24")));
    String login = "AUTH fenced " + TenantCluster.password("fenced") + "\r\n";
    String allowed = "PROXY TCP4 192.0.2.9 127.0.0.1 4000 6379\r\n";
    String version2 = "\r\n\r\n\0\r\nQUIT\n" + new String(
        HexFormat.of().parseHex("2111000cc00002097f0000010fa018eb"), StandardCharsets.ISO_8859_1);

    assertThat(exchange(BALANCER, allowed + login + "CLIENT INFO\r\n")).startsWith("+OK")
        .contains("addr=192.0.2.9:4000");
    assertThat(exchange(BALANCER, version2 + login)).isEqualTo("+OK\r\n");
    assertThat(exchange(BALANCER, "PROXY TCP4 198.51.100.1 127.0.0.1 4000 6379\r\n" + login))
        .startsWith("-WRONGPASS");
    assertThat(exchange(BALANCER, "PROXY TCP4 127.0.0.1 127.0.0.1 4000 6379\r\nGET k\r\n"))
        .as("never a local client").startsWith("-NOAUTH");
    assertThat(exchange(BALANCER, login)).as("without a header").isEmpty();
    assertThat(exchange("127.0.0.1", allowed + login)).as("from an unlisted address")
        .startsWith("-ERR unknown command").contains("-WRONGPASS");
  }

  private String exchange(String from, String sent) throws IOException {
    try (RespConnection client = new RespConnection(
        new Socket(InetAddress.getLoopbackAddress(), second.clientPort(), InetAddress.getByName(from), 0))) {
      client.timeout(ServerlessCluster.TIMEOUT);
      client.sendRaw(sent.getBytes(StandardCharsets.ISO_8859_1));
      client.flush();
      client.shutdownOutput();
      return new String(client.readToEnd(), StandardCharsets.ISO_8859_1);
    }
  }

  @Test
  void lolwutShowsTheVersion() throws IOException {
    assertThat(call(tenant("curious"), "LOLWUT").text()).matches("Redis ver\\. [0-9.]+\n");
  }

  @Test
  void aMonitorSeesTheCommandsOfAScript() throws IOException {
    RespConnection monitor = tenant("watched");
    RespConnection client = database("watched", 0);
    call(client, "SET k v");
    call(monitor, "MONITOR");

    assertThat(client.call("EVAL", "return redis.call('get', 'k')", "0").text()).isEqualTo("v");
    assertThat(List.of(monitor.read().text(), monitor.read().text()))
        .anyMatch(line -> line.endsWith("[0 lua] \"get\" \"k\""));
  }

  @Test
  void randomProgramsOverSeveralDatabasesAnswerAsRedis(@TempDir Path directory) {
    TENANTS.createTenant("random", Map.of("compute", "shared"));
    long seed = Sizes.seed("SharedDatabasesIT");
    Vocabulary words = Vocabulary.scattered();
    Piece index = Piece.oneOf("0", "1", "2", "0", "1", "2", "16", "-1");
    Grammar databases = new Grammar(List.of(Grammar.rule("MOVE", 12, words.key(), index),
        Grammar.rule("COPY", 12, words.key(), words.key(), Piece.word("DB"), index,
            Piece.maybe(50, Piece.word("REPLACE"))),
        Grammar.rule("SWAPDB", 1, index, index), Grammar.rule("DBSIZE", 2)), index);
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new Selecting(new RespTarget("127.0.0.1", redis.port()));
        Target tested = new Selecting(new RespTarget("127.0.0.1", second.clientPort(),
            Call.of("AUTH", "random", TenantCluster.password("random"))))) {
      // A program is drawn from two parts of its grammar, so this one is added several times.
      Grammar grammar = Grammars.allTypes(words, Payloads.of(judge)).and(databases).and(databases)
          .and(databases).and(databases);
      assertThat(new Differential(judge, tested, Compatibility.OVER_SLOTS)
          .search(grammar, seed, Sizes.of(80, 1500)).map(Difference::toString)).isEmpty();
    }
  }

  /** Runs a program in databases 0 to 2 in turn, and empties them first. */
  private record Selecting(Target server) implements Target {
    private static final int CALLS_PER_TURN = 4;

    @Override
    public List<byte[]> run(int protocol, List<Call> calls) {
      List<Call> all = new ArrayList<>(List.of(Call.of("FLUSHALL")));
      List<Integer> positions = new ArrayList<>();
      for (Call call : calls) {
        if (positions.size() % CALLS_PER_TURN == 0) {
          all.add(Call.of("SELECT", Integer.toString(positions.size() / CALLS_PER_TURN % 3)));
        }
        positions.add(all.size());
        all.add(call);
      }
      List<byte[]> replies = server.run(protocol, all);
      return positions.stream().map(replies::get).toList();
    }

    @Override
    public void close() {
      server.close();
    }
  }

  @Test
  void springSessionCleansUpOnBothFormsOfUrl() throws IOException {
    tenant("spring");
    cluster.awaitJob(cluster.api().post("/tables", Map.of("name", "spring/shop", "serverless", true)));
    String address = ":" + TenantCluster.password("spring") + "@127.0.0.1:" + second.clientPort();

    SpringSessions.assertIndexesAndCleansUp("redis://spring" + address + "/3");
    SpringSessions.assertIndexesAndCleansUp("redis://spring%2Fshop" + address);
  }
}
