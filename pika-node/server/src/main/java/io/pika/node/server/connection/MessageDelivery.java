package io.pika.node.server.connection;

import io.netty.channel.Channel;
import io.pika.node.notification.pubsub.Message;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Brings published messages from any thread to one client, on its event loop. */
final class MessageDelivery {
  /** After writing this much to one subscriber, the event loop serves its other connections. */
  private static final long TURN_BYTES = 64 << 10;

  private final ServerContext server;
  private final ClientConnection connection;
  private final Channel channel;
  private final MessageQueue queue;
  private boolean isScheduled;

  MessageDelivery(ServerContext server, ClientConnection connection) {
    this.server = server;
    this.connection = connection;
    this.channel = connection.channel();
    this.queue = new MessageQueue(server.memory(), connection);
  }

  /** Any thread. A client that takes its messages too slowly is disconnected. */
  void deliver(Message message) {
    if (queue.add(message)) {
      try {
        channel.eventLoop().execute(() -> EventLoopBatcher.guarded(connection, _ -> take()));
      } catch (RejectedExecutionException stopping) {
        queue.close();
      }
    }
    long hardBytes = server.limits().messages().hardBytes();
    if (hardBytes > 0 && queue.bytes() > hardBytes && channel.isOpen()) {
      connection.outputWatch().cutSlow(queue.bytes());
    }
  }

  /** While the client takes nothing, nothing is asked for: the channel says when it can be written again. */
  void take() {
    if (!isScheduled && channel.isWritable() && connection.memory().maySend()) {
      queue.writing();
      write(TURN_BYTES);
    }
  }

  private boolean hasAny() {
    return !queue.isEmpty() || connection.replies().isWithinMessage();
  }

  void takeIfAny() {
    if (hasAny()) {
      EventLoopBatcher.guarded(connection, _ -> take());
    }
  }

  /** Writes all that the client takes, so that it precedes the next reply. */
  void write() {
    write(Long.MAX_VALUE);
  }

  private void write(long maxBytes) {
    if (!hasAny()) {
      return;
    }
    queue.writing();
    boolean hasStopped = connection.replies().write(queue, maxBytes);
    connection.memory().update();
    if (!connection.replies().isWithinMessage()) {
      queue.releaseTaken();
    }
    if (hasStopped && !isScheduled) {
      isScheduled = true;
      var _ = channel.eventLoop().schedule(() -> {
        isScheduled = false;
        EventLoopBatcher.guarded(connection, _ -> take());
        connection.resume();
      }, 0, TimeUnit.MILLISECONDS);
    } else if (maxBytes == TURN_BYTES) {
      // A request may have waited for the end of a long message.
      connection.resume();
    }
  }

  long bytes() {
    return queue.bytes();
  }

  /** Any thread. */
  void close() {
    queue.close();
  }

  /** The connection is gone. */
  void release() {
    queue.close();
    queue.releaseTaken();
  }
}
