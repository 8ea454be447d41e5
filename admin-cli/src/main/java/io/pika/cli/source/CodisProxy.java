package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.zip.CRC32;

/**
 * A Codis 3 proxy, which refuses SCAN and DBSIZE and forwards SLOTSSCAN to a slot's server.
 *
 * <p>Codis's own Redis lists a slot's keys completely. Classic Pika answers from an index that has only the keys written while
 * {@code slotmigrate} was on, each behind a type letter. Nothing shows whether that index is complete, so such servers are read directly.
 *
 * @param servers the address of each slot's server, by slot
 */
public record CodisProxy(List<String> servers) {
  private static final Duration REPLY = Duration.ofSeconds(60);

  public CodisProxy {
    servers = List.copyOf(servers);
  }

  /** Empty if the server is not a Codis proxy. Each row of SLOTSMAPPING is: slot, server, migration source, replicas. */
  static Optional<CodisProxy> detect(RedisConnection connection) throws IOException {
    if (!(connection.call("SLOTSMAPPING") instanceof RedisReply.Items(List<RedisReply> rows))
        || rows.isEmpty()) {
      return Optional.empty();
    }
    List<String> servers = new ArrayList<>();
    for (RedisReply each : rows) {
      List<RedisReply> row = each.items();
      if (row.size() < 3 || row.get(1).text().isEmpty()) {
        throw new RedisTrouble("slot " + servers.size() + " of Codis has no server; repair it first");
      }
      if (!row.get(2).text().isEmpty()) {
        throw new RedisTrouble("Codis is migrating slot " + servers.size()
            + ", so keys could be missed; import when that has finished");
      }
      servers.add(row.get(1).text());
    }
    return Optional.of(new CodisProxy(servers));
  }

  /** The proxy itself if it can list all keys, and otherwise its servers. */
  List<Shard> shards(RedisAddress proxy, RedisConnection connection) throws IOException {
    List<ServerInfo> infos = infos(connection);
    if (infos.stream()
        .allMatch(info -> !info.field("redis_version").isEmpty() && info.field("pika_version").isEmpty())) {
      return List.of(new Shard(proxy, "", ServerInfo.join(infos), this));
    }
    return serverShards(proxy);
  }

  List<Shard> serverShards(RedisAddress proxy) throws IOException {
    List<Shard> shards = new ArrayList<>();
    for (Map.Entry<String, StringJoiner> server : slotRanges().entrySet()) {
      shards.add(inspect(proxy, server.getKey(), server.getValue().toString()));
    }
    return List.copyOf(shards);
  }

  /** Asks every server through the proxy. INFO without an address would go to a random one. */
  List<ServerInfo> infos(RedisConnection connection) throws IOException {
    List<ServerInfo> infos = new ArrayList<>();
    for (String server : slotRanges().keySet()) {
      RedisReply reply = connection.call("INFO", server);
      if (reply.isError()) {
        throw new RedisTrouble("the Codis proxy cannot reach its server " + server + ": " + reply.text());
      }
      infos.add(new ServerInfo(reply.text()));
    }
    return infos;
  }

  private Shard inspect(RedisAddress proxy, String server, String slots) throws IOException {
    try {
      RedisAddress announced = RedisAddress.parse(server);
      RedisAddress address = proxy.at(announced.host(), announced.port());
      try (RedisConnection connection = RedisConnection.open(address, REPLY)) {
        return new Shard(address, slots, new ServerInfo(connection.demand("INFO").text()), this);
      }
    } catch (IOException | IllegalArgumentException failure) {
      throw new IOException(
          "a Codis proxy cannot list the keys of Pika or be followed, and reading its server " + server
              + " directly failed: " + failure.getMessage()
              + ". Run the import where the servers are reachable,"
              + " or import each with its own password and --replace: "
              + String.join(", ", slotRanges().keySet()),
          failure);
    }
  }

  private Map<String, StringJoiner> slotRanges() {
    Map<String, StringJoiner> ranges = new LinkedHashMap<>();
    int first = 0;
    for (int slot = 0; slot < servers.size(); slot++) {
      if (slot + 1 == servers.size() || !servers.get(slot + 1).equals(servers.get(slot))) {
        ranges.computeIfAbsent(servers.get(slot), _ -> new StringJoiner(",")).add(first + "-" + slot);
        first = slot + 1;
      }
    }
    return ranges;
  }

  /** Codis hashes with CRC-32 and, unlike Redis Cluster, accepts an empty hash tag. */
  int slot(byte[] key) {
    String name = new String(key, StandardCharsets.ISO_8859_1);
    int open = name.indexOf('{');
    int close = open < 0 ? -1 : name.indexOf('}', open);
    CRC32 crc = new CRC32();
    if (close < 0) {
      crc.update(key);
    } else {
      crc.update(key, open + 1, close - open - 1);
    }
    return (int) (crc.getValue() % servers.size());
  }
}
