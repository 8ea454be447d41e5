package io.pika.node.engine.scan;

import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ScanCursor;
import java.util.ArrayList;
import java.util.List;

/** SCAN within a transaction or script. Its cursors are those of {@link TableScan}. */
public final class LockedScan {
  private final ScanTokens tokens = new ScanTokens();

  public Reply run(KeySpace keys, ScanQuery query) {
    if (keys.slot() == Partitioner.SEVERAL) {
      return acrossSlots(keys, query);
    }
    if (ScanTokens.slot(query.cursor()) != keys.slot()) {
      return Reply.array(Reply.bulk("0"), Reply.EMPTY_ARRAY);
    }
    byte[] start = tokens.resume(keys.table(), query.cursor(),
        (slot, after, filter, limit) -> keys.scan(after, filter, limit));
    ScanPage page = keys.scan(start, query.filter(), (int) Math.min(query.count(), TableScan.MOST_KEYS));
    byte[] last = page.last();
    long next = last == null ? 0 : tokens.remember(keys.table(), keys.slot(), last);
    return reply(query, next, page.keys());
  }

  private Reply acrossSlots(KeySpace keys, ScanQuery query) {
    ScanCursor form = ScanCursor.at(keys.featureLevel());
    long cursor = form.fromClient(query.cursor());
    List<byte[]> found = new ArrayList<>();
    if (ScanTokens.slot(cursor) >= Table.MAX_SLOTS) {
      return reply(query, 0, found);
    }
    List<Integer> slots = keys.slots();
    // A slot that a merge has retired restarts the scan, which repeats keys but skips none.
    int named = cursor == 0 ? 0 : slots.indexOf(ScanTokens.slot(cursor));
    byte[] after = named < 0 ? null : tokens.resume(keys.table(), cursor, keys::scanSlot);
    int left = (int) Math.min(query.count(), TableScan.MOST_KEYS);
    long bytes = 0;
    for (int slot : slots.subList(Math.max(named, 0), slots.size())) {
      do {
        if (left <= 0 || bytes >= TableScan.MOST_BYTES) {
          long next = after == null ? ScanTokens.cursor(slot, 0) : tokens.remember(keys.table(), slot, after);
          return reply(query, form.toClient(next), found);
        }
        ScanPage page = keys.scanSlot(slot, after, query.filter(), left);
        found.addAll(page.keys());
        bytes += page.keys().stream().mapToLong(key -> key.length).sum();
        left -= page.looked();
        after = page.last();
      } while (after != null);
    }
    return reply(query, 0, found);
  }

  private static Reply reply(ScanQuery query, long cursor, List<byte[]> keys) {
    List<Reply> found = new ArrayList<>();
    keys.forEach(key -> query.addTo(found, key));
    return Reply.array(Reply.bulk(Long.toString(cursor)),
        Reply.array(found));
  }
}
