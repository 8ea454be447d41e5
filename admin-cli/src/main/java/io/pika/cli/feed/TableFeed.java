package io.pika.cli.feed;

import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads a serverless table's committed changes with PKCHANGES. Its cursor outlives connections and processes. */
final class TableFeed implements ChangeFeed {
  private static final String NOW = "$";
  private static final String COUNT = "2000";
  private static final int KEY = 2;
  private static final int OPERATION = 4;

  private final Connector table;
  private @Nullable RedisConnection connection;
  private volatile String cursor;

  TableFeed(Connector table, String checkpoint) {
    this.table = table;
    this.cursor = checkpoint.isEmpty() ? NOW : checkpoint;
  }

  @Override
  public String method() {
    return "PKCHANGES";
  }

  @Override
  public List<String> limits() {
    return List.of("after a flush, or if the cursor is no longer retained, all keys are compared again");
  }

  @Override
  public void connect(Listener listener) throws IOException {
    connection = table.open();
    if (cursor.equals(NOW)) {
      cursor = connection.demand("PKCHANGES", NOW).items().getFirst().text();
    }
  }

  @Override
  public void poll(Listener listener) throws IOException {
    RedisConnection open = Objects.requireNonNull(connection);
    RedisReply reply = open.call("PKCHANGES", cursor, "COUNT", COUNT, "BLOCK", "200");
    while (take(open, reply, listener)) {
      reply = open.call("PKCHANGES", cursor, "COUNT", COUNT);
    }
  }

  /** Returns whether more changes follow. */
  private boolean take(RedisConnection open, RedisReply reply, Listener listener) throws IOException {
    if (reply.isError() && reply.text().matches("(?s)STALECURSOR.*|ERR.*cursor.*")) {
      cursor = open.demand("PKCHANGES", NOW).items().getFirst().text();
      listener.gap("the table no longer has the changes after the cursor");
      return true;
    }
    List<RedisReply> parts = reply.items();
    for (RedisReply change : parts.get(1).items()) {
      if (change.items().get(OPERATION).text().equals("flush")) {
        listener.gap("the table was flushed");
      } else {
        listener.changed(change.items().get(KEY).bytes());
      }
    }
    cursor = parts.getFirst().text();
    return parts.get(2).number() != 0;
  }

  @Override
  public String checkpoint() {
    return cursor;
  }

  @Override
  public void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
