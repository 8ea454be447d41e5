package io.pika.proxy.routing;

import io.pika.core.model.KeySpan;
import io.pika.proxy.protocol.Command;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Finds the interval of keys that a command over a whole table can touch. The leaders reject malformed arguments. */
public final class CommandSpans {
  private CommandSpans() {}

  public static KeySpan of(byte[][] args) {
    return switch (Command.find(args[0], 0, args[0].length)) {
      case KEYS, PKPATTERNMATCHDEL -> KeySpan.matching(arg(args, 1));
      case SCAN -> ofScan(args);
      case SCANX -> between(arg(args, 2), new byte[0]);
      case PKSCANRANGE -> between(arg(args, 2), arg(args, 3));
      case PKRSCANRANGE -> between(arg(args, 3), arg(args, 2));
      case null, default -> KeySpan.ALL;
    };
  }

  private static byte[] arg(byte[][] args, int index) {
    return index < args.length ? args[index] : new byte[0];
  }

  private static KeySpan between(byte[] first, byte[] last) {
    return KeySpan.of(first, last.length == 0 ? last : Arrays.copyOf(last, last.length + 1));
  }

  private static KeySpan ofScan(byte[][] args) {
    KeySpan span = KeySpan.ALL;
    for (int i = 2; i + 1 < args.length; i += ScanWalk.optionLength(args[i])) {
      if (new String(args[i], StandardCharsets.ISO_8859_1).equalsIgnoreCase("MATCH")) {
        span = KeySpan.matching(args[i + 1]);
      }
    }
    return span;
  }
}
