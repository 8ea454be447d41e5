package io.pika.node.server.local;

import io.pika.core.model.Table;
import io.pika.node.engine.fastpath.FastPath;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.node.server.stats.StatsBatch;
import io.pika.proxy.routing.ReplayableBatch;
import io.pika.proxy.routing.StreakRouter;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What one event loop has for streaks. Whoever adds some runs them before it returns to the loop. */
public final class EventLoopFastPath {
  private final FastPath executor;
  private final ForwardedBatches forwarded;
  private final Supplier<StreakRouter> routers;
  /** Of those that are answered as soon as they have run. */
  private final StatsBatch tally;
  private final ColocatedCompute compute;
  private final Function<Table, ReplayableBatch> ids;
  private @Nullable ColocatedFastPath colocated;
  /** Null: all keys were led here so far. */
  private @Nullable StreakRouter router;

  public EventLoopFastPath(FastPath executor, Supplier<StreakRouter> routers, StatsBatch tally,
      ColocatedCompute compute, Function<Table, ReplayableBatch> ids) {
    this.compute = compute;
    this.ids = ids;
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

  /** Null unless a compute node runs in this process. */
  public @Nullable ColocatedFastPath colocated() {
    ColocatedCompute.Node node = compute.node();
    if (colocated == null || colocated.isOutdated(node)) {
      colocated = node == null ? null : new ColocatedFastPath(node, ids);
    }
    return colocated;
  }

  /** Whether another streak may be added before the next run. */
  public boolean hasRoom() {
    return executor.hasRoom() && (colocated == null || colocated.hasRoom());
  }

  /** Runs all that have been added, and answers those that were forwarded. */
  public void run() {
    try {
      executor.run();
      if (colocated != null) {
        colocated.run();
      }
    } finally {
      forwarded.end();
    }
  }
}
