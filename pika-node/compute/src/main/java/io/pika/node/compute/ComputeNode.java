package io.pika.node.compute;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits in the pool, runs the {@link TableRole}s of one tenant, and ends the process after the last one. So nothing of a tenant is in the
 * memory or on the disk of a process that serves another. In the default tenant, a process serves a single table until that leaves it.
 */
public final class ComputeNode implements MeterBinder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ComputeNode.class);
  /** Gateways that have not seen the change yet get a refusal, which they retry, instead of a broken connection. */
  private static final Duration LINGER = Duration.ofSeconds(2);
  private static final Duration MEMBERSHIP_POLL = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final ComputeParts parts;
  private final List<TableRole.Source> otherRoles;
  private final Runnable exit;
  private final Assignment.Host host;
  private final Thread thread = Thread.ofPlatform().daemon().name("compute").unstarted(this::run);
  /** By table: its latest role, until that has returned. */
  private final Map<Integer, Running> running = new HashMap<>();
  /** Empty in the pool. */
  private OptionalInt tenant = OptionalInt.empty();
  private boolean retired;

  private record Running(TableRole role, Thread thread) {}

  /**
   * Creates a node that is in the pool.
   *
   * @param otherRoles besides writers and handover targets
   * @param exit called when the process should end
   */
  public ComputeNode(ComputeParts parts, List<TableRole.Source> otherRoles, Runnable exit) {
    this.otherRoles = List.copyOf(otherRoles);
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

  /** One change may end the last role and begin another. The monitor keeps {@link #isRetired} from seeing only the end. */
  private synchronized void follow(Iterable<Table> changed) {
    running.values().forEach(each -> each.role.follow());
    for (Table table : changed) {
      Running previous = running.get(table.id());
      if (!retired && table.state() != TableState.DROPPING && table.hasCompute(parts.self())
          && (previous == null || !previous.role.isLive())) {
        roleFor(table, previous)
            .ifPresent(role -> begin(table, role, previous == null ? null : previous.thread));
      }
    }
    Predicate<Integer> exists = table -> running.containsKey(table) || parts.topology().table(table) != null;
    parts.admission().retain(exists);
    parts.commits().retain(exists);
    if (isRetired()) {
      notifyAll();
    }
  }

  private Optional<TableRole> roleFor(Table table, @Nullable Running previous) {
    Assignment.Start start = previous != null && previous.role instanceof HandoverTarget
        ? Assignment.Start.HANDOVER
        : Assignment.Start.WAKE;
    return Assignment.rangeOf(table, parts.self())
        .<TableRole>map(range -> new Assignment(host, table, range, start))
        .or(() -> table.layout().target(parts.self()).map(range -> new HandoverTarget(host, table, range)))
        .or(() -> otherRoles.stream().map(source -> source.roleFor(table, this::isRetired))
            .filter(Objects::nonNull).findFirst());
  }

  private void begin(Table table, TableRole role, @Nullable Thread predecessor) {
    boolean mayShare = table.tenant() != Tenant.DEFAULT_ID || predecessor != null;
    if (tenant.isPresent() && (tenant.getAsInt() != table.tenant() || !mayShare)) {
      LOG.error("table {} must not share this process, which exits instead", table.id());
      retire();
      return;
    }
    tenant = OptionalInt.of(table.tenant());
    running.put(table.id(), new Running(role,
        Thread.ofPlatform().daemon().name("table-" + table.id())
            .start(() -> serve(table.id(), role, predecessor))));
  }

  private void serve(int table, TableRole role, @Nullable Thread predecessor) {
    try {
      if (predecessor != null && !predecessor.join(STOP_TIMEOUT)) {
        throw new IllegalStateException("the table's previous role did not stop");
      }
      role.run();
      if (!isRetired() && isLatest(table, role)) {
        parts.standbys().close(table);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error failure) {
      retire();
      LOG.error("the compute node failed", failure);
    } finally {
      ended(role);
    }
  }

  /** If not, its successor takes over the standby. The monitor waits out the change that ended the role. */
  private synchronized boolean isLatest(int table, TableRole role) {
    return Objects.requireNonNull(running.get(table)).role.equals(role);
  }

  private synchronized void ended(TableRole role) {
    running.values().removeIf(each -> each.role.equals(role));
    notifyAll();
  }

  /** How long none of its tables has had a command; 0 in the pool. */
  public synchronized long idleMs() {
    return running.values().stream().mapToLong(each -> each.role.idleMs()).min().orElse(0);
  }

  /** Stays true once it is. A table that is assigned afterwards wakes elsewhere, as after a crash. */
  private synchronized boolean isRetired() {
    retired = retired || !parts.manager().isMember()
        || (tenant.isPresent()
            && running.values().stream().noneMatch(each -> each.role.isLive() && !each.role.hasFailed()));
    return retired;
  }

  /** Returns the threads of the roles that have yet to end. */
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

  /** Waits for the roles to end: the store must not be closed under them. */
  @Override
  public void close() {
    thread.interrupt();
    List<Thread> roles = retire();
    roles.forEach(Thread::interrupt);
    try {
      join(roles);
      parts.standbys().close();
      host.background().close();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
