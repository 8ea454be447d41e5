package io.pika.node.engine.task;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.charset.StandardCharsets;

/**
 * Ends a request that runs in one slot and needs another. The whole request is rolled back, and its session node submits it again as a
 * cross-slot transaction. The signal is an error reply, so it needs no frame type, and it makes sense to a client if it cannot be acted on.
 */
public final class Escalation {
  private static final String TEXT = "TRYAGAIN this request now needs several slots; nothing was changed";
  private static final Reply.Err REPLY = Reply.error(TEXT);
  private static final ByteBuf ENCODED = Unpooled
      .wrappedBuffer(("-" + TEXT + "\r\n").getBytes(StandardCharsets.US_ASCII));

  private Escalation() {}

  /** The exception that a handler throws. Lua's pcall catches only Lua errors. */
  public static RefusalException signal() {
    return new RefusalException(REPLY);
  }

  /** For code that turns the refusal of a nested command into that command's reply. */
  public static void propagate(RefusalException refused) {
    if (isSignal(refused.reply())) {
      throw refused;
    }
  }

  /** Borrows the reply, which may be encoded. */
  public static boolean isSignal(Reply reply) {
    return reply instanceof Reply.Raw(ByteBuf bytes)
        ? ByteBufUtil.equals(bytes, ENCODED)
        : REPLY.equals(reply);
  }

  /** A script can return any error. If that passed for the signal, the script's writes would be applied twice. */
  public static Reply escape(Reply ofScript) {
    return isSignal(ofScript) ? Reply.error(TEXT + " (returned by the script)") : ofScript;
  }
}
