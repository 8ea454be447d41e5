package io.pika.node.server.local;

import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.server.stats.StatsBatch;
import io.pika.proxy.routing.StreakRouter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one event loop has for streaks. Whoever adds some runs them before it returns to the loop. */
public final class EventLoopFastPath {
  private final FastPath executor;
  private final ForwardedBatches forwarded;
  private final Supplier<StreakRouter> routers;
  /** Of those that are answered as soon as they have run. */
  private final StatsBatch tally;
  /** Null: all keys were led here so far. */
  private @Nullable StreakRouter router;

  public EventLoopFastPath(FastPath executor, Supplier<StreakRouter> routers, StatsBatch tally) {
    this.executor = executor;
    this.forwarded = new ForwardedBatches(executor);
    this.routers = routers;
    this.tally = tally;
  }

  public StatsBatch tally() {
    return tally;
  }

  public FastPath executor() {
    return executor;
  }

  public ForwardedBatches forwarded() {
    return forwarded;
  }

  public StreakRouter router() {
    router = router == null ? routers.get() : router;
    return router;
  }

  /** Runs all that have been added, and answers those that were forwarded. */
  public void run() {
    try {
      executor.run();
    } finally {
      forwarded.end();
    }
  }
}
