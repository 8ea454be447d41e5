package io.pika.node.coordinator.transport;

import io.netty.buffer.ByteBuf;
import io.pika.node.coordinator.Delivery;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplyReader;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the outcome of a local task or a peer request into a {@link Delivery}. */
final class PendingDelivery implements TaskReply, Upstream.Callback {
  private static final Logger LOG = LoggerFactory.getLogger(PendingDelivery.class);

  final CompletableFuture<Delivery> result = new CompletableFuture<>();

  @Override
  public void done(Reply reply) {
    result.complete(decode(ReplyReader.open(reply)));
  }

  private static Delivery decode(Reply reply) {
    try {
      return reply instanceof Reply.Err error
          ? new Delivery.Failed(error)
          : new Delivery.Answered(MessageCodec.response(reply));
    } catch (IllegalArgumentException malformed) {
      LOG.error("A participant sent a malformed response: {}", malformed.getMessage());
      reply.release();
      return Delivery.Unanswered.UNKNOWN;
    }
  }

  @Override
  public void refused(Verdict why) {
    result.complete(Delivery.Unanswered.REFUSED);
  }

  @Override
  public void done(PeerOutcome outcome) {
    if (outcome instanceof PeerOutcome.Answered(ByteBuf reply)) {
      done(Reply.raw(reply));
    } else {
      result.complete(unanswered(outcome));
    }
  }

  /** For an outcome without a complete reply. Releases it. */
  static Delivery.Unanswered unanswered(PeerOutcome outcome) {
    if (outcome instanceof PeerOutcome.Continues begun) {
      begun.bytes().release();
    }
    boolean notExecuted = outcome instanceof PeerOutcome.NotSent
        || (outcome instanceof PeerOutcome.Refused refused && refused.status() != PeerStatus.UNCONFIRMED
            && refused.status() != PeerStatus.TROUBLE);
    return notExecuted ? Delivery.Unanswered.REFUSED : Delivery.Unanswered.UNKNOWN;
  }
}
