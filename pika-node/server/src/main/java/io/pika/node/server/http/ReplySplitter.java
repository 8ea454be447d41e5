package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/** Cuts the RESP2 that a gateway writes into whole replies. It looks at each byte once, however the input is divided. */
final class ReplySplitter {
  private static final int KEPT_CAPACITY = 16 << 10;

  private ByteBuf held = Unpooled.buffer();
  /** Bytes of the first reply that are known to be whole elements. */
  private int scanned;
  private long missingElements = 1;
  private long missingBytes;

  void add(ByteBuf bytes) {
    held.discardReadBytes().writeBytes(bytes);
  }

  int size() {
    return held.readableBytes();
  }

  /** What the bulk string that is arriving has announced, and still lacks. */
  long missingBytes() {
    return missingBytes;
  }

  /** Grows the buffer once for those bytes. */
  void makeRoom() {
    if (missingBytes > held.writableBytes()) {
      held.ensureWritable(Math.toIntExact(missingBytes));
    }
  }

  /** Gives up the bytes behind the last whole reply. */
  ByteBuf takeRest() {
    ByteBuf rest = held;
    held = Unpooled.buffer();
    scanned = 0;
    missingElements = 1;
    missingBytes = 0;
    return rest;
  }

  /** Null until the next reply is complete. */
  byte @Nullable [] next() {
    while (missingElements > 0) {
      int start = held.readerIndex() + scanned;
      int lineEnd = start == held.writerIndex() ? -1 : held.indexOf(start, held.writerIndex(), (byte) '\n');
      if (lineEnd < 0) {
        return null;
      }
      byte type = held.getByte(start);
      long length = type == '$' || type == '*' ? length(held, start) : -1;
      long end = lineEnd + 1 + (type == '$' && length >= 0 ? length + 2 : 0);
      missingBytes = Math.max(0, end - held.writerIndex());
      if (missingBytes > 0) {
        return null;
      }
      scanned = (int) end - held.readerIndex();
      missingElements += (type == '*' ? Math.max(length, 0) : 0) - 1;
    }
    byte[] reply = ByteBufUtil.getBytes(held, held.readerIndex(), scanned);
    held.skipBytes(scanned);
    if (!held.isReadable() && held.capacity() > KEPT_CAPACITY) {
      held = Unpooled.buffer();
    }
    scanned = 0;
    missingElements = 1;
    return reply;
  }

  /** Of the bulk string or array that starts at an index; -1 for nil. */
  static long length(ByteBuf bytes, int start) {
    if (bytes.getByte(start + 1) == '-') {
      return -1;
    }
    long length = 0;
    for (int at = start + 1; bytes.getByte(at) != '\r'; at++) {
      length = 10 * length + bytes.getByte(at) - '0';
    }
    return length;
  }
}
