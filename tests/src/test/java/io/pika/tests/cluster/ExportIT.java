package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.export.RdbDownload;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.show.Screen;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Exports are loaded into a real Redis and compared with their table. */
final class ExportIT {
  private static final int BALLAST_KEYS = 48;
  private static ServerlessCluster cluster;

  private final Path directory;
  private final Path file;

  ExportIT(@TempDir Path directory) {
    this.directory = directory;
    this.file = directory.resolve("dump.rdb");
  }

  @BeforeAll
  static void start() {
    cluster = ServerlessCluster.prepare(ServerlessCluster.layout().nodeSetting("request-timeout", "60s")
        .nodeSetting("long-reply-timeout", "5m")).startAll();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "serverless"})
  void redisLoadsEverything(String table) throws Exception {
    if (table.equals("classic")) {
      cluster.processes().createTable(table, 8, "");
    } else {
      cluster.createTable(table, Map.of("slots", 2));
    }
    fill(table);
    Map<String, String> expected = RedisWorld
        .contents(RedisWorld.address(cluster.gateway().clientPort(), table));
    if (table.equals("serverless")) {
      cluster.suspend(table);
    }

    assertThat(export(0, table)).contains("keys: " + expected.size() + ", function libraries: 1")
        .doesNotContain("the file has");
    assertRedisHas(expected, table);
    redisCli(table, "--rdb");
    assertRedisHas(expected, table);
    redisCli(table, "--functions-rdb");
    assertRedisHas(Map.of(), table);
  }

  @Test
  void jsonAndBloomFiltersAreExportedAndImported() throws Exception {
    cluster.processes().createTable("modules", 2, "");
    String large = "[" + "1.5,".repeat(50_000) + "null]";
    send("modules", "JSON.SET j $ " + large, "BF.RESERVE b 0.001 2", "BF.MADD b x y z",
        "EXPIREAT b 4000000000");
    send("modules", "FT.CREATE titles SCHEMA title TEXT");
    assertThat(export(0, "modules")).contains("keys: 2", "1 JSON document and needs the JSON module",
        "1 Bloom filter and needs the RedisBloom module", "create these again: titles");
    JsonNode report = exportAsJson("modules");
    assertThat(report.get("requires"))
        .hasToString("{\"redisVersion\":\"7.0\",\"modules\":[\"ReJSON\",\"bf\"]}");
    assertThat(report.at("/leftOut/searchIndexes")).hasToString("[\"titles\"]");
    ImportTarget copy = ImportTarget.create(cluster.processes(), "modules-copy", directory);
    copy.run(0, file.toString());
    assertThat(copy.call("JSON.GET j").text()).isEqualTo(large);
    assertThat(copy.call("BF.MEXISTS b x y z other").items()).map(each -> each.number()).containsExactly(1L,
        1L, 1L, 0L);
    assertThat(copy.call("EXPIRETIME b").number()).isEqualTo(4_000_000_000L);
  }

  private static void fill(String table) throws IOException {
    RedisWorld.fillLarge(cluster.connect(table));
    send(table, "SET text v EX 100000", "SET gone v PX 1", "SET number -70000", "SETBIT bits 20000000 1",
        "SETBIT bits 7 1",
        "PFADD visitors a b", "SADD ints 1 2", "RPUSH list a 1", "LINSERT list BEFORE 1 b", "HSET hash a 1",
        "ZADD zset 1.5 a -inf b",
        "GEOADD geo 13 38 p", "XGROUP CREATE empty g $ MKSTREAM", "XGROUP CREATECONSUMER empty g idle",
        "ZREMRANGEBYRANK large:zset 10 5000");
    try (RespConnection client = cluster.connect(table)) {
      client.call("FUNCTION", "LOAD",
          "#!lua name=lib\nredis.register_function('name', function() return '" + table + "' end)");
    }
    send(table, IntStream.range(0, 30).mapToObj(i -> "HSET small:" + i + " a " + i + " b 2 c 3")
        .toArray(String[]::new));
    // These do not compress, so they exceed a chunk and are written in two passes.
    for (int i = 0; i < 3; i++) {
      send(table, "RPUSH wide:list " + noise(i, 200_000), "XADD wide:stream * f " + noise(i, 200_000));
    }
  }

  @Test
  void fieldTtlsAreKeptOrDropped() throws IOException {
    cluster.processes().createTable("fields", 2, "");
    StringBuilder even = new StringBuilder();
    StringBuilder odd = new StringBuilder();
    StringBuilder read = new StringBuilder("HPEXPIRETIME h FIELDS 200");
    for (int i = 0; i < 200; i++) {
      (i % 2 == 0 ? even : odd).append(" f").append(i).append(" v");
      read.append(" f").append(i);
    }
    send("fields", "HSET h" + even, "HSETEX h EX 100000 FIELDS 100" + odd, "HEXPIRE h 5000 FIELDS 1 f77");
    List<RespValue> times = send("fields", read.toString()).items();

    assertThat(export(0, "fields", "--no-field-ttls")).doesNotContain("7.4");
    try (RedisServer redis = redis()) {
      assertThat(ImportTarget.send(redis, "HLEN h").number()).isEqualTo(200);
    }
    assertThat(export(0, "fields")).contains("needs Redis 7.4");
    assertThat(exportAsJson("fields").at("/requires/redisVersion").asString()).isEqualTo("7.4");
    ImportTarget copy = ImportTarget.create(cluster.processes(), "fields-copy", directory);
    copy.run(0, file.toString());
    assertThat(copy.call(read.toString()).items()).isEqualTo(times);

    Path redis8 = Path.of("../target/tools/redis/bin/redis-server").toAbsolutePath();
    assumeTrue(Files.isExecutable(redis8), redis8 + " is not installed");
    try (RedisServer redis = RedisServer.start(List.of(redis8.toString(), "--save", ""), directory)) {
      ImportTarget.awaitReply(redis, "INFO persistence", "\nloading:0");
      assertThat(ImportTarget.send(redis, read.toString()).items()).isEqualTo(times);
    }
  }

  @Test
  void aUserNeedsSyncAndEveryKey() throws IOException {
    cluster.processes().createTable("acl", 1, "");
    send("acl", "ACL SETUSER some on >pw ~a:* +@all", "ACL SETUSER reader on >pw ~* +@read +replconf",
        "ACL SETUSER exporter on >pw %R~* +sync +replconf");

    assertThat(export(5, "acl", "--user", "some", "--password", "pw")).contains("read access to all keys");
    assertThat(export(5, "acl", "--user", "reader", "--password", "pw")).contains("NOPERM", "sync");
    assertThat(directory).isEmptyDirectory();
    assertThat(export(0, "acl", "--user", "exporter", "--password", "pw")).contains("keys: 0");
    try (RespConnection replica = cluster.connect("acl")) {
      assertThat(replica.call("SYNC").toString()).contains("replicas are not served");
    }
  }

  @Test
  void aSlotIsASnapshot() throws IOException {
    createLarge("snapshot", 1);
    send("snapshot", "RPUSH z a b");

    download("snapshot", () -> send("snapshot", "RPUSH z c", "FLUSHALL", "SET zz new"));

    try (RedisServer redis = redis()) {
      assertThat(ImportTarget.send(redis, "DBSIZE").number()).isEqualTo(BALLAST_KEYS + 1);
      assertThat(ImportTarget.send(redis, "LLEN z").number()).isEqualTo(2);
    }
  }

  @Test
  void slotsThatMoveAreExportedOnce() throws IOException {
    createLarge("moving", 8);
    for (int i = 0; i < 50; i++) {
      send("moving", "SET small" + i + " v");
    }
    int target = cluster.processes().table("moving").at("/ranges/1/leader").asInt();

    RdbDownload.Totals totals = download("moving", () -> {
      cluster.awaitJob(cluster.api().post("/moves", Map.of("table", "moving", "slots", "1", "to", target)));
    });

    assertThat(totals.keys()).isEqualTo(BALLAST_KEYS + 50);
  }

  @Test
  void aFailureNamesItsCauseAndKeepsTheOldFile() throws IOException {
    createLarge("failing", 2);
    Files.writeString(file, "old");

    assertThatThrownBy(() -> download("failing",
        () -> cluster.awaitJob(cluster.api().post("/tables/failing/double", Map.of()))))
        .hasMessageContaining("slots are being split");
    assertThatThrownBy(() -> download("failing", () -> cluster.dropTable("failing")))
        .hasMessageContaining("dropped");

    assertThat(file).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("dump.rdb");
  }

  /** Slot 0 gets more than socket buffers hold, so a paused client stops the export within it. */
  private static void createLarge(String table, int slots) throws IOException {
    cluster.processes().createTable(table, slots, "");
    String tag = IntStream.range(0, 100).mapToObj(String::valueOf)
        .filter(each -> SlotHash.slot(each.getBytes(StandardCharsets.UTF_8), 8) == 0).findFirst()
        .orElseThrow();
    String value = noise(0, 512 << 10);
    send(table, IntStream.range(0, BALLAST_KEYS).mapToObj(i -> "SET a{" + tag + "}" + i + " " + value)
        .toArray(String[]::new));
  }

  /** Pauses at the first bytes to run something. */
  private RdbDownload.Totals download(String table, Executable meanwhile) throws IOException {
    AtomicBoolean first = new AtomicBoolean(true);
    try (RedisConnection connection = RedisConnection.open(
        RedisWorld.address(cluster.gateway().clientPort(), table),
        ServerlessCluster.TIMEOUT)) {
      return new RdbDownload(connection, _ -> {
        if (first.getAndSet(false)) {
          assertDoesNotThrow(meanwhile);
        }
      }).save(file, FieldTtls.KEEP);
    }
  }

  private void assertRedisHas(Map<String, String> expected, String table) throws IOException {
    try (RedisServer redis = redis()) {
      assertThat(ImportTarget.contents(redis)).isEqualTo(expected);
      assertThat(ImportTarget.send(redis, "FCALL name 0").text()).isEqualTo(table);
      if (!expected.isEmpty()) {
        String pending = "XPENDING large:stream readers";
        assertThat(ImportTarget.send(redis, pending)).isEqualTo(send(table, pending));
      }
    }
    Files.delete(file);
  }

  private RedisServer redis() {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    RedisServer redis = RedisServer.start(directory, "sanitize-dump-payload", "yes");
    ImportTarget.awaitReply(redis, "INFO persistence", "\nloading:0");
    return redis;
  }

  /** Connects to a data node, which leads some of a classic table's slots itself. */
  private void redisCli(String table, String option) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("redis-cli", "-p",
        String.valueOf(cluster.processes().node(1).clientPort()), "-n",
        cluster.processes().table(table).get("id").asString(), option, file.toString())
        .redirectErrorStream(true).start();
    try {
      assertThat(process.waitFor(ServerlessCluster.TIMEOUT)).isTrue();
      assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("finished with success");
    } finally {
      process.destroy();
    }
  }

  /** The hints follow the JSON object. */
  private JsonNode exportAsJson(String table) {
    String output = export(0, table, "-o", "json");
    return JsonMapper.shared().readTree(output.substring(output.indexOf('{'), output.lastIndexOf('}') + 1));
  }

  private String export(int exitCode, String table, String... options) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    Stream<String> command = Stream.of("export", table, file.toString(), "--node",
        "127.0.0.1:" + cluster.gateway().clientPort());
    int actual = PikaCommand
        .create(new Surroundings(screen, Map.of(), directory, Path.of("java"), InputStream.nullInputStream(),
            OutputStream.nullOutputStream(), _ -> null, "test"))
        .execute(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  private static RespValue send(String table, String... commands) throws IOException {
    RespValue reply = RespValue.OK;
    try (RespConnection client = cluster.connect(table)) {
      for (String command : commands) {
        reply = client.call(command.split(" ", -1));
        assertThat(reply.isError()).as("%.60s: %s", command, reply).isFalse();
      }
    }
    return reply;
  }

  private static String noise(int seed, int length) {
    byte[] bytes = new byte[length / 4 * 3];
    new Random(seed).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
