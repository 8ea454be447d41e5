package io.pika.node.notification.pubsub;

/** Who gets messages: a client's connection. */
public interface Subscriber {
  /**
   * Takes a message, or drops it if there is no room. Any thread; must not block. Messages that one thread delivers
   * reach the client in that order.
   */
  void deliver(Message message);

  /** The number of the table that this subscriber's index 0 stands for. */
  default int databaseZero() {
    return 0;
  }
}
