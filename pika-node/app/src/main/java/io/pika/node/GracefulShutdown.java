package io.pika.node;

import java.util.concurrent.TimeUnit;
import io.pika.node.server.drain.ClientDrain;
import io.pika.node.control.Lifecycle;
import io.pika.proxy.peer.PeerStats;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does between SIGTERM and closing its ports. It serves until the last step.
 *
 * @param forwarded the requests of other nodes
 * @param streamingReplies how many long replies are being fetched
 * @param transferRaftGroups begins to transfer the groups of raft tables that this node leads; false if none is left
 * @param delay for which the client ports stay open at least
 */
record GracefulShutdown(Lifecycle lifecycle, Roles roles, PeerStats forwarded, IntSupplier streamingReplies,
    BooleanSupplier transferRaftGroups,
    ClientDrain clients, Duration delay, Duration timeout) {
  private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);
  private static final Duration POLL = Duration.ofMillis(10);
  /** Short, because requests for slots without another replica never stop coming. */
  private static final Duration FORWARDED_TIMEOUT = Duration.ofSeconds(1);
  /** The end of the timeout, which is kept for a handover or a suspend. */
  private static final Duration HANDOVER_TIME = Duration.ofSeconds(20);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STREAMING_TIMEOUT = Duration.ofSeconds(3);

  void run() throws InterruptedException {
    Duration spare = timeout.compareTo(HANDOVER_TIME) > 0 ? timeout.minus(HANDOVER_TIME) : Duration.ZERO;
    lifecycle.allowWaitForSuccessor(spare.isPositive());
    lifecycle.beginShutdown();
    long closeAtNanos = System.nanoTime() + clients.announce(delay).toNanos();
    await(() -> lifecycle.blocker().isEmpty(), spare);
    lifecycle.allowWaitForSuccessor(false);
    await(() -> lifecycle.blocker().isEmpty(), timeout.minus(spare));
    lifecycle.blocker()
        .ifPresent(what -> LOG.warn("shutdown-timeout has passed; stopping without waiting for {}", what));
    roles.transferWalLeadership();
    await(() -> !transferRaftGroups.getAsBoolean(), TRANSFER_TIMEOUT);
    await(() -> streamingReplies.getAsInt() == 0, STREAMING_TIMEOUT);
    // Gateways disconnect from a compute node once they know that it has released its table.
    await(() -> (roles.isCompute() ? forwarded.connections() : forwarded.inFlight()).sum() == 0,
        FORWARDED_TIMEOUT);
    TimeUnit.NANOSECONDS.sleep(closeAtNanos - System.nanoTime());
    clients.close();
  }

  private static void await(BooleanSupplier condition, Duration limit) throws InterruptedException {
    long started = System.nanoTime();
    while (!condition.getAsBoolean() && System.nanoTime() - started < limit.toNanos()) {
      Thread.sleep(POLL);
    }
  }
}
