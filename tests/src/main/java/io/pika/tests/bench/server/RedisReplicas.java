package io.pika.tests.bench.server;

import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A redis-server and others that replicate it. */
public final class RedisReplicas {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final RedisServer leader;
  private final List<RedisServer> replicas;

  private RedisReplicas(RedisServer leader, List<RedisServer> replicas) {
    this.leader = leader;
    this.replicas = replicas;
  }

  /** Returns when all replicas follow. */
  public static RedisReplicas start(Workplace workplace, int count) throws IOException, InterruptedException {
    return start(() -> server(workplace), count);
  }

  /** Starts one server, which the caller closes. */
  public interface Starter {
    RedisServer start() throws IOException;
  }

  public static RedisReplicas start(Starter starter, int count) throws IOException, InterruptedException {
    RedisServer leader = starter.start();
    List<RedisServer> replicas = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RedisServer replica = starter.start();
      replicas.add(replica);
      try (RespConnection client = replica.connect()) {
        RespValue answer = client.call("REPLICAOF", "127.0.0.1", Integer.toString(leader.port()));
        if (answer.isError()) {
          throw new IOException("redis-server answers " + answer.text());
        }
        awaitLink(client);
      }
    }
    return new RedisReplicas(leader, replicas);
  }

  private static RedisServer server(Workplace workplace) throws IOException {
    return workplace.keep(RedisServer.start(workplace.directory("redis"), "repl-diskless-sync-delay", "0"));
  }

  private static void awaitLink(RespConnection replica) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!replica.call("INFO", "replication").text().contains("master_link_status:up")) {
      if (System.nanoTime() > deadline) {
        throw new IOException("a redis-server does not replicate the other one");
      }
      Thread.sleep(Duration.ofMillis(50));
    }
  }

  /** The load goes to the leader; what all take is counted. */
  public Target target() {
    List<Long> pids = new ArrayList<>(List.of(leader.pid()));
    replicas.forEach(replica -> pids.add(replica.pid()));
    return new Target("Redis", leader.port(), pids);
  }

  public int replicaPort() {
    return replicas.getFirst().port();
  }
}
