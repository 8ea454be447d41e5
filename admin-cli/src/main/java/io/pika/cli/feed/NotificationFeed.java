package io.pika.cli.feed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.cli.feed.InfoCounters.Counter;
import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Listens to keyspace notifications. The reply to a PING on the same connection follows all earlier events. */
final class NotificationFeed implements ChangeFeed {
  private static final String SETTING = "notify-keyspace-events";
  private static final String FORMERLY = "formerly:";
  private static final String FLUSHED = "a database of the source was flushed";

  private final Connector server;
  private final long database;
  private final boolean mayConfigure;
  private final InfoCounters counters = new InfoCounters(List.of(InfoCounters.RESYNC,
      new Counter("commandstats", "cmdstat_flushdb", FLUSHED),
      new Counter("commandstats", "cmdstat_flushall", FLUSHED),
      new Counter("commandstats", "cmdstat_swapdb", "databases of the source were swapped"),
      new Counter("commandstats", "cmdstat_config|set", "the source's configuration changed")));
  /** Null if the server refuses CONFIG. */
  private final @Nullable String flags;
  /** The setting before this import changed it; null if it has not. */
  private volatile @Nullable String formerFlags;
  private @Nullable RedisConnection events;
  private @Nullable RedisConnection control;
  private boolean hasListened;

  private NotificationFeed(Connector server, long database, boolean mayConfigure, @Nullable String flags) {
    this.server = server;
    this.database = database;
    this.mayConfigure = mayConfigure;
    this.flags = flags;
  }

  static NotificationFeed inspect(Connector server, long database, boolean mayConfigure, String checkpoint)
      throws IOException {
    try (RedisConnection connection = server.open()) {
      NotificationFeed feed = new NotificationFeed(server, database, mayConfigure, readFlags(connection));
      if (checkpoint.startsWith(FORMERLY)) {
        feed.formerFlags = checkpoint.substring(FORMERLY.length());
      }
      return feed;
    }
  }

  private static @Nullable String readFlags(RedisConnection connection) throws IOException {
    return connection.call("CONFIG", "GET", SETTING) instanceof RedisReply.Items(List<RedisReply> pair)
        && pair.size() == 2 ? pair.getLast().text() : null;
  }

  private static boolean reportsAll(String flags) {
    return (flags.contains("E") || flags.contains("K")) && flags.contains("A");
  }

  /** Whether the server's setting can be checked. */
  boolean isConfirmed() { return flags != null; }

  /** Why the server cannot be followed this way. */
  Optional<String> obstacle() throws IOException {
    if (flags != null && !reportsAll(flags) && !mayConfigure) {
      return Optional.of(SETTING + " is '" + flags + "'; set it to EA, or pass --enable-notifications");
    }
    try (RedisConnection connection = server.open()) {
      RedisReply reply = connection.call("PSUBSCRIBE", patterns(flags).getFirst());
      return reply.isError() ? Optional.of(reply.text()) : Optional.empty();
    }
  }

  private List<String> patterns(@Nullable String current) {
    String byEvent = "__keyevent@" + database + "__:*";
    String byKey = "__keyspace@" + database + "__:*";
    if (current == null) {
      return List.of(byEvent, byKey);
    }
    return List.of(current.contains("K") && !current.contains("E") ? byKey : byEvent);
  }

  @Override
  public String method() {
    return "keyspace notifications" + (flags != null && !reportsAll(flags)
        ? " (" + SETTING + " is changed from '" + flags + "' until the import ends)"
        : "");
  }

  @Override
  public List<String> limits() {
    List<String> limits = new ArrayList<>(List.of(
        "events are lost while the connection is down, and a flush has none; all keys are compared again then",
        "consumer groups and Bloom filters change without an event, so these keys are compared again after the stop"));
    if (flags == null) {
      limits.add("the source does not show whether " + SETTING
          + " is EA, so all keys are compared again after the stop");
    }
    return limits;
  }

  @Override
  public void connect(Listener listener) throws IOException {
    RedisConnection commands = server.open();
    control = commands;
    String current = flags == null ? null : readFlags(commands);
    if (current != null && !reportsAll(current) && mayConfigure) {
      String former = current;
      current += "EA";
      commands.demand("CONFIG", "SET", SETTING, current);
      formerFlags = former;
    }
    RedisConnection subscribed = server.open();
    events = subscribed;
    for (String pattern : patterns(current)) {
      subscribed.send("PSUBSCRIBE".getBytes(UTF_8), pattern.getBytes(UTF_8));
    }
    readToPong(subscribed, listener);
    checkSetting(current, listener);
    counters.check(commands, listener);
    if (hasListened) {
      listener.gap("the connection for notifications was lost");
    }
    hasListened = true;
  }

  private static void checkSetting(@Nullable String current, Listener listener) {
    if (current == null || !reportsAll(current)) {
      listener.unreliable(SETTING + (current == null ? " is unknown" : " no longer reports all events"));
    }
  }

  @Override
  public void poll(Listener listener) throws IOException {
    RedisConnection commands = Objects.requireNonNull(control);
    readToPong(Objects.requireNonNull(events), listener);
    counters.check(commands, listener);
    if (flags != null) {
      checkSetting(readFlags(commands), listener);
    }
  }

  private static void readToPong(RedisConnection subscribed, Listener listener) throws IOException {
    RedisReply reply = subscribed.call("PING");
    for (; !reply.items().getFirst().text().equals("pong"); reply = subscribed.read()) {
      List<RedisReply> message = reply.items();
      if (message.getFirst().text().equals("pmessage")) {
        byte[] channel = message.get(2).bytes();
        byte[] suffix = Arrays.copyOfRange(channel, message.get(1).bytes().length - 1, channel.length);
        boolean byEvent = message.get(1).text().startsWith("__keyevent");
        byte[] event = byEvent ? suffix : message.get(3).bytes();
        // The import's own reads cause misses.
        if (!new String(event, ISO_8859_1).equals("keymiss")) {
          listener.changed(byEvent ? message.get(3).bytes() : suffix);
        }
      }
    }
  }

  @Override
  public boolean misses(Kind kind) {
    return kind == Kind.STREAM || kind == Kind.BLOOM;
  }

  @Override
  public String checkpoint() {
    String former = formerFlags;
    return former == null ? "" : FORMERLY + former;
  }

  @Override
  public void disconnect() {
    Stream.of(events, control).filter(Objects::nonNull).forEach(RedisConnection::close);
    events = null;
    control = null;
  }

  @Override
  public void close() throws IOException {
    disconnect();
    String former = formerFlags;
    if (former != null) {
      try (RedisConnection connection = server.open()) {
        connection.demand("CONFIG", "SET", SETTING, former);
      } catch (IOException failure) {
        throw new IOException(
            "could not set the source's " + SETTING + " back to '" + former + "': " + failure.getMessage(),
            failure);
      }
    }
  }
}
