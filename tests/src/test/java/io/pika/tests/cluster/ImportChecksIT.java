package io.pika.tests.cluster;

import static io.pika.tests.cluster.ImportTarget.awaitReply;
import static io.pika.tests.cluster.ImportTarget.send;
import static io.pika.tests.cluster.ImportTarget.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.StateFile;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.tests.cluster.FakeCodis.Backend;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An import that has missed data, or was stopped early, says so and does not exit with 0. */
@ExtendWith(SharedCluster.class)
final class ImportChecksIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long DEADLINE_MS = 4_000_000_000_000L;

  private final Path directory;

  ImportChecksIT(@TempDir Path directory) {
    this.directory = directory;
  }

  @ParameterizedTest
  @EnumSource
  void aCodisProxyYieldsAllKeys(Backend backend, TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "codis-" + backend.name().toLowerCase(Locale.ROOT),
        directory);
    try (FakeCodis codis = new FakeCodis(backend)) {
      assertThat(table.run(0, codis.url(), "--dry-run")).contains("found 600 keys");
      for (String mode : List.of("", " --scan")) {
        table.run(0, (codis.url() + mode).split(" ", -1));
        assertThat(table.call("DBSIZE").number()).isEqualTo(FakeCodis.KEYS);
        assertThat(table.call("GET key7").text()).isEqualTo("key7");
        table.call("FLUSHDB");
      }
      assertThat(table.run(1, codis.url(), "--follow")).contains("cannot be followed");
      codis.migrating = true;
      assertThat(table.run(1, codis.url())).contains("migrating slot 7");
    }
  }

  @Test
  void pikaServersThatRefuseTheImporterAreAnError(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "codis-closed", directory);
    try (FakeCodis codis = new FakeCodis(Backend.PIKA_SLOTMIGRATE)) {
      codis.serversNeedPassword = true;
      assertThat(table.run(1, codis.url(), "--verify", "0")).contains("cannot list the keys of Pika",
          "NOAUTH",
          codis.server(0) + ", " + codis.server(1));
      codis.serversNeedPassword = false;
      for (int server = 0; server < 2; server++) {
        assertThat(table.run(0, codis.server(server), "--replace")).contains("keys of Pika's slot index");
      }
      assertThat(table.call("DBSIZE").number()).isEqualTo(FakeCodis.KEYS);
    }
  }

  @Test
  void keysThatEveryScanOmitsAreFound(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "codis-unlisted", directory);
    try (FakeCodis codis = new FakeCodis(Backend.CODIS_REDIS)) {
      codis.unlisted.addAll(List.of("key1", "key2"));
      assertThat(table.run(1, codis.url())).contains("2 keys that the source counts but does not list");
    }
    try (FakeCodis codis = new FakeCodis(Backend.PIKA)) {
      codis.unlisted.add("key1");
      assertThat(table.run(1, codis.url(), "--skip-existing")).contains("1 missing key: key1");
      codis.unlisted.clear();
      codis.alsoHashes.add("key5");
      assertThat(table.run(1, codis.url(), "--replace")).contains("also uses for another type: key5");
    }
  }

  @Test
  void everyKeyOfTheSourceIsLookedUp(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-missing", directory);
    try (RedisServer redis = redis()) {
      fill(redis);
      JavaProcess follower = table.follow(redis, "--db", "all");
      try {
        awaitFollowing(table, redis, follower);
        table.call("DEL key77");
      } finally {
        follower.terminate();
      }
      assertThat(follower.awaitExit(TIMEOUT)).isEqualTo(1);
      assertThat(follower.log()).contains("1 missing key: key77");
    }
  }

  /** The source is silent for longer than any fixed grace period should be. */
  @Test
  void theFirstSignalWaitsAndTheSecondAborts(TestCluster cluster) throws IOException {
    ImportTarget finished = ImportTarget.create(cluster, "import-stopped", directory);
    ImportTarget aborted = ImportTarget.create(cluster, "import-aborted", directory);
    try (RedisServer redis = redis();
        JavaProcess patient = finished.follow(redis);
        JavaProcess hasty = aborted.follow(redis)) {
      send(redis, "SET expiring 1 PXAT " + DEADLINE_MS);
      awaitFollowing(finished, redis, patient);
      awaitFollowing(aborted, redis, hasty);
      send(redis, "MULTI", "SET last 1", "CLIENT PAUSE 17000 ALL", "EXEC");
      signal(patient);
      signal(hasty);
      Awaitility.await().atMost(TIMEOUT).until(() -> hasty.log().contains("Ctrl-C again"));
      Awaitility.await().atMost(TIMEOUT).until(() -> !signal(hasty));

      assertThat(hasty.awaitExit(TIMEOUT)).isEqualTo(130);
      assertThat(hasty.log()).contains("aborted", "Left to do: catching up", "setting the expiry times (keys",
          "run the same command");
      assertThat(aborted.call("PEXPIRETIME expiring").number()).isGreaterThan(DEADLINE_MS);
      assertThat(patient.awaitExit(TIMEOUT)).as("%s", patient.log()).isZero();
      assertThat(patient.log()).contains("all the same");
      aborted.run(0, url(redis), "--until-caught-up");
      for (ImportTarget table : List.of(finished, aborted)) {
        assertThat(table.contents()).containsKey("last").isEqualTo(ImportTarget.contents(redis));
        assertThat(table.call("PEXPIRETIME expiring").number()).isEqualTo(DEADLINE_MS);
      }
    }
  }

  @Test
  void writesAfterTheStopAreAFailure(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-late-writes", directory);
    try (RedisServer redis = redis(); JavaProcess follower = table.follow(redis)) {
      fill(redis);
      awaitFollowing(table, redis, follower);
      signal(follower);
      // No comparison of values can see these writes.
      Awaitility.await().pollInterval(Duration.ofMillis(1)).atMost(TIMEOUT).until(() -> {
        send(redis, "SET key1 v");
        return !follower.isAlive();
      });
      assertThat(follower.awaitExit(TIMEOUT)).as("%s", follower.log()).isEqualTo(1);
      assertThat(follower.log()).contains("that the source took after the stop");
    }
  }

  @Test
  void aCheckpointIsNotTrustedWhenTheTableHasLostItsKeys(TestCluster cluster) throws IOException {
    try (RedisServer redis = redis()) {
      fill(redis);
      send(redis, "SAVE");
    }
    Path file = directory.resolve("dump.rdb");
    byte[] whole = Files.readAllBytes(file);
    byte[] damaged = whole.clone();
    damaged[damaged.length - 1] ^= 1;
    FileTime modified = Files.getLastModifiedTime(Files.write(file, damaged));
    assertThat(ImportTarget.create(cluster, "resume-first", directory).run(1, file.toString()))
        .contains("Left to do: reading the rest");
    Files.setLastModifiedTime(Files.write(file, whole), modified);
    String state = Files.readString(directory.resolve("resume-first.state"));
    for (String name : List.of("resume-empty", "resume-used")) {
      Files.writeString(directory.resolve(name + ".state"), state.replace("resume-first", name));
    }

    ImportTarget empty = ImportTarget.create(cluster, "resume-empty", directory);
    assertThat(empty.run(0, file.toString())).contains("started again");
    assertThat(empty.call("DBSIZE").number()).isEqualTo(5_000);
    ImportTarget used = ImportTarget.create(cluster, "resume-used", directory);
    used.call("SET other 1");
    assertThat(used.run(1, file.toString())).contains("resumed from byte", "missing keys of the snapshot");
  }

  @Test
  void aSpoolWithoutItsCheckpointIsDiscarded(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-spool", directory);
    try (RedisServer redis = redis()) {
      try (JavaProcess follower = table.follow(redis)) {
        awaitFollowing(table, redis, follower);
      }
      Files.delete(directory.resolve("import-spool.state"));
      send(redis, "SET new 1");
      table.run(0, url(redis), "--replace", "--verify", "0");
      assertThat(table.call("EXISTS new").number()).isEqualTo(1);
    }
  }

  @Test
  void dataInAnotherDatabaseIsNotASuccessfulImportOfNothing(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-elsewhere", directory);
    String log = Files.write(directory.resolve("made.aof"), log("SELECT 3", "SET a 1")).toString();
    try (RedisServer redis = redis()) {
      send(redis, "SELECT 3", "SET a 1", "SAVE");
      for (String source : List.of(url(redis), url(redis) + " --scan", directory + "/dump.rdb", log)) {
        assertThat(table.run(1, source.split(" ", -1))).contains("database 0 has none (choose with --db): 3");
      }
    }
    assertThat(table.run(0, log, "--db", "0")).contains("skipped 1 logged command of other databases");
  }

  @Test
  void aPipeThatEndsWithinACommandIsAFailure(TestCluster cluster) {
    ImportTarget table = ImportTarget.create(cluster, "import-pipe", directory);
    byte[] log = log("SET a 1", "SET b 2");
    assertThat(table.run(1, new ByteArrayInputStream(Arrays.copyOf(log, log.length - 3)), "-"))
        .contains("left out 1 incomplete command");
  }

  @Test
  void whatCannotBeReadOrCheckedIsNamed(TestCluster cluster) throws IOException {
    ImportTarget table = ImportTarget.create(cluster, "import-unchecked", directory);
    try (RedisServer redis = redis("rdbchecksum", "no")) {
      send(redis, "SET a 1 EX 100000", "SAVE", "ACL SETUSER default -pexpiretime -pttl");
      assertThat(table.run(0, directory + "/dump.rdb")).contains("has no checksum", "presence of its keys");
      assertThat(table.run(1, url(redis), "--scan", "--replace", "--verify", "0"))
          .contains("expiry time that the source refuses to report: a");
    }
  }

  /** Returns when the snapshot is in the table and the checkpoint is in the replication stream. */
  private static void awaitFollowing(ImportTarget table, RedisServer redis, JavaProcess follower)
      throws IOException {
    awaitReply(redis, "INFO replication", "state=online");
    send(redis, "SET following 1");
    table.awaitKey("following", follower);
    StateFile checkpoint = table.checkpoint();
    Awaitility.await().atMost(TIMEOUT)
        .until(() -> checkpoint.load().orElseThrow().place() instanceof Place.InLog);
  }

  /** Sends SIGTERM, which the importer treats as Ctrl-C. False if the process has ended. */
  private static boolean signal(JavaProcess process) {
    return process.isAlive() && ProcessHandle.of(process.pid()).map(ProcessHandle::destroy).orElse(false);
  }

  private static void fill(RedisServer redis) throws IOException {
    send(redis, IntStream.range(0, 5_000).mapToObj(i -> " key" + i + " v")
        .collect(Collectors.joining("", "MSET", "")));
  }

  private static byte[] log(String... commands) {
    return Arrays.stream(commands)
        .map(command -> Request.of(command.split(" ", -1)).raw().toString(StandardCharsets.US_ASCII))
        .collect(Collectors.joining()).getBytes(StandardCharsets.US_ASCII);
  }

  private RedisServer redis(String... settings) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    RedisServer redis = RedisServer.start(directory, settings);
    send(redis, "CONFIG SET repl-diskless-sync-delay 0");
    return redis;
  }
}
