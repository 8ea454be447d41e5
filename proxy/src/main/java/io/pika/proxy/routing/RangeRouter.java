package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Asks leaders about many of their slots at once. Slots whose leader has changed are asked for again where they
 * are led now, cut anew: a range that was one when it was asked may have become several. There is no order
 * between these requests and others.
 */
final class RangeRouter {
  private final int self;
  private final Topology topology;
  private final LocalExecutor local;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final Retries retries;
  private final RouterOptions options;
  private final RouterStats stats;
  private final Activator activator;
  private final RequestIds ids;
  private final AtomicInteger keyLists = new AtomicInteger();

  RangeRouter(int self, Topology topology, LocalExecutor local, Upstream upstream, PeerTimer timer,
      Retries retries, RouterOptions options, RouterStats stats, Activator activator, RequestIds ids) {
    this.ids = ids;
    this.self = self;
    this.topology = topology;
    this.local = local;
    this.upstream = upstream;
    this.timer = timer;
    this.retries = retries;
    this.options = options;
    this.stats = stats;
    this.activator = activator;
  }

  /** One client's command, with what it takes to ask again. */
  record Call(int table, int database, byte[][] command, int protocol, long deadlineMs,
      @Nullable RequestId id) {
    /** The same client's, in other words. */
    Call with(byte[]... other) {
      return new Call(table, database, other, protocol, deadlineMs, id);
    }

    /** The same, with more time. */
    Call longer(long ms) {
      return new Call(table, database, command, protocol, deadlineMs + ms, id);
    }

    boolean is(Command name) {
      return Command.find(command[0], 0, command[0].length) == name;
    }

    Call with(Command other) {
      return with(other.redisName().getBytes(StandardCharsets.US_ASCII));
    }
  }

  interface Answers {
    /** What the leader of these slots said; opened, unless it is the array of KEYS. Any thread, one call for each range asked. */
    void answered(int from, int to, Reply reply);

    /** The leader is another by now, and no longer one: ask for these slots again. */
    void turnedBack(int from, int to);
  }

  Call call(Table table, Request request, int protocol) {
    long deadlineMs = timer.nowMs() + options.broadcastTimeout().toMillis()
        + (table.isServerless() ? activator.timeoutMs() : 0);
    return new Call(table.id(), table.database(), request.args(), protocol, deadlineMs, null);
  }

  /** Gives the flush of a serverless table an id, which the caller closes. Other calls stay as they are. */
  Call identified(Call call) {
    Table table = table(call);
    return table != null && table.isServerless() && (call.is(Command.FLUSHDB) || call.is(Command.FLUSHALL))
        ? new Call(call.table(), call.database(), call.command(), call.protocol(), call.deadlineMs(),
            ids.open(call.table(), 0))
        : call;
  }

  ScanCursor cursors() {
    return ScanCursor.at(topology.config().featureLevel());
  }

  TableCursors cursors(Call call) {
    return TableCursors.of(table(call), topology.config().featureLevel());
  }

  /** As it is now; null: it is gone. */
  @Nullable
  Table table(Call call) {
    return topology.table(call.table());
  }

  /** Of the table as it is now; -1: it is gone. */
  int lastSlot(Call call) {
    Table known = table(call);
    return known == null ? -1 : known.slots() - 1;
  }

  /** The ranges that slots are in, cut to them; empty: the table is gone. */
  static List<SlotRange> ranges(@Nullable Table known, int from, int to) {
    List<SlotRange> ranges = new ArrayList<>();
    if (known != null) {
      for (int slot = from; slot <= to && slot < known.slots(); slot = ranges.getLast().to() + 1) {
        SlotRange range = known.range(slot);
        ranges.add(range.part(slot, Math.min(to, range.to())));
      }
    }
    return ranges;
  }

  /** Why nothing is asked any more; null: go on. */
  Reply.@Nullable Err end(Call call) {
    Reply.Err error = RouteErrors.ofTable(table(call), call.database(), call.id());
    if (error == null && timer.hasExpired(call.deadlineMs())) {
      stats.notServed().increment();
      return RouteErrors.notServed(table(call), activator);
    }
    return error;
  }

