package io.pika.node.server.socket;

import io.netty.channel.ChannelHandler;

/** A handler that turns another protocol into RESP for the handlers after it. */
public interface Translator extends ChannelHandler {
  /** Called about once a second, on any thread. */
  void checkDeadline();

  /** Closes the connection after the current request. Any thread. */
  void drain();
}
