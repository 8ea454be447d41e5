package io.pika.tests.cluster;

import static io.pika.tests.cluster.ImportTarget.awaitReply;
import static io.pika.tests.cluster.ImportTarget.contents;
import static io.pika.tests.cluster.ImportTarget.send;
import static io.pika.tests.cluster.ImportTarget.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  private RedisServer redis(String name, String... settings) throws IOException {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    RedisServer redis = RedisServer.start(Files.createDirectory(directory.resolve(name)), settings);
    send(redis, "CONFIG SET repl-diskless-sync-delay 0");
    return redis;
  }
}
