package io.pika.manager.provision;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link ProcessPool} on its own thread, so that the manager never waits for a fork or a disk. */
final class LocalProvisioner implements Provisioner {
  private static final Logger LOG = LoggerFactory.getLogger(LocalProvisioner.class);
  /** Adopted processes are not children of this one, so their exit can only be polled. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final ProcessPool pool;
  /** Start times of the processes to kill, by name: at most one entry for each node. */
  private final ConcurrentSkipListMap<String, Long> hung = new ConcurrentSkipListMap<>();
  private final AtomicInteger target = new AtomicInteger();
  private final Thread thread;
  private volatile boolean closed;

  LocalProvisioner(ProcessPool pool) {
    this.pool = pool;
    this.thread = Thread.ofPlatform().name("provisioner").daemon().start(this::run);
  }

  @Override
  public void scaleTo(int processes) {
    if (target.getAndSet(processes) < processes) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void replace(String name, long startedAtMs) {
    hung.merge(name, startedAtMs, Math::max);
    LockSupport.unpark(thread);
  }

  @Override
  public String error() {
    return pool.error();
  }

  private void run() {
    while (!closed) {
      try {
        pool.reconcile(target.get(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        for (Map.Entry<String, Long> next = hung.pollFirstEntry(); next != null; next = hung
            .pollFirstEntry()) {
          pool.kill(next.getKey(), next.getValue());
        }
      } catch (RuntimeException bug) {
        LOG.error("provisioning failed and will be retried", bug);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    try {
      thread.join(CLOSE_TIMEOUT);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
