package io.pika.manager.control.provision;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link ProcessPool} for each revision on its own thread, so that the manager never waits for a fork or a disk. */
final class LocalProvisioner implements Provisioner {
  private static final Logger LOG = LoggerFactory.getLogger(LocalProvisioner.class);
  /** Adopted processes are not children of this one, so their exit can only be polled. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Function<String, ProcessPool> newPool;
  private final Map<String, ProcessPool> pools = new ConcurrentSkipListMap<>();
  /** Start times of the processes to kill, by name: at most one entry for each node. */
  private final ConcurrentSkipListMap<String, Long> hung = new ConcurrentSkipListMap<>();
  private volatile List<Pool> targets = List.of();
  private final Thread thread;
  private volatile boolean closed;

  LocalProvisioner(Function<String, ProcessPool> newPool) {
    this.newPool = newPool;
    this.thread = Thread.ofPlatform().name("provisioner").daemon().start(this::run);
  }

  @Override
  public void scaleTo(List<Pool> wanted) {
    if (!targets.equals(wanted)) {
      targets = List.copyOf(wanted);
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
    return pools.entrySet().stream().filter(pool -> target(pool.getKey()) > 0)
        .map(pool -> pool.getValue().error())
        .filter(error -> !error.isEmpty()).collect(Collectors.joining("; "));
  }

  private int target(String revision) {
    return targets.stream().filter(pool -> pool.revision().equals(revision)).mapToInt(Pool::processes).sum();
  }

  private void run() {
    while (!closed) {
      try {
        targets.forEach(pool -> pools.computeIfAbsent(pool.revision(), newPool));
        pools.forEach((revision, pool) -> pool.reconcile(target(revision),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
        for (Map.Entry<String, Long> next = hung.pollFirstEntry(); next != null; next = hung
            .pollFirstEntry()) {
          for (ProcessPool pool : pools.values()) {
            pool.kill(next.getKey(), next.getValue());
          }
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
