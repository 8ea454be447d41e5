package io.pika.cli.source;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.Patience;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A client connection to the source that reconnects and repeats its query when the connection is lost. For one thread. */
final class SourceClient implements AutoCloseable {
  private static final Duration REPLY = Duration.ofSeconds(60);

  /** Must be safe to repeat. */
  @FunctionalInterface
  interface Query<T> {
    T run(RedisConnection connection) throws IOException;
  }

  private final RedisAddress address;
  private final Duration maxOutage;
  private @Nullable RedisConnection connection;

  SourceClient(RedisAddress address, Duration maxOutage) {
    this.address = address;
    this.maxOutage = maxOutage;
  }

  <T> T ask(Query<T> query) throws IOException {
    Patience retries = null;
    while (true) {
      try {
        if (connection == null) {
          connection = RedisConnection.open(address, REPLY);
        }
        return query.run(connection);
      } catch (RedisTrouble refused) {
        throw refused;
      } catch (IOException lost) {
        close();
        retries = retries == null ? new Patience(maxOutage) : retries;
        pause(retries, lost);
      }
    }
  }

  private static void pause(Patience retries, IOException lost) throws IOException {
    try {
      retries.pause(lost);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
