package io.pika.cli.mirror;

import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.source.KeyListing;
import io.pika.cli.source.ServerInfo;
import io.pika.cli.source.Shard;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.Place;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One side of a mirror: a table, a server, or the servers of a Redis Cluster or Codis. Thread-safe.
 *
 * @param address names it, and may be a proxy's
 */
record Keyspace(RedisAddress address, long database, List<Server> servers) {
  Keyspace {
    servers = List.copyOf(servers);
  }

  static Keyspace ofServers(RedisAddress seed, long database) throws IOException {
    List<Server> servers = new ArrayList<>();
    for (Shard shard : Shard.discoverServers(seed)) {
      if (shard.info().isKvrocks() && database != 0) {
        throw new RedisTrouble(
            "Kvrocks ignores SELECT; choose a namespace by giving its token as the password");
      }
      servers.add(new Server(shard, Connector.to(shard.address(database))));
    }
    return new Keyspace(seed, database, servers);
  }

  static Keyspace ofTable(RedisAddress address, Connector connector) throws IOException {
    try (RedisConnection connection = connector.open()) {
      connection.demand("PING");
      // An ACL user need not have INFO.
      Shard shard = new Shard(address, "", ServerInfo.TABLE, null);
      return new Keyspace(address, 0, List.of(new Server(shard, connector)));
    }
  }

  Server owner(byte[] key) {
    for (Server server : servers) {
      if (server.listing().isOwned(key)) {
        return server;
      }
    }
    throw new IllegalStateException("every slot has a server");
  }

  /** By SCAN, because Pika and Kvrocks count their keys only on request. */
  boolean isEmpty(Choice choice) throws IOException {
    for (Server server : servers) {
      try (RedisConnection connection = server.connector().open()) {
        KeyListing listing = server.listing();
        for (Place.InScan place = KeyListing.START; !listing.isFinished(place);) {
          KeyListing.Page page = listing.read(connection, place, 1_000);
          if (page.keys().stream().anyMatch(key -> listing.isData(key) && choice.takesKey(key))) {
            return false;
          }
          place = page.next();
        }
      }
    }
    return true;
  }

  /** Throws if slots have moved since the servers were found. */
  void requireSameLayout() throws IOException {
    if (servers.getFirst().shard().isClustered() && !Shard.discoverServers(address).stream()
        .map(Keyspace::layout).toList().equals(servers.stream().map(each -> layout(each.shard())).toList())) {
      throw new RedisTrouble(
          "slots have moved between the servers of " + address + "; run the command again");
    }
  }

  private static String layout(Shard shard) {
    return shard.address() + " " + shard.slots();
  }
}
