package io.pika.proxy.protocol;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The items of a reply that are all bulk strings, kept in their wire format, which RESP2 and RESP3 share. The encoder writes them with
 * one copy, and no object is allocated per item. Do not append once the list is part of a reply. A hot path.
 */
public final class EncodedBulks extends AbstractList<Reply> implements RandomAccess {
  /** The type byte and two line ends. */
  private static final int FRAMING_BYTES = 5;
  private static final int MIN_ITEMS = 4;
  /** These two bound the extra copy that {@link #of} makes. */
  private static final int MAX_ITEM_BYTES = 128;
  private static final int MAX_ITEMS = 512;
  /** As in -1.2345678901234567e-308. */
  private static final int MAX_DOUBLE_BYTES = 24;

  private final byte[] wire;
  /** Where each item starts, and where the last one ends. */
  private final int[] offsets;
  private int size;
  private int payloadBytes;

  public EncodedBulks(int maxItems, int maxPayloadBytes) {
    this.wire = new byte[maxPayloadBytes + maxItems * (FRAMING_BYTES + digits(maxPayloadBytes))];
    this.offsets = new int[maxItems + 1];
  }

  /** Returns null unless the items are encoded already, or are short and are all bulk strings in this protocol. */
  static @Nullable EncodedBulks of(List<Reply> items, int protocol) {
    if (items instanceof EncodedBulks encoded) {
      return encoded;
    }
    int count = items.size();
    if (count < MIN_ITEMS || count > MAX_ITEMS) {
      return null;
    }
    int maxPayloadBytes = 0;
    for (int i = 0; i < count; i++) {
      Reply item = items.get(i);
      if (item instanceof Reply.Bulk(byte[] bytes) && bytes.length <= MAX_ITEM_BYTES) {
        maxPayloadBytes += bytes.length;
      } else if (item instanceof Reply.DoubleNumber && protocol == 2) {
        maxPayloadBytes += MAX_DOUBLE_BYTES;
      } else {
        return null;
      }
    }
    EncodedBulks encoded = new EncodedBulks(count, maxPayloadBytes);
    for (int i = 0; i < count; i++) {
      byte[] bytes = payloadOf(items.get(i));
      encoded.append(bytes, 0, bytes.length);
    }
    return encoded;
  }

  private static byte[] payloadOf(Reply item) {
    return item instanceof Reply.DoubleNumber(double value)
        ? ReplyEncoder.formatDouble(value).getBytes(StandardCharsets.ISO_8859_1)
        : ((Reply.Bulk) item).bytes();
  }

  public void append(byte[] bytes, int from, int to) {
    int length = to - from;
    int start = offsets[size];
    int lastDigit = start + digits(length);
    wire[start] = '$';
    for (int at = lastDigit, rest = length; at > start; at--, rest /= 10) {
      wire[at] = (byte) ('0' + rest % 10);
    }
    int payloadAt = endLine(lastDigit + 1);
    System.arraycopy(bytes, from, wire, payloadAt, length);
    offsets[++size] = endLine(payloadAt + length);
    payloadBytes += length;
  }

  private int endLine(int at) {
    wire[at] = '\r';
    wire[at + 1] = '\n';
    return at + 2;
  }

  private static int digits(int number) {
    int digits = 1;
    for (long limit = 10; limit <= number; limit *= 10) {
      digits++;
    }
    return digits;
  }

  @Override
  public Reply get(int index) {
    int at = offsets[Objects.checkIndex(index, size)];
    while (wire[at] != '\n') {
      at++;
    }
    return Reply.bulk(Arrays.copyOfRange(wire, at + 1, offsets[index + 1] - 2));
  }

  @Override
  public int size() {
    return size;
  }

  /** The larger of its memory and the {@link ReplySize} of separate items. */
  long sizeBytes() {
    return Math.max(wire.length, (long) ReplySize.SMALL * size + payloadBytes);
  }

  void writeTo(ByteBuf out) {
    out.writeBytes(wire, 0, offsets[size]);
  }
}
