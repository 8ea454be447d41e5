package io.pika.node.type.rank;

import java.util.Arrays;

/** Guesses where a name lies in a range, assuming that names are spread evenly. A wrong guess only costs time. */
final class Interpolation {
  private static final int COMPARED_BYTES = 4;

  private Interpolation() {}

  /** Requires {@code from <= name < to}. */
  static boolean isInUpperHalf(byte[] from, byte[] name, byte[] to) {
    int shared = Arrays.mismatch(from, to);
    return 2 * number(name, shared) > number(from, shared) + number(to, shared);
  }

  private static long number(byte[] name, int offset) {
    long number = 0;
    for (int i = offset; i < offset + COMPARED_BYTES; i++) {
      number = (number << Byte.SIZE) | (i < name.length ? Byte.toUnsignedInt(name[i]) : 0);
    }
    return number;
  }
}
