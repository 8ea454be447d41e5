package io.pika.tests.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a follower without replication chooses its feed, notices what the feed hides, and decides its exit code. */
class MovingChecksIT extends MovingFixture {
  @Test
  void aDryRunNamesTheMethodAndItsLimitsAndChangesNothing() throws IOException {
    try (RedisServer redis = redis("repl-diskless-sync-delay", "0")) {
      Endpoint server = redis::connect;
      server.send("SET a 1");
      Transfer dry = importFrom(redis.port()).with("--follow", "--dry-run");
      assertThat(dry.run(0)).contains("found 1 key", "reported by MONITOR",
          "limit: MONITOR slows the source");
      assertThat(dry.run(0, "--enable-notifications")).contains("reported by keyspace notifications",
          "limit: consumer groups");
      assertThat(flags(server)).isEmpty();
      assertThat(dry.run(4, "--db", "all")).contains("one database");
      assertThat(dry.run(2, "--feed", "monitor", "--enable-notifications")).contains("leave out");
      server.send("ACL SETUSER default -monitor");
      assertThat(dry.run(1)).contains("cannot be followed", "--enable-notifications", "NOPERM");
      server.send("ACL SETUSER default -config +psync");
      assertThat(dry.run(0)).contains("method: replication");
      assertThat(dry.run(0, "--scan")).contains("does not show whether notify-keyspace-events");
      assertThat(importFrom(cluster.gateway().clientPort()).run(1, "--follow", "--scan"))
          .contains("cannot be followed");
      assertThat(table.snapshot()).isEmpty();
      assertThat(exportTo(redis.port()).run(0, "--dry-run", "--replace")).contains("PKCHANGES", "has keys");
      assertThat(server.snapshot()).containsOnlyKeys("a");
    }
  }

  @Test
  void notificationsAreTurnedOnOnlyForTheImportAndAFlushIsNoticed() throws IOException {
    try (RedisServer redis = redis("notify-keyspace-events", "Kx")) {
      Endpoint server = redis::connect;
      server.send("SELECT 2", "SET flushed 1", "SELECT 0", "SET other 1");
      Endpoint database = () -> {
        RespConnection client = redis.connect();
        client.call("SELECT", "2");
        return client;
      };
      String before = flags(server);
      Transfer transfer = importFrom(redis.port()).with("--enable-notifications", "--db", "2");
      transfer.follow().kill();
      try (JavaProcess follower = transfer.follow("-o", "json")) {
        assertThat(flags(server)).contains("A", "E");
        database.send("FLUSHDB", "SET kept 1");
        server.send("SET other 2");
        Transfer.await(follower, () -> assertThat(table.snapshot()).containsOnlyKeys("kept"));
        Transfer.awaitLog(follower, "\"pendingKeys\":0,\"differentKeys\":0,\"lagMs\":");
        assertThat(Transfer.stop(follower, 0)).contains("was flushed");
      }
      assertThat(flags(server)).isEqualTo(before);
      assertThat(directory.resolve("import.state")).doesNotExist();
    }
  }

  @Test
  void monitorFollowsAMoveThatHasWaitedAndAHotCollectionIsNotCopiedForEachChange() throws IOException {
    try (RedisServer redis = redis(); RespConnection waiting = redis.connect()) {
      Endpoint server = redis::connect;
      Application.fillLarge(server);
      try (JavaProcess follower = importFrom(redis.port()).follow()) {
        server.send("CONFIG RESETSTAT");
        waiting.send("BRPOPLPUSH", "jobs", "running", "0");
        waiting.flush();
        // Both keys are read twice: for the copy, and for the comparison after it.
        Transfer.await(follower, () -> assertThat(calls(server, "getrange")).isGreaterThanOrEqualTo(4));
        server.send("LPUSH jobs a");
        Transfer.await(follower, () -> assertThat(table.send("LLEN running").number()).isEqualTo(1));
        int changes = 20_000;
        server.send(Collections.nCopies(changes, "HINCRBY large:hash count 1").toArray(String[]::new));
        Transfer.await(follower, () -> assertThat(table.send("HGET large:hash count"))
            .isEqualTo(RespValue.bulk(Integer.toString(changes))));
        assertThat(calls(server, "hscan")).isBetween(1L, changes / 20L);
        Transfer.stop(follower, 0);
      }
    }
  }

