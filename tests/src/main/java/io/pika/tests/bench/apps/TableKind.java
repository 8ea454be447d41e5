package io.pika.tests.bench.apps;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.redis.CurrentServer;
import io.pika.testkit.redis.RedisServer;
import io.pika.tests.bench.run.Activations;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.RedisReplicas;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** A kind of table, and the Redis configuration that it is compared with. */
public enum TableKind {
  CLASSIC(Map.of("slots", 1), "everysec", 0),
  REPLICATED(Map.of("slots", 1, "replicas", 3, "acks", "majority"), "everysec", 2),
  RAFT(Map.of("slots", 1, "log", "raft"), "always", 2),
  SERVERLESS(Map.of(), "always", 0);

  private static final String TABLE = "apps";

  @SuppressWarnings("ImmutableEnumChecker") // made by Map.of
  private final Map<String, ?> options;
  private final String peerFsync;
  private final int followers;

  TableKind(Map<String, ?> options, String peerFsync, int followers) {
    this.options = options;
    this.peerFsync = peerFsync;
    this.followers = followers;
  }

  /** The load goes to the table's leader or gateway. */
  public Side startPika(String name, Path checkout, Workplace workplace)
      throws IOException, InterruptedException {
    PikaServers pika = PikaServers.prepare(checkout, workplace);
    if (this == SERVERLESS) {
      pika.upServerless(workplace, Map.of());
      AdminApi api = workplace.keep(pika.api());
      Target gateway = new Activations(pika, api).activeTable(TABLE);
      return new Side(name, gateway, api.get("/tables/" + TABLE).good().get("id").asInt());
    }
    pika.up(1 + followers);
    JsonNode table = create(pika, TABLE, options);
    return side(name, pika, table, table.at("/ranges/0/leader").asInt());
  }

  public static JsonNode create(PikaServers pika, String name, Map<String, ?> options)
      throws IOException, InterruptedException {
    Map<String, Object> body = new HashMap<>(options);
    body.put("name", name);
    try (AdminApi api = pika.api()) {
      pika.await(api, api.post("/tables?wait=15", body));
      return api.get("/tables/" + name).good();
    }
  }

  /** A classic table through one node. The nodes with replicas count as its processes. */
  public static Side side(String name, PikaServers pika, JsonNode table, int nodeId) throws IOException {
    Set<Long> pids = new TreeSet<>();
    for (JsonNode range : table.get("ranges")) {
      for (JsonNode replica : range.get("replicas")) {
        pids.add(pika.pid(replica.asInt()));
      }
    }
    return new Side(name,
        new Target(name, pika.port(nodeId), List.copyOf(pids), List.of(), table.get("name").asString()),
        table.get("id").asInt());
  }

  public Side startPeer(CurrentServer peer, Path checkout, Workplace workplace)
      throws IOException, InterruptedException {
    String name = peer.name().toLowerCase(Locale.ROOT);
    Path program = peer.program(checkout)
        .orElseThrow(() -> new IOException(name + " is not in target/tools; ./pika test installs it"));
    RedisReplicas servers = RedisReplicas
        .start(() -> workplace.keep(RedisServer.start(List.of(program.toString(), "--save", ""),
            workplace.directory(name), "appendonly", "yes", "appendfsync", peerFsync,
            "repl-diskless-sync-delay", "0")), followers);
    return new Side(name, servers.target(), 0);
  }
}
