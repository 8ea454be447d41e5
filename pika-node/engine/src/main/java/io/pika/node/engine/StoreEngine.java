package io.pika.node.engine;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.store.api.stats.StoreStats;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The engine of a node with a store. */
final class StoreEngine implements Engine {
  private final SlotExecutor executor;

  StoreEngine(SlotExecutor executor) {
    this.executor = executor;
  }

  @Override
  public RunResult run(List<SlotTask> tasks, TaskOwner owner) {
    return executor.run(tasks, owner);
  }

  @Override
  public int run(List<SlotTask> tasks) {
    return executor.run(tasks);
  }

  @Override
  public int runTogether(List<SlotTask> tasks) {
    return executor.runTogether(tasks);
  }

  @Override
  public FastPath newFastPath(int self) {
    return new FastPathExecutor(self, executor);
  }

  @Override
  public FastPath newCachedFastPath(int self) {
    return new FastPathExecutor(self, executor, FastPathExecutor.Waits.NONE);
  }

  @Override
  public @Nullable Reply readFollower(int table, int slot, Request request, KeyHandler read) {
    return executor.oneSlot().readCopy(table, slot, request, read);
  }

  @Override
  public @Nullable Request ifBlocked(int table, int slot, Block command) {
    return executor.oneSlot().ifBlocked(table, slot, command);
  }

  @Override
  public StoreStats stats() {
    return executor.store().stats();
  }

  @Override
  public Optional<SlotExecutor> executor() {
    return Optional.of(executor);
  }
}
