package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * A server that holds the source's keys, or some of them.
 *
 * @param slots its hash slots in a Redis Cluster, as ascending ranges; empty for a server that holds all keys
 */
record Shard(RedisAddress address, String slots, ServerInfo info) {
  private static final Duration REPLY = Duration.ofSeconds(60);
  static final int CLUSTER_SLOTS = 16384;

  /** The server itself, or every master of the Redis Cluster that it belongs to, in slot order. */
  static List<Shard> discover(RedisAddress seed) throws IOException {
    try (RedisConnection connection = RedisConnection.open(seed, REPLY)) {
      ServerInfo info = ServerInfo.read(connection);
      boolean clustered = info.field("cluster_enabled").equals("1");
      if (clustered || info.text().isEmpty()) {
        RedisReply ranges = connection.call("CLUSTER", "SLOTS");
        if (!ranges.isError()) {
          return masters(seed, ranges.items());
        }
        if (clustered || refusesCrossSlot(connection)) {
          throw new RedisTrouble(
              "the source is a Redis Cluster, and finding its shards needs CLUSTER SLOTS: " + ranges.text());
        }
      }
      return List.of(new Shard(seed, "", info));
    }
  }

  /** Reveals a cluster to a user who may only read keys. */
  private static boolean refusesCrossSlot(RedisConnection connection) throws IOException {
    return connection.call("EXISTS", "a", "b").text().startsWith("CROSSSLOT");
  }

  private static List<Shard> masters(RedisAddress seed, List<RedisReply> ranges) throws IOException {
    Map<Long, List<RedisReply>> sorted = new TreeMap<>();
    for (RedisReply range : ranges) {
      sorted.put(range.items().getFirst().number(), range.items());
    }
    Map<RedisAddress, StringJoiner> owners = new LinkedHashMap<>();
    long covered = 0;
    for (List<RedisReply> range : sorted.values()) {
      List<RedisReply> master = range.get(2).items();
      boolean sameHost = master.getFirst() instanceof RedisReply.Nil || master.getFirst().text().isEmpty();
      RedisAddress address = seed.at(sameHost ? seed.host() : master.getFirst().text(),
          (int) master.get(1).number());
      owners.computeIfAbsent(address, first -> new StringJoiner(","))
          .add(range.get(0).number() + "-" + range.get(1).number());
      covered += range.get(1).number() - range.get(0).number() + 1;
    }
    if (covered != CLUSTER_SLOTS) {
      throw new RedisTrouble("only " + covered + " of the source cluster's " + CLUSTER_SLOTS
          + " slots have a master; repair it first");
    }
    List<Shard> shards = new ArrayList<>();
    for (Map.Entry<RedisAddress, StringJoiner> owner : owners.entrySet()) {
      shards.add(inspect(owner.getKey(), owner.getValue().toString()));
    }
    return shards;
  }

  private static Shard inspect(RedisAddress master, String slots) throws IOException {
    try (RedisConnection connection = RedisConnection.open(master, REPLY)) {
      String nodes = connection.demand("CLUSTER", "NODES").text();
      if (nodes.contains("->-") || nodes.contains("-<-")) {
        throw new RedisTrouble(
            master + " is migrating slots, so keys could be missed; import when that has finished");
      }
      return new Shard(master, slots, ServerInfo.read(connection));
    }
  }

  BitSet slotSet() {
    BitSet set = new BitSet();
    for (String range : (isClustered() ? slots : "0-" + (CLUSTER_SLOTS - 1)).split(",", -1)) {
      String[] ends = range.split("-", 2);
      set.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
    }
    return set;
  }

  boolean isClustered() { return !slots.isEmpty(); }

  /** Tells this shard's state file and marks from those of the others. */
  String suffix() {
    return isClustered() ? ".shard-" + slots.substring(0, slots.indexOf('-')) : "";
  }
}
