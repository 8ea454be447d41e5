package io.pika.node.compute;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.grpc.ComputeCaller;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.node.wal.WalException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits in the pool, and then runs {@link TableRole}s. A dedicated node runs those of one tenant, or one table of the default tenant, and ends
 * the process after the last. So nothing of a tenant is in the memory or on the disk of a process that serves another. A shared node runs
 * those of many tenants until the manager removes it. One thread does the periodic work of all tables.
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
  /** By table: its latest role, until that has ended. Changed under the monitor. */
  private final Map<Integer, Running> running = new ConcurrentHashMap<>();
  private final Map<Integer, Shippers> shippers = new ConcurrentHashMap<>();
  private final AtomicBoolean probing = new AtomicBoolean();
  /** Empty in the pool. */
  private OptionalInt tenant = OptionalInt.empty();
  private volatile boolean retired;
  /** False while the thread sleeps for longer than a tick. */
  private boolean ticking;
  private long sweptVersion;
  private int sweptRoles;

  /** A role, and the thread that it has unless it is parked. */
  private final class Running {
    final int table;
    final TableRole role;
    final CountDownLatch ended = new CountDownLatch(1);
    /** Null while it is parked. Guarded by this object, like the next field. */
    private @Nullable Thread worker;
    /** Something has changed since the worker started, so that it must not park yet. */
    private boolean resumed;

    Running(int table, TableRole role) {
      this.table = table;
      this.role = role;
    }

    synchronized void start(@Nullable Running predecessor) {
      worker = Thread.ofVirtual().name("table-" + table).start(() -> serve(this, predecessor));
    }

    synchronized void resume() {
      resumed = worker != null;
      if (worker == null) {
        start(null);
      }
    }

    /** False if it has to run again. */
    synchronized boolean park() {
      boolean parks = !resumed;
      resumed = false;
      worker = parks ? null : worker;
      return parks;
    }

    synchronized void tick() {
      if (worker == null && role.tick()) {
        start(null);
      }
    }

    synchronized void interrupt() {
      if (worker != null) {
        worker.interrupt();
      }
    }
  }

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
        new BackgroundWork(parts), this::isRetired,
        group -> shippers.computeIfAbsent(group, _ -> new Shippers(parts.store().log())),
        this::retireIfCutOff);
  }

  public void start() {
    host.background().start();
    parts.topology().listen(
        change -> follow(change.tables(), change.snapshot() ? running.keySet() : change.removedTables()));
    follow(parts.topology().tables(), List.of());
    thread.start();
  }

  /** One change may end the last role and begin another. The monitor keeps {@link #isRetired} from seeing only the end. */
  private synchronized void follow(Collection<Table> changed, Collection<Integer> removed) {
    Stream.concat(changed.stream().map(Table::id), removed.stream()).map(running::get)
        .filter(Objects::nonNull).forEach(each -> {
          each.role.follow();
          each.resume();
        });
    for (Table table : changed) {
      Running previous = running.get(table.id());
      if (!retired && table.state() != TableState.DROPPING && table.hasCompute(parts.self())
          && (previous == null || !previous.role.isLive())) {
        roleFor(table, previous)
            .ifPresent(role -> begin(table, role, previous));
      }
    }
    if (isRetired() || (tenant.isPresent() && !ticking)) {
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

  private boolean isShared() { return parts.topology().isShared(parts.self()); }

  private void begin(Table table, TableRole role, @Nullable Running predecessor) {
    boolean mayShare = table.tenant() != Tenant.DEFAULT_ID || predecessor != null;
    if (!isShared() && tenant.isPresent() && (tenant.getAsInt() != table.tenant() || !mayShare)) {
      LOG.error("table {} must not share this process, which exits instead", table.id());
      retire();
      return;
    }
    tenant = OptionalInt.of(table.tenant());
    Running next = new Running(table.id(), role);
    // Started first, or a tick would take it for parked.
    next.start(predecessor);
    running.put(table.id(), next);
  }

  private void serve(Running own, @Nullable Running predecessor) {
    boolean parked = false;
    try {
      if (predecessor != null && !predecessor.ended.await(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IllegalStateException("the table's previous role did not stop");
      }
      while (!parked && own.role.run() == TableRole.Outcome.PARKED) {
        parked = own.park();
      }
      if (!parked && !isRetired() && isLatest(own)) {
        parts.standbys().close(own.table);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error failure) {
      retire();
      LOG.error("the compute node failed", failure);
    } finally {
      if (!parked) {
        ended(own);
      }
    }
  }

  /** If not, its successor takes over the standby. The monitor waits out the change that ended the role. */
  private synchronized boolean isLatest(Running own) {
    return own.equals(running.get(own.table));
  }

  private synchronized void ended(Running own) {
    running.remove(own.table, own);
    own.ended.countDown();
    if (isRetired()) {
      notifyAll();
    }
  }

  /** How long none of its tables has had a command; 0 in the pool and on a shared node. */
  public long idleMs() {
    return isShared() ? 0 : running.values().stream().mapToLong(each -> each.role.idleMs()).min().orElse(0);
  }

  /** Stays true once it is. A table that is assigned afterwards wakes elsewhere, as after a crash. */
  private boolean isRetired() {
    if (!retired && (!parts.manager().isMember()
        || (isShared() ? parts.store().log().failure() != null : hasNoRoleLeft()))) {
      retired = true;
    }
    return retired;
  }

  private synchronized boolean hasNoRoleLeft() {
    return tenant.isPresent() && !isShared()
        && running.values().stream().noneMatch(each -> each.role.isLive() && !each.role.hasFailed());
  }

  /** A shared node that reaches no WAL group would fail every table that it is given. Blocks one caller at a time. */
  private void retireIfCutOff() {
    if (isShared() && probing.compareAndSet(false, true)) {
      if (parts.topology().config().walGroups().stream().noneMatch(group -> isReachable(group.id()))) {
        LOG.warn("this shared node reaches no WAL group, and exits");
        retire();
      }
      probing.set(false);
    }
  }

  private boolean isReachable(int group) {
    try {
      parts.wal().apply(group).extent(ComputeCaller.WARM_UP_TABLE);
      return true;
    } catch (WalException error) {
      return error.kind() != WalException.Kind.UNAVAILABLE;
    }
  }

  /** Returns the roles that have yet to end. */
  private synchronized List<Running> retire() {
    retired = true;
    notifyAll();
    running.values().forEach(Running::resume);
    return List.copyOf(running.values());
  }

  private void run() {
    try {
      while (awaitTick()) {
        tick();
      }
      join(retire());
      linger();
      exit.run();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** False once the node has retired. */
  private synchronized boolean awaitTick() throws InterruptedException {
    ticking = !running.isEmpty();
    long end = System.nanoTime() + (ticking ? Assignment.TICK : MEMBERSHIP_POLL).toNanos();
    while (!isRetired() && (ticking || running.isEmpty()) && System.nanoTime() - end < 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return !isRetired();
  }

  private void tick() {
    try {
      running.values().forEach(Running::tick);
      shippers.values().forEach(Shippers::trim);
      forgetLeftTables();
    } catch (RuntimeException | Error failure) {
      retire();
      LOG.error("the compute node failed", failure);
    }
  }

  /** Only after the topology or the roles have changed, because it looks at every table. */
  private synchronized void forgetLeftTables() {
    long version = parts.topology().version();
    if (version != sweptVersion || running.size() != sweptRoles) {
      sweptVersion = version;
      sweptRoles = running.size();
      Predicate<Integer> exists = table -> running.containsKey(table)
          || parts.topology().table(table) != null;
      parts.admission().retain(exists);
      parts.commits().retain(exists);
    }
  }

  private static void join(List<Running> roles) throws InterruptedException {
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    for (Running each : roles) {
      boolean _ = each.ended.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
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
    List<Running> roles = retire();
    roles.forEach(Running::interrupt);
    try {
      join(roles);
      shippers.values().forEach(Shippers::close);
      parts.standbys().close();
      host.background().close();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
