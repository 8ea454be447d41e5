package io.pika.node.search.aggregate;

import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Reply;

/**
 * The options of WITHCURSOR.
 *
 * @param count the rows of each page
 */
public record CursorOptions(int count, long maxIdleMs) {
  private static final int DEFAULT_COUNT = 1000;
  private static final long MAX_IDLE_MS = 300_000;

  static CursorOptions take(Args args) {
    int count = DEFAULT_COUNT;
    long maxIdleMs = MAX_IDLE_MS;
    while (true) {
      if (args.takeIf("COUNT")) {
        count = (int) args.takeLong(1, Integer.MAX_VALUE,
            Reply.error("ERR COUNT must be a positive integer"));
      } else if (args.takeIf("MAXIDLE")) {
        maxIdleMs = args.takeLong(1, Long.MAX_VALUE, Reply.error("ERR MAXIDLE must be a positive integer"));
      } else {
        return new CursorOptions(count, Math.min(maxIdleMs, MAX_IDLE_MS));
      }
    }
  }
}
