package io.pika.node.gateway;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplyReader;
import io.pika.proxy.routing.ReplySink;

/** Asks a compute node for its key count on behalf of INFO. The probe bypasses the router, so it never wakes the table, and it is not activity. */
public final class KeyCountProbe {
  /** Clients cannot send this: their DBSIZE takes no argument. */
  private static final String MARKER = "INFO";
  private static final int TIMEOUT_MS = 2_000;

  private KeyCountProbe() {}

  public static boolean is(Request request) {
    return request.command() == Command.DBSIZE && request.size() == 2 && request.argIs(1, MARKER);
  }

  /** @param sink gets the count, or another reply if it is not known */
  public static void send(Upstream upstream, Table table, ReplySink sink) {
    SlotRange range = table.range(0);
    PeerRequest probe = new PeerRequest(table.id(), range.from(), range.to(), range.epoch(),
        PeerRequest.Order.NONE, 2, TIMEOUT_MS, Request.of("DBSIZE", MARKER).raw());
    upstream.send(range.leader(), probe,
        outcome -> sink.reply(outcome instanceof PeerOutcome.Answered(ByteBuf count)
            ? ReplyReader.open(Reply.raw(count))
            : Reply.NIL));
  }
}
