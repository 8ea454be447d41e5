package io.pika.node.history;

import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.OptionalLong;

/**
 * The arguments of PKCHANGES.
 *
 * @param from a cursor, {@code 0}, {@code $} or a time
 * @param blockMs 0 waits without a limit
 */
public record ChangeQuery(String from, Glob pattern, int count, OptionalLong blockMs) {
  private static final int DEFAULT_COUNT = 100;
  private static final int MAX_COUNT = 10_000;

  /** Throws a {@link RefusalException} for invalid options. */
  public static ChangeQuery parse(Request request) {
    Args args = new Args(request, 1);
    String from = args.takeText();
    byte[] pattern = {'*'};
    long count = DEFAULT_COUNT;
    OptionalLong blockMs = OptionalLong.empty();
    while (args.hasNext()) {
      switch (args.takeUpper()) {
        case "MATCH" -> pattern = args.takeBytes();
        case "COUNT" ->
          count = args.takeLong(1, Long.MAX_VALUE, Reply.error("ERR COUNT must be a positive integer"));
        case "BLOCK" -> blockMs = OptionalLong.of(args.takeLong(0, Integer.MAX_VALUE,
            Reply.error("ERR timeout is not an integer or out of range")));
        default -> throw new RefusalException("ERR syntax error");
      }
    }
    return new ChangeQuery(from, new Glob(pattern), (int) Math.min(count, MAX_COUNT), blockMs);
  }
}
