package io.pika.proxy.activation;

import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests for serverless tables that are not active, and asks the manager to wake those tables. A table has one activation with at most
 * one call in flight, repeated for as long as requests are held. A table without held requests has no state and no timer here.
 *
 * <p>Any thread, also under a lock of the caller's: callbacks never run inside the call that registers them, nor under this object's monitor.
 */
public final class Activator {
  /** Between calls to the manager, and between checks of the deadlines. */
  private static final long TICK_MS = 200;
  private static final int MAX_HOLDS_PER_TABLE = 16_384;
  private static final Reply.Err OVERFLOW = Reply
      .error("TRYAGAIN too many requests are waiting for this table to wake");
  private static final String NO_MANAGER = "the manager is unreachable";

  private final Topology topology;
  private final Waker waker;
  private final Upstream upstream;
  private final PeerTimer timer;
  private final Duration timeout;
  private final ActivationStats stats = new ActivationStats();
  private final Map<Integer, Activation> activations = new HashMap<>();

  /** Called once when a hold ends, in the order of the table's holds. Must not block. */
  public interface Callback {
    /**
     * Ends the wait of a held request.
     *
     * @param failure the client's reply; null: route again
     */
    void resume(Reply.@Nullable Err failure);
  }

  /** One request, or one queue of requests, that waits for a table. */
  public final class Hold {
    private final Activation activation;
    private final long deadlineMs;
    private final IntSupplier requests;
    private final Callback callback;

    private Hold(Activation activation, long deadlineMs, IntSupplier requests, Callback callback) {
      this.activation = activation;
      this.deadlineMs = deadlineMs;
      this.requests = requests;
      this.callback = callback;
    }

    /** True if the callback will not be called. */
    public boolean cancel() {
      synchronized (Activator.this) {
        return activation.holds.remove(this);
      }
    }
  }

  /** Guarded by the activator. */
  private static final class Activation {
    final int table;
    final long startedMs;
    /** When the table gets another number, its requests go elsewhere, and must not wake it. */
    final int database;
    final Set<Hold> holds = new LinkedHashSet<>();
    boolean calling;
    /** The manager is to be called as soon as no call is in flight. */
    boolean callDue;
    /** Why the last call assigned no compute node; empty if it did. */
    String cause = NO_MANAGER;

    Activation(int table, int database, long startedMs) {
      this.table = table;
      this.database = database;
      this.startedMs = startedMs;
    }
  }

  /** @param timeout how long a request may wait for a compute node */
  public Activator(Topology topology, Waker waker, Upstream upstream, PeerTimer timer, Duration timeout) {
    this.topology = topology;
    this.waker = waker;
    this.upstream = upstream;
    this.timer = timer;
    this.timeout = timeout;
    topology.listen(this::topologyChanged);
  }

  /** Whether the table is serverless and takes no requests now. A hot path. */
  public static boolean isInactive(Table table) {
    Serverless serverless = table.serverless();
    return serverless != null && (serverless.phase() != Phase.ACTIVE || table.tenancy().held());
  }

  public long timeoutMs() {
    return timeout.toMillis();
  }

  public Waker waker() {
    return waker;
  }

  public ActivationStats stats() {
    return stats;
  }

  public synchronized int heldRequests() {
    return activations.values().stream().flatMap(each -> each.holds.stream())
        .mapToInt(hold -> hold.requests.getAsInt()).sum();
  }

  /** Wakes the table for one request. The hold ends when the table is active, dropped or blocked, when the wake fails, or after the timeout. */
  public Hold hold(int table, Callback callback) {
    long deadlineMs = timer.nowMs() + timeoutMs();
    return holdQueue(table, deadlineMs, () -> 1, failure -> {
      Table waking = tableToWake(table);
      callback.resume(
          failure == null && waking != null && timer.hasExpired(deadlineMs) ? timedOut(waking) : failure);
    });
  }

  /**
   * Like {@link #hold}, for a queue that expires its own requests: at the deadline it is resumed without a failure.
   *
   * @param requests the length of the queue, for metrics; must take no lock
   */
  public synchronized Hold holdQueue(int table, long deadlineMs, IntSupplier requests, Callback callback) {
    Activation activation = activations.computeIfAbsent(table, this::begin);
    Hold hold = new Hold(activation, deadlineMs, requests, callback);
    if (activation.holds.size() >= MAX_HOLDS_PER_TABLE) {
      timer.after(0, () -> callback.resume(OVERFLOW));
      return hold;
    }
    if (activation.holds.isEmpty()) {
      activation.callDue = true;
      timer.after(0, () -> advance(activation));
    }
    activation.holds.add(hold);
    return hold;
  }