  @Test
  void aLargeKeySpaceIsScannedAfterTheStopOnlyOnEvidenceOfADifference() throws IOException {
    try (RedisServer redis = redis()) {
      Endpoint server = redis::connect;
      server.fill("key", 51_000);
      Transfer transfer = importFrom(redis.port());
      assertThat(transfer.run(0, "--until-caught-up")).contains("a sample after the stop",
          "51,000 keys compared");
      assertThat(transfer.run(4, "--until-caught-up", "--scan")).contains("the table has keys already");
      try (JavaProcess follower = exportTo(redis.port()).follow("--replace")) {
        server.send("SET stray 1");
        table.send("SET key7 changed");
        assertThat(Transfer.stop(follower, 0)).contains("every key, after the stop");
      }
      assertThat(server.send("EXISTS stray").number()).isZero();
      assertThat(server.send("GET key7").text()).isEqualTo("changed");
    }
  }

  @Test
  void aStopUnderAWriterFailsAndCanBeResumed() throws IOException {
    try (RedisServer redis = redis()) {
      Endpoint server = redis::connect;
      Transfer transfer = importFrom(redis.port());
      try (JavaProcess follower = transfer.follow()) {
        CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(follower::terminate,
            Thread::startVirtualThread);
        try (RespConnection client = redis.connect()) {
          while (!exit.isDone()) {
            client.call("INCR", "count");
          }
        }
        assertThat(exit.join()).as("%s", follower.log()).isEqualTo(1);
        assertThat(follower.log()).contains("changed after the stop: count");
      }
      transfer.run(0, "--until-caught-up");
      assertSame(table.snapshot(), server.snapshot());
    }
  }

  @Test
  void replaceKeepsTheTablesOwnKeysAndMatchLimitsTheRest() throws IOException {
    try (RedisServer redis = redis()) {
      Endpoint server = redis::connect;
      server.send("MSET a1 new b1 new");
      table.send("MSET a1 old a2 own");
      assertThat(importFrom(redis.port()).run(0, "--until-caught-up", "--replace", "--match", "a*"))
          .contains("--replace kept 1 key that the source does not have: a2");
      assertThat(table.snapshot()).containsOnlyKeys("a1", "a2");
      assertThat(table.send("GET a1").text()).isEqualTo("new");
    }
  }

  @Test
  void anImportIsNotResumedWithAnotherPattern() throws IOException {
    try (RedisServer redis = redis()) {
      Endpoint server = redis::connect;
      server.send("SET a1 new");
      table.send("SET b1 own");
      Transfer transfer = importFrom(redis.port()).with("--replace");
      transfer.follow("--match", "a*").kill();
      assertThat(transfer.run(4, "--until-caught-up")).contains("keys a*", "delete it");
      transfer.run(0, "--until-caught-up", "--match", "a*");
      assertThat(table.snapshot()).containsOnlyKeys("a1", "b1");
    }
  }

  @Test
  void shortCollectionsThatExceedABatchsMemoryAreAllCopied() throws IOException {
    try (RedisServer redis = redis()) {
      Endpoint server = redis::connect;
      server.send(IntStream.range(0, 40).mapToObj(i -> "HSET h" + i + " f " + "x".repeat(250_000) + i)
          .toArray(String[]::new));
      assertThat(importFrom(redis.port()).run(0, "--until-caught-up")).contains("40 keys compared");
      assertSame(table.snapshot(), server.snapshot());
    }
  }

  @Test
  void anExportFailsForWhatTheTargetCannotHold() throws IOException {
    try (RedisServer redis = redis(); RedisServer valkey = redis(CurrentServer.VALKEY)) {
      table.send("HSET session a 1", "HPEXPIREAT session 4000000000000 FIELDS 1 a", "SET plain 1");
      try (RespConnection client = table.connect()) {
        client.call("FUNCTION", "LOAD",
            "#!lua name=lib\nredis.register_function('seven', function() return 7 end)");
      }
      Endpoint current = valkey::connect;
      assertThat(exportTo(valkey.port()).run(0)).contains("all the same");
      assertSame(current.snapshot(), table.snapshot());
      assertThat(current.send("FCALL seven 0").number()).isEqualTo(7);

      table.send("JSON.SET document $ 1");
      assertThat(exportTo(redis.port()).run(1, "--no-field-ttls", "--verify", "0"))
          .contains("document: ERR unknown command", "was not compared").doesNotContain("session");
      assertThat(exportTo(cluster.gateway().clientPort()).run(4, "--replace")).contains("delete it");
      Files.delete(directory.resolve("export.state"));
      assertThat(exportTo(cluster.gateway().clientPort()).run(4, "--replace")).contains("with pika import");
    }
  }

