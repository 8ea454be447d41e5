package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.pika.core.model.NodeRole;
import io.pika.testkit.process.ExternalProcess;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.InstalledTools;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;

/** Real client libraries with their default settings, while one of two gateways stops or is killed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit
final class GatewayLossIT {
  private static final String PASSWORD = TestCluster.passwordOf("acme");
  private static final String BALANCER = "127.0.0.9";
  private static final Path REDIS_PY = Path.of("../target/tools/redis-py").toAbsolutePath();

  private Path directory;
  private Path ioredis;
  private ServerlessCluster cluster;
  private List<Member> gateways;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    assumeTrue(Files.isDirectory(REDIS_PY), "redis-py is not installed");
    directory = temporary;
    ioredis = ScriptClientsIT.installIoredis(temporary);
    cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout().node("gateway-2", "gateway"));
    gateways = cluster.nodes(NodeRole.GATEWAY);
    for (Member gateway : gateways) {
      gateway.set("http-port", Integer.toString(FreePort.any()));
      gateway.set("sentinel-port", Integer.toString(FreePort.any()));
      gateway.set("proxy-protocol-from", BALANCER + "/32");
      gateway.set("shutdown-delay", "5s");
    }
    cluster.startAll().createTenant("acme", "shared");
  }

  @BeforeEach
  void restartAndEmpty() throws IOException {
    gateways.stream().filter(gateway -> !gateway.isAlive()).forEach(Member::start);
    await("the tenant is known", () -> {
      try (RespConnection client = connect(gateways.getFirst())) {
        return client.call("DEL", "lettuce", "jedis", "ioredis", "redis-py") instanceof RespValue.Int;
      }
    });
  }

  @AfterAll
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void bothGatewaysAreReplacedBehindHaproxyAndEveryCommandRunsOnce() throws Exception {
    int port = FreePort.any();
    try (ExternalProcess haproxy = startHaproxy(port);
        RedisClient lettuce = RedisClient
            .create(RedisURI.Builder.redis("127.0.0.1", port).withAuthentication("acme", PASSWORD).build());
        Counter java = lettuceCounter(lettuce.connect().async());
        Counter node = ioredisCounter(List.of(Integer.toString(port)));
        Counter python = redisPyCounter(List.of(Integer.toString(port)))) {
      List<Counter> counters = List.of(java, node, python);
      for (Member gateway : gateways) {
        awaitProgress(counters);
        gateway.terminate();
        gateway.start();
        await("HAProxy uses the new gateway",
            () -> haproxy.output().contains("redis/" + gateway.name() + " is UP"));
      }
      awaitProgress(counters);
      for (Counter counter : counters) {
        Counter.Result result = counter.stop().call();
        System.out.println("replacing gateways: " + counter.name() + " " + result);
        assertThat(result.errors()).as(counter.name()).isEmpty();
        assertThat(value(counter)).as(counter.name()).isEqualTo(result.replies());
      }
    }
  }

  @Test
  void aStoppingGatewayWarnsAndClosesBetweenTransactions() throws Exception {
    Member gateway = gateways.getLast();
    try (RespConnection notified = connect(gateway);
        RespConnection blocked = connect(gateway);
        RespConnection subscriber = connect(gateway);
        RespConnection transaction = connect(gateway)) {
      assertThat(notified.call("CLIENT", "MAINT_NOTIFICATIONS", "ON").text()).contains("RESP3");
      notified.call("HELLO", "3");
      assertThat(notified.call("CLIENT", "MAINT_NOTIFICATIONS", "ON", "moving-endpoint-type", "internal-ip"))
          .isEqualTo(RespValue.OK);
      subscriber.call("SUBSCRIBE", "news");
      blocked.send("BLPOP", "queue", "0");
      blocked.flush();
      transaction.call("MULTI");
      transaction.call("SET", "in-transaction", "1");
      CompletableFuture<Integer> stopped = CompletableFuture.supplyAsync(gateway::terminate,
          task -> Thread.ofVirtual().start(task));

      List<RespValue> push = notified.read().items();
      assertThat(push.getFirst().text()).isEqualTo("MOVING");
      assertThat(push.get(2).number()).isEqualTo(5);
      assertThat(push.getLast().isNull()).isTrue();
      assertThat(health(Integer.parseInt(gateway.setting("http-port")))).isEqualTo(503);
      assertThat(subscriber.readToEnd()).isEmpty();
      assertThat(transaction.call("EXEC").items()).containsExactly(RespValue.OK);
      assertThat(transaction.readToEnd()).isEmpty();
      assertThat(blocked.read().isNull()).isTrue();
      stopped.join();
    }
  }

  @Test
  void sentinelClientsContinueAfterTheirGatewayIsKilled() throws Exception {
    await("both gateways name the same master",
        () -> masterPort(gateways.getFirst()) == masterPort(gateways.getLast()));
    int masterPort = masterPort(gateways.getFirst());
    List<Member> masterFirst = gateways.getFirst().clientPort() == masterPort
        ? gateways
        : gateways.reversed();
    List<String> ports = masterFirst.stream().map(gateway -> gateway.setting("sentinel-port")).toList();
    try (RedisSentinelClient jedis = RedisSentinelClient.builder().masterName("mymaster")
        .sentinels(ports.stream().map(port -> new HostAndPort("127.0.0.1", Integer.parseInt(port)))
            .collect(Collectors.toSet()))
        .clientConfig(DefaultJedisClientConfig.builder().user("acme").password(PASSWORD).build())
        .sentinelClientConfig(DefaultJedisClientConfig.builder().user("acme").password(PASSWORD).build())
        .build();
        Counter java = Counter.inThread("jedis", () -> Long.signum(jedis.incr("jedis")));
        Counter node = ioredisCounter(ports);
        Counter python = redisPyCounter(ports)) {
      List<Counter> counters = List.of(java, node, python);
      awaitProgress(counters);
      masterFirst.getFirst().kill();
      awaitProgress(counters);
      assertThat(jedis.getCurrentMaster().getPort()).isEqualTo(masterFirst.getLast().clientPort());
      for (Counter counter : counters) {
        Counter.Result result = counter.stop().call();
        System.out.println("killing the master: " + counter.name() + " waited " + result.longestMs()
            + " ms, errors: " + result.errors().size());
        assertThat(value(counter)).as(counter.name()).isGreaterThanOrEqualTo(result.replies());
      }
    }
  }

  @Test
  void theSentinelPortKnowsNoTenant() throws IOException {
    try (RespConnection stranger = sentinel(gateways.getFirst())) {
      assertThat(stranger.call("AUTH", "acme", "wrong")).isEqualTo(stranger.call("AUTH", "acme", PASSWORD));
      assertThat(stranger.call("SENTINEL", "MASTERS").items()).singleElement()
          .satisfies(master -> assertThat(master.items().get(1).text()).isEqualTo("mymaster"));
      assertThat(stranger.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "acme").isNull()).isTrue();
      assertThat(stranger.call("GET", "key").isError()).isTrue();
      assertThat(stranger.call("PUBLISH", "+switch-master", "forged").isError()).isTrue();
      assertThat(stranger.call("SENTINEL", "FAILOVER", "mymaster").isError()).isTrue();
    }
  }

  /** The example in {@code etc/}, with other addresses. */
  private ExternalProcess startHaproxy(int port) throws IOException {
    Path program = InstalledTools.find("haproxy", "tools").orElseGet(() -> abort("haproxy is not installed"));
    int httpPort = FreePort.any();
    String example = Files.readString(Path.of("../etc/haproxy/haproxy.cfg"))
        .replace("0.0.0.0:6379", "127.0.0.1:" + port)
        .replace("0.0.0.0:8080", "127.0.0.1:" + httpPort)
        .replace("  mode tcp", "  mode tcp\n  source " + BALANCER);
    for (int i = 0; i < gateways.size(); i++) {
      String host = "10.0.0.1" + (i + 1);
      String http = gateways.get(i).setting("http-port");
      example = example
          .replace(host + ":9221 port 9290", "127.0.0.1:" + gateways.get(i).clientPort() + " port " + http)
          .replace(host + ":9290", "127.0.0.1:" + http);
    }
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), example);
    return ExternalProcess.start(new ProcessBuilder(program.toString(), "-db", "-f", file.toString()),
        directory.resolve("haproxy.log"),
        () -> health(httpPort) == 200);
  }

  private static int health(int port) {
    try (HttpSocket http = new HttpSocket(port)) {
      return http.send("GET /health HTTP/1.0\r\n\r\n").read().status();
    } catch (IOException notListening) {
      return 0;
    }
  }

  private static Counter lettuceCounter(RedisAsyncCommands<String, String> commands) {
    return Counter.inThread("lettuce", () -> {
      List<RedisFuture<Long>> replies = Stream.generate(() -> commands.incr("lettuce")).limit(20).toList();
      for (RedisFuture<Long> reply : replies) {
        reply.get();
      }
      return replies.size();
    });
  }

  private Counter ioredisCounter(List<String> ports) throws IOException {
    return Counter.inProcess("ioredis", script("node", ioredis.resolve("counter.js"), ports), directory);
  }

  private Counter redisPyCounter(List<String> ports) throws IOException {
    ProcessBuilder python = script("python3", Path.of("src/test/clients/redis-py/counter.py"), ports);
    python.environment().put("PYTHONPATH", REDIS_PY.toString());
    return Counter.inProcess("redis-py", python, directory);
  }

  private static ProcessBuilder script(String interpreter, Path script, List<String> ports) {
    return new ProcessBuilder(
        Stream.concat(Stream.of(interpreter, script.toString(), "acme", PASSWORD), ports.stream()).toList());
  }

  private void awaitProgress(List<Counter> counters) throws IOException {
    for (Counter counter : counters) {
      long before = value(counter);
      await(counter.name() + " goes on", () -> value(counter) > before + 100);
    }
  }

  private long value(Counter counter) throws IOException {
    try (RespConnection client = connect(
        gateways.stream().filter(Member::isAlive).findFirst().orElseThrow())) {
      return client.call("INCRBY", counter.name(), "0").number();
    }
  }

  private static int masterPort(Member gateway) throws IOException {
    try (RespConnection client = sentinel(gateway)) {
      return Integer
          .parseInt(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").items().getLast().text());
    }
  }

  private static RespConnection sentinel(Member gateway) throws IOException {
    return RespConnection.open("127.0.0.1", Integer.parseInt(gateway.setting("sentinel-port")),
        ServerlessCluster.TIMEOUT);
  }

  private static RespConnection connect(Member gateway) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", gateway.clientPort(), ServerlessCluster.TIMEOUT);
    client.call("AUTH", "acme", PASSWORD);
    return client;
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(ServerlessCluster.TIMEOUT).until(condition);
  }
}
