package io.pika.tests.bench.server;

import io.pika.testkit.redis.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The server that a node is compared with. Of a write that it has answered the node promises as much, or more. */
public enum Rival {
  /** The node keeps its default, which loses a second when the machine crashes. */
  NONE("redis-server without persistence"),
  /** Both lose a second then. */
  EVERYSEC("redis-server, AOF everysec"),
  /** Neither loses anything. */
  ALWAYS("redis-server, AOF always"),
  /** Writes a log, and does not sync it. */
  KVROCKS("Kvrocks");

  private final String title;

  Rival(String title) {
    this.title = title;
  }

  /** How it is called in a report. */
  public String title() {
    return title;
  }

  /** The node's {@code fsync}. */
  public String fsync() {
    return this == ALWAYS ? "always" : "everysec";
  }

  /** Starts it, to be ended with the workplace. @param memory of the node, in MB */
  public Target start(Workplace workplace, int memory) throws IOException {
    Path directory = workplace.directory("rival");
    RedisServer server = workplace.keep(switch (this) {
      case NONE -> RedisServer.start(directory);
      case EVERYSEC, ALWAYS -> RedisServer.start(directory, "appendonly", "yes", "appendfsync", fsync());
      case KVROCKS -> Kvrocks.start(directory, memory);
    });
    return new Target(this == KVROCKS ? title : "Redis", server.port(), List.of(server.pid()));
  }
}
