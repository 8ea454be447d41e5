package io.pika.node.engine.task;

import io.pika.node.engine.spi.TaskReply;
import io.pika.proxy.protocol.Request;
import org.jspecify.annotations.Nullable;

/**
 * One command, or one transaction, for one slot. The request stays the caller's: it must live until the reply, and the caller releases it.
 *
 * @param epoch what the caller believes; the task is refused if it is not the slot's
 * @param waits for the disk if it must, whatever runs it: what it asks for has been read ahead, or nobody else waits for this thread
 * @param client tells the clients of one peer connection apart; 0 if unknown
 * @param tagged null unless the request must be executed exactly once
 */
public record SlotTask(int table, int slot, long epoch, Request request, SlotJob job, TaskReply reply,
    boolean waits, int client, @Nullable Tagged tagged) {
  public SlotTask(int table, int slot, long epoch, Request request, SlotJob job, TaskReply reply) {
    this(table, slot, epoch, request, job, reply, false, 0, null);
  }

  public boolean isReplay() { return tagged != null && tagged.tag().isReplay(); }

  /** Null unless the task is the first attempt of a frame's command. */
  public @Nullable FrameProgress frame() {
    return tagged == null ? null : tagged.frame();
  }

  public SlotTask waiting() {
    return new SlotTask(table, slot, epoch, request, job, reply, true, client, tagged);
  }
}
