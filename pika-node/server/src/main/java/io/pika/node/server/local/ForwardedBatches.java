package io.pika.node.server.local;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.task.Tagged;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.StreakFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parts of streaks that this node leads, be they of another node's client or of one here: collected, and run together. For one event loop. */
public final class ForwardedBatches {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedBatches.class);
  private static final int[] NONE = {};
  private static final int USUAL_REPLY_BYTES = 128;

  private final FastPath executor;
  private final List<Part> parts = new ArrayList<>();

  private record Part(FastPathBatch streak, Receiver receiver) {}

  /** Gets the outcome of one frame. */
  public interface Receiver {
    /** On the event loop, before the commit wait, if any command has run. The batch's replies are valid during the call. */
    default void ran(FastPathBatch batch) {}

    /** Takes over the answer for the commands that have run. Any thread. */
    void answer(ByteBuf answer);

    /** Gets the error of a failed commit. If it returns true, it has dealt with that, and gets no answer. Any thread. */
    default boolean failed(Reply error) {
      return false;
    }
  }

  ForwardedBatches(FastPath executor) {
    this.executor = executor;
  }

  /**
   * The executor must have room.
   *
   * @param frame see {@link StreakFrame}; it is taken over
   * @param answer takes over what goes back; on any thread
   */
  public void add(int table, int protocol, ByteBuf frame, Consumer<ByteBuf> answer) {
    add(table, protocol, frame, null, answer::accept);
  }

  /** The same for a frame that may be replayed. */
  public void add(int table, int protocol, ByteBuf frame, @Nullable Tagged tagged, Receiver receiver) {
    FastPathBatch streak = null;
    try {
      streak = executor.addForwarded(table, protocol, frame,
          commands -> ByteBufAllocator.DEFAULT.directBuffer(commands * USUAL_REPLY_BYTES));
    } catch (OutOfMemoryError full) {
      LOG.warn("no memory for the replies of a fast-path batch: {}", full.getMessage());
    } finally {
      frame.release();
    }
    if (streak == null) {
      receiver.answer(nothing());
    } else {
      if (tagged != null) {
        streak.storeReplies(tagged.tag());
      }
      parts.add(new Part(streak, receiver));
    }
  }

  /** The answer that none of the commands has run. */
  public static ByteBuf nothing() {
    return StreakFrame.answer(Unpooled.buffer(Short.BYTES), NONE);
  }

  /** The executor has run. */
  void end() {
    if (!parts.isEmpty()) {
      List<Part> ran = List.copyOf(parts);
      parts.clear();
      ran.forEach(this::answer);
    }
  }

  private void answer(Part part) {
    FastPathBatch streak = part.streak;
    if (streak.size() == 0) {
      part.receiver.answer(nothing());
    } else {
      part.receiver.ran(streak);
      executor.whenSafe(streak, error -> {
        if (error != null && part.receiver.failed(error)) {
          streak.replies().release();
        } else {
          part.receiver.answer(encode(streak));
        }
      });
    }
  }

  /** Without memory for it the answer is one that makes no sense, and its commands' outcomes are unknown. */
  private static ByteBuf encode(FastPathBatch streak) {
    try {
      return StreakFrame.answer(streak.replies(), streak.replyEnds());
    } catch (OutOfMemoryError full) {
      LOG.warn("no memory for the response to a fast-path batch: {}", full.getMessage());
      streak.replies().release();
      return Unpooled.EMPTY_BUFFER;
    }
  }
}
