package io.pika.tests.cluster;

import static io.pika.tests.cluster.ImportTarget.awaitReply;
import static io.pika.tests.cluster.ImportTarget.contents;
import static io.pika.tests.cluster.ImportTarget.send;
import static io.pika.tests.cluster.ImportTarget.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.proxy.protocol.Request;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RdbFuzz;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from Redis 8.8 and Valkey 9.1, which {@code ./pika test} installs. */
@ExtendWith(SharedCluster.class)
class ImportVersionsIT {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"redis", "valkey"})
  void everyWayGivesEqualContents(String server, TestCluster cluster) throws IOException {
    try (RedisServer source = start(server, "appendonly", "yes")) {
      ImportTarget table = ImportTarget.create(cluster, "import-all-" + server, directory);
      fill(source, "base:");
      send(source, "BGREWRITEAOF");
      awaitReply(source, "INFO persistence", "aof_rewrite_in_progress:0");
      fill(source, "log:");
      RedisWorld.change(source, 1, 10);
      send(source, "SAVE");
      for (String way : List.of(directory + "/dump.rdb", directory + "/appendonlydir",
          url(source) + " --until-caught-up", url(source) + " --scan")) {
        table.run(0, way.split(" "));
        assertThat(table.contents()).as(way).isEqualTo(contents(source));
        table.call("FLUSHDB");
      }
      assertDumpsRestore(source, TestCluster.connect(cluster.node(1), "import-all-" + server, ""));
      assertThat(table.contents()).as("RESTORE").isEqualTo(contents(source));
    }
  }

  private static void assertDumpsRestore(RedisServer source, RespConnection table) throws IOException {
    try (table; RespConnection client = source.connect()) {
      for (RespValue key : client.call("KEYS", "*").items()) {
        long expireAtMs = Math.max(0, client.call("PEXPIRETIME", key.text()).number());
        byte[][] restore = Request.of("RESTORE", key.text(), Long.toString(expireAtMs), "", "ABSTTL").args();
        restore[3] = ((RespValue.Bulk) client.call("DUMP", key.text())).bytes();
        assertThat(table.call(restore)).as(key.text()).isEqualTo(RespValue.OK);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis", "valkey"})
  void fieldExpiryIsCopied(String server, TestCluster cluster) throws IOException {
    try (RedisServer source = start(server, "appendonly", "yes")) {
      ImportTarget table = ImportTarget.create(cluster, "import-fields-" + server, directory);
      fillExpiringFields(source);
      send(source, "HSETEX small EX 200000 FIELDS 1 c 3", "HINCRBYFLOAT small a 0.5");
      table.run(0, directory + "/appendonlydir");
      assertSameFields(source, table);
      // Replication, then DUMP, then pages.
      for (String rule : List.of("+@all", "-psync", "-dump")) {
        table.call("FLUSHDB");
        send(source, "ACL SETUSER default " + rule);
        table.run(0, url(source));
        assertSameFields(source, table);
      }
    }
  }

  @Test
  void verificationFindsAWrongFieldExpiry(TestCluster cluster) throws IOException {
    try (RedisServer source = start("redis")) {
      ImportTarget table = ImportTarget.create(cluster, "import-wrong-fields", directory);
      fillExpiringFields(source);
      JavaProcess follower = table.follow(source);
      try {
        table.awaitKey("small", follower);
        table.call("HPERSIST small FIELDS 1 a");
      } finally {
        follower.terminate();
      }
      assertThat(follower.awaitExit(Duration.ofMinutes(1))).isEqualTo(1);
      assertThat(follower.log()).contains("small: the expiry times of its fields differ",
          "1 sampled key that is missing or different: small");
    }
  }

  private static void assertSameFields(RedisServer source, ImportTarget table) throws IOException {
    assertThat(table.contents()).isEqualTo(contents(source));
    for (String key : List.of("small", "large")) {
      String times = "HPEXPIRETIME " + key + " FIELDS 3 a b c";
      assertThat(table.call(times).items()).isEqualTo(send(source, times).items());
    }
  }

  @Test
  void streamStateOfRedis8IsCopiedOrNamed(TestCluster cluster) throws IOException {
    try (RedisServer source = start("redis", "cluster-enabled", "yes", "cluster-port",
        Integer.toString(FreePort.any()))) {
      ImportTarget table = ImportTarget.create(cluster, "import-streams", directory);
      send(source, "CLUSTER ADDSLOTSRANGE 0 16383");
      awaitReply(source, "CLUSTER INFO", "cluster_state:ok");
      send(source, "XADD s 1-1 a b", "XADD s IDMP producer one * a c", "XGROUP CREATE s g 0",
          "XREADGROUP GROUP g c STREAMS s >", "XNACK s g FAIL IDS 1 1-1", "XGROUP CREATE s empty 0",
          "XNACK s empty FATAL IDS 1 1-1 FORCE", "XDEL s 1-1");
      for (String rule : List.of("+@all", "-psync", "-dump")) {
        send(source, "ACL SETUSER default " + rule);
        assertThat(table.run(1, url(source))).contains("1 idempotency ID of stream producers: s")
            .doesNotContain("XNACK", "differ");
        for (String asked : List.of("XLEN s", "XPENDING s g - + 1", "XPENDING s empty - + 9",
            "XINFO CONSUMERS s empty")) {
          assertThat(table.call(asked)).as(asked).isEqualTo(send(source, asked));
        }
        table.call("FLUSHDB");
      }
    }
  }

  @Test
  void releasedEntriesAreImportedAndExported(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-released", directory);
    String pending = "XPENDING s g - + 1";
    try (RedisServer source = start("redis", "appendonly", "yes")) {
      send(source, "XADD s 1-1 a b", "XADD s 1-2 a c", "XGROUP CREATE s g 0",
          "XREADGROUP GROUP g c CLAIM 0 STREAMS s >", "XNACK s g FAIL IDS 1 1-1 RETRYCOUNT 5",
          "INCREX n EX 9999");
      for (String way : List.of(directory + "/appendonlydir", url(source), url(source) + " --scan")) {
        table.call("FLUSHDB");
        table.run(0, way.split(" "));
        assertThat(table.call(pending)).as(way).isEqualTo(send(source, pending));
      }
    }
    Path file = directory.resolve("exported.rdb");
    assertThat(table.export(file)).contains("needs Redis 8.8");
    try (RedisServer target = start("redis", "dbfilename", "exported.rdb")) {
      awaitReply(target, "INFO persistence", "loading:0");
      assertThat(send(target, pending)).isEqualTo(table.call(pending));
    }
    table.run(0, file.toString(), "--replace");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis", "valkey"})
  void damagedFileGivesAClearError(String server) throws IOException {
    try (RedisServer source = start(server, "rdbcompression", "no")) {
      fill(source, "");
      fillExpiringFields(source);
      send(source, "SAVE");
    }
    try (JavaProcess fuzz = JavaProcess.start("fuzz", directory.resolve("fuzz.log"), RdbFuzz.class.getName(),
        List.of("-Xmx48m", "-XX:+ExitOnOutOfMemoryError"), List.of(directory + "/dump.rdb"))) {
      assertThat(fuzz.awaitExit(Duration.ofMinutes(2))).as(fuzz::tail).isZero();
    }
  }

  private static void fill(RedisServer source, String prefix) throws IOException {
    send(source,
        Stream
            .of("SET @text v EX 100000", "SET @float 1", "INCRBYFLOAT @float 0.5", "SADD @set a b c",
                "SPOP @set", "SADD @ints 1 2", "RPUSH @list a 1", "HSET @hash a 1",
                "HINCRBYFLOAT @hash a 0.5", "EXPIRE @hash 100000", "ZADD @zset 1.5 a", "XADD @s 1-1 a b",
                "XADD @s MAXLEN ~ 100 2-1 a c", "XADD @s * a d", "XTRIM @s MAXLEN 2",
                "XGROUP CREATE @s g 0", "XREADGROUP GROUP g c STREAMS @s >", "XACK @s g 2-1")
            .map(command -> command.replace("@", prefix)).toArray(String[]::new));
  }

  private static void fillExpiringFields(RedisServer source) throws IOException {
    send(source, "HSET small a 1 b 2", "HEXPIRE small 100000 FIELDS 1 a",
        "HSET large a 1 b 2 c " + "x".repeat(100), "HEXPIRE large 100000 FIELDS 2 a c");
  }

  private RedisServer start(String server, String... settings) {
    Path program = Path.of("../target/tools", server, "bin", server + "-server").toAbsolutePath();
    assumeTrue(Files.isExecutable(program), program + " is not installed");
    return RedisServer.start(List.of(program.toString(), "--save", "", "--repl-diskless-sync-delay", "0",
        "--appendfsync", "always"), directory, settings);
  }
}
