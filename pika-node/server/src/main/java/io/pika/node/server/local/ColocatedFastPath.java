package io.pika.node.server.local;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.routing.ReplayableBatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The fast path of one run of a {@link ColocatedCompute} node, on one of the gateway's event loops. Not thread-safe; a hot path. */
public final class ColocatedFastPath {
  private final ColocatedCompute.Node node;
  private final Function<Table, ReplayableBatch> ids;
  private final FastPath executor;
  private final Runnable run;
  private boolean hasBatches;

  ColocatedFastPath(ColocatedCompute.Node node, Function<Table, ReplayableBatch> ids) {
    this.ids = ids;
    this.node = node;
    this.executor = node.newFastPath();
    this.run = executor::run;
  }

  /** Whether {@link #add} may be called before the next run. */
  boolean hasRoom() {
    return executor.hasRoom();
  }

  /** Batches that were added must run on the same node. */
  boolean isOutdated(ColocatedCompute.@Nullable Node current) {
    return !hasBatches && !node.equals(current);
  }

  /** See {@link FastPath#add}. */
  public @Nullable FastPathBatch add(Table table, int protocol, ByteBuf in, StreakRequests.Filter filter,
      IntFunction<ByteBuf> buffers) {
    FastPathBatch batch = node.admits(table.id())
        ? executor.add(table, protocol, in, filter, buffers, null)
        : null;
    hasBatches |= batch != null;
    return batch;
  }

  /** For a batch that writes. */
  public ReplayableBatch open(Table table) {
    return ids.apply(table);
  }

  void run() {
    if (hasBatches) {
      hasBatches = false;
      if (!node.runIfOpen(run)) {
        executor.discard();
      }
    }
  }

  /** Charges the table for a batch that has run. */
  public void count(FastPathBatch batch) {
    int writes = 0;
    for (Command command : batch.commands()) {
      writes += command.spec().mayWrite() ? 1 : 0;
    }
    node.ran(batch.table(), batch.size() - writes, writes, batch.requestBytes());
  }

  /**
   * Runs one of the two callbacks, on any thread.
   *
   * @param committed see {@link FastPath#whenSafe}
   * @param unconfirmed the table has left the node, whose successor knows whether the batch was committed
   */
  public void whenSafe(Table table, FastPathBatch batch, Consumer<Reply.@Nullable Err> committed,
      Runnable unconfirmed) {
    node.awaitReply(unconfirmed);
    executor.whenSafe(batch, error -> {
      if (!node.stopWaiting(unconfirmed)) {
        batch.replies().release();
      } else if (error != null && error.code().equals("IOERR") && hasLeft(table, batch.firstSlot())) {
        batch.replies().release();
        unconfirmed.run();
      } else {
        committed.accept(error);
      }
    });
  }

  private boolean hasLeft(Table table, int slot) {
    return !node.leads(table.id(), slot, table.range(slot).epoch());
  }
}
