package io.pika.node.control.lease;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.topology.Topology;
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Has other nodes {@linkplain PeerLeaseGrants back} this one while the manager does not answer, so that its lease lasts as long as the manager
 * has granted it. One thread, which sleeps as long as the manager answers, or no table has followers.
 */
public final class PeerLeaseRenewer implements AutoCloseable {
  /** One answer is enough; the next ones are asked in the next round. */
  private static final int ASKED_AT_ONCE = 3;
  private static final int ROUNDS = 10;
  private static final long SHORTEST_PAUSE_MS = 10;

  private final int self;
  private final Topology topology;
  private final Lease lease;
  private final Upstream upstream;
  private final LongSupplier nanoTime;
  private final Thread thread = Thread.ofPlatform().daemon().name("backers").unstarted(this::run);
  private int next;

  /** @param nanoTime monotonic, the one the lease counts on */
  public PeerLeaseRenewer(int self, Topology topology, Lease lease, Upstream upstream,
      LongSupplier nanoTime) {
    this.self = self;
    this.topology = topology;
    this.lease = lease;
    this.upstream = upstream;
    this.nanoTime = nanoTime;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        long backedMs = lease.backedMs();
        boolean isNeeded = !topology.replicatedTables().isEmpty();
        if (isNeeded && lease.wantsBacking()) {
          ask(Math.max(SHORTEST_PAUSE_MS, backedMs / 2));
        }
        TimeUnit.MILLISECONDS
            .sleep(Math.max(SHORTEST_PAUSE_MS,
                Math.max(lease.backedForMs(), backedMs / (isNeeded ? ROUNDS : 2))));
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void ask(long patienceMs) {
    List<NodeInfo> others = topology.nodes().stream()
        .filter(node -> node.id() != self && node.has(NodeRole.DATA)).toList();
    for (int i = 0; i < Math.min(ASKED_AT_ONCE, others.size()); i++) {
      long askedAt = nanoTime.getAsLong();
      upstream.send(others.get(Math.floorMod(next++, others.size())).id(),
          new PeerRequest(0, 0, 0, 0, PeerRequest.Order.NONE, 2, Math.toIntExact(patienceMs),
              new PeerOperation.ExtendLease().encode().raw()),
          outcome -> answered(askedAt, outcome));
    }
  }

  private void answered(long askedAtNanos, PeerOutcome outcome) {
    switch (outcome) {
      case PeerOutcome.Answered(var bytes) -> {
        bytes.release();
        lease.backed(askedAtNanos);
      }
      case PeerOutcome.Continues(long _, var bytes) -> bytes.release();
      case PeerOutcome.Refused _,PeerOutcome.NotSent _,PeerOutcome.Unknown _ -> {
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
