package io.pika.core.text;

import io.pika.core.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Binary keys as text. {@code \xNN} stands for a byte, and everything else for its UTF-8 encoding. */
public final class KeyText {
  private KeyText() {}

  /** Visible ASCII without commas, so that the result can be pasted into a list of keys. */
  public static String format(Bytes key) {
    StringBuilder text = new StringBuilder();
    for (byte each : key.array()) {
      if (each > ' ' && each < 0x7f && each != '\\' && each != ',') {
        text.append((char) each);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return text.toString();
  }

  /** Throws {@link IllegalArgumentException}, with a message for the user, at a malformed escape. */
  public static Bytes parse(String text) {
    ByteBuffer in = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    var key = new ByteArrayOutputStream();
    while (in.hasRemaining()) {
      byte next = in.get();
      key.write(next == '\\' ? escaped(in) : next);
    }
    return Bytes.of(key.toByteArray());
  }

  private static int escaped(ByteBuffer in) {
    if (in.remaining() >= 3 && in.get() == 'x') {
      int high = in.get();
      int low = in.get();
      if (HexFormat.isHexDigit(high) && HexFormat.isHexDigit(low)) {
        return 16 * HexFormat.fromHexDigit(high) + HexFormat.fromHexDigit(low);
      }
    }
    throw new IllegalArgumentException(
        "a backslash in a key must begin \\xNN, such as \\x5c for a backslash");
  }
}
