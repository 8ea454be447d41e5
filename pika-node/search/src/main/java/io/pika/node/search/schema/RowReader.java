package io.pika.node.search.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Decodes what {@link RowWriter} has written. */
public final class RowReader {
  private final byte[] in;
  private int at;

  public RowReader(byte[] in) {
    this.in = in;
  }

  public boolean hasMore() {
    return at < in.length;
  }

  public long number() {
    long value = 0;
    for (int shift = 0;; shift += 7) {
      byte next = in[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  public int integer() {
    return Math.toIntExact(number());
  }

  public double real() {
    return Double.longBitsToDouble(Long.reverseBytes(number()));
  }

  public byte[] bytes() {
    int length = integer();
    Objects.checkFromIndexSize(at, length, in.length);
    at += length;
    return Arrays.copyOfRange(in, at - length, at);
  }

  public String text() {
    int length = integer();
    at += length;
    return length == 0 ? "" : new String(in, at - length, length, UTF_8);
  }

  public <T> List<T> list(Function<RowReader, T> read) {
    List<T> items = new ArrayList<>();
    for (int left = integer(); left > 0; left--) {
      items.add(read.apply(this));
    }
    return items;
  }
}
