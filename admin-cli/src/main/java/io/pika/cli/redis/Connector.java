package io.pika.cli.redis;

import java.io.IOException;
import java.time.Duration;

/** Opens connections to one database of one server, logged in and with a reply timeout. Thread-safe. */
@FunctionalInterface
public interface Connector {
  Duration REPLY_TIMEOUT = Duration.ofSeconds(60);

  RedisConnection open() throws IOException;

  static Connector to(RedisAddress address) {
    return () -> RedisConnection.open(address, REPLY_TIMEOUT);
  }
}