  /** Asks the leader of the first of the ranges that slots are in now. Why nobody is asked any more; null: it is. */
  Reply.@Nullable Err askFirst(Call call, int from, int to, Answers answers) {
    Reply.Err end = end(call);
    List<SlotRange> cut = ranges(table(call), from, to);
    if (end != null || cut.isEmpty()) {
      return end == null ? RouteErrors.DROPPED : end;
    }
    ask(call, cut.getFirst(), answers);
    return null;
  }

  /** Asks the leader of one range, once. */
  void ask(Call call, SlotRange range, Answers answers) {
    Table table = topology.table(call.table());
    if (RouteErrors.SWITCHED.equals(RouteErrors.ofTable(table, call.database(), call.id()))) {
      answers.answered(range.from(), range.to(), RouteErrors.SWITCHED);
      return;
    }
    if (table != null && Activator.isInactive(table)) {
      activator.hold(table.id(), failure -> {
        if (failure == null) {
          answers.turnedBack(range.from(), range.to());
        } else {
          answers.answered(range.from(), range.to(), failure);
        }
      });
      return;
    }
    Request request = Request.of(call.command());
    RequestId id = call.id();
    // A deletion by pattern takes many records, so it can be neither repeated nor replayed.
    RequestTag repeatable = id != null || call.is(Command.PKPATTERNMATCHDEL)
        ? null
        : RequestId.repeatable(table);
    Asked asked = new Asked(call, range, id, repeatable != null || Outcomes.reads(request), answers);
    if (range.leader() == self && table != null) {
      local.executeRange(table, range, request, call.protocol(), asked);
      return;
    }
    stats.forwarded().increment();
    ByteBuf command = request.retainedRaw();
    request.release();
    int timeoutMs = (int) Math.clamp(call.deadlineMs() - timer.nowMs(), 1, Integer.MAX_VALUE);
    // A client number tells the leader that its reply goes to a client unchanged, and may therefore come in pieces.
    int client = table != null && table.isServerless() && table.slots() == 1 && call.is(Command.KEYS)
        ? 1 + Math.floorMod(keyLists.incrementAndGet(), PeerRequest.MAX_CLIENT)
        : 0;
    upstream.send(range.leader(),
        new PeerRequest(call.table(), range.from(), range.to(), range.epoch(), PeerRequest.Order.NONE,
            call.protocol(), timeoutMs, command, client, id == null ? repeatable : id.tag()),
        call.is(Command.SYNC) || client != 0 ? inPieces(call, range, timeoutMs, asked) : asked);
  }

  private Upstream.Callback inPieces(Call call, SlotRange range, int timeoutMs, Asked asked) {
    var origin = new RemotePieces.Origin(call.table(), range.from(), range, call.protocol(), timeoutMs);
    return outcome -> {
      if (outcome instanceof PeerOutcome.Continues begun) {
        asked.reply(new Reply.InPieces(new RemotePieces(upstream, origin, begun)));
      } else {
        asked.done(outcome);
      }
    };
  }

  private final class Asked implements ReplySink, Refusable, Upstream.Callback {
    private final Call call;
    private final SlotRange range;
    private final @Nullable RequestId id;
    private final boolean reads;
    private final Answers answers;

    Asked(Call call, SlotRange range, @Nullable RequestId id, boolean reads, Answers answers) {
      this.id = id;
      this.call = call;
      this.range = range;
      this.reads = reads;
      this.answers = answers;
    }

    @Override
    public void reply(Reply reply) {
      boolean isKeyList = call.is(Command.KEYS) && ReplyReader.arrayLength(reply) >= 0;
      answers.answered(range.from(), range.to(), isKeyList ? reply : ReplyReader.open(reply));
    }

    @Override
    public void refusedHere(Request request) {
      request.release();
      askLater();
    }

    @Override
    public void done(PeerOutcome outcome) {
      Reply reply = Outcomes.lastWord(outcome, id, reads, stats);
      if (reply == null) {
        askLater();
      } else {
        reply(reply);
      }
    }

    private void askLater() {
      stats.retried().increment();
      retries.later(call.table(), range, options.maxBackOff().toMillis() / 4,
          () -> answers.turnedBack(range.from(), range.to()));
    }
  }
}
