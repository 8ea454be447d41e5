package io.pika.node.wal.server;

import io.pika.core.time.TimeoutClock;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.server.StallDetector.Followers;
import io.pika.node.wal.server.StallDetector.Write;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.transport.RaftRpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a member's writes, and has a stalled leader resign: Ratis commits nothing beyond the leader's own sync, yet its heartbeats
 * go on. Ratis's own step-down needs a lock that a blocked write may hold, so a leader resigns by sending nothing for the rest of its term.
 * To the others that is a network partition. The watchdog's thread never uses the disk. Thread-safe.
 */
final class DiskWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration IDLE_TICK = Duration.ofSeconds(1);
  /** Shorter than a stall, so that a follower whose disk stalled together with the leader's does not count. */
  private static final Duration RECENT_REPLY = TICK.multipliedBy(StallDetector.STALL_TICKS / 2);

  private final MemberDirectory directory;
  private final RaftServer.Division division;
  private final RaftRpc rpc;
  private final HostedStateMachine machine;
  private final StallDetector detector = new StallDetector();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile String stall = "";
  private volatile long resignedTerm = -1;
  private long nextIndex;
  /** The last tick found no write, and no new entry. */
  private boolean isIdle;

  DiskWatchdog(MemberDirectory directory, RaftServer.Division division, RaftRpc rpc,
      HostedStateMachine machine) {
    this.directory = directory;
    this.division = division;
    this.rpc = rpc;
    this.machine = machine;
  }

  void start() {
    Thread.ofPlatform().daemon().name("raft-watchdog-" + directory.group()).start(this::run);
  }

  /** Empty while the disk answers. */
  String stall() {
    return stall;
  }

  boolean hasResigned(long term) {
    return term == resignedTerm;
  }

  /** Ticks that were missed are not made up for. */
  private void run() {
    try {
      while (!stopped.await(tickMs(), TimeUnit.MILLISECONDS)) {
        try {
          tick();
        } catch (RuntimeException closing) {
          LOG.debug("{} could not be checked", directory.path(), closing);
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** A write that only waits for the CPU is no stall. */
  private long tickMs() {
    return (isIdle ? IDLE_TICK : TICK).toMillis()
        + TimeoutClock.system().extensionMs() / StallDetector.STALL_TICKS;
  }

  private void tick() {
    List<Write> writes = writes();
    long previousIndex = nextIndex;
    nextIndex = division.getRaftLog().getNextIndex();
    isIdle = writes.isEmpty() && nextIndex == previousIndex;
    detector.tick(writes);
    String before = stall;
    stall = detector.stalled().map(
        target -> "the disk of " + directory.wal() + " is stalled: a write to " + target + " does not return")
        .orElse("");
    if (before.isEmpty() != stall.isEmpty()) {
      log(stall.isEmpty() ? "the disk answers again" : stall);
    }
    long term = division.getInfo().getCurrentTerm();
    if (!stall.isEmpty() && division.getInfo().isLeader() && !hasResigned(term) && isStepDownDue()) {
      resignedTerm = term;
      detector.steppedDown();
      machine.resigned();
      log("stepping down as the leader of term " + term + ", because the disk is stalled");
    }
  }

  private List<Write> writes() {
    List<Write> writes = new ArrayList<>();
    RaftLog log = division.getRaftLog();
    long synced = log.getFlushIndex();
    if (log.getNextIndex() - 1 > synced) {
      writes.add(new Write("the raft log", synced));
    }
    machine.nodeLogWrite().ifPresent(end -> writes.add(new Write("the node log", end)));
    BlockedThreads.cpuTimes(division.getThreadGroup())
        .forEach(nanos -> writes.add(new Write("the member's other files", nanos)));
    return writes;
  }

  /** Never in a group of one or two, which cannot elect another leader without this member. */
  private boolean isStepDownDue() {
    List<Integer> voters = division.getRaftConf().getCurrentPeers().stream()
        .map(peer -> MemberId.parse(peer.getId().toString()).node()).toList();
    List<Integer> others = voters.stream().filter(node -> node != directory.id().node()).toList();
    int majority = voters.size() / 2 + 1;
    long replying = others.stream().flatMap(node -> rpc.matched(node).stream())
        .filter(reply -> System.nanoTime() - reply.nanos() < RECENT_REPLY.toNanos()).count();
    return others.size() >= majority
        && detector.isStepDownDue(replying >= majority ? Followers.READY : Followers.UNKNOWN);
  }

  /** The process's log may be on the stalled disk. */
  private void log(String message) {
    Thread.ofPlatform().daemon().name("raft-watchdog-log")
        .start(() -> LOG.warn("Member {} of raft group {}: {}", directory.id(), directory.group(), message));
  }

  void stop() {
    stopped.countDown();
  }
}
