package io.pika.node.engine.replay;

import io.netty.buffer.ByteBuf;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.peer.RequestTag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores the replies of one fast-path frame, as {@link TaggedRun} does for a single request. A frame is never a replay, and its client
 * sends nothing else until it is answered, so no reply has to outlive the batch. Used under the locks of the frame's slots.
 */
public final class FrameReplies {
  /** The slots of a frame's keys. */
  public enum Span {
    /** The whole frame is one record with one entry for all replies. */
    ONE_SLOT,
    /** Each write is a record, and each reply an entry. */
    SEVERAL_SLOTS
  }

  private record Unlogged(RequestTag tag, int from, int to) {}

  private final ReplyLog log;
  private final SessionState session;
  private final int table;
  private final long epoch;
  private final Batch batch;
  private final ByteBuf replies;
  private final Span span;
  private final Map<Integer, List<Unlogged>> unloggedBySlot = new HashMap<>();
  /** Of the next command. */
  private RequestTag tag;
  private int replyFrom;
  /** In a frame of one slot: the commands up to its last write. */
  private int written;

  /** All slots of a serverless table on one node have the same epoch. */
  public FrameReplies(ReplyLog log, RequestTag frame, Slot first, long epoch, Batch batch, ByteBuf replies,
      Span span) {
    this.span = span;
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
    unlogged(slot).add(next());
  }

  /** The next command has written its reply, and its record is still open. This or {@link #end} closes it. */
  public void wrote(int slot) {
    List<Unlogged> unlogged = unlogged(slot);
    unlogged.add(next());
    if (span == Span.ONE_SLOT) {
      written = unlogged.size();
      return;
    }
    InternalKeys keys = new InternalKeys(batch, table, slot);
    unlogged.forEach(each -> put(keys, each));
    unlogged.clear();
    endRecord(slot, keys);
  }

  /** No further command runs. Reads after the last write are safe to repeat, so their replies are not stored. */
  public void end(int firstSlot) {
    if (written == 0) {
      return;
    }
    List<Unlogged> unlogged = unlogged(firstSlot);
    int[] ends = new int[written];
    Arrays.setAll(ends, i -> unlogged.get(i).to);
    InternalKeys keys = new InternalKeys(batch, table, firstSlot);
    keys.put(StoredReply.frameKey(tag),
        StoredReply.frameValue(tag, replies, unlogged.getFirst().from, ends, batch.nowMs()));
    endRecord(firstSlot, keys);
  }

  private void endRecord(int slot, InternalKeys keys) {
    log.sweeps().written(new Slot(table, slot), epoch, keys.index(), batch.nowMs());
    batch.end();
  }

  private List<Unlogged> unlogged(int slot) {
    return unloggedBySlot.computeIfAbsent(slot, _ -> new ArrayList<>());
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
