package io.pika.node.isolation;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Table;
import io.pika.core.rate.TokenBucket;
import io.pika.core.topology.Topology;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;

/**
 * Bounds the pattern matching that must run on event loops, for subscriptions and ACL rules. A limit per request would not stop a pipeline,
 * so each tenant has a token bucket of matching steps. The default tenant has only a limit per request. Thread-safe.
 */
public final class PatternBudgets {
  /** A step takes about 2 ns. */
  static final long STEPS_PER_MS = 16_384;
  static final long BURST_STEPS = 1 << 21;
  /** An ordinary request stays below this and never touches the bucket. */
  private static final int FREE_STEPS = 2048;
  private static final long DEFAULT_TENANT_STEPS = 1 << 26;
  private static final Reply.Err EXHAUSTED = Reply.error(
      "ERR this tenant spends too much time matching patterns; use fewer or simpler patterns");

  private final IntUnaryOperator tenantOfTable;
  private final LongSupplier nowMs;
  private final Cache<Integer, TokenBucket> buckets = Caffeine.newBuilder().maximumSize(10_000)
      .executor(Runnable::run).build();

  public PatternBudgets(Topology topology) {
    this(id -> Optional.ofNullable(topology.table(id)).map(Table::tenant).orElse(0),
        () -> System.nanoTime() / 1_000_000);
  }

  PatternBudgets(IntUnaryOperator tenantOfTable, LongSupplier nowMs) {
    this.tenantOfTable = tenantOfTable;
    this.nowMs = nowMs;
  }

  /** The steps that any request may take without being charged. */
  public static IntConsumer free() {
    return Glob.budget(FREE_STEPS);
  }

  /** For one request of the default tenant. Cheap matches are free, because a request may hold a million keys. */
  public static IntConsumer ofDefaultTenant() {
    IntConsumer budget = Glob.budget(DEFAULT_TENANT_STEPS);
    return steps -> budget.accept(steps < FREE_STEPS ? 0 : steps);
  }

  /** The budget of one request, for {@link Glob}. Once it has thrown {@link RefusalException}, it throws on every call. */
  public IntConsumer forRequest(int table) {
    int tenant = tenantOfTable.applyAsInt(table);
    if (tenant == 0) {
      return ofDefaultTenant();
    }
    long[] unpaid = {0};
    return steps -> {
      unpaid[0] += steps;
      if (unpaid[0] > FREE_STEPS) {
        if (!take(tenant, unpaid[0])) {
          unpaid[0] = BURST_STEPS + 1;
          throw new RefusalException(EXHAUSTED);
        }
        unpaid[0] = 0;
      }
    };
  }

  private boolean take(int tenant, long steps) {
    TokenBucket bucket = buckets.get(tenant,
        _ -> new TokenBucket(STEPS_PER_MS, BURST_STEPS, nowMs.getAsLong()));
    synchronized (bucket) {
      bucket.refill(nowMs.getAsLong());
      return bucket.tryTake((double) steps);
    }
  }
}
