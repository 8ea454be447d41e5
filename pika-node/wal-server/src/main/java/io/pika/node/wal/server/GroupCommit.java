package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalReply;
import io.pika.node.fairness.FairQueue;
import io.pika.node.fairness.Share;
import io.pika.node.wal.Wal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commands of all tables into raft entries. One entry is in flight; what arrives meanwhile forms the next,
 * with tenants taking turns. Thread-safe.
 *
 * <p>A caller that finds no entry in flight proposes its own, and the thread that applies it completes the replies, so a lone command
 * is handed to no other thread. The group's thread proposes what had to wait, because Ratis completes entries under its own locks. It
 * also watches for {@linkplain CommitWait stalled entries}.
 *
 * <p>A {@link SoleMember} commits on the proposing thread. Callers that must not wait for the disk therefore use {@link #enqueue}.
 */
final class GroupCommit implements AutoCloseable {
  static final int MAX_QUEUED_BYTES = 16 << 20;
  /** Charged per command, which also bounds their number. */
  private static final int OVERHEAD_BYTES = 1024;

  private final Function<List<WalCommand>, CompletableFuture<List<WalReply>>> raft;
  private final Commits commits;
  private final WalMetrics metrics;
  private final Thread thread;
  /** The monitor guards the fields below. */
  private final FairQueue<Share, Proposal> queue = new FairQueue<>(MAX_QUEUED_BYTES, Proposal::bytes);
  private final CommitWait commitWait = new CommitWait();
  private @Nullable Entry inFlight;
  /** An entry was begun since the thread last looked. */
  private boolean active;
  /** The thread would not notice in time if a new entry stalled. */
  private boolean asleep;
  private boolean closed;

  /** When a proposed entry is committed. */
  enum Commits {
    LATER, BEFORE_RETURNING
  }

  private record Proposal(WalCommand command, int bytes, CompletableFuture<WalReply> reply) {}

  private static final class Entry {
    final List<Proposal> proposals;
    final long startedNanos = System.nanoTime();
    boolean hasFiller;

    Entry(List<Proposal> proposals) {
      this.proposals = proposals;
    }
  }

  GroupCommit(int group, Function<List<WalCommand>, CompletableFuture<List<WalReply>>> raft,
      Commits commits, WalMetrics metrics) {
    this.raft = raft;
    this.commits = commits;
    this.metrics = metrics;
    thread = Thread.ofPlatform().daemon().name("wal-commit-" + group).start(this::run);
  }

  /** Proposes on this thread if no entry is in flight. The future never fails: an unknown outcome is an UNAVAILABLE reply. */
  CompletableFuture<WalReply> submit(Share share, WalCommand command) {
    CompletableFuture<WalReply> reply;
    Entry own;
    synchronized (this) {
      reply = offer(share, command);
      own = inFlight == null && !reply.isDone() ? begin() : null;
    }
    if (own != null) {
      propose(own);
    }
    return reply;
  }

  /** Like {@link #submit}, but leaves the proposing to the group's thread. */
  synchronized CompletableFuture<WalReply> enqueue(Share share, WalCommand command) {
    if (inFlight == null) {
      notifyAll();
    }
    return offer(share, command);
  }

  private synchronized CompletableFuture<WalReply> offer(Share share, WalCommand command) {
    if (closed) {
      return CompletableFuture.completedFuture(WalGroupService.unavailable(""));
    }
    Proposal proposal = new Proposal(command, command.getSerializedSize() + OVERHEAD_BYTES,
        new CompletableFuture<>());
    if (!queue.offer(share, proposal)) {
      metrics.rejected();
      return CompletableFuture.completedFuture(WalGroupService.unavailable("its commit queue is full"));
    }
    return proposal.reply();
  }

  private synchronized Entry begin() {
    Entry entry = new Entry(take(Wal.FRAGMENT_BYTES));
    inFlight = entry;
    active = true;
    if (asleep) {
      notifyAll();
    }
    return entry;
  }

  /** The first proposal may exceed the limit. */
  private synchronized List<Proposal> take(int maxBytes) {
    List<Proposal> batch = new ArrayList<>();
    long queuedBytes = queue.weight();
    Predicate<Proposal> fits = next -> batch.isEmpty()
        || queuedBytes - queue.weight() + next.bytes() <= maxBytes;
    for (Proposal next = queue.poll(fits); next != null; next = queue.poll(fits)) {
      batch.add(next);
    }
    return batch;
  }

  private void propose(Entry entry) {
    List<WalCommand> commands = new ArrayList<>(entry.proposals.size());
    entry.proposals.forEach(proposal -> commands.add(proposal.command()));
    var _ = raft.apply(commands).whenComplete((replies, unknownOutcome) -> {
      if (unknownOutcome != null) {
        abandon(entry);
        return;
      }
      metrics.committed(commands, end(entry));
      for (int i = 0; i < commands.size(); i++) {
        entry.proposals.get(i).reply().complete(replies.get(i));
      }
    });
  }

  /** Makes way for the next entry, unless that has happened. Returns the entry's age in nanoseconds. */
  private synchronized long end(Entry entry) {
    long nanos = System.nanoTime() - entry.startedNanos;
    if (entry.equals(inFlight)) {
      inFlight = null;
      commitWait.record(nanos);
      if (queue.weight() > 0) {
        notifyAll();
      }
    }
    return nanos;
  }

  private void abandon(Entry entry) {
    var _ = end(entry);
    entry.proposals.forEach(proposal -> proposal.reply().complete(WalGroupService.unavailable("")));
  }

  private void run() {
    try {
      while (true) {
        awaitTask().run();
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  /** Under load it wakes once per stall time and not once per entry. An idle group does not wake it. */
  private synchronized Runnable awaitTask() throws InterruptedException {
    while (true) {
      Entry entry = inFlight;
      asleep = false;
      if (entry == null && queue.weight() > 0) {
        Entry next = begin();
        return () -> propose(next);
      }
      long waitNanos;
      if (commits == Commits.BEFORE_RETURNING) {
        waitNanos = Long.MAX_VALUE;
      } else if (entry == null) {
        asleep = !active;
        active = false;
        waitNanos = asleep ? Long.MAX_VALUE : commitWait.stallNanos();
      } else {
        asleep = entry.hasFiller;
        waitNanos = (entry.hasFiller ? CommitWait.TIMEOUT.toNanos() : commitWait.stallNanos())
            - (System.nanoTime() - entry.startedNanos);
        if (waitNanos <= 0) {
          return overdue(entry);
        }
      }
      TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
    }
  }

  private Runnable overdue(Entry entry) {
    if (entry.hasFiller) {
      return () -> abandon(entry);
    }
    entry.hasFiller = true;
    return () -> {
      var _ = raft.apply(List.of());
    };
  }

  @Override
  public void close() {
    Entry current;
    Entry waiting;
    synchronized (this) {
      closed = true;
      current = inFlight;
      waiting = new Entry(take(MAX_QUEUED_BYTES));
    }
    thread.interrupt();
    if (current != null) {
      abandon(current);
    }
    abandon(waiting);
  }
}
