package io.pika.node.engine.fastpath;

import io.netty.util.collection.IntObjectHashMap;
import io.pika.node.engine.executor.DelayedReplies;
import io.pika.node.engine.spi.Followers;
import io.pika.node.store.StringsInPlace;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The uncommitted records that a fast-path batch has written or read, as one wait per commit group. A row is one key of the batch. */
final class PendingCommits {
  private final int table;
  private final Wait[] byRow;
  private final List<Wait> waits;

  private static final class Wait {
    final int slot;
    final long epoch;
    long position;
    Reply.@Nullable Err error;

    Wait(int slot, long epoch) {
      this.slot = slot;
      this.epoch = epoch;
    }
  }

  private PendingCommits(int table, Wait[] byRow, List<Wait> waits) {
    this.table = table;
    this.byRow = byRow;
    this.waits = waits;
  }

  /** Called under the slot locks, after the append. Null if all that the batch saw is committed. */
  static @Nullable PendingCommits of(FastPathBatch batch, StringsInPlace strings, Followers followers) {
    int table = batch.table();
    int rows = batch.to - batch.from;
    if (rows == 0 || followers.commitGroup(table, strings.slot(batch.from)) == Followers.NO_GROUP) {
      return null;
    }
    Wait[] byRow = new Wait[rows];
    List<Wait> waits = new ArrayList<>();
    IntObjectHashMap<Wait> byGroup = new IntObjectHashMap<>(2 * rows);
    for (int row = batch.from; row < batch.to; row++) {
      if (row > batch.from && strings.slot(row) == strings.slot(row - 1)
          && strings.epoch(row) == strings.epoch(row - 1)) {
        byRow[row - batch.from] = byRow[row - batch.from - 1];
        continue;
      }
      int group = followers.commitGroup(table, strings.slot(row));
      Wait wait = byGroup.get(group);
      if (wait == null || wait.epoch != strings.epoch(row)) {
        wait = new Wait(strings.slot(row), strings.epoch(row));
        byGroup.put(group, wait);
        waits.add(wait);
      }
      wait.position = Math.max(wait.position, strings.position(row));
      byRow[row - batch.from] = wait;
    }
    waits.removeIf(wait -> !followers.mustHave(table, wait.slot, wait.position));
    return waits.isEmpty() ? null : new PendingCommits(table, byRow, waits);
  }

  /** Calls back once, on any thread, when every wait has succeeded or failed. */
  void await(DelayedReplies replies, Runnable then) {
    AtomicInteger open = new AtomicInteger(waits.size());
    for (Wait wait : waits) {
      replies.whenCommitted(table, wait.slot, wait.epoch, wait.position, error -> {
        wait.error = error;
        if (open.decrementAndGet() == 0) {
          then.run();
        }
      });
    }
  }

  /** After {@link #await}: the first error among the rows [from, to), or null. */
  Reply.@Nullable Err error(int from, int to) {
    for (int row = from; row < to; row++) {
      if (byRow[row].error != null) {
        return byRow[row].error;
      }
    }
    return null;
  }
}
