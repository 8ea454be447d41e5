package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.routing.SlotHash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A server that holds the source's keys, or some of them.
 *
 * @param slots its hash slots in a Redis Cluster or in Codis, as ascending ranges; empty for a server or proxy that has all keys
 * @param codis null unless this is a Codis proxy, or a server that was found through one
 */
public record Shard(RedisAddress address, String slots, ServerInfo info, @Nullable CodisProxy codis) {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final int CLUSTER_SLOTS = 16384;

  /** The server itself, or every master of its Redis Cluster, or the servers that a Codis proxy cannot scan; in slot order. */
  public static List<Shard> discover(RedisAddress seed) throws IOException {
    try (RedisConnection connection = RedisConnection.open(seed, REPLY)) {
      ServerInfo info = ServerInfo.read(connection);
      boolean clustered = info.field("cluster_enabled").equals("1");
      Optional<CodisProxy> codis = clustered ? Optional.empty() : CodisProxy.detect(connection);
      if (codis.isPresent()) {
        return codis.get().shards(seed, connection);
      }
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
      return List.of(new Shard(seed, "", info, null));
    }
  }

  /** The same, but never a proxy. */
  public static List<Shard> discoverServers(RedisAddress seed) throws IOException {
    List<Shard> shards = discover(seed);
    CodisProxy codis = shards.getFirst().codis();
    return codis != null && shards.getFirst().isCodisProxy() ? codis.serverShards(seed) : shards;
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
      return new Shard(master, slots, ServerInfo.read(connection), null);
    }
  }

  public RedisAddress address(long database) {
    return address.withDatabase(database == 0 ? null : Long.toString(database));
  }

  /** Tests whether a key belongs to one of this shard's slots. */
  Predicate<byte[]> ownership() {
    if (!isClustered()) {
      return _ -> true;
    }
    BitSet set = new BitSet();
    for (String range : slots.split(",", -1)) {
      String[] ends = range.split("-", 2);
      set.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
    }
    CodisProxy proxy = codis;
    return key -> set.get(proxy == null ? SlotHash.slot(key, CLUSTER_SLOTS) : proxy.slot(key));
  }

  boolean isCodisProxy() { return codis != null && !isClustered(); }

  public boolean isClustered() { return !slots.isEmpty(); }

  /** Tells this shard's state file and marks from those of the others. */
  String suffix() {
    return isClustered() ? ".shard-" + slots.substring(0, slots.indexOf('-')) : "";
  }
}
