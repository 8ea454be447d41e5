package io.pika.core.model;

import io.pika.core.bytes.Bytes;
import java.util.Arrays;

/**
 * An interval of keys in unsigned byte order.
 *
 * @param start inclusive
 * @param end exclusive; empty for no upper bound
 */
public record KeySpan(Bytes start, Bytes end) {
  public static final KeySpan ALL = of(new byte[0], new byte[0]);

  public static KeySpan of(byte[] start, byte[] end) {
    return new KeySpan(Bytes.of(start), Bytes.of(end));
  }

  /** Exactly the keys that begin with the prefix. */
  public static KeySpan withPrefix(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xff) {
      length--;
    }
    byte[] end = Arrays.copyOf(prefix, length);
    if (length > 0) {
      end[length - 1]++;
    }
    return of(prefix, end);
  }

  /** Contains every key that a glob pattern matches. */
  public static KeySpan matching(byte[] glob) {
    int length = 0;
    while (length < glob.length && "*?[\\".indexOf(glob[length]) < 0) {
      length++;
    }
    return withPrefix(Arrays.copyOf(glob, length));
  }

  public boolean hasEnd() {
    return end.array().length > 0;
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, start.array()) >= 0
        && (!hasEnd() || Arrays.compareUnsigned(key, end.array()) < 0);
  }

  public KeySpan intersect(KeySpan other) {
    boolean endsFirst = hasEnd() && (!other.hasEnd() || end.compareTo(other.end) < 0);
    return new KeySpan(start.compareTo(other.start) > 0 ? start : other.start, endsFirst ? end : other.end);
  }
}
