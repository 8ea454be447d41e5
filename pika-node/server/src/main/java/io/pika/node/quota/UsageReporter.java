package io.pika.node.quota;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rpc.QuotaReply;
import io.pika.core.rpc.QuotaReport;
import io.pika.core.rpc.UsageBatch;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges rate shares and connection counts with the manager every second, and sends it the usage every {@code usage-interval}. */
public final class UsageReporter implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UsageReporter.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
  /** A node without clients reports this much less often. */
  private static final int IDLE_TICKS = 3;
  /** One failure may only mean that another manager leads now. */
  private static final int FAILURES_UNTIL_AWAY = 2;

  /** The manager's Usage service. Calls block up to their deadline. */
  public interface Manager {
    /** Empty if no manager answered. */
    Optional<QuotaReply> share(QuotaReport report);

    /** False if the batch must be repeated. */
    boolean record(UsageBatch batch);
  }

  /** This node's connections by table and by tenant, and who is told the same of the other nodes. */
  public record Connections(Supplier<Map<Integer, Integer>> tables, Supplier<Map<Integer, Integer>> tenants,
      BiConsumer<Map<Integer, Integer>, Map<Integer, Integer>> elsewhere) {}

  private final Meters meters;
  private final Connections connections;
  private final Manager manager;
  private final LongSupplier nowMs;
  private final UsageOutbox outbox = new UsageOutbox(new SecureRandom().nextLong());
  private final LongAdder failedCalls = new LongAdder();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread;
  private long ticks;
  private long sealedAtTick;
  private long ticksPerBatch = 1;
  private int failures;
  private boolean sharesConnections;

  public UsageReporter(Meters meters, Connections connections, Manager manager, LongSupplier nowMs) {
    this.meters = meters;
    this.connections = connections;
    this.manager = manager;
    this.nowMs = nowMs;
    this.thread = Thread.ofVirtual().name("usage-reporter").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      do {
        try {
          tick();
        } catch (RuntimeException bug) {
          LOG.error("Cannot report usage", bug);
        }
      } while (!closing.await(TICK.toMillis(), TimeUnit.MILLISECONDS));
      meters.drainTo(outbox, nowMs.getAsLong());
      outbox.seal(nowMs.getAsLong());
      send(CLOSE_TIMEOUT);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** One second's work. Simulations call it instead of {@link #start}. */
  public void tick() {
    if (!meters.isAvailable()) {
      return;
    }
    if (ticks++ % IDLE_TICKS == 0 || !meters.isIdle() || sharesConnections) {
      share();
    }
    meters.drainTo(outbox, nowMs.getAsLong());
    if (!outbox.hasBatch() && ticks - sealedAtTick >= ticksPerBatch) {
      sealedAtTick = ticks;
      outbox.seal(nowMs.getAsLong());
    }
    if (failures == 0) {
      send(TICK);
    }
  }

  private void share() {
    QuotaReport report = meters.report(connections.tables.get(), connections.tenants.get()).build();
    QuotaReply reply = manager.share(report).orElse(null);
    if (reply != null) {
      failures = 0;
      ticksPerBatch = reply.getUsageIntervalMs() / TICK.toMillis();
      sharesConnections = report.hasConnections() || reply.getElsewhere().getSerializedSize() > 0;
      meters.apply(report, reply);
      connections.elsewhere.accept(reply.getElsewhere().getTablesMap(), reply.getElsewhere().getTenantsMap());
      return;
    }
    failedCalls.increment();
    if (++failures >= FAILURES_UNTIL_AWAY) {
      meters.managerIsAway();
      // Stale counts would lock out the clients of a gateway that has failed too.
      connections.elsewhere.accept(Map.of(), Map.of());
    }
  }

  private void send(Duration budget) {
    long endMs = nowMs.getAsLong() + budget.toMillis();
    while (outbox.hasBatch() && nowMs.getAsLong() < endMs) {
      if (!manager.record(outbox.first())) {
        failedCalls.increment();
        return;
      }
      outbox.removeFirst();
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    meters.bindTo(registry);
    FunctionCounter.builder("pika.usage.report.failures", failedCalls, LongAdder::doubleValue)
        .description("Usage and quota reports that the manager did not accept").register(registry);
  }

  /** Sends the remaining usage if the manager answers in time. */
  @Override
  public void close() {
    closing.countDown();
    try {
      if (thread.isAlive() && !thread.join(CLOSE_TIMEOUT)) {
        thread.interrupt();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
