package io.pika.node.compute;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits in the pool, runs the {@link Assignment}s of one tenant, and ends the process after the last one. So nothing of a tenant is in the
 * memory or on the disk of a process that serves another. In the default tenant, a process serves a single assignment.
 */
public final class ComputeNode implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ComputeNode.class);
  /** Gateways that have not seen the change yet get a refusal, which they retry, instead of a broken connection. */
  private static final Duration LINGER = Duration.ofSeconds(2);
  private static final Duration MEMBERSHIP_POLL = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final ComputeParts parts;
  private final Runnable exit;
  private final Assignment.Host host;
  private final Thread thread = Thread.ofPlatform().daemon().name("compute").unstarted(this::run);
  /** By table: its latest assignment, until that has detached. */
  private final Map<Integer, Running> running = new HashMap<>();
  /** Empty in the pool. */
  private OptionalInt tenant = OptionalInt.empty();
  private boolean retired;

  private record Running(Assignment assignment, Thread thread) {}

  /** @param exit called when the process should end */
  public ComputeNode(ComputeParts parts, Runnable exit) {
    this.parts = parts;
    this.exit = exit;
    this.host = new Assignment.Host(parts, new SecureRandom().nextLong(), new ComputeMetrics(),
        new BackgroundWork(parts), this::isRetired);
  }

  public void start() {
    host.background().start();
    parts.topology().listen(change -> follow(change.tables()));
    follow(parts.topology().tables());
    thread.start();
  }

  /** One change may end the last assignment and begin another. The monitor keeps {@link #isRetired} from seeing only the end. */
  private synchronized void follow(Iterable<Table> changed) {
    running.values().forEach(each -> each.assignment.follow());
    for (Table table : changed) {
      Running previous = running.get(table.id());
      if (!retired && Assignment.isAssigned(table, parts.self())
          && (previous == null || previous.assignment.epoch() < table.range(0).epoch())) {
        begin(table, previous == null ? null : previous.thread);
      }
    }
    Predicate<Integer> exists = table -> running.containsKey(table) || parts.topology().table(table) != null;
    parts.admission().retain(exists);
    parts.commits().retain(exists);
    if (isRetired()) {
      notifyAll();
    }
  }

  private void begin(Table table, @Nullable Thread predecessor) {
    if (tenant.isPresent() && (tenant.getAsInt() != table.tenant() || table.tenant() == Tenant.DEFAULT_ID)) {
      LOG.error("table {} must not share this process, which exits instead", table.id());
      retire();
      return;
    }
    tenant = OptionalInt.of(table.tenant());
    Assignment assignment = new Assignment(host, table);
    running.put(table.id(), new Running(assignment,
        Thread.ofPlatform().daemon().name("table-" + table.id())
            .start(() -> serve(assignment, predecessor))));
  }

  private void serve(Assignment assignment, @Nullable Thread predecessor) {
    try {
      if (predecessor != null && !predecessor.join(STOP_TIMEOUT)) {
        throw new IllegalStateException("the table's previous assignment does not end");
      }
      assignment.run();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error failure) {
      retire();
      LOG.error("the compute node failed", failure);
    } finally {
      ended(assignment);
    }
  }

  private synchronized void ended(Assignment assignment) {
    running.values().removeIf(each -> each.assignment.equals(assignment));
    notifyAll();
  }

  /** Stays true once it is. A table that is assigned afterwards wakes elsewhere, as after a crash. */
  private synchronized boolean isRetired() {
    retired = retired || !parts.manager().isMember()
        || (tenant.isPresent() && running.values().stream().noneMatch(each -> each.assignment.isLive()));
    return retired;
  }

  /** Returns the threads of the assignments that have yet to end. */
  private synchronized List<Thread> retire() {
    retired = true;
    notifyAll();
    return running.values().stream().map(Running::thread).toList();
  }

  private void run() {
    try {
      synchronized (this) {
        while (!isRetired()) {
          wait(MEMBERSHIP_POLL.toMillis());
        }
      }
      join(retire());
      linger();
      exit.run();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private static void join(List<Thread> threads) throws InterruptedException {
    long started = System.nanoTime();
    for (Thread each : threads) {
      each.join(STOP_TIMEOUT.minusNanos(System.nanoTime() - started));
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
    host.metrics().bindTo(registry);
  }

  /** Waits for the assignments to end: the store must not be closed under them. */
  @Override
  public void close() {
    thread.interrupt();
    List<Thread> assignments = retire();
    assignments.forEach(Thread::interrupt);
    try {
      join(assignments);
      host.background().close();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