  @Test
  void pikaIsFollowedThoughItShowsCommandsEarlyAndHidesTransactions() throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    try (PikaDouble pika = new PikaDouble(newDirectory())) {
      pika.front().send("MSET a 1 b 2", "XADD events 5-1 a b", "SADD _internal:slotkey:4migrate:7 ka");
      try (JavaProcess follower = importFrom(pika.port()).follow()) {
        pika.front().send("SET " + PikaDouble.SLOW_KEY + " 1", "MSET empty  after-empty 1",
            "SADD _internal:slottag:4migrate:1 kb");
        Transfer.await(follower,
            () -> assertThat(table.snapshot()).containsKeys(PikaDouble.SLOW_KEY, "after-empty"));
        pika.front().send("MULTI", "DEL a", "HMSET hidden f v", "EXEC");
        Transfer.await(follower,
            () -> assertThat(table.snapshot()).containsKey("hidden").doesNotContainKey("a"));
        assertThat(Transfer.stop(follower, 0)).contains("Pika ran a transaction");
      }
      assertThat(table.send("KEYS _internal:*").items()).isEmpty();

      table.send("DEL b", "SET expires 1 EX 100000", "ZADD scores 1.5 a", "EXPIRE scores 100000",
          "XADD events 6-1 c d");
      exportTo(pika.port()).run(0, "--replace");
      assertThat(pika.store().send("DEL _internal:slotkey:4migrate:7 _internal:slottag:4migrate:1").number())
          .isEqualTo(2);
      for (String key : List.of("expires", "scores")) {
        assertThat(pika.store().send("PERSIST " + key).number()).isEqualTo(1);
        table.send("PERSIST " + key);
      }
      assertSame(pika.store().snapshot(), table.snapshot());
    }
  }

  @Test
  void codisIsFollowedOnEachServerBehindItsProxy() throws IOException {
    try (RedisServer first = redis();
        RedisServer second = redis();
        CodisDouble codis = new CodisDouble(List.of(first.port(), second.port()))) {
      followCodis(codis, List.of(first::connect, second::connect));
    }
    table.send("FLUSHDB");
    try (PikaDouble first = new PikaDouble(newDirectory());
        PikaDouble second = new PikaDouble(newDirectory());
        CodisDouble codis = new CodisDouble(List.of(first.port(), second.port()))) {
      followCodis(codis, List.of(first.store(), second.store()));
    }
  }

  private void followCodis(CodisDouble codis, List<Endpoint> servers) throws IOException {
    for (int i = 0; i < 20; i++) {
      codis.owner("key" + i).send("SET key" + i + " 1");
    }
    try (JavaProcess follower = importFrom(codis.port()).follow()) {
      for (int i = 10; i < 30; i++) {
        codis.owner("key" + i).send((i % 3 == 0 ? "DEL key" : "INCR key") + i);
      }
      Transfer.await(follower, () -> assertSame(table.snapshot(), union(servers)));
      Transfer.stop(follower, 0);
    }
    table.send("DEL key1 key2", "MSET new1 1 new2 2 new3 3");
    exportTo(codis.port()).run(0, "--replace");
    assertSame(union(servers), table.snapshot());
    for (String key : table.snapshot().keySet()) {
      assertThat(codis.owner(key).send("TYPE " + key).text()).isEqualTo("string");
    }
  }

  private static Map<String, String> union(List<Endpoint> servers) throws IOException {
    Map<String, String> all = new TreeMap<>();
    for (Endpoint server : servers) {
      assertThat(server.snapshot()).isNotEmpty();
      all.putAll(server.snapshot());
    }
    return all;
  }

  private static String flags(Endpoint server) throws IOException {
    return server.send("CONFIG GET notify-keyspace-events").items().getLast().text();
  }

  private static long calls(Endpoint server, String command) throws IOException {
    Matcher calls = Pattern.compile("cmdstat_" + command + ":calls=(\\d+)")
        .matcher(server.send("INFO commandstats").text());
    return calls.find() ? Long.parseLong(calls.group(1)) : 0;
  }
}
