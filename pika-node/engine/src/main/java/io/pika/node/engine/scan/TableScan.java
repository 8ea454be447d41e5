package io.pika.node.engine.scan;

import io.pika.node.engine.task.RangeTask;
import io.pika.node.store.Store;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.slot.SlotWalk;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * SCAN over the slots that are led here: a cursor and keys. A cursor that names none of these slots, 0 too, begins at the first
 * one; the cursor in the reply is 0 when the last slot has been walked to its end.
 */
final class TableScan {
  /** Slots that one SCAN looks into at most; those without keys are not counted by COUNT. */
  private static final int MOST_SLOTS = 1024;
  /** Keys that one SCAN looks at, whatever COUNT says: it is a hint, and the reply is held in memory. */
  static final int MOST_KEYS = 100_000;
  static final long MOST_BYTES = 8 << 20;

  private final Store store;
  private final ObjIntConsumer<RangeTask> requireLed;
  private final ScanTokens tokens = new ScanTokens();

  /** Reads some keys of a slot, from behind one on. */
  interface Pages {
    ScanPage page(int slot, byte @Nullable [] after, KeyFilter filter, int limit);
  }

  /** @param requireLed told afterwards of each slot that was passed, with or without keys */
  TableScan(Store store, ObjIntConsumer<RangeTask> requireLed) {
    this.store = store;
    this.requireLed = requireLed;
  }

  Reply run(RangeTask task, ScanQuery query, Pages pages) {
    List<Reply> found = new ArrayList<>();
    long next = scan(task, query, pages, found);
    int last = next == 0 ? task.to() : ScanTokens.slot(next);
    for (int slot = firstSlot(task, query.cursor()); slot <= last; slot++) {
      requireLed.accept(task, slot);
    }
    return Reply.array(Reply.bulk(Long.toUnsignedString(next)), Reply.array(found));
  }

  private static int firstSlot(RangeTask task, long cursor) {
    int named = ScanTokens.slot(cursor);
    return cursor > 0 && named >= task.from() && named <= task.to() ? named : task.from();
  }

  private long scan(RangeTask task, ScanQuery query, Pages pages, List<Reply> found) {
    long cursor = query.cursor();
    int first = firstSlot(task, cursor);
    byte[] after = first == ScanTokens.slot(cursor) ? tokens.resume(task.table(), cursor, pages) : null;
    long left = Math.min(query.count(), MOST_KEYS);
    long bytes = 0;
    int slots = 0;
    try (SlotWalk walk = store.walk(task.table(), first, task.to())) {
      for (int slot = walk.next(); slot >= 0; slot = walk.next()) {
        if (left <= 0 || slots++ == MOST_SLOTS) {
          return ScanTokens.cursor(slot, 0);
        }
        after = slot == first ? after : null;
        do {
          ScanPage page = pages.page(slot, after, query.filter(),
              (int) Math.min(left, RangeExecutor.PAGE_KEYS));
          for (byte[] key : page.keys()) {
            query.addTo(found, key);
            bytes += key.length;
          }
          left = bytes < MOST_BYTES ? left - page.looked() : 0;
          after = page.last();
        } while (after != null && left > 0);
        if (after != null) {
          return tokens.remember(task.table(), slot, after);
        }
      }
    }
    return 0;
  }
}
