package io.pika.node.engine.replay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.engine.task.Tagged;
import io.pika.node.store.InternalKeys;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.ReplyShape;
import io.pika.proxy.protocol.ReplySize;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The format of a reply among the {@link InternalKeys}. The reply is RESP, or empty if it was too long to store.
 *
 * <pre>
 * key:   | 0x04 | 0x01 | session 8 | cell 4 | part 2 |
 * value: | version 1 | sequence 8 | timeMs 8 | reply |
 * </pre>
 */
final class StoredReply {
  /** As counted by {@link ReplySize}. */
  static final int MAX_BYTES = 1 << 20;
  private static final byte VERSION = 1;
  private static final int KEY_BYTES = 16;
  private static final int HEADER_BYTES = 17;
  private static final Reply.Err TOO_LONG = Reply
      .error("IOERR the command was executed, but its reply was lost and is too long to replay");
  private static final Reply.Err UNREADABLE = Reply
      .error("IOERR a stored reply has an unknown format; the outcome of a write is unknown");

  private StoredReply() {}

  static byte[] key(RequestTag tag) {
    return ByteBuffer.allocate(KEY_BYTES).put(InternalKeys.PREFIX).put(InternalKeys.REPLY)
        .putLong(tag.session())
        .putInt(tag.cell()).putShort((short) tag.part()).array();
  }

  /** The reply stays the caller's. Null stands for one that is too long. */
  static byte[] value(Tagged request, @Nullable Reply reply, long nowMs) {
    long size = reply == null ? Long.MAX_VALUE : ReplySize.of(reply);
    if (reply == null || size > MAX_BYTES) {
      return value(request.tag(), Unpooled.EMPTY_BUFFER, 0, 0, nowMs);
    }
    ByteBuf encoded = Unpooled.buffer((int) size);
    try {
      ReplyEncoder.writeItem(ReplyShape.ARRAY, reply, 0, request.protocol(), encoded);
      return value(request.tag(), encoded, 0, encoded.writerIndex(), nowMs);
    } finally {
      encoded.release();
    }
  }

  static byte[] value(RequestTag tag, ByteBuf replies, int from, int to, long nowMs) {
    byte[] value = ByteBuffer.allocate(HEADER_BYTES + to - from).put(VERSION).putLong(tag.sequence())
        .putLong(nowMs).array();
    replies.getBytes(from, value, HEADER_BYTES, to - from);
    return value;
  }

  /** Null if the value belongs to an earlier user of the cell. */
  static @Nullable Reply reply(RequestTag tag, byte[] value) {
    if (!isReadable(value)) {
      return UNREADABLE;
    }
    if (sequence(value) != tag.sequence()) {
      return null;
    }
    return value.length == HEADER_BYTES
        ? TOO_LONG
        : Reply.raw(Unpooled.wrappedBuffer(value, HEADER_BYTES, value.length - HEADER_BYTES));
  }

  static boolean is(byte[] key, byte[] value) {
    return key.length == KEY_BYTES && key[1] == InternalKeys.REPLY && isReadable(value);
  }

  private static boolean isReadable(byte[] value) {
    return value.length >= HEADER_BYTES && value[0] == VERSION;
  }

  static long session(byte[] key) {
    return ByteBuffer.wrap(key).getLong(2);
  }

  static long sequence(byte[] value) {
    return ByteBuffer.wrap(value).getLong(1);
  }

  static long timeMs(byte[] value) {
    return ByteBuffer.wrap(value).getLong(1 + Long.BYTES);
  }
}
