package io.pika.node.isolation;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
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
  /** For a request that is refused after half a burst. Its repeats would otherwise hold up an event loop several times a second. */
  private static final long PENALTY_STEPS = 2000 * STEPS_PER_MS;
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
    this(
        id -> Tenant.isServerScope(id)
            ? Tenant.ofServerScope(id)
            : Optional.ofNullable(topology.table(id)).map(Table::tenant).orElse(0),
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
    return new RequestBudget(tenant);
  }

  private final class RequestBudget implements IntConsumer {
    private final int tenant;
    private long paid;
    private long unpaid;
    private boolean refused;

    RequestBudget(int tenant) {
      this.tenant = tenant;
    }

    @Override
    public void accept(int steps) {
      unpaid += steps;
      refused = refused || (unpaid > FREE_STEPS && !pay());
      if (refused) {
        throw new RefusalException(EXHAUSTED);
      }
    }

    private boolean pay() {
      TokenBucket bucket = buckets.get(tenant,
          _ -> new TokenBucket(STEPS_PER_MS, BURST_STEPS, nowMs.getAsLong()));
      synchronized (bucket) {
        bucket.refill(nowMs.getAsLong());
        if (!bucket.tryTake((double) unpaid)) {
          bucket.take(paid >= BURST_STEPS / 2 ? (double) PENALTY_STEPS : 0);
          return false;
        }
      }
      paid += unpaid;
      unpaid = 0;
      return true;
    }
  }
}
