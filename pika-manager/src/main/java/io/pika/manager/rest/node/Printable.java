package io.pika.manager.rest.node;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Bytes of clients as people can read them: text as it is, and what is none as redis-cli writes it. */
final class Printable {
  private Printable() {}

  static String text(byte[] bytes) {
    StringBuilder out = new StringBuilder();
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).codePoints()
          .forEach(character -> append(out, character, isInvisible(character)));
    } catch (CharacterCodingException binary) {
      out.setLength(0);
      for (byte each : bytes) {
        append(out, Byte.toUnsignedInt(each), each < 0x20 || each == 0x7f);
      }
    }
    return out.toString();
  }

  /** Also what only changes how others look: the direction of writing, marks without width. */
  private static boolean isInvisible(int character) {
    return Character.isISOControl(character) || Character.getType(character) == Character.FORMAT;
  }

  private static void append(StringBuilder out, int character, boolean escaped) {
    if (escaped) {
      out.append(
          character < 0x100 ? String.format("\\x%02x", character) : String.format("\\u%04x", character));
    } else {
      out.appendCodePoint(character);
    }
  }
}
