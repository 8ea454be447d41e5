package io.pika.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pika.cli.redis.Connector;
import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.source.ServerInfo;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds changed keys in the output of MONITOR. Each poll sends an ECHO on a second connection and reads until it appears, which also
 * detects a feed that has silently stopped.
 */
final class MonitorFeed implements ChangeFeed {
  private static final Pattern BLOCKED_MOVE = Pattern.compile("cmd=(brpoplpush|blmove)\\b");

  private final Connector server;
  private final ServerInfo info;
  private final MonitoredWrites writes;
  private final InfoCounters counters;
  private final String markerPrefix = "pika-import:" + UUID.randomUUID() + ":";
  private @Nullable RedisConnection monitor;
  private @Nullable RedisConnection control;
  private @Nullable MonitorLines lines;
  private long markers;

  MonitorFeed(Connector server, ServerInfo info, long database) {
    this.server = server;
    this.info = info;
    this.writes = new MonitoredWrites(database, info);
    this.counters = new InfoCounters(info.isClassicPika() || info.isKvrocks()
        ? List.of()
        : List.of(InfoCounters.RESYNC,
            new InfoCounters.Counter("stats", "evicted_keys", "the source evicted keys")));
  }

  /** The server's error, if it refuses. */
  Optional<String> refusal() throws IOException {
    try (RedisConnection connection = server.open()) {
      RedisReply reply = connection.call("ECHO", markerPrefix);
      if (!reply.isError()) {
        reply = connection.call("MONITOR");
      }
      return reply.isError() ? Optional.of(reply.text()) : Optional.empty();
    }
  }

  @Override
  public String method() {
    return "MONITOR";
  }

  @Override
  public List<String> limits() {
    List<String> limits = new ArrayList<>(List.of(
        "MONITOR slows the source, and sends all its commands to the importer, reads included",
        "commands are lost while the connection is down, and a flush or an eviction names no key; all keys are compared again then",
        "a command that the importer does not know is assumed to change only its first argument"));
    if (info.isClassicPika()) {
      limits.add(
          "Pika does not show the commands of a transaction, so all keys are compared again after each EXEC");
      limits.add(
          "Pika shows a command before it runs; if it then waits for over a second, only --verify 100% is sure to find its write");
    }
    return limits;
  }

  @Override
  public void connect(Listener listener) throws IOException {
    RedisConnection commands = server.open();
    control = commands;
    RedisConnection watching = server.open();
    monitor = watching;
    // Not through call(): Pika can send a line before its OK.
    watching.send("MONITOR".getBytes(UTF_8));
    watching.flush();
    boolean reconnected = lines != null;
    lines = new MonitorLines(watching.in(), MonitoredWrites::needsArguments);
    lines.awaitOk();
    if (BLOCKED_MOVE.matcher(commands.call("CLIENT", "LIST").text()).find()) {
      listener.unreliable("a BLMOVE or BRPOPLPUSH may have been waiting before MONITOR began");
    }
    counters.check(commands, listener);
    if (reconnected) {
      listener.gap("the MONITOR connection was lost");
    }
  }

  @Override
  public void poll(Listener listener) throws IOException {
    RedisConnection commands = Objects.requireNonNull(control);
    String marker = markerPrefix + markers++;
    commands.demand("ECHO", marker);
    long sentAtNanos = System.nanoTime();
    while (System.nanoTime() - sentAtNanos < Connector.REPLY_TIMEOUT.toNanos()) {
      MonitorLines.Line line = Objects.requireNonNull(lines).next();
      Request request = line.request();
      if (request.command() == Command.ECHO && request.size() == 2 && request.text(1).equals(marker)) {
        counters.check(commands, listener);
        return;
      }
      writes.report(line, listener);
    }
    throw new IOException("MONITOR is over " + Connector.REPLY_TIMEOUT.toSeconds() + " s behind");
  }

  @Override
  public void disconnect() {
    Stream.of(monitor, control).filter(Objects::nonNull).forEach(RedisConnection::close);
    monitor = null;
    control = null;
  }
}
