package io.pika.node.engine.fastpath;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.StreakRequests;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Collects the fast-path batches of one event loop and runs them together. Not thread-safe. */
public interface FastPath {
  /** Whether another batch may be added before the next {@link #run}. */
  boolean hasRoom();

  /**
   * Reads a client's leading requests, as far as their slots are led here and the filter admits them. The reader index does not move.
   *
   * @param buffers allocates the reply buffer for a number of commands
   * @param waiter null: the batch ends before the first key that needs a disk read
   * @return null if no request qualifies
   */
  @Nullable
  FastPathBatch add(Table table, int protocol, ByteBuf in, StreakRequests.Filter filter,
      IntFunction<ByteBuf> buffers,
      FastPathBatch.@Nullable Waiter waiter);

  /** Like {@link #add}, for a {@code StreakFrame} that names the slot and epoch of each key. */
  @Nullable
  FastPathBatch addForwarded(int table, int protocol, ByteBuf frame, IntFunction<ByteBuf> buffers);

  /** Runs each added batch up to its first command that needs the general path. */
  void run();

  /** Instead of {@link #run}: ends the added batches without running any command. */
  void discard();

  /**
   * Calls back, at once or on another thread, when the replies of a batch that has run may be sent.
   *
   * @param then gets null, or an error if {@linkplain FastPathBatch#error replies were replaced}
   */
  void whenSafe(FastPathBatch batch, Consumer<Reply.@Nullable Err> then);
}
