package io.pika.proxy.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Lines of RESP as client libraries write them, read as words of eight bytes with the first one lowest. A hot path. */
final class ShortLines {
  static final int NONE = -1;
  static final int END_BYTES = 2;

  private static final int END = '\n' << Byte.SIZE | '\r';
  private static final int MOST_DIGITS = 4;
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.LITTLE_ENDIAN);

  private ShortLines() {}

  static long word(byte[] bytes, int from) {
    return (long) LONG.get(bytes, from);
  }

  static boolean isEnd(long word) {
    return (char) word == END;
  }

  /** Of a line with this type and one to four digits, without a leading zero; else {@link #NONE}. */
  static int number(long line, char type) {
    int number = digit(line >>> Byte.SIZE);
    if ((byte) line != type || number > 9) {
      return NONE;
    }
    long rest = line >>> 2 * Byte.SIZE;
    for (int digits = 1; !isEnd(rest); digits++) {
      if (number == 0 || digits == MOST_DIGITS || digit(rest) > 9) {
        return NONE;
      }
      number = number * 10 + digit(rest);
      rest >>>= Byte.SIZE;
    }
    return number;
  }

  /** Of the line that has such a number. */
  static int bytes(int number) {
    int digits = number < 100 ? number < 10 ? 1 : 2 : number < 1000 ? 3 : 4;
    return 1 + digits + END_BYTES;
  }

  /** Of the lowest byte; more than 9: it is none. */
  private static int digit(long word) {
    return (int) word - '0' & 0xff;
  }
}
