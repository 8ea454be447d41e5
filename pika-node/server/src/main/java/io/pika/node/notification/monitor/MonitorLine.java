package io.pika.node.notification.monitor;

import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;

/** One line of MONITOR: {@code 1700000000.000001 [5 127.0.0.1:4711] "set" "k" "v"}. */
final class MonitorLine {
  private static final int MAX_BYTES = 16 << 10;

  private MonitorLine() {}

  static byte[] of(Instant time, int table, String address, Request request) {
    StringBuilder line = new StringBuilder(
        String.format(Locale.ROOT, "%d.%06d [%d %s]", time.getEpochSecond(), time.getNano() / 1000, table,
            address));
    for (int i = 0; i < request.size(); i++) {
      if (line.length() >= MAX_BYTES) {
        line.append(" \"... (").append(request.size() - i).append(" more arguments)\"");
        break;
      }
      line.append(" \"");
      if (request.argLength(i) > MAX_BYTES) {
        line.append("... (").append(request.argLength(i)).append(" bytes)");
      } else {
        escape(request.arg(i), line);
      }
      line.append('"');
    }
    return line.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static void escape(byte[] argument, StringBuilder line) {
    for (byte each : argument) {
      int special = "\\\"\n\r\t\007\b".indexOf(each);
      if (special >= 0) {
        line.append('\\').append("\\\"nrtab".charAt(special));
      } else if (each >= ' ' && each <= '~') {
        line.append((char) each);
      } else {
        line.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
  }
}
