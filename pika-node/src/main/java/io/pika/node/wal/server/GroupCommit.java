package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalReply;
import io.pika.node.fairness.FairQueue;
import io.pika.node.fairness.Share;
import io.pika.node.wal.state.WalFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Batches the commands of all tables into raft entries. One entry is in flight; what arrives meanwhile forms the next,
 * with tenants taking turns. Thread-safe.
 */
final class GroupCommit implements AutoCloseable {
  static final int MAX_QUEUED_BYTES = 16 << 20;
  /** Charged per command, which also bounds their number. */
  private static final int OVERHEAD_BYTES = 1024;

  private final Function<List<WalCommand>, CompletableFuture<List<WalReply>>> raft;
  private final WalMetrics metrics;
  private final FairQueue<Proposal> queue = new FairQueue<>(MAX_QUEUED_BYTES, Proposal::bytes);
  private final Thread thread;
  private volatile boolean closed;
  private final CommitWait commitWait = new CommitWait();

  private record Proposal(WalCommand command, int bytes, CompletableFuture<WalReply> reply) {}

  GroupCommit(int group, Function<List<WalCommand>, CompletableFuture<List<WalReply>>> raft,
      WalMetrics metrics) {
    this.raft = raft;
    this.metrics = metrics;
    thread = Thread.ofPlatform().daemon().name("wal-commit-" + group).start(this::run);
  }

  /** Does not block. The future never fails: an unknown outcome is an UNAVAILABLE reply. */
  synchronized CompletableFuture<WalReply> submit(Share share, WalCommand command) {
    Proposal proposal = new Proposal(command, command.getSerializedSize() + OVERHEAD_BYTES,
        new CompletableFuture<>());
    if (closed) {
      abandon(List.of(proposal));
    } else if (!queue.offer(share, proposal)) {
      metrics.rejected();
      return CompletableFuture.completedFuture(WalGroupService.unavailable("its commit queue is full"));
    }
    notifyAll();
    return proposal.reply();
  }

  private void run() {
    try {
      while (!closed) {
        commit(nextBatch());
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
    abandon(take(MAX_QUEUED_BYTES));
  }

  private synchronized List<Proposal> nextBatch() throws InterruptedException {
    while (queue.weight() == 0) {
      wait();
    }
    return take(WalFormat.FRAGMENT_BYTES);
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

  private void commit(List<Proposal> batch) throws InterruptedException {
    long started = System.nanoTime();
    try {
      List<WalCommand> commands = batch.stream().map(Proposal::command).toList();
      List<WalReply> replies = commitWait.await(raft.apply(commands), () -> raft.apply(List.of()));
      metrics.committed(commands, System.nanoTime() - started);
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).reply().complete(replies.get(i));
      }
    } catch (ExecutionException | TimeoutException unknownOutcome) {
      abandon(batch);
    } catch (InterruptedException closing) {
      abandon(batch);
      throw closing;
    }
  }

  private static void abandon(Collection<Proposal> proposals) {
    proposals.forEach(proposal -> proposal.reply().complete(WalGroupService.unavailable("")));
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
