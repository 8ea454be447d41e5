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
import java.util.function.Predicate;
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

  private record Part(FastPathBatch streak, Consumer<ByteBuf> answer, Predicate<Reply> failed) {}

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
    add(table, protocol, frame, null, answer, _ -> false);
  }

  /**
   * The same for a frame that may be replayed.
   *
   * @param failed gets the error of a failed commit, and returns true if it has answered the frame itself
   */
  public void add(int table, int protocol, ByteBuf frame, @Nullable Tagged tagged, Consumer<ByteBuf> answer,
      Predicate<Reply> failed) {
    FastPathBatch streak = null;
    try {
      streak = executor.addForwarded(table, protocol, frame,
          commands -> ByteBufAllocator.DEFAULT.directBuffer(commands * USUAL_REPLY_BYTES));
    } catch (OutOfMemoryError full) {
      LOG.warn("no memory for the replies of a streak: {}", full.getMessage());
    } finally {
      frame.release();
    }
    if (streak == null) {
      answer.accept(nothing());
    } else {
      if (tagged != null) {
        streak.storeReplies(tagged.tag());
      }
      parts.add(new Part(streak, answer, failed));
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
      part.answer.accept(nothing());
    } else {
      executor.whenSafe(streak, error -> {
        if (error != null && part.failed.test(error)) {
          streak.replies().release();
        } else {
          part.answer.accept(encode(streak));
        }
      });
    }
  }

  /** Without memory for it the answer is one that makes no sense, and its commands' outcomes are unknown. */
  private static ByteBuf encode(FastPathBatch streak) {
    try {
      return StreakFrame.answer(streak.replies(), streak.replyEnds());
    } catch (OutOfMemoryError full) {
      LOG.warn("no memory for the answer to a streak: {}", full.getMessage());
      streak.replies().release();
      return Unpooled.EMPTY_BUFFER;
    }
  }
}
