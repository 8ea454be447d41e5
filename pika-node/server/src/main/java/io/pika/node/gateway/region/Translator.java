package io.pika.node.gateway.region;

import io.netty.channel.ChannelHandler;

/** A handler that turns another protocol into RESP for the handlers after it. A relay forwards what it produces. */
public interface Translator extends ChannelHandler {
  /** Called about once a second, on any thread. */
  void checkDeadline();

  /** Closes the connection after the current request. Any thread. */
  void drain();
}
