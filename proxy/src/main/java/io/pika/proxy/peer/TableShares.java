package io.pika.proxy.peer;

import java.util.HashMap;
import java.util.Map;

/**
 * What each table has in flight on one connection to a shared compute node. A table may hold no more than is still free, so tables that
 * flood the connection always leave room for another. Thread-safe.
 */
final class TableShares {
  private final PeerOptions options;
  private final Map<Integer, Share> tables = new HashMap<>();
  private int requests;
  private long bytes;

  private static final class Share {
    int requests;
    long bytes;
  }

  TableShares(PeerOptions options) {
    this.options = options;
  }

  /** False if the table has its share. Its only request is always taken. */
  synchronized boolean tryAdd(int table, int size) {
    Share share = tables.computeIfAbsent(table, _ -> new Share());
    long maxBytes = options.maxInFlightBytes() - bytes - size;
    if (share.requests > 0
        && (share.requests >= options.maxInFlight() - requests || share.bytes + size > maxBytes)) {
      return false;
    }
    share.requests++;
    share.bytes += size;
    requests++;
    bytes += size;
    return true;
  }

  synchronized void remove(int table, int size) {
    tables.computeIfPresent(table, (_, share) -> {
      share.bytes -= size;
      return --share.requests == 0 ? null : share;
    });
    requests--;
    bytes -= size;
  }
}
