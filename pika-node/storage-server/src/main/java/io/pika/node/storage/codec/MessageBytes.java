package io.pika.node.storage.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.util.Arrays;

/**
 * Reads Protocol Buffers fields where they lie in an array, without building messages. A position is that of a field's value, directly
 * after its tag; a value with a length starts with that length. Position 0 stands for an absent field, which reads as its default.
 *
 * <p>Only {@link #next} and {@link #locate} check their input. The other methods take positions that those two have accepted.
 */
public final class MessageBytes {
  public static final int ABSENT = 0;

  private static final int TYPE_BITS = 3;
  private static final int MAX_VARINT_BYTES = 10;

  private MessageBytes() {}

  public static int varintTag(int number) {
    return (number << TYPE_BITS) | WireFormat.WIRETYPE_VARINT;
  }

  public static int fixed32Tag(int number) {
    return (number << TYPE_BITS) | WireFormat.WIRETYPE_FIXED32;
  }

  /** Of bytes, a string or a message. */
  public static int bytesTag(int number) {
    return (number << TYPE_BITS) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  /** Checks that the field with its tag at an offset ends within a limit, and returns its end. */
  public static int next(byte[] bytes, int tagAt, int limit) throws InvalidProtocolBufferException {
    int at = checkVarint(bytes, tagAt, limit);
    long tag = readVarint(bytes, tagAt);
    long end = switch (WireFormat.getTagWireType((int) tag)) {
      case WireFormat.WIRETYPE_VARINT -> checkVarint(bytes, at, limit);
      case WireFormat.WIRETYPE_FIXED64 -> (long) at + Long.BYTES;
      case WireFormat.WIRETYPE_FIXED32 -> (long) at + Integer.BYTES;
      case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
        int start = checkVarint(bytes, at, limit);
        long length = readVarint(bytes, at);
        yield length < 0 || length > limit ? Long.MAX_VALUE : start + length;
      }
      default -> throw new InvalidProtocolBufferException("unknown wire type");
    };
    if (end > limit || (tag >>> TYPE_BITS) == 0 || (tag >>> Integer.SIZE) != 0) {
      throw new InvalidProtocolBufferException("invalid tag or length");
    }
    return (int) end;
  }

  private static int checkVarint(byte[] bytes, int from, int limit) throws InvalidProtocolBufferException {
    for (int at = from; at < limit && at - from < MAX_VARINT_BYTES; at++) {
      if (bytes[at] >= 0) {
        return at + 1;
      }
    }
    throw new InvalidProtocolBufferException("invalid varint");
  }

  /**
   * Checks an embedded message, and stores the positions of its fields by their numbers. It skips unknown fields, and refuses a known one
   * that occurs twice.
   *
   * @param tags of the known fields 1, 2 and so on
   */
  public static void locate(byte[] bytes, int message, int[] tags, int[] positions)
      throws InvalidProtocolBufferException {
    Arrays.fill(positions, ABSENT);
    int limit = end(bytes, message);
    for (int at = start(bytes, message); at < limit;) {
      int end = next(bytes, at, limit);
      int tag = tag(bytes, at);
      int number = tag >>> TYPE_BITS;
      if (number <= tags.length && tags[number - 1] == tag) {
        if (positions[number] != ABSENT) {
          throw new InvalidProtocolBufferException("repeated field");
        }
        positions[number] = value(bytes, at);
      }
      at = end;
    }
  }

  /** The position of one field of an embedded message. */
  public static int find(byte[] bytes, int message, int tag) {
    int limit = end(bytes, message);
    for (int at = start(bytes, message); at < limit;) {
      int found = tag(bytes, at);
      int value = value(bytes, at);
      if (found == tag) {
        return value;
      }
      at = switch (WireFormat.getTagWireType(found)) {
        case WireFormat.WIRETYPE_VARINT -> skipVarint(bytes, value);
        case WireFormat.WIRETYPE_FIXED64 -> value + Long.BYTES;
        case WireFormat.WIRETYPE_FIXED32 -> value + Integer.BYTES;
        default -> end(bytes, value);
      };
    }
    return ABSENT;
  }

  public static int tag(byte[] bytes, int tagAt) {
    return (int) readVarint(bytes, tagAt);
  }

  /** The position of the value after a tag. */
  public static int value(byte[] bytes, int tagAt) {
    return skipVarint(bytes, tagAt);
  }

  public static long varint(byte[] bytes, int position) {
    return position == ABSENT ? 0 : readVarint(bytes, position);
  }

  public static int fixed32(byte[] bytes, int position) {
    int value = 0;
    for (int i = 0; i < Integer.BYTES && position != ABSENT; i++) {
      value |= Byte.toUnsignedInt(bytes[position + i]) << (i * Byte.SIZE);
    }
    return value;
  }

  /** Where the content of a value with a length starts. */
  public static int start(byte[] bytes, int position) {
    return position == ABSENT ? 0 : skipVarint(bytes, position);
  }

  public static int length(byte[] bytes, int position) {
    return (int) varint(bytes, position);
  }

  public static byte[] copy(byte[] bytes, int position) {
    return Arrays.copyOfRange(bytes, start(bytes, position), end(bytes, position));
  }

  private static int end(byte[] bytes, int position) {
    return start(bytes, position) + length(bytes, position);
  }

  private static long readVarint(byte[] bytes, int from) {
    long value = 0;
    for (int at = from, shift = 0;; at++, shift += 7) {
      value |= (bytes[at] & 0x7fL) << shift;
      if (bytes[at] >= 0) {
        return value;
      }
    }
  }

  private static int skipVarint(byte[] bytes, int from) {
    int at = from;
    while (bytes[at] < 0) {
      at++;
    }
    return at + 1;
  }
}
