package io.pika.node.engine.replay;

import io.pika.node.engine.task.FrameProgress;
import io.pika.node.engine.task.Slot;
import io.pika.node.engine.task.Tagged;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first attempt of a frame's command on the general path. Consecutive commands of one slot share a record, which ends with their
 * replies up to the last write. {@link FrameReplies} stores the same formats on the fast path.
 */
final class FrameCommandRun implements RequestRun {
  private final ReplyLog log;
  private final Tagged request;
  private final FrameProgress frame;
  private final int command;
  private final Slot slot;
  private final long epoch;
  private final Batch batch;

  FrameCommandRun(ReplyLog log, Tagged request, FrameProgress frame, Slot slot, long epoch, Batch batch) {
    this.log = log;
    this.request = request;
    this.frame = frame;
    this.command = request.tag().part() - 1;
    this.slot = slot;
    this.epoch = epoch;
    this.batch = batch;
  }

  /** The replay of any command stops the whole frame, which could otherwise store an older reply for that command. */
  @Override
  public boolean isFenced() {
    RequestTag tag = request.tag();
    return !frame.mayRun(command)
        || (!tag.isRepeatable() && log.session(tag, slot, epoch, batch.nowMs()).isFenced(tag.withPart(0)));
  }

  @Override
  public @Nullable Reply recall() {
    return null;
  }

  @Override
  public void store(Reply reply) {
    if (!request.tag().isRepeatable() && batch.savepoint().changed()) {
      batch.keepRecordOpen(frame, this::storeReplies);
    }
  }

  @Override
  public void finish(Reply reply) {
    frame.finish(command, reply);
    batch.onUndo(() -> frame.undoFinish(command));
  }

  private void storeReplies() {
    InternalKeys keys = new InternalKeys(batch, slot.table(), slot.slot());
    if (frame.isInOneSlot() && isMostlyUnstored()) {
      keys.put(StoredReply.frameKey(request.tag()), StoredReply.frameValue(request,
          IntStream.rangeClosed(0, command).mapToObj(frame::reply).toList(), batch.nowMs()));
    } else {
      for (int i = command; i != FrameProgress.NONE && !frame.isStoredThrough(i); i = frame.previous(i)) {
        keys.put(StoredReply.key(request.tag().withPart(i + 1)),
            StoredReply.value(request, frame.reply(i), batch.nowMs()));
      }
    }
    frame.markStoredThrough(command);
    batch.onUndo(() -> frame.undoStoredThrough(command));
    log.sweeps().written(slot, epoch, keys.index(), batch.nowMs());
  }

  /** The frame's entry repeats all earlier replies. Rewriting it for each of many records would log a quadratic number of bytes. */
  private boolean isMostlyUnstored() {
    long excessBytes = 0;
    boolean stored = false;
    for (int i = command; i >= 0 && excessBytes >= 0; i--) {
      stored |= frame.isStoredThrough(i);
      excessBytes += (stored ? -1 : 1) * ReplySize.of(frame.reply(i));
    }
    return excessBytes >= 0;
  }
}
