package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads whole RESP2 replies. */
final class Resp {
  private Resp() {}

  static boolean isError(byte[] reply) {
    return reply[0] == '-';
  }

  static byte[] error(String message) {
    return ("-" + message + "\r\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Of anything but an array. Invalid UTF-8 becomes U+FFFD, and nil is empty. */
  static String text(byte[] reply) {
    int start = reply[0] == '$' ? afterLine(reply, 0) : 1;
    return new String(reply, start, Math.max(0, reply.length - 2 - start), StandardCharsets.UTF_8);
  }

  static List<byte[]> items(byte[] array) {
    ByteBuf body = Unpooled.wrappedBuffer(array).skipBytes(afterLine(array, 0));
    ReplySplitter splitter = new ReplySplitter();
    splitter.add(body);
    List<byte[]> items = new ArrayList<>();
    for (byte[] item = splitter.next(); item != null; item = splitter.next()) {
      items.add(item);
    }
    return items;
  }

  static int afterLine(byte[] reply, int start) {
    int at = start;
    while (reply[at] != '\n') {
      at++;
    }
    return at + 1;
  }
}
