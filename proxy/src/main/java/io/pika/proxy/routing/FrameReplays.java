package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.StreakFrame;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Sends the frames of serverless tables. If the reply to a frame with writes is lost, its commands are replayed one by one,
 * because the new writer may lead only some of their slots, and may have to fetch data. Thread-safe.
 */
final class FrameReplays {
  private final Upstream upstream;
  private final RequestIds ids;
  private final SlotRouter slots;
  private final RouterOptions options;
  private final Activator activator;
  private final PeerTimer timer;

  FrameReplays(Upstream upstream, RequestIds ids, SlotRouter slots, RouterOptions options,
      Activator activator, PeerTimer timer) {
    this.timer = timer;
    this.upstream = upstream;
    this.ids = ids;
    this.slots = slots;
    this.options = options;
    this.activator = activator;
  }

  /** Takes over the part's frame. After a replay, the callback finds the replies in {@link SplitStreak.Part#replayed}. */
  void send(Table table, SplitStreak.Part part, int protocol, Upstream.Callback done) {
    int timeoutMs = options.attemptMs(table, activator.timeoutMs());
    part.longReplies = number -> new RemotePieces(upstream, new RemotePieces.Origin(table.id(), part.slotFrom,
        table.range(part.slotFrom), protocol, Math.toIntExact(options.broadcastTimeout().toMillis())),
        number);
    if (!part.writes) {
      upstream.send(part.node, part.request(table.id(), protocol, timeoutMs, RequestTag.REPEATABLE), done);
      return;
    }
    RequestId id = ids.open(table.id(), 0);
    ByteBuf frame = part.frame.slice().retain();
    long deadlineMs = timer.nowMs() + timeoutMs;
    upstream.send(part.node, part.request(table.id(), protocol, timeoutMs, id.tag()), outcome -> {
      Runnable finish = () -> {
        id.close();
        done.done(outcome);
      };
      try {
        if (id.attempted(outcome)) {
          replay(table, StreakFrame.commands(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame))), protocol,
              id,
              deadlineMs, replies -> {
                part.replayed = replies;
                finish.run();
              });
        } else {
          finish.run();
        }
      } finally {
        frame.release();
      }
    });
  }

  ReplayableBatch open(Table table) {
    return new ReplayableBatch(this, table, ids.open(table.id(), 0));
  }

  /** For a batch that was not sent as a frame. Closes the id. */
  void replayLost(Table table, List<StreakFrame.Routed> commands, int protocol, RequestId id,
      Consumer<List<Reply>> then) {
    boolean _ = id.attempted(new PeerOutcome.Refused(PeerStatus.UNCONFIRMED, 0));
    replay(table, commands, protocol, id, timer.nowMs() + activator.timeoutMs(), replies -> {
      id.close();
      then.accept(replies);
    });
  }

  private void replay(Table table, List<StreakFrame.Routed> commands, int protocol, RequestId id,
      long deadlineMs, Consumer<List<Reply>> then) {
    Reply[] replies = new Reply[commands.size()];
    AtomicInteger missing = new AtomicInteger(replies.length);
    for (int i = 0; i < replies.length; i++) {
      int position = i;
      slots.replay(table, commands.get(i), protocol, id.part(position + 1), deadlineMs, reply -> {
        replies[position] = reply;
        if (missing.decrementAndGet() == 0) {
          then.accept(List.of(replies));
        }
      });
    }
  }
}
