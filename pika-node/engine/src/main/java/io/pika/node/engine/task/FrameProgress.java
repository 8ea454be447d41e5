package io.pika.node.engine.task;

import io.netty.util.collection.IntObjectHashMap;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Which commands of a frame have run, and their replies. The frame's tasks share it, because they may run in several batches. Commands are
 * numbered from 0, and each is accessed under the lock of its slot.
 */
public final class FrameProgress {
  public static final int NONE = -1;
  /** No further command runs once the replies have this size, which bounds the frame's answer. */
  private static final long MAX_REPLY_BYTES = 1 << 20;

  private final int[] previous;
  private final @Nullable Reply[] replies;
  private final boolean[] stored;
  private final boolean oneSlot;
  private final AtomicLong replyBytes = new AtomicLong();

  /** Takes the slot of each command. */
  public FrameProgress(int[] slots) {
    previous = new int[slots.length];
    replies = new @Nullable Reply[slots.length];
    stored = new boolean[slots.length];
    IntObjectHashMap<Integer> latest = new IntObjectHashMap<>();
    for (int command = 0; command < slots.length; command++) {
      previous[command] = Objects.requireNonNullElse(latest.put(slots[command], (Integer) command), NONE);
    }
    oneSlot = latest.size() == 1;
  }

  public boolean isInOneSlot() { return oneSlot; }

  /** The closest earlier command in the same slot, or {@link #NONE}. */
  public int previous(int command) {
    return previous[command];
  }

  /** A command that was refused or skipped is sent again, so the later ones of its slot must not overtake it. */
  public boolean mayRun(int command) {
    return replyBytes.get() < MAX_REPLY_BYTES
        && (previous[command] == NONE || replies[previous[command]] != null);
  }

  /** Of the commands that have run. */
  public long replyBytes() {
    return replyBytes.get();
  }

  /** The reply is on the heap, and stays the caller's. */
  public void finish(int command, Reply reply) {
    replies[command] = reply;
    replyBytes.addAndGet(ReplySize.of(reply));
  }

  public void undoFinish(int command) {
    replyBytes.addAndGet(-ReplySize.of(reply(command)));
    replies[command] = null;
  }

  /** Of a finished command. */
  public Reply reply(int command) {
    return Objects.requireNonNull(replies[command]);
  }

  /** Whether the replies of this command's slot are stored up to and including its own. */
  public boolean isStoredThrough(int command) {
    return stored[command];
  }

  public void markStoredThrough(int command) {
    stored[command] = true;
  }

  public void undoStoredThrough(int command) {
    stored[command] = false;
  }
}
