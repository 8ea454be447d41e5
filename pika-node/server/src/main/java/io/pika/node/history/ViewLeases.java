package io.pika.node.history;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.rpc.OpenViewReply;
import io.pika.core.topology.Topology;
import io.pika.node.control.ManagerDatabases;
import io.pika.node.fairness.Share;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The views that this node's clients read. The manager keeps a view while a gateway renews its lease. Thread-safe, and never blocks. */
public final class ViewLeases {
  private static final Duration LEASE = Duration.ofSeconds(1);
  /** Long enough for the lease of an idle view to end at the manager. */
  private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final int MAX_CALLS_PER_TENANT = 32;

  /** A view's table id, or the reason why there is none. */
  public record Lease(int view, Reply.@Nullable Err error, long sinceNanos) {}

  private record Moment(int table, long atMs) {}

  private final Topology topology;
  private final ManagerDatabases manager;
  private final Duration timeout;
  private final Cache<Moment, Lease> leases = Caffeine.newBuilder().expireAfterWrite(LEASE)
      .maximumSize(100_000).executor(Runnable::run).build();
  /** Guarded by this. */
  private final Map<Share, Map<Moment, CompletableFuture<Lease>>> calls = new HashMap<>();

  public ViewLeases(Topology topology, ManagerDatabases manager, Duration timeout) {
    this.topology = topology;
    this.manager = manager;
    this.timeout = timeout;
  }

  /** Is complete at once while clients keep reading, because a lease is renewed after half of its time. */
  public CompletableFuture<Lease> acquire(Table table, long atMs) {
    Moment moment = new Moment(table.id(), atMs);
    Lease lease = leases.getIfPresent(moment);
    if (lease == null || (lease.error == null && !isReady(lease.view))) {
      return renew(Share.of(table), moment);
    }
    if (System.nanoTime() - lease.sinceNanos > LEASE.toNanos() / 2) {
      var _ = renew(Share.of(table), moment);
    }
    return CompletableFuture.completedFuture(lease);
  }

  private synchronized CompletableFuture<Lease> renew(Share tenant, Moment moment) {
    var running = calls.computeIfAbsent(tenant, _ -> new HashMap<>());
    if (running.size() >= MAX_CALLS_PER_TENANT && !running.containsKey(moment)) {
      return CompletableFuture
          .completedFuture(refusal("TRYAGAIN too many moments of the past are being opened"));
    }
    return running.computeIfAbsent(moment, _ -> CompletableFuture
        .supplyAsync(() -> finish(tenant, moment, open(moment)), Thread::startVirtualThread));
  }

  private synchronized Lease finish(Share tenant, Moment moment, Lease lease) {
    leases.put(moment, lease);
    requireNonNull(calls.get(tenant)).remove(moment);
    calls.remove(tenant, Map.of());
    return lease;
  }

  private Lease open(Moment moment) {
    long started = System.nanoTime();
    while (System.nanoTime() - started < timeout.toNanos()) {
      OpenViewReply reply = manager.openView(moment.table, moment.atMs)
          .exceptionally(_ -> OpenViewReply.getDefaultInstance()).join();
      if (reply.getView() != 0 && arrives(reply.getView())) {
        return new Lease(reply.getView(), null, System.nanoTime());
      }
      if (!reply.getRefusal().isEmpty()
          && (!reply.getBusy() || System.nanoTime() - started > BUSY_TIMEOUT.toNanos())) {
        return refusal((reply.getBusy() ? "TRYAGAIN " : "ERR ") + reply.getRefusal());
      }
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
    }
    return refusal("TRYAGAIN the manager has not opened this moment of the past within wake-timeout");
  }

  /** The manager's reply can overtake its topology stream. */
  private boolean arrives(int view) {
    for (int waitedMs = 0; !isReady(view) && waitedMs < RETRY_PAUSE.toMillis(); waitedMs++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return isReady(view);
  }

  private boolean isReady(int view) {
    Table table = topology.table(view);
    return table != null && table.state() == TableState.READY;
  }

  private static Lease refusal(String error) {
    return new Lease(0, Reply.error(error), System.nanoTime());
  }
}
