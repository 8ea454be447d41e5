package io.pika.node.compute;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits in the pool, serves one {@link Assignment}, and then ends the process, so that nothing of one tenant's table is in the memory or on
 * the disk of a process that serves another.
 */
public final class ComputeNode implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ComputeNode.class);
  /** Gateways that have not seen the change yet get a refusal, which they retry, instead of a broken connection. */
  private static final Duration LINGER = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final ComputeParts parts;
  private final Runnable exit;
  private final ComputeMetrics metrics;
  private final Semaphore changes = new Semaphore(0);
  private final long writerId = new SecureRandom().nextLong();
  private final Thread thread = Thread.ofPlatform().daemon().name("compute").unstarted(this::run);
  private volatile @Nullable Table assigned;

  /** @param exit called when the process should end */
  public ComputeNode(ComputeParts parts, Runnable exit) {
    this.parts = parts;
    this.exit = exit;
    this.metrics = new ComputeMetrics(parts.commits());
  }

  public void start() {
    parts.topology().listen(change -> look(change.tables()));
    look(parts.topology().tables());
    thread.start();
  }

  private void look(Iterable<Table> tables) {
    for (Table table : tables) {
      if (table.isServerless() && table.range(0).leader() == parts.self()) {
        assigned = table;
      }
    }
    changes.release();
  }

  private void run() {
    try {
      while (assigned == null && parts.manager().isMember()) {
        boolean _ = changes.tryAcquire(1, TimeUnit.SECONDS);
      }
      Table table = assigned;
      if (table != null) {
        new Assignment(parts, table, writerId, changes, metrics).run();
        linger();
      }
      exit.run();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | OutOfMemoryError failure) {
      LOG.error("the compute node failed", failure);
      exit.run();
    }
  }

  /** Gateways disconnect when they learn that this node was removed. */
  private void linger() throws InterruptedException {
    long started = System.nanoTime();
    do {
      Thread.sleep(20);
    } while (parts.peerConnections().getAsLong() > 0 && System.nanoTime() - started < LINGER.toNanos());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    metrics.bindTo(registry);
  }

  /** Waits for the assignment to end: the store must not be closed under it. */
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_TIMEOUT);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
