package io.pika.node.engine.executor;

import io.pika.node.engine.spi.Followers;
import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Why tasks that may write cannot now. Who shares its thread with others has them wait for room elsewhere.
 *
 * <p>One command can fill the write buffer, which then stays full until the WAL has committed it and its slot is flushed. On a shared node,
 * every tenant may therefore write a little more during each flush round, so that only those who write much have to wait.
 * A table that writes faster than its WAL commits waits for that as well, and has no reserve.
 */
public final class WriteAdmission {
  private static final Reply.Err BEHIND = Reply.error(
      "MISCONF Writes are refused: the disk is too slow or full. Reads are served.");

  /** A tenant's reserve is this part of the buffer. */
  private static final int RESERVE_PART = 128;
  /** The reserves that all tenants together can use up in a round. */
  private static final int RESERVES = 16;

  private final Store store;
  private final Followers followers;
  private final IntUnaryOperator shareOf;
  private final BooleanSupplier isShared;
  /** Bytes of its reserve that each share has used in {@link #round}. Guarded by this object, like the next two fields. */
  private final Map<Integer, Long> used = new HashMap<>();
  private long usedByAll;
  private long round;

  WriteAdmission(Store store, Followers followers, IntUnaryOperator shareOf, BooleanSupplier isShared) {
    this.store = store;
    this.followers = followers;
    this.shareOf = shareOf;
    this.isShared = isShared;
  }

  /** Whether a write need neither wait nor be refused. */
  public boolean isThere() {
    return !store.room().isWorthWaiting() && refusal() == null;
  }

  boolean mustBeAwaited(List<SlotTask> tasks) {
    return (store.room().isWorthWaiting() && mayWrite(tasks)) || isBacklogged(tasks);
  }

  /** Whether one of the tasks may write to a table that must wait for its commits. A hot path. */
  boolean isBacklogged(List<SlotTask> tasks) {
    if (!followers.areAsked()) {
      return false;
    }
    SlotTask admitted = null;
    for (SlotTask task : tasks) {
      if ((admitted == null || task.table() != admitted.table()) && SlotExecutor.mayWrite(task)) {
        if (followers.isBacklogged(task.table())) {
          return true;
        }
        admitted = task;
      }
    }
    return false;
  }

  /** The piece comes back when there is room, or when it is certain that there is none. */
  RunResult await(List<SlotTask> tasks, TaskOwner home) {
    List<SlotTask> piece = List.copyOf(tasks);
    whenThere(piece.getFirst().table(), () -> home.execute(() -> home.back(piece)));
    return RunResult.away(piece);
  }

  /** Calls back on another thread when there is room, or when it is certain that there is none. */
  void whenThere(int table, Runnable then) {
    Thread.ofVirtual().name("await-room").start(() -> {
      if (followers.isBacklogged(table)) {
        followers.awaitCommit(table);
      } else {
        store.room().await();
      }
      then.run();
    });
  }

  /** Whether these tasks of one table may write although the buffer is full. */
  boolean mayUseReserve(List<SlotTask> tasks) {
    if (!isShared.getAsBoolean() || isBacklogged(tasks)) {
      return false;
    }
    int share = shareOf.applyAsInt(tasks.getFirst().table());
    long bytes = tasks.stream().mapToLong(task -> task.request().rawLength()).sum();
    synchronized (this) {
      return usedBy(share) + bytes <= reserveBytes() && usedByAll < RESERVES * reserveBytes();
    }
  }

  /** Counts a command's effects against its tenant's reserve if the buffer is full. */
  void wrote(int table, long bytes) {
    if (bytes > 0 && store.room().isWorthWaiting() && isShared.getAsBoolean()) {
      int share = shareOf.applyAsInt(table);
      synchronized (this) {
        long counted = Math.min(bytes, reserveBytes() - usedBy(share));
        used.merge(share, counted, Long::sum);
        usedByAll += counted;
      }
    }
  }

  private synchronized long usedBy(int share) {
    long current = store.flushRounds();
    if (current != round) {
      round = current;
      used.clear();
      usedByAll = 0;
    }
    return used.getOrDefault(share, 0L);
  }

  private long reserveBytes() {
    return store.writeBufferCapacity() / RESERVE_PART;
  }

  /** Null: they can, or do not write. Never blocks. */
  Reply.@Nullable Err refusal(List<SlotTask> tasks) {
    Reply.Err refusal = refusal();
    return refusal != null && mayWrite(tasks) ? refusal : null;
  }

  /** Why nothing can be changed now; null: it can. Never blocks. */
  Reply.@Nullable Err refusal() {
    LogException failure = store.log().failure();
    if (failure != null) {
      return SlotExecutor.misconf(failure);
    }
    return store.room().isRefused() ? BEHIND : null;
  }

  private static boolean mayWrite(List<SlotTask> tasks) {
    for (SlotTask task : tasks) {
      if (SlotExecutor.mayWrite(task)) {
        return true;
      }
    }
    return false;
  }
}
