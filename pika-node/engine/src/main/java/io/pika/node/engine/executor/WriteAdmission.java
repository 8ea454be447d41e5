package io.pika.node.engine.executor;

import io.pika.node.engine.task.RunResult;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.TaskOwner;
import io.pika.node.log.LogException;
import io.pika.node.store.Store;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Why tasks that may write cannot now. Who shares its thread with others has them wait for room elsewhere. */
public final class WriteAdmission {
  private static final Reply.Err BEHIND = Reply.error(
      "MISCONF Writes are refused: the disk is too slow or full. Reads are served.");

  private final Store store;

  WriteAdmission(Store store) {
    this.store = store;
  }

  /** Whether a write need neither wait nor be refused. */
  public boolean isThere() {
    return !store.room().isWorthWaiting() && refusal() == null;
  }

  boolean mustBeAwaited(List<SlotTask> tasks) {
    return store.room().isWorthWaiting() && mayWrite(tasks);
  }

  /** The piece comes back when there is room, or when it is certain that there is none. */
  RunResult await(List<SlotTask> tasks, TaskOwner home) {
    List<SlotTask> piece = List.copyOf(tasks);
    Thread.ofVirtual().name("await-room").start(() -> {
      store.room().await();
      home.execute(() -> home.back(piece));
    });
    return RunResult.away(piece);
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
