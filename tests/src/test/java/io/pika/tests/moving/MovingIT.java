package io.pika.tests.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Moves in from a real server without replication and back again, each under a writer, with a kill and a cut feed. */
class MovingIT extends MovingFixture {
  @Test
  void kvrocksIsFollowedByMonitorAndKeptCurrent() throws IOException {
    try (RedisServer kvrocks = kvrocks()) {
      Endpoint server = kvrocks::connect;
      server.send("JSON.SET document $ {\"a\":[1,2],\"b\":\"c\"}");
      moveInAndBack(kvrocks, "MONITOR");
    }
  }

  @Test
  void redisIsFollowedByNotificationsAndKeptCurrent() throws IOException {
    try (RedisServer redis = redis("notify-keyspace-events", "KEA")) {
      Endpoint server = redis::connect;
      server.send("PFADD visitors a b c");
      moveInAndBack(redis, "keyspace notifications");
    }
  }

  @Test
  void redisWithoutNotificationsIsFollowedByMonitorAndKeptCurrent() throws IOException {
    try (RedisServer redis = redis(CurrentServer.REDIS)) {
      Endpoint server = redis::connect;
      server.send("HSET session a 1 b 2", "HPEXPIREAT session 4000000000000 FIELDS 1 a");
      moveInAndBack(redis, "MONITOR");
      for (Endpoint side : List.of(server, table)) {
        assertThat(side.send("HPEXPIRETIME session FIELDS 2 a b").items()).extracting(RespValue::number)
            .containsExactly(4_000_000_000_000L, -1L);
      }
      assertThat(server.send("CONFIG GET notify-keyspace-events").items().getLast().text()).isEmpty();
    }
  }

  @Test
  void entriesReleasedByXnackGoBack() throws IOException {
    try (RedisServer redis = redis(CurrentServer.REDIS)) {
      Endpoint server = redis::connect;
      table.send("XADD s 1-1 a b", "XADD s 1-2 a c", "XGROUP CREATE s g 0",
          "XNACK s g FAIL IDS 2 1-1 1-2 FORCE RETRYCOUNT 3", "XDEL s 1-1");

      exportTo(redis.port()).run(0);

      assertThat(server.send("XPENDING s g - + 9").items()).hasSize(2)
          .isEqualTo(table.send("XPENDING s g - + 9").items());
      assertThat(server.send("XINFO CONSUMERS s g").items()).isEmpty();
    }
  }

  private void moveInAndBack(RedisServer old, String method) throws IOException {
    Endpoint server = old::connect;
    Application.fillLarge(server);
    server.fill("cold:", 300);
    try (FaultProxy link = FaultProxy.to(old.port())) {
      assertThat(move(importFrom(link.port()), link, server, table)).contains("by " + method,
          "all keys were compared again because", "was lost");
    }
    try (FaultProxy link = FaultProxy.to(cluster.gateway().clientPort())) {
      Transfer back = Transfer.out(directory, tableUrl(link.port()), old.port());
      assertThat(back.run(4)).contains("the target has keys already");
      assertThat(move(back.with("--replace"), link, table, server)).as("PKCHANGES continues at its cursor")
          .doesNotContain("compared again because");
    }
  }

  /** Returns the output of the process that finished. */
  private static String move(Transfer transfer, FaultProxy link, Endpoint from, Endpoint to)
      throws IOException {
    from.send("MSET before-kill 1 before-cut 1", "DEL after-kill after-cut");
    try (Application application = new Application(from, transfer.words().size())) {
      try (JavaProcess killed = transfer.follow()) {
        application.awaitRounds(20);
        killed.kill();
      }
      from.send("DEL before-kill", "SET after-kill 1");
      try (JavaProcess follower = transfer.follow()) {
        link.hold();
        from.send("DEL before-cut", "SET after-cut 1");
        application.awaitRounds(10);
        link.disconnect();
        link.release();
        Transfer.await(follower,
            () -> assertThat(to.send("EXISTS before-kill before-cut").number()).isZero());
        application.awaitRounds(100);
        application.stop();
        Transfer.await(follower, () -> assertThat(from.send("KEYS short:*").items()).isEmpty());
        // Before the stop, whose scan would hide changes that the feed has missed.
        Transfer.await(follower,
            () -> assertSame(withoutGroups(to.snapshot()), withoutGroups(from.snapshot())));

        String output = Transfer.stop(follower, 0);

        assertSame(to.snapshot(), from.snapshot());
        assertThat(output).contains("resumed from", "all the same");
        return output;
      }
    }
  }

  /** Consumer groups change without a notification. */
  private static Map<String, String> withoutGroups(Map<String, String> snapshot) {
    snapshot.keySet().removeIf(key -> key.startsWith("groups of "));
    return snapshot;
  }
}
