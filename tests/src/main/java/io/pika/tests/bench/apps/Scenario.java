package io.pika.tests.bench.apps;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A data set and the cases that run on it. */
public enum Scenario {
  STRINGS(100_000), SMALL(50_000), FRESH(100_000), LOGIN(100_000), LEADERBOARD(100_000), BULLMQ(1000),
  ZSET(1_000_000);

  private final int size;

  Scenario(int size) {
    this.size = size;
  }

  public void run(Rounds rounds, double scale, Path checkout) throws IOException, InterruptedException {
    int keys = Math.max(1, (int) (size * scale));
    switch (this) {
      case STRINGS -> strings(rounds, keys);
      case SMALL -> small(rounds, keys);
      case FRESH -> fresh(rounds, keys);
      case LOGIN -> login(rounds, keys);
      case LEADERBOARD -> leaderboard(rounds, keys);
      case BULLMQ -> rounds.measure("BullMQ jobs", new BullMqJobs(checkout, keys));
      case ZSET -> largeSortedSet(rounds, keys);
    }
  }

  private static void strings(Rounds rounds, int keys) throws IOException, InterruptedException {
    Traffic set = Traffic.pipelined("SET s:{key} {value}");
    rounds.fill("strings: fill", set, keys, 1);
    rounds.measure("SET", set, keys, 1);
    rounds.asAclUser().measure("SET as an ACL user", set, keys, 1);
  }

  /** Ten elements of 40 bytes. */
  private static void small(Rounds rounds, int keys) throws IOException, InterruptedException {
    String member = " " + "m".repeat(32) + "{member}";
    for (String fill : List.of("HSET h:{key}" + " f{member} {value}".repeat(10),
        "RPUSH l:{key}" + " {value}".repeat(10),
        "SADD e:{key}" + " {value}".repeat(10), "ZADD z:{key}" + (" {any}" + member).repeat(10))) {
      rounds.fill("small: fill by " + name(fill), Traffic.pipelined(40, fill), keys, 10);
    }
    for (String command : List.of("HGETALL h:{key}", "LRANGE l:{key} 0 -1", "SMEMBERS e:{key}",
        "ZRANGE z:{key} 0 -1",
        "ZRANK z:{key}" + member, "ZINCRBY z:{key} 1000" + member)) {
      rounds.measure("small: " + name(command), Traffic.pipelined(command), keys, 10);
    }
  }

  /** Twelve elements of 100 bytes. Each type is read right after it is written. */
  private static void fresh(Rounds rounds, int keys) throws IOException, InterruptedException {
    for (List<String> type : List.of(
        List.of("HSET fh:{key}" + " f{member} {value}".repeat(12), "HGETALL fh:{key}"),
        List.of("RPUSH fl:{key}" + " {value}".repeat(12), "LRANGE fl:{key} 0 -1"),
        List.of("ZADD fz:{key}" + " {any} {value}".repeat(12), "ZRANGE fz:{key} 0 -1"))) {
      rounds.fill("fresh: fill by " + name(type.getFirst()), Traffic.pipelined(type.getFirst()), keys, 12);
      rounds.measure("fresh: " + name(type.getLast()), Traffic.pipelined(type.getLast()), keys, 12);
    }
  }

  private static void login(Rounds rounds, int users) throws IOException, InterruptedException {
    String issueToken = "SETEX token:{key} 3600 {value}";
    String checkToken = "GET token:{key}";
    String loadProfile = "HGETALL user:{key}";
    rounds.fill("login: fill tokens", Traffic.pipelined(issueToken), users, 1);
    rounds.fill("login: fill profiles",
        Traffic.pipelined(40, "HSET user:{key} seen {any}" + " f{member} {value}".repeat(5)), users, 5);
    rounds.measure("login cache",
        Traffic.pipelined(checkToken, loadProfile, "EXPIRE token:{key} 3600", checkToken, loadProfile,
            "HSET user:{key} seen {any}", "INCR attempts:{key}", issueToken),
        users, 1);
  }

  private static void leaderboard(Rounds rounds, int players) throws IOException, InterruptedException {
    rounds.fill("leaderboard: fill", Traffic.pipelined("ZADD board {any} player:{key}"), players, 1);
    rounds.measure("leaderboard",
        Traffic.pipelined("ZINCRBY board 1000 player:{key}", "ZREVRANK board player:{key}",
            "ZSCORE board player:{key}", "ZREVRANGE board 0 9 WITHSCORES"),
        players, 1);
  }

  private static void largeSortedSet(Rounds rounds, int members) throws IOException, InterruptedException {
    rounds.fill("large sorted set: fill", Traffic.pipelined("ZADD large {any} member:{key}"), members, 1);
    rounds.measure("large sorted set: ZRANK", Traffic.pipelined("ZRANK large member:{key}"), members, 1);
  }

  private static String name(String command) {
    return command.substring(0, command.indexOf(' '));
  }
}
