package io.pika.node.engine;

import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.store.Store;
import io.pika.node.store.api.stats.StoreStats;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How the server runs commands on this node's slots. Any thread. */
public sealed interface Engine permits StoreEngine, EmptyEngine {
  static Engine of(SlotExecutor executor) {
    return new StoreEngine(executor);
  }

  /** For a node without a store, such as a gateway. */
  static Engine empty() {
    return new EmptyEngine();
  }

  /** Runs tasks without waiting for long work; see {@link SlotExecutor#run(List, TaskOwner)}. */
  RunResult run(List<SlotTask> tasks, TaskOwner owner);

  /** Runs tasks on a thread that may block, and returns how many were taken. */
  int run(List<SlotTask> tasks);

  /** Runs the leading tasks of several clients with one log append, and returns how many were taken. */
  int runTogether(List<SlotTask> tasks);

  /**
   * A fast path for one event loop.
   *
   * @param self this node's id
   */
  FastPath newFastPath(int self);

  /** The same for a loop that has another way to this node: a batch ends at a taken lock or an uncached key. */
  FastPath newCachedFastPath(int self);

  /** Reads from a follower replica on this node. Null if the request must go to the leader. */
  @Nullable
  Reply readFollower(int table, int slot, Request request, KeyHandler read);

  /** Tries a blocking command without effects. Returns it with explicit stream ids if it would block, or else null. Blocks. */
  @Nullable
  Request ifBlocked(int table, int slot, Block command);

  /** All zero on a node without a store. */
  StoreStats stats();

  /** For wiring and diagnostics. Empty on a node without a store. */
  Optional<SlotExecutor> executor();

  /** Whether it runs the tables of several tenants. */
  default boolean isShared() {
    return executor().filter(SlotExecutor::isShared).isPresent();
  }

  default Optional<Store> store() {
    return executor().map(SlotExecutor::store);
  }
}
