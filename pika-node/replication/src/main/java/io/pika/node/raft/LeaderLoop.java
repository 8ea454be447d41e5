package io.pika.node.raft;

import io.pika.node.raft.net.Announcements;
import io.pika.node.wal.server.RatisHost;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's thread that serves each term in which it is elected. It ends when the state machine has failed or is stopped. */
final class LeaderLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
  private static final Duration LEADING_TICK = Duration.ofMillis(50);
  private static final Duration FOLLOWING_TICK = Duration.ofMillis(200);
  private static final long ANNOUNCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  /** Commands wait during a transfer, so a failed one is not repeated at once. */
  private static final long TRANSFER_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final GroupContext context;
  private final TableMember member;
  private final Announcements announcements;
  private final TableStateMachine machine;
  /** A node id; 0: none. */
  private final AtomicInteger transferee = new AtomicInteger();
  private long nextTransferNanos = System.nanoTime();

  LeaderLoop(GroupContext context, TableMember member) {
    this.context = context;
    this.member = member;
    this.announcements = new Announcements(context.node().self(), context.node().topology(),
        context.node().network());
    this.machine = member.machine();
  }

  /** A request for the current term, which may be ignored. Any thread. */
  void transferTo(int node) {
    transferee.set(node);
  }

  @Override
  public void run() {
    try {
      while (machine.failure() == null) {
        long number = member.info().getCurrentTerm();
        if (member.leadsIn(number)) {
          lead(number);
        } else {
          machine.awaitElection(member.info().isLeader() ? Duration.ofMillis(5) : FOLLOWING_TICK);
        }
      }
    } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError failure) {
      machine.fail(failure);
    }
  }

  private void lead(long number) throws IOException, InterruptedException {
    if (!machine.isLeaseReleased()) {
      Thread.sleep(LeaderTerm.LEASE.multipliedBy(11).dividedBy(10));
    }
    String blockedBy = machine.blockedBy();
    if (blockedBy != null) {
      throw new IOException("it cannot lead without " + blockedBy);
    }
    transferee.set(0);
    LeaderTerm term = machine.beginTerm(number);
    if (term == null) {
      return;
    }
    LOG.info("Raft group {}: this node leads in term {}", context.group().id(), number);
    context.metrics().elected();
    context.node().reportNow().run();
    try (TermShipper shipper = new TermShipper(context, member, term)) {
      serve(term, shipper);
    } catch (IOException failure) {
      LOG.info("Raft group {}: term {} ends: {}", context.group().id(), number, failure.getMessage());
    } finally {
      machine.endTerm();
    }
    if (member.leadsIn(number)) {
      // An entry that was rolled back here could still commit, so the term cannot be resumed.
      throw new IOException("it could not commit as the leader");
    }
  }

  private void serve(LeaderTerm term, TermShipper shipper) throws IOException, InterruptedException {
    long announceNanos = System.nanoTime();
    while (member.leadsIn(term.number()) && !term.hasEnded()) {
      if (System.nanoTime() - announceNanos >= 0) {
        announcements.announce(context.group(), term.number());
        announceNanos = System.nanoTime() + ANNOUNCE_NANOS;
      }
      shipper.ship();
      int node = transferee.getAndSet(0);
      if (node != 0 && System.nanoTime() - nextTransferNanos >= 0) {
        transfer(node, term, shipper);
      } else {
        term.awaitWork(LEADING_TICK);
      }
    }
  }

  private void transfer(int node, LeaderTerm term, TermShipper shipper)
      throws IOException, InterruptedException {
    Optional<MemberId> voter = member.voters().stream().filter(each -> each.node() == node).findFirst();
    if (voter.isEmpty()) {
      return;
    }
    shipper.release();
    try {
      member.transferLeadership(voter.get()).get(2 * RatisHost.TRANSFER_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      LOG.debug("The leadership transfer to node {} failed", node, failure);
    }
    if (member.leadsIn(term.number())) {
      nextTransferNanos = System.nanoTime() + TRANSFER_PAUSE_NANOS;
      term.resume();
    }
  }
}
