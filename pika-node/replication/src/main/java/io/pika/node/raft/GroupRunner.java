package io.pika.node.raft;

import io.pika.core.journal.DirectoryDisk;
import io.pika.core.model.RaftGroup;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.state.WalFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, maintains and restarts this node's member of one group, on a thread of its own. */
final class GroupRunner {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRunner.class);
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long CLOSED_SLOTS_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** Longer than a leader stays in office without a majority. */
  private static final long REJOIN_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final GroupContext context;
  private final CatchUp catchUp;
  private final Path directory;
  private final Thread thread;
  private final Semaphore wakeUps = new Semaphore(0);
  private volatile GroupLayout layout;
  private volatile @Nullable RunningMember running;
  private volatile String error = "";
  /** The stall during which the last member stopped. Stopping and starting wait for the disk, so it lasts until they are done. */
  private volatile String stallAtStop = "";
  private volatile boolean closed;
  private long downSinceNanos = System.nanoTime();
  private long nextTickNanos = System.nanoTime();

  GroupRunner(GroupLayout layout, Path directory, Function<Supplier<GroupLayout>, GroupContext> newContext) {
    this.layout = layout;
    this.directory = directory;
    context = newContext.apply(this::layout);
    catchUp = new CatchUp(context);
    thread = Thread.ofPlatform().daemon().name("raft-group-" + context.group().id()).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  RaftGroup group() {
    return context.group();
  }

  GroupLayout layout() {
    return layout;
  }

  @Nullable
  RunningMember member() {
    return running;
  }

  /** Called while the topology cannot change. */
  void follow(GroupLayout next) {
    layout = next;
    RunningMember member = running;
    if (member != null) {
      member.layoutChanged(next);
    }
    wakeUps.release();
  }

  RaftMemberReport report() {
    RunningMember member = running;
    RaftMemberReport.Builder report = member == null ? RaftMemberReport.newBuilder() : member.report();
    String worst = Stream.of(stall(), error, report.getError()).filter(text -> !text.isEmpty()).findFirst()
        .orElse("");
    return report.setGroup(group().id()).setError(worst).build();
  }

  /** Empty while the disk answers. */
  String stall() {
    RunningMember member = running;
    return member == null ? stallAtStop : member.stall();
  }

  private void run() {
    try {
      while (!closed) {
        var _ = wakeUps.tryAcquire(step(), TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
      }
      stopMember();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the nanoseconds until the next step. */
  private long step() throws InterruptedException {
    try {
      RunningMember member = running == null ? startMember() : running;
      Throwable failure = member.failure();
      if (failure != null) {
        stopMember();
        throw new IOException("the member restarts: " + failure, failure);
      }
      boolean hasClosedSlots = member.seal();
      if (System.nanoTime() - nextTickNanos >= 0) {
        nextTickNanos = System.nanoTime() + TICK_NANOS;
        member.tick();
        error = "";
      }
      return hasClosedSlots ? CLOSED_SLOTS_TICK_NANOS : TICK_NANOS;
    } catch (IOException | RuntimeException failure) {
      String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
      if (!message.equals(error)) {
        LOG.warn("Raft group {}: {}", group().id(), message, failure);
      }
      error = message;
      return running == null ? RETRY_NANOS : TICK_NANOS;
    }
  }

  private RunningMember startMember() throws IOException {
    int self = context.node().self();
    DirectoryDisk.at(directory);
    MemberDirectory files = MemberDirectory.find(directory, group().id(), self)
        .orElseGet(() -> MemberDirectory.fresh(directory, RunningMember.fixedMembers(group()), self));
    try {
      RunningMember member = new RunningMember(files, context, catchUp);
      running = member;
      member.start();
      return member;
    } catch (IOException | RuntimeException failure) {
      // A leader that stays in office without this member has every committed entry.
      if (!(failure instanceof WalFormat.NewerFormatException) && !error.isEmpty()
          && System.nanoTime() - downSinceNanos > REJOIN_NANOS && hasOtherLeader()) {
        LOG.warn("Raft group {}: deleting {}, which cannot be opened, to copy the log from the leader",
            group().id(), files.path());
        files.delete();
      }
      throw failure;
    } finally {
      stallAtStop = "";
    }
  }

  private boolean hasOtherLeader() {
    return group().members().stream().filter(node -> node != context.node().self())
        .flatMap(node -> context.node().network().status(node, group().id()).stream())
        .anyMatch(WalMemberStatus::getLeader);
  }

  private void stopMember() throws InterruptedException {
    RunningMember member = running;
    stallAtStop = stall();
    running = null;
    try {
      if (member != null) {
        member.stop();
      }
    } catch (IOException | RuntimeException failure) {
      LOG.warn("Raft group {} did not stop cleanly", group().id(), failure);
    }
    downSinceNanos = System.nanoTime();
  }

  void stop() {
    closed = true;
    wakeUps.release();
  }

  boolean awaitStopped(Duration timeout) throws InterruptedException {
    return thread.join(timeout);
  }
}
