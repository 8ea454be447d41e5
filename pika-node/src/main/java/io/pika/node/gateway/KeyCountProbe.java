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
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What INFO asks of a table's leaders. The answers are arrays of numbers. A probe is not activity. The names are sent between nodes. */
public enum KeyCountProbe {
  /** Keys, hits, misses and expired keys. */
  COUNTERS,
  /** Keys with a TTL, and the sum of their TTLs in seconds. */
  EXPIRING,
  /** CONFIG RESETSTAT. */
  RESET;

  /** Clients cannot send this: their DBSIZE takes no argument. */
  private static final String MARKER = "INFO";
  private static final int TIMEOUT_MS = 60_000;

  public static boolean is(Request request) {
    return request.command() == Command.DBSIZE && request.size() == 3 && request.argIs(1, MARKER);
  }

  /** Null: the request is no probe. */
  public static @Nullable KeyCountProbe of(Request request) {
    return is(request)
        ? Arrays.stream(values()).filter(probe -> request.argIs(2, probe.name())).findFirst().orElse(null)
        : null;
  }

  public Request request() {
    return Request.of("DBSIZE", MARKER, name());
  }

  /** Asks the compute node of a serverless table. Bypasses the router, so it never wakes the table. */
  public void send(Upstream upstream, Table table, ReplySink sink) {
    SlotRange range = table.range(0);
    PeerRequest probe = new PeerRequest(table.id(), range.from(), range.to(), range.epoch(),
        PeerRequest.Order.NONE, 2, TIMEOUT_MS, request().raw());
    upstream.send(range.leader(), probe,
        outcome -> sink.reply(outcome instanceof PeerOutcome.Answered(ByteBuf counts)
            ? ReplyReader.open(Reply.raw(counts))
            : Reply.NIL));
  }
}
