package io.pika.cli.mirror;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.cli.transfer.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One thread's connections to the servers of both sides. */
final class Links implements AutoCloseable {
  private static final Duration MAX_OUTAGE = Duration.ofMinutes(10);

  /** Must be safe to repeat. */
  @FunctionalInterface
  interface Work<T> {
    T run() throws IOException;
  }

  private final Map<Server, RedisConnection> connections = new HashMap<>();
  private final Backlog backlog;

  Links(Backlog backlog) {
    this.backlog = backlog;
  }

  RedisConnection to(Server server) throws IOException {
    RedisConnection connection = connections.get(server);
    if (connection == null) {
      connection = server.connector().open();
      connections.put(server, connection);
      if (server.hasRestarted(connection)) {
        backlog.gap(server + " has restarted");
      }
    }
    return connection;
  }

  /** Repeats the work on new connections while a server is unavailable. */
  <T> T retrying(Work<T> work) throws IOException, InterruptedException {
    return retrying(work, this::close);
  }

  static <T> T retrying(Work<T> work, Runnable disconnect) throws IOException, InterruptedException {
    Patience retries = null;
    while (true) {
      try {
        return work.run();
      } catch (IOException failure) {
        disconnect.run();
        if (failure instanceof RedisTrouble && !isTemporary(failure.getMessage())) {
          throw failure;
        }
        retries = retries == null ? new Patience(MAX_OUTAGE) : retries;
        retries.pause(failure);
      }
    }
  }

  /** The next reply. Throws for an error that concerns the server rather than one key. */
  static RedisReply read(RedisConnection connection) throws IOException {
    RedisReply reply = connection.read();
    if (reply instanceof RedisReply.Err(String text) && concernsServer(text)) {
      throw new RedisTrouble(text);
    }
    return reply;
  }

  static boolean concernsServer(@Nullable String error) {
    return error != null && (isTemporary(error) || error.matches("(?s)(MOVED|ASK|NOAUTH|READONLY) .*"));
  }

  /** A replica stays read-only, so waiting for it would only delay the error. */
  private static boolean isTemporary(@Nullable String error) {
    return error != null
        && (error.startsWith("THROTTLED") || (Patience.isPassing(error) && !error.startsWith("READONLY")));
  }

  @Override
  public void close() {
    connections.values().forEach(RedisConnection::close);
    connections.clear();
  }
}
