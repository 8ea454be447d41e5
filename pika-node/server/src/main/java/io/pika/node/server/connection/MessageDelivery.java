package io.pika.node.server.connection;

import io.netty.channel.Channel;
import io.pika.node.notification.pubsub.Message;
import java.util.concurrent.RejectedExecutionException;

/** Brings published messages from any thread to one client, on its event loop. */
final class MessageDelivery {
  private final ServerContext server;
  private final ClientConnection connection;
  private final Channel channel;
  private final MessageQueue queue = new MessageQueue();

  MessageDelivery(ServerContext server, ClientConnection connection) {
    this.server = server;
    this.connection = connection;
    this.channel = connection.channel();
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
    if (channel.isWritable()) {
      queue.writing();
      write();
    }
  }

  void takeIfAny() {
    if (!queue.isEmpty()) {
      EventLoopBatcher.guarded(connection, _ -> take());
    }
  }

  void write() {
    if (!queue.isEmpty()) {
      connection.replies().write(queue);
    }
  }

  long bytes() {
    return queue.bytes();
  }

  void close() {
    queue.close();
  }
}
