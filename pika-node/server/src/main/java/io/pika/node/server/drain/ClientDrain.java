package io.pika.node.server.drain;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.pika.node.gateway.region.Splice;
import io.pika.node.gateway.region.Translator;
import io.pika.node.notification.pubsub.Message;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientConnections;
import io.pika.node.server.connection.ClientServer;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Warns a stopping node's clients, and closes each connection between transactions, once every command that has run is answered. */
public record ClientDrain(ClientServer server, ClientConnections connections, LongSupplier nanoTime) {
  private static final AttributeKey<Boolean> NOTIFIED = AttributeKey.valueOf("maintenance-notifications");
  /** Clients reconnect after half of the time that a push gives. */
  private static final Duration MIN_NOTICE = Duration.ofSeconds(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
  private static final long POLL_MS = 10;

  /** Implements CLIENT MAINT_NOTIFICATIONS. */
  public static void setNotified(ClientConnection connection, boolean notified) {
    connection.channel().attr(NOTIFIED).set(notified);
  }

  /** Sends MOVING to the clients that have asked for it. Returns how long the node must still serve, which is at least the delay. */
  public Duration announce(Duration delay) {
    Duration notice = delay.compareTo(MIN_NOTICE) < 0 ? MIN_NOTICE : delay;
    // Clients ignore a sequence number that they have seen, also from another gateway.
    Reply moving = Reply
        .push(List.of(Reply.bulk("MOVING"), Reply.of(nanoTime.getAsLong() & Integer.MAX_VALUE),
            Reply.of(notice.toSeconds()), Reply.NIL));
    List<ClientConnection> notified = connections.all().stream()
        .filter(each -> Boolean.TRUE.equals(each.channel().attr(NOTIFIED).get())).toList();
    notified.forEach(each -> each.deliver(Message.direct(each.session().table(), moving)));
    return notified.isEmpty() ? delay : notice;
  }

  /** Closes the ports and then the connections. Those that remain after a few seconds are left to {@link ClientServer#stop}. */
  public void close() throws InterruptedException {
    server.stopListening();
    long started = nanoTime.getAsLong();
    while (nanoTime.getAsLong() - started < CLOSE_TIMEOUT.toNanos()) {
      List<ClientConnection> open = connections.all().stream().filter(ClientDrain::isOwnResp).toList();
      if (open.isEmpty()) {
        return;
      }
      open.forEach(each -> each.finishIf(_ -> prepareClose(each)));
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  /** False within a transaction, whose rest a client would send again without its beginning. On the connection's event loop. */
  private boolean prepareClose(ClientConnection connection) {
    if (connection.session().queue() != null || connection.session().watched() != null) {
      return false;
    }
    if (!isIdle(connection)) {
      connection.channel().pipeline().addFirst(new LingeringClose());
    }
    return true;
  }

  /** No reply is on its way to such a client, and it may never notice a half-close. */
  private boolean isIdle(ClientConnection connection) {
    return connection.inputBytes() == 0 && connection.outputBytes() == 0
        && nanoTime.getAsLong() - connection.lastActiveNanos() > LingeringClose.TIMEOUT.toNanos();
  }

  /** Neither HTTP, nor relayed to another region. */
  private static boolean isOwnResp(ClientConnection connection) {
    Channel channel = connection.channel();
    return channel.pipeline().get(Translator.class) == null && !Splice.isJoined(channel);
  }
}
