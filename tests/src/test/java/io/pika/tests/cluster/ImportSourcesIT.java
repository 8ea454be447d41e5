package io.pika.tests.cluster;

import static io.pika.tests.cluster.ImportTarget.awaitReply;
import static io.pika.tests.cluster.ImportTarget.contents;
import static io.pika.tests.cluster.ImportTarget.send;
import static io.pika.tests.cluster.ImportTarget.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.StateFile;
import io.pika.core.model.CrossSlot;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.tls.TestCertificate;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Whatever the source, exit code 0 means that the table equals it, and everything left out is named. */
@ExtendWith(SharedCluster.class)
class ImportSourcesIT {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  @Test
  void replicaStreamStartsInTheDatabaseItsMasterLastWrote(TestCluster cluster) throws Exception {
    ImportTarget table = ImportTarget.create(cluster, "import-replica", directory);
    try (RedisServer master = redis("master"); RedisServer replica = redis("replica")) {
      send(replica, "REPLICAOF 127.0.0.1 " + master.port());
      awaitReply(replica, "INFO replication", "master_link_status:up");
      send(master, "SET stays 1", "SELECT 3", "SET other 1");
      awaitReply(replica, "INFO keyspace", "db3:");
      JavaProcess follower = table.follow(replica);
      try {
        table.awaitKey("stays", follower);
        send(master, "SELECT 3", "FLUSHDB", "SET other 2", "SELECT 0", "SET last 1");
        table.awaitKey("last", follower);
      } finally {
        follower.terminate();
      }
      assertThat(follower.awaitExit(Duration.ofMinutes(1))).as("%s", follower.log()).isZero();
      assertThat(table.contents()).containsOnlyKeys("stays", "last").isEqualTo(contents(master));
    }
  }

  @Test
  void addressChoosesTheDatabase(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-database", directory);
    try (RedisServer redis = redis("source")) {
      send(redis, "SET zero 0", "SELECT 3", "SET three 3");
      for (String form : List.of("/3", "/3/ --scan", "?db=3 --until-caught-up")) {
        table.run(0, (url(redis) + form).split(" "));
        assertThat(table.contents()).as(form).containsOnlyKeys("three");
        table.call("FLUSHDB");
      }
      assertThat(table.run(2, url(redis) + "/3", "--db", "0")).contains("give only one");
      assertThat(table.run(2, url(redis), "--db", "-1")).contains("must be a database number");
    }
  }

  @Test
  void lateReplayExpiresWhatRedisWould(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-late", directory);
    table.run(0, log("SET cnt 5 PXAT 3000", "INCR cnt", "HSET s a 1", "PEXPIREAT s 3000", "HSET s b 2",
        "PEXPIREAT s 4000000000000 GT", "SET {r}a 1 EXAT 3", "RENAME {r}a {r}b", "APPEND {r}b x",
        "SET kept 1", "EXPIREAT kept 3",
        "PERSIST kept", "SETEX relative 100000 v"));
    assertThat(table.contents()).containsOnlyKeys("s", "kept", "relative");
    assertThat(table.call("HLEN s").number()).isEqualTo(2);
    assertThat(table.call("PEXPIRETIME s").number()).isEqualTo(4_000_000_000_000L);
    assertThat(table.call("TTL kept").number()).isEqualTo(-1);
    assertThat(table.call("TTL relative").number()).isBetween(1L, 100_000L);
  }

  @Test
  void logSeesExpiredKeysOfItsPreamble(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-preamble", directory);
    // The field aof-base = 1, then the keys a and b with value 5, which expired in 1970.
    Path file = rdb(
        "fa08616f662d62617365c001" + "fc01000000000000000001610135" + "fc01000000000000000001620135");
    Files.write(file, Files.readAllBytes(Path.of(log("INCR a", "INCR b", "PERSIST b"))),
        StandardOpenOption.APPEND);
    table.run(0, file.toString());
    assertThat(table.contents()).containsOnlyKeys("b");
    assertThat(table.call("GET b").text()).isEqualTo("6");
  }

