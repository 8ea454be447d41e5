package io.pika.node.command.stream;

import io.pika.node.command.registry.HandlerRegistry;
import io.pika.proxy.protocol.Command;

/** XREAD and XREADGROUP: see {@link StreamRead}. */
public final class StreamReadCommands {
  private final long replyBytes;

  /** @param replyBytes see {@code Limits.replyBytes} */
  public StreamReadCommands(long replyBytes) {
    this.replyBytes = replyBytes;
  }

  public void bind(HandlerRegistry handlers) {
    handlers.onWaiting(Command.XREAD,
        (args, keys) -> new StreamWait(StreamRead.parse(args, StreamRead.Kind.XREAD, keys), replyBytes));
    handlers.onWaiting(Command.XREADGROUP,
        (args, keys) -> new StreamWait(StreamRead.parse(args, StreamRead.Kind.XREADGROUP, keys), replyBytes));
  }
}
