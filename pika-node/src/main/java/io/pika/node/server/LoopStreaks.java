package io.pika.node.server;

import io.pika.node.engine.StreakExecutor;
import io.pika.proxy.routing.StreakRouter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one event loop has for streaks. Whoever adds some runs them before it returns to the loop. */
final class LoopStreaks {
  private final StreakExecutor executor;
  private final ForwardedStreaks forwarded;
  private final Supplier<StreakRouter> routers;
  /** Of those that are answered as soon as they have run. */
  private final Tally tally;
  /** Null: all keys were led here so far. */
  private @Nullable StreakRouter router;

  LoopStreaks(StreakExecutor executor, Supplier<StreakRouter> routers, Tally tally) {
    this.executor = executor;
    this.forwarded = new ForwardedStreaks(executor);
    this.routers = routers;
    this.tally = tally;
  }

  Tally tally() {
    return tally;
  }

  StreakExecutor executor() {
    return executor;
  }

  ForwardedStreaks forwarded() {
    return forwarded;
  }

  StreakRouter router() {
    router = router == null ? routers.get() : router;
    return router;
  }

  /** Runs all that have been added, and answers those that were forwarded. */
  void run() {
    try {
      executor.run();
    } finally {
      forwarded.end();
    }
  }
}