  @Test
  void scanCopiesFunctionsAndNamesWhatItLeavesOut(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-extras", directory);
    try (RedisServer redis = redis("source"); RespConnection client = redis.connect()) {
      client.call("FUNCTION", "LOAD",
          "#!lua name=lib\nredis.register_function('seven', function() return 7 end)");
      // The stream's counters need not show a deletion: Redis 6 has none, and XSETID can lower them.
      send(redis, "XADD t 1-1 a b", "XADD t 2-1 a b", "XGROUP CREATE t g 0",
          "XREADGROUP GROUP g c STREAMS t >", "XDEL t 2-1", "XSETID t 2-1 MAXDELETEDID 0-1", "XSETID t 1-1");
      send(redis, "XADD s 1-1 a b", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XDEL s 1-1",
          "SELECT 1", "MSET a 1 b 2");
      assertThat(table.run(0, url(redis), "--scan")).contains("2 keys of database 1 left out");
      assertThat(table.contents()).isEqualTo(contents(redis));
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !table.call("FCALL seven 1 s").isError());
      assertThat(table.call("FCALL seven 1 s").number()).isEqualTo(7);

      send(redis, "ACL SETUSER default -dump -function");
      assertThat(table.run(1, url(redis), "--scan", "--replace", "--verify", "0"))
          .contains("left out 1 function library");
      assertThat(table.contents()).as("with the pending entry of the deleted message")
          .isEqualTo(contents(redis));
    }
  }

  @Test
  void resumedImportReportsEarlierLossesAndRestoresExpiry(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-resumed", directory);
    try (RedisServer redis = redis("source")) {
      send(redis, "SET first 1 PXAT 4000000000000");
      JavaProcess follower = table.follow(redis);
      try {
        table.awaitKey("first", follower);
        send(redis, "SELECT 1", "SET moved 1", "MOVE moved 0");
        // A checkpoint can list a loss while its position is still in the snapshot.
        StateFile checkpoint = new StateFile(directory.resolve("import-resumed.state"));
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> checkpoint.load().orElseThrow(),
            state -> state.place() instanceof Place.InLog && state.losses().toString().contains("MOVE"));
      } finally {
        follower.kill();
      }
      assertThat(table.run(4, url(redis))).contains("resume it with --follow");
      assertThat(table.run(1, url(redis), "--until-caught-up", "--verify", "0"))
          .contains("an earlier run left out 1 MOVE command");
      assertThat(table.call("PEXPIRETIME first").number()).isEqualTo(4_000_000_000_000L);
    }
  }

  @Test
  void oneNodeOfARedisClusterLeadsToAllShards(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-shards", directory);
    try (RedisServer a = shard("a", "0 5000");
        RedisServer b = shard("b", "5001 10000");
        RedisServer c = shard("c", "10001 16383")) {
      assertThat(table.run(1, url(a))).contains("only 5001 of");
      String meet = "CLUSTER MEET 127.0.0.1 " + a.port() + " "
          + send(a, "CONFIG GET cluster-port").items().get(1).text();
      send(b, meet);
      send(c, meet);
      List<RedisServer> shards = List.of(a, b, c);
      Map<String, String> expected = incrementAll(shards);
      for (String mode : List.of("", " --scan", " --until-caught-up")) {
        assertThat(table.run(0, (url(b) + mode).split(" "))).contains("Redis Cluster of 3 shards");
        assertThat(table.contents()).as(mode).hasSize(100).isEqualTo(expected);
        table.call("FLUSHDB");
      }
      assertShardFilesImport(table, shards);
      JavaProcess follower = table.follow(c);
      try {
        for (String key : expected.keySet()) {
          table.awaitKey(key, follower);
        }
        Map<String, String> changed = incrementAll(shards);
        Awaitility.await().atMost(Duration.ofMinutes(2))
            .until(() -> table.contents().entrySet().containsAll(changed.entrySet()));
        send(a, "FLUSHALL", "SET b 1");
        table.awaitKey("b", follower);
      } finally {
        follower.terminate();
      }
      assertThat(follower.log()).contains("FLUSHALL refused 1 time:");
      assertThat(table.contents()).hasSize(101).containsAllEntriesOf(contents(c));
    }
  }

  /** Each AOF directory has a snapshot and later commands. */
  private void assertShardFilesImport(ImportTarget table, List<RedisServer> shards) throws IOException {
    for (RedisServer shard : shards) {
      send(shard, "CONFIG SET appendfsync always appendonly yes");
      awaitReply(shard, "INFO persistence", "aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0");
    }
    Map<String, String> expected = incrementAll(shards);
    for (RedisServer shard : shards) {
      send(shard, "SAVE");
    }
    for (String file : List.of("dump.rdb", "appendonlydir")) {
      for (String shard : List.of("a", "b", "c")) {
        table.run(0, directory.resolve(shard).resolve(file).toString(), "--replace");
      }
      assertThat(table.contents()).as(file).hasSize(100).isEqualTo(expected);
      table.call("FLUSHDB");
    }
  }

  @Test
  void flushInTheLogOfOneShardKeepsTheKeysOfOthers(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-flush", directory);
    table.run(0, log("SET old 1", "FLUSHALL", "SET a 1"), "--replace");
    assertThat(table.run(1, log("FLUSHALL", "SET b 1"), "--replace")).contains("FLUSHALL refused",
        "BGREWRITEAOF");
    assertThat(table.contents()).containsOnlyKeys("a", "b");
  }

  @Test
  void verificationOfFilesFindsAMissingKeyAndStatesItsExtent(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-verified", directory);
    // Both inputs are long enough for the importer to write before it sees their end.
    assertThat(table.runAndChange(1, rdb("0001616710" + "78".repeat(10_000)), "DEL a"))
        .contains("differs from the source by 1 missing key");
    String sets = log(IntStream.range(0, 1000).mapToObj(i -> "SET k" + i % 10 + " v").toArray(String[]::new));
    assertThat(table.runAndChange(1, Path.of(sets), "DEL k7"))
        .contains("k7: it is a string in the source and not in");
    String mixed = log("SET a 1", "SET b 1", "INCR b");
    assertThat(table.run(0, mixed, "--replace")).contains("1 key compared",
        "not the results of other commands");
    assertThat(table.run(0, mixed, "--replace", "--verify", "0")).contains("was not compared");
  }

  /** Redis 8.10.5 wrote both files. */
  @Test
  void hashesWithTemplatesAreImported(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-templates", directory);
    for (String file : List.of("templates.rdb", "templates.aof")) {
      Path copy = Files.copy(Path.of("../proxy/src/test/resources/io/pika/proxy/rdb", file),
          directory.resolve(file));
      table.run(0, copy.toString(), "--verify", "100%");
      assertThat(table.call("DBSIZE").number()).as(file).isEqualTo(6);
      assertThat(table.call("HGET small name").text()).isEqualTo("Ada");
      assertThat(table.call("HGET large name").text()).isEqualTo("v".repeat(70));
      assertThat(table.call("HGET long-names id").text()).isEqualTo("2");
      table.call("FLUSHDB");
      table.call("FUNCTION FLUSH");
    }
  }

  @Test
  void gzipIsReadAndModuleKeysAreNamed(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-files", directory);
    // The JSON key j in an unknown encoding with an expiry time, the string a without one, and the JSON keys t as text and c as CBOR.
    Path plain = rdb("fc0000000000100000" + "07016a8145e25238df912c0905027b7d00" + "0001610135"
        + "0701748145e25238df912c0305027b7d00" + "0701638145e25238df912c04050aa16176d855449a99993e00");
    Path packed = directory.resolve("dump.rdb.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
      Files.copy(plain, out);
    }
    assertThat(table.run(0, packed.toString(), "--skip-modules"))
        .contains("skipped 1 key of type ReJSON-RL (encoding version 9): j");
    assertThat(table.call("JSON.GET c").text()).isEqualTo("{\"v\":[0.3]}");
    assertThat(table.call("JSON.GET t").text()).isEqualTo("{}");
    assertThat(table.call("GET a").text()).isEqualTo("5");
    assertThat(table.call("TTL a").number()).isEqualTo(-1);
    assertThat(table.run(1, plain.toString(), "--replace"))
        .containsSubsequence("left out 1 key of type ReJSON-RL", "--scan", "--skip-modules");
    assertThat(table.run(1, log())).contains("made.aof is empty");
    assertThat(table.run(1, "-")).contains("the standard input is empty");
    assertThat(table.run(1, Files.writeString(plain, "BZh9").toString())).contains("bzip2 archive");
  }

  @Test
  void serverIsReachedByEveryFormOfAddress(TestCluster cluster) throws Exception {
    ImportTarget table = ImportTarget.create(cluster, "import-addresses", directory);
    String pem = TestCertificate.of("ca", directory).save(directory, "ca").toString();
    String tlsPort = Integer.toString(FreePort.any());
    try (RedisServer redis = redis("source", "tls-port", tlsPort, "tls-cert-file", pem, "tls-key-file",
        directory.resolve("ca.key").toString(), "tls-auth-clients", "no")) {
      send(redis, "SET a 1", "ACL SETUSER ann on >s3cret ~* +@all");
      String host = "127.0.0.1:" + redis.port();
      assertThat(table.run(1, "rediss://127.0.0.1:" + tlsPort)).contains("--source-ca-file");
      for (String source : List.of(host, "valkey://ann:s3cret@" + host,
          "rediss://127.0.0.1:" + tlsPort + " --source-ca-file " + pem)) {
        assertThat(table.run(0, (source + " -o json").split(" "))).doesNotContain("s3cret");
        assertThat(table.call("GETDEL a").text()).isEqualTo("1");
      }
    }
  }

  @Test
  void dryRunPredictsRefusals(TestCluster cluster) throws IOException {
    String log = log("SET a v", "RENAME a b", "MSET a 1 b 2", "BITOP OR a a b");
    cluster.createTable("import-dry", 4, CrossSlot.REFUSE);
    ImportTarget refusing = new ImportTarget(cluster, "import-dry", directory);
    cluster.createCrossSlotTable("import-dry-cross", 4);
    cluster.createTable("import-dry-one", 1, "");
    for (String mode : List.of("--dry-run", "--replace")) {
      assertThat(refusing.contents()).isEmpty();
      assertThat(refusing.run(1, log, mode))
          .contains("RENAME refused 1 time: CROSSSLOT", "BITOP refused 1 time:").doesNotContain("MSET");
      assertThat(new ImportTarget(cluster, "import-dry-cross", directory).run(1, log, mode))
          .contains("RENAME").doesNotContain("BITOP");
      new ImportTarget(cluster, "import-dry-one", directory).run(0, log, mode);
    }
    assertThat(refusing.run(1, log("NOSUCH a"), "--dry-run")).contains("NOSUCH refused 1 time:");
  }

  @Test
  void anAtomicTableTakesCommandsAcrossSlots(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-atomic", directory);
    String log = log("RPUSH a 1 2", "RPOPLPUSH a b", "RENAME a c", "MSETEX 2 a 1 d 2 PXAT 1000", "PERSIST d");
    table.run(0, log, "--dry-run");
    table.run(0, log);
    assertThat(table.contents()).containsOnlyKeys("b", "c", "d");
    assertThat(table.call("LRANGE b 0 -1").items()).containsExactly(RespValue.bulk("2"));
  }

  @Test
  void anAtomicTableRefusesOnlyTheCommandThatIsTooLarge(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-too-large", directory);
    for (int i = 0; i < 65; i++) {
      table.call("RPUSH a " + "v".repeat(1 << 20));
    }
    assertThat(table.run(1, log("RENAME a b", "SET after 1"), "--replace"))
        .contains("RENAME refused 1 time: ERR");
    assertThat(table.call("DEL a after").number()).isEqualTo(2);
  }

  @Test
  void matchAppliesToEachKeyOfAnMset(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-match", directory);
    table.run(0, log("MSET a 1 b 2"), "--match", "a");
    assertThat(table.contents()).containsOnlyKeys("a");
  }

  @Test
  void followerReconnectsWhenTheSourceKillsItsClients(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-reconnect", directory);
    try (RedisServer redis = redis("source")) {
      JavaProcess follower = table.follow(redis);
      try {
        awaitReply(redis, "INFO replication", "state=online");
        for (String type : List.of("normal", "replica")) {
          Awaitility.await().atMost(Duration.ofMinutes(1))
              .until(() -> send(redis, "CLIENT KILL TYPE " + type).number() > 0);
          send(redis, "INCR " + type);
          table.awaitKey(type, follower);
        }
        // This write is still at the source when the stop comes.
        send(redis, "MULTI", "CLIENT KILL TYPE replica", "DEL normal", "EXEC");
      } finally {
        follower.terminate();
      }
      assertThat(follower.awaitExit(Duration.ofMinutes(1))).as("%s", follower.log()).isZero();
      assertThat(table.contents()).isEqualTo(contents(redis));
    }
  }

  @Test
  void classicPikaIsScannedAcrossALostConnectionAndItsHyperLogLogsAreNamed(TestCluster cluster)
      throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-classic", directory);
    try (FakeClassicPika pika = new FakeClassicPika()) {
      assertThat(table.run(1, pika.url()))
          .containsPattern("HyperLogLogs of Pika .not convertible.*: visitors");
      assertThat(pika.received()).contains("XINFO STREAM events").doesNotContain("XINFO GROUPS events");
      assertThat(table.call("XLEN events").number()).isEqualTo(1);
    }
  }

  @Test
  void comparisonFindsExtraKeysAndWrongExpiry(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-compared", directory);
    try (RedisServer redis = redis("source")) {
      JavaProcess follower = table.follow(redis);
      try {
        awaitReply(redis, "INFO replication", "state=online");
        send(redis, "SET a 1");
        table.awaitKey("a", follower);
        table.call("SET extra 1");
        table.call("EXPIRE a 100000");
      } finally {
        follower.terminate();
      }
      assertThat(follower.awaitExit(Duration.ofMinutes(1))).isEqualTo(1);
      assertThat(follower.log()).contains("1 key that the source does not have: extra",
          "another expiry time than at the source: a").doesNotContain("all the same");
      assertThat(table.run(0, url(redis), "--replace"))
          .contains("--replace kept 1 key that the source does not have: extra");
      assertThat(table.run(0, rdb("0001610131").toString(), "--replace"))
          .contains("--replace kept 1 key that");
    }
  }

  @Test
  void lateReplayExpiresFieldsAsRedisWould(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-late-fields", directory);
    table.run(0, log("HSETEX h PXAT 3000 FIELDS 2 gone 1 kept 1", "HINCRBY h gone 1", "HINCRBY h kept 1",
        "HPEXPIREAT h 4000000000000 FIELDS 1 kept", "MSETEX 1 n 1 PXAT 3000", "INCR n"));
    assertThat(table.contents()).containsOnlyKeys("h");
    assertThat(table.call("HGETALL h").items()).extracting(RespValue::text).containsExactly("kept", "2");
    assertThat(table.call("HPEXPIRETIME h FIELDS 1 kept").items().getFirst().number())
        .isEqualTo(4_000_000_000_000L);
  }

  private RedisServer redis(String name, String... settings) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    RedisServer redis = RedisServer.start(Files.createDirectory(directory.resolve(name)), settings);
    send(redis, "CONFIG SET repl-diskless-sync-delay 0");
    return redis;
  }

  /** A version 10 file without a checksum. */
  private Path rdb(String entriesHex) throws IOException {
    return Files.write(directory.resolve("made.rdb"),
        HexFormat.of().parseHex("524544495330303130" + entriesHex + "ff" + "00".repeat(8)));
  }

  private String log(String... commands) throws IOException {
    StringBuilder log = new StringBuilder();
    for (String command : commands) {
      log.append(Request.of(command.split(" ")).raw().toString(StandardCharsets.US_ASCII));
    }
    return Files.writeString(directory.resolve("made.aof"), log).toString();
  }

  private RedisServer shard(String name, String slots) throws IOException {
    RedisServer shard = redis(name, "cluster-enabled", "yes", "cluster-port",
        Integer.toString(FreePort.any()));
    send(shard, "CLUSTER ADDSLOTSRANGE " + slots);
    return shard;
  }

  /** Offers 100 counters to each shard, which takes its own. Returns the cluster's contents. */
  private static Map<String, String> incrementAll(List<RedisServer> shards) throws IOException {
    Map<String, String> all = new TreeMap<>();
    for (RedisServer shard : shards) {
      awaitReply(shard, "CLUSTER INFO", "cluster_state:ok");
      try (RespConnection client = shard.connect()) {
        for (int i = 0; i < 100; i++) {
          client.call("INCR", "key" + i);
        }
      }
      all.putAll(contents(shard));
    }
    return all;
  }
}
