package io.pika.node.engine.scan;

import io.pika.core.model.Table;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.TableCursors;
import java.util.ArrayList;
import java.util.List;

/** SCAN within a transaction or script. Its cursors are those of {@link TableScan}. */
public final class LockedScan {
  private final ScanTokens tokens = new ScanTokens();

  public Reply run(KeySpace keys, ScanQuery query, TableCursors cursors) {
    long cursor = cursors.fromClient(query.cursor());
    List<byte[]> found = new ArrayList<>();
    if (ScanTokens.slot(cursor) >= Table.MAX_SLOTS) {
      return reply(query, 0, found);
    }
    List<Integer> slots = keys.slots();
    // A slot that a merge or a reshard has retired restarts the scan, which repeats keys but skips none.
    int named = cursor == 0 ? 0 : slots.indexOf(ScanTokens.slot(cursor));
    byte[] after = named < 0 ? null : tokens.resume(keys.table(), cursor, keys::scanSlot);
    int left = (int) Math.min(query.count(), TableScan.MOST_KEYS);
    long bytes = 0;
    for (int slot : slots.subList(Math.max(named, 0), slots.size())) {
      do {
        if (left <= 0 || bytes >= TableScan.MOST_BYTES) {
          long next = after == null ? ScanTokens.cursor(slot, 0) : tokens.remember(keys.table(), slot, after);
          return reply(query, cursors.toClient(next), found);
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
