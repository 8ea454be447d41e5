package io.pika.node.engine.replay;

import io.netty.buffer.ByteBuf;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.peer.RequestTag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores the replies of one fast-path frame, as {@link TaggedRun} does for a single request. A frame is never a replay, and its client
 * sends nothing else until it is answered, so no reply has to outlive the batch. Used under the locks of the frame's slots.
 */
public final class FrameReplies {
  private record Unlogged(RequestTag tag, int from, int to) {}

  private final ReplyLog log;
  private final SessionState session;
  private final int table;
  private final long epoch;
  private final Batch batch;
  private final ByteBuf replies;
  private final Map<Integer, List<Unlogged>> unloggedBySlot = new HashMap<>();
  /** Of the next command. */
  private RequestTag tag;
  private int replyFrom;

  /** All slots of a serverless table on one node have the same epoch. */
  public FrameReplies(ReplyLog log, RequestTag frame, Slot first, long epoch, Batch batch, ByteBuf replies) {
    this.log = log;
    this.session = log.session(frame, first, epoch, batch.nowMs());
    this.table = first.table();
    this.epoch = epoch;
    this.batch = batch;
    this.replies = replies;
    this.tag = frame.withPart(1);
    this.replyFrom = replies.writerIndex();
  }

  /** Whether the replay of the next command has overtaken the frame. */
  public boolean isFenced() {
    return session.isFenced(tag);
  }

  /** The next command has written its reply, and has no effects. */
  public void read(int slot) {
    unloggedBySlot.computeIfAbsent(slot, _ -> new ArrayList<>()).add(next());
  }

  /** The next command has written its reply, and its record is still open. */
  public void wrote(int slot) {
    InternalKeys keys = new InternalKeys(batch, table, slot);
    List<Unlogged> earlier = unloggedBySlot.remove(slot);
    if (earlier != null) {
      earlier.forEach(each -> put(keys, each));
    }
    put(keys, next());
    log.sweeps().written(new Slot(table, slot), epoch, keys.index(), batch.nowMs());
  }

  private Unlogged next() {
    Unlogged reply = new Unlogged(tag, replyFrom, replies.writerIndex());
    tag = tag.withPart(tag.part() + 1);
    replyFrom = reply.to;
    return reply;
  }

  private void put(InternalKeys keys, Unlogged reply) {
    keys.put(StoredReply.key(reply.tag),
        StoredReply.value(reply.tag, replies, reply.from, reply.to, batch.nowMs()));
  }
}
