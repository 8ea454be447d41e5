package io.pika.cli.shell;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.protocol.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a table by way of any of its nodes, and another one like it when it breaks. A command is never sent twice: whether the
 * first one was done is not known. For one thread, but for {@link #close}, which ends what is waited for.
 */
public final class Conversation implements AutoCloseable {
  /** A connection that was used a moment ago is not asked whether it is still there. */
  private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int NAMED_LOGIN = 3;

  private final List<RedisAddress> nodes;
  private final @Nullable SSLContext trust;
  private final Whereabouts whereabouts = new Whereabouts();
  private volatile @Nullable RedisConnection connection;
  private RedisAddress node;
  private long usedNanos;

  /**
   * @param nodes the first that can be reached is taken; at least one
   * @param trust whose certificates are believed; null: those that the JDK believes
   */
  public Conversation(List<RedisAddress> nodes, @Nullable SSLContext trust) {
    this.nodes = List.copyOf(nodes);
    this.trust = trust;
    this.node = nodes.getFirst();
  }

  /**
   * Connects anew and goes where the last connection was. {@link RedisTrouble}: it is not let in there any more; then it is connected, and at
   * the beginning.
   */
  public void connect() throws IOException {
    close();
    whereabouts.restart();
    RedisConnection opened = reach();
    connection = opened;
    usedNanos = System.nanoTime();
    for (List<byte[]> words : whereabouts.way()) {
      RedisReply reply = opened.call(words.toArray(byte[][]::new));
      if (reply.isError()) {
        whereabouts.forget();
        throw new RedisTrouble(reply.text());
      }
    }
  }

  /** Another connection with the same login and table. */
  public Conversation duplicate() throws IOException {
    Conversation copy = new Conversation(nodes, trust);
    whereabouts.way().forEach(words -> copy.whereabouts.follow(words, false));
    copy.connect();
    return copy;
  }

  private RedisConnection reach() throws IOException {
    IOException last = new IOException("there is no node to connect to");
    for (RedisAddress candidate : nodes) {
      try {
        RedisConnection opened = RedisConnection.connect(candidate, Duration.ZERO, trust);
        node = candidate;
        return opened;
      } catch (IOException unreachable) {
        last = unreachable;
      }
    }
    throw last;
  }

  /** Whether a command can be said without losing it to a connection that has ended since the last one. */
  boolean isOpen() {
    RedisConnection current = connection;
    return current != null && (System.nanoTime() - usedNanos < FRESH_NANOS || current.isOpen());
  }

  /** Says a command and waits for its answer, for as long as that takes. */
  public RedisReply say(List<byte[]> words) throws IOException {
    RedisReply reply = connected().call(words.toArray(byte[][]::new));
    usedNanos = System.nanoTime();
    boolean queued = whereabouts.inTransaction() && reply.equals(new RedisReply.Simple("QUEUED"));
    if (!queued) {
      whereabouts.follow(words, reply.isError());
    }
    if (!reply.isError() && words.size() == NAMED_LOGIN && Whereabouts.command(words) == Command.AUTH) {
      findTable(Whereabouts.text(words.get(1)));
    }
    return reply;
  }

  public RedisReply say(String... words) throws IOException {
    return say(Stream.of(words).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList());
  }

  /** A table's own name as the user has moved the connection there; who is a user of the table where it was stays. */
  private void findTable(String name) throws IOException {
    boolean ownPassword = !name.equals("default") && !name.contains("@")
        && connected().call("ACL", "WHOAMI").text().equals("default");
    if (ownPassword) {
      whereabouts.movedTo(name);
    }
  }

  /** The next message, of a connection that listens. */
  RedisReply next() throws IOException {
    return connected().read();
  }

  public RedisConnection connected() throws IOException {
    RedisConnection current = connection;
    if (current == null) {
      throw new IOException("not connected");
    }
    return current;
  }

  /** The name of the table that it is on, or its number if it was selected by that. */
  String table() {
    return whereabouts.table();
  }

  boolean inTransaction() {
    return whereabouts.inTransaction();
  }

  public RedisAddress node() {
    return node;
  }

  /** Ends the connection, and what waits for it. */
  @Override
  public void close() {
    RedisConnection current = connection;
    connection = null;
    if (current != null) {
      current.close();
    }
  }
}
