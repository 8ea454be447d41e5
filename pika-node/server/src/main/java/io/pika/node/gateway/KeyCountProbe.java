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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What INFO asks of a table's leaders. The answers are arrays of numbers. A probe is not activity. The names are sent between nodes. */
public enum KeyCountProbe {
  /** Keys, hits, misses, expired keys and evicted keys. */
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

  /** Asks the writers of a serverless table and sums their answers. Bypasses the router, so it never wakes the table. */
  public void send(Upstream upstream, Table table, ReplySink sink) {
    CompletableFuture<Reply> total = null;
    for (SlotRange range : table.ranges()) {
      CompletableFuture<Reply> part = new CompletableFuture<>();
      send(upstream, table, range, part::complete);
      total = total == null ? part : total.thenCombine(part, KeyCountProbe::sum);
    }
    var _ = Objects.requireNonNull(total).thenAccept(sink::reply);
  }

  /** Nil unless both writers have answered. */
  private static Reply sum(Reply one, Reply other) {
    if (one instanceof Reply.Array(List<Reply> left) && other instanceof Reply.Array(List<Reply> right)
        && left.size() == right.size()) {
      return Reply.array(IntStream.range(0, left.size())
          .<Reply>mapToObj(i -> Reply.of(number(left.get(i)) + number(right.get(i)))).toList());
    }
    one.release();
    other.release();
    return Reply.NIL;
  }

  private static long number(Reply item) {
    Reply opened = ReplyReader.open(item);
    opened.release();
    return opened instanceof Reply.Int(long value) ? value : 0;
  }

  private void send(Upstream upstream, Table table, SlotRange range, ReplySink sink) {
    PeerRequest probe = new PeerRequest(table.id(), range.from(), range.to(), range.epoch(),
        PeerRequest.Order.NONE, 2, TIMEOUT_MS, request().raw());
    upstream.send(range.leader(), probe,
        outcome -> sink.reply(outcome instanceof PeerOutcome.Answered(ByteBuf counts)
            ? ReplyReader.open(Reply.raw(counts))
            : Reply.NIL));
  }
}
