package io.pika.node.engine.scan;

import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.ScanPage;
import io.pika.proxy.protocol.Reply;

/** SCAN of a one-slot table by a caller that holds the slot's lock. Its cursors are those of {@link TableScan}. */
public final class LockedScan {
  private final ScanTokens tokens = new ScanTokens();

  public Reply run(KeySpace keys, ScanQuery query) {
    if (ScanTokens.slot(query.cursor()) != keys.slot()) {
      return Reply.array(Reply.bulk("0"), Reply.EMPTY_ARRAY);
    }
    byte[] start = tokens.resume(keys.table(), query.cursor(),
        (slot, after, filter, limit) -> keys.scan(after, filter, limit));
    ScanPage page = keys.scan(start, query.filter(), (int) Math.min(query.count(), TableScan.MOST_KEYS));
    byte[] last = page.last();
    long next = last == null ? 0 : tokens.remember(keys.table(), keys.slot(), last);
    return Reply.array(Reply.bulk(Long.toString(next)),
        Reply.array(page.keys().stream().map(Reply::bulk).toList()));
  }
}
