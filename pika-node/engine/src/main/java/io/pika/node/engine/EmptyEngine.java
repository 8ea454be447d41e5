package io.pika.node.engine;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.log.LogStats;
import io.pika.node.store.api.stats.RowCacheStats;
import io.pika.node.store.api.stats.StoreStats;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The engine of a node without a store. A task reaches it only by a stale topology, and is refused so that its sender routes it again. */
final class EmptyEngine implements Engine {
  private static final StoreStats NO_STATS = new StoreStats(0, 0, 0, 0, 0, 0, 0, 0,
      RowCacheStats.NONE, 0, 0, 0, new LogStats(0, 0, 0, 0, 0, 0, 0, 0, false));

  @Override
  public RunResult run(List<SlotTask> tasks, TaskOwner owner) {
    return RunResult.all(refuse(tasks));
  }

  @Override
  public int run(List<SlotTask> tasks) {
    return refuse(tasks);
  }

  @Override
  public int runTogether(List<SlotTask> tasks) {
    return refuse(tasks);
  }

  @Override
  public FastPath newFastPath(int self) {
    return new DecliningFastPath();
  }

  @Override
  public FastPath newCachedFastPath(int self) {
    return new DecliningFastPath();
  }

  @Override
  public @Nullable Reply readFollower(int table, int slot, Request request, KeyHandler read) {
    return null;
  }

  @Override
  public @Nullable Request ifBlocked(int table, int slot, Block command) {
    return null;
  }

  @Override
  public StoreStats stats() {
    return NO_STATS;
  }

  @Override
  public Optional<SlotExecutor> executor() {
    return Optional.empty();
  }

  private static int refuse(List<SlotTask> tasks) {
    tasks.forEach(task -> task.reply().refused(Verdict.NOT_LEADER));
    return tasks.size();
  }

  private static final class DecliningFastPath implements FastPath {
    @Override
    public boolean hasRoom() {
      return true;
    }

    @Override
    public @Nullable FastPathBatch add(Table table, int protocol, ByteBuf in, StreakRequests.Filter filter,
        IntFunction<ByteBuf> buffers,
        FastPathBatch.@Nullable Waiter waiter) {
      return null;
    }

    @Override
    public @Nullable FastPathBatch addForwarded(int table, int protocol, ByteBuf frame,
        IntFunction<ByteBuf> buffers) {
      return null;
    }

    @Override
    public void run() {
      // No batch was accepted.
    }

    @Override
    public void discard() {
      // The same.
    }

    @Override
    public void whenSafe(FastPathBatch batch, Consumer<Reply.@Nullable Err> then) {
      throw new IllegalStateException("no batch runs on a node without a store");
    }
  }
}
