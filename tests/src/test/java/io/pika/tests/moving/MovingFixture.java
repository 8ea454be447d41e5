package io.pika.tests.moving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.InstalledTools;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A serverless cluster for a suite, and an empty table for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit
abstract class MovingFixture {
  ServerlessCluster cluster;
  Path directory;
  Endpoint table;
  private String tableName;
  private int tables;

  @BeforeAll
  void startCluster() {
    cluster = ServerlessCluster.prepare(ServerlessCluster.smallLayout()).startAll();
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void createTable(@TempDir Path temporary) {
    directory = temporary;
    String name = "moving" + tables++;
    tableName = name;
    cluster.createTable(name, Map.of("slots", 2, "crossSlot", "atomic"));
    table = () -> cluster.connect(name);
  }

  String tableUrl(int port) {
    return Transfer.url(port) + "/" + tableName;
  }

  Transfer importFrom(int port) {
    return Transfer.in(directory, port, tableUrl(cluster.gateway().clientPort()));
  }

  Transfer exportTo(int port) {
    return Transfer.out(directory, tableUrl(cluster.gateway().clientPort()), port);
  }

  /** A Redis whose ACL denies replication. */
  RedisServer redis(String... settings) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    return withoutReplication(RedisServer.start(newDirectory(), settings));
  }

  RedisServer redis(CurrentServer kind) throws IOException {
    assumeTrue(kind.program().isPresent(), kind + " is not installed");
    return withoutReplication(kind.start(newDirectory()));
  }

  RedisServer kvrocks() throws IOException {
    Optional<Path> program = InstalledTools.find("kvrocks", "tools-kvrocks");
    assumeTrue(program.isPresent(), "kvrocks is not installed");
    return RedisServer.start(List.of(program.orElseThrow().toString()), newDirectory(), "log-dir", "stdout",
        "workers", "2");
  }

  Path newDirectory() throws IOException {
    return Files.createTempDirectory(directory, "server");
  }

  private static RedisServer withoutReplication(RedisServer redis) throws IOException {
    Endpoint endpoint = redis::connect;
    endpoint.send("ACL SETUSER default -psync -sync");
    return redis;
  }

  /** Names the keys that differ, because whole snapshots are too long to read. */
  static void assertSame(Map<String, String> actual, Map<String, String> expected) {
    assertThat(Stream.concat(actual.keySet().stream(), expected.keySet().stream()).distinct()
        .filter(key -> !Objects.equals(actual.get(key), expected.get(key)))
        .map(key -> "%s is %.300s instead of %.300s".formatted(key, actual.get(key), expected.get(key))))
        .isEmpty();
    assertThat(expected).isNotEmpty();
  }
}