  /** Counts a request that no compute node took within the timeout, and returns its reply. */
  public synchronized Reply.Err timedOut(Table table) {
    stats.timeouts().increment();
    Activation activation = activations.get(table.id());
    String cause = activation == null || activation.cause.isEmpty()
        ? obstacle(state(table))
        : activation.cause;
    return cannotWake(table, (table.tenancy().held() ? "it is being restored or swapped" : cause)
        + " (waited " + timeoutMs() + " ms, wake-timeout)");
  }

  private static String obstacle(Serverless.Activation state) {
    return switch (state.phase()) {
      case SUSPENDED -> state.error().isEmpty() ? "no compute node was assigned" : state.error();
      case WAKING -> "its compute node is still loading it";
      case ACTIVE -> "its compute node does not respond and has not been replaced";
      case SUSPENDING -> "its previous compute node has not released it";
    };
  }

  private Activation begin(int table) {
    Table known = topology.table(table);
    Activation activation = new Activation(table, known == null ? table : known.database(), timer.nowMs());
    timer.after(TICK_MS, () -> tick(activation));
    return activation;
  }

  private void tick(Activation activation) {
    List<Hold> expired;
    synchronized (this) {
      if (activation.holds.isEmpty()) {
        activations.remove(activation.table, activation);
        return;
      }
      expired = activation.holds.stream().filter(hold -> timer.hasExpired(hold.deadlineMs)).toList();
      expired.forEach(activation.holds::remove);
      activation.callDue |= !activation.calling;
    }
    timer.after(TICK_MS, () -> tick(activation));
    expired.forEach(hold -> hold.callback.resume(null));
    advance(activation);
  }

  /** A suspend that has finished, or a new node in the pool, may let a refused call succeed now. */
  private void topologyChanged(TopologyChange change) {
    List<Activation> all;
    synchronized (this) {
      all = List.copyOf(activations.values());
      for (Activation each : all) {
        Table table = tableToWake(each.table);
        each.callDue |= table != null && state(table).phase() == Phase.SUSPENDED
            && (!change.nodes().isEmpty() || change.tables().contains(table));
      }
    }
    all.forEach(this::advance);
  }

  private void advance(Activation activation) {
    Table table = tableToWake(activation.table);
    if (table == null || table.database() != activation.database) {
      end(activation).forEach(hold -> hold.callback.resume(null));
      return;
    }
    if (table.tenancy().held()) {
      return;
    }
    if (beginCall(activation)) {
      var _ = waker.wake(activation.table).whenComplete((reply, _) -> answered(activation, reply));
    }
    Serverless.Activation state = state(table);
    if (state.phase() == Phase.WAKING && state.error().isEmpty()) {
      upstream.expect(table.range(0).leader());
    } else if (state.phase() == Phase.WAKING) {
      fail(activation, cannotWake(table, state.error()));
    }
  }

  private synchronized boolean beginCall(Activation activation) {
    if (activation.calling || !activation.callDue || activation.holds.isEmpty()) {
      return false;
    }
    activation.calling = true;
    activation.callDue = false;
    return true;
  }

  /** @param reply null: no manager answered */
  private void answered(Activation activation, @Nullable WakeTableReply reply) {
    synchronized (this) {
      activation.calling = false;
      activation.cause = reply == null ? NO_MANAGER : reply.getRefusal();
    }
    Table table = tableToWake(activation.table);
    if (table != null && reply != null && !reply.getRefusal().isEmpty() && !reply.getRetry()) {
      fail(activation, cannotWake(table, reply.getRefusal()));
    } else {
      advance(activation);
    }
  }

  private void fail(Activation activation, Reply.Err error) {
    List<Hold> failed = takeHolds(activation);
    if (!failed.isEmpty()) {
      stats.failures().increment();
    }
    failed.forEach(hold -> hold.callback.resume(error));
  }

  private synchronized List<Hold> end(Activation activation) {
    Table table = topology.table(activation.table);
    if (activations.remove(activation.table, activation) && table != null && !isInactive(table)) {
      stats.wakes().increment();
      stats.wakeMs().add(timer.nowMs() - activation.startedMs);
    }
    return takeHolds(activation);
  }

  private synchronized List<Hold> takeHolds(Activation activation) {
    List<Hold> taken = List.copyOf(activation.holds);
    activation.holds.clear();
    return taken;
  }

  /** Null if requests have nothing to wait for: the table is active, dropped or blocked. */
  private @Nullable Table tableToWake(int id) {
    Table table = topology.table(id);
    return table != null && isInactive(table) && !table.blocked() && table.state() != TableState.DROPPING
        ? table
        : null;
  }

  private static Serverless.Activation state(Table table) {
    return Objects.requireNonNull(table.serverless()).activation();
  }

  private static Reply.Err cannotWake(Table table, String cause) {
    return Reply
        .error("CLUSTERDOWN table '" + table.name() + "' cannot wake: "
            + FailureCauses.forClientsOf(table, cause));
  }
}
