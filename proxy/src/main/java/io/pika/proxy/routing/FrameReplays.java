package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.StreakFrame;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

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
          replay(table, part, Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame)), protocol, id,
              deadlineMs, finish);
        } else {
          finish.run();
        }
      } finally {
        frame.release();
      }
    });
  }

  private void replay(Table table, SplitStreak.Part part, ByteBuf frame, int protocol, RequestId id,
      long deadlineMs, Runnable finish) {
    List<StreakFrame.Routed> commands = StreakFrame.commands(frame);
    Reply[] replies = new Reply[part.commands];
    AtomicInteger missing = new AtomicInteger(replies.length);
    for (int i = 0; i < replies.length; i++) {
      int position = i;
      slots.replay(table, commands.get(i), protocol, id.part(position + 1), deadlineMs, reply -> {
        replies[position] = reply;
        if (missing.decrementAndGet() == 0) {
          part.replayed = List.of(replies);
          finish.run();
        }
      });
    }
  }
}
