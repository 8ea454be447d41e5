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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of a reply among the {@link InternalKeys}. The reply is RESP, or empty if it was too long to store.
 *
 * <pre>
 * key:   | 0x04 | 0x01 | session 8 | cell 4 | part 2 |
 * value: | version 1 | sequence 8 | timeMs 8 | reply |
 * </pre>
 *
 * A frame within one slot has a single entry, under part 0xFFFF. Its version is 2, and in place of the reply it has
 * {@code | length 4 | reply |} for each of the frame's first commands.
 */
final class StoredReply {
  /** As counted by {@link ReplySize}. */
  static final int MAX_BYTES = 1 << 20;
  private static final byte VERSION = 1;
  private static final byte FRAME_VERSION = 2;
  private static final int FRAME_PART = 0xFFFF;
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

  static byte[] frameKey(RequestTag tag) {
    return key(tag.withPart(FRAME_PART));
  }

  /** The replies are adjacent in the buffer: the first starts at {@code from}. */
  static byte[] frameValue(RequestTag tag, ByteBuf replies, int from, int[] ends, long nowMs) {
    byte[] value = new byte[HEADER_BYTES + Integer.BYTES * ends.length + ends[ends.length - 1] - from];
    ByteBuffer out = ByteBuffer.wrap(value).put(FRAME_VERSION).putLong(tag.sequence()).putLong(nowMs);
    int start = from;
    for (int end : ends) {
      out.putInt(end - start);
      replies.getBytes(start, value, out.position(), end - start);
      out.position(out.position() + end - start);
      start = end;
    }
    return value;
  }

  /** The same for the replies of a frame's first commands, which stay the caller's. */
  static byte[] frameValue(Tagged request, List<Reply> replies, long nowMs) {
    ByteBuf encoded = Unpooled.buffer();
    try {
      int[] ends = new int[replies.size()];
      for (int i = 0; i < ends.length; i++) {
        Reply reply = ReplySize.of(replies.get(i)) > MAX_BYTES ? TOO_LONG : replies.get(i);
        ReplyEncoder.writeItem(ReplyShape.ARRAY, reply, 0, request.protocol(), encoded);
        ends[i] = encoded.writerIndex();
      }
      return frameValue(request.tag(), encoded, 0, ends, nowMs);
    } finally {
      encoded.release();
    }
  }

  /** The reply of an earlier attempt, or null if none is stored. It may miss the cache. */
  static @Nullable Reply find(InternalKeys keys, RequestTag tag) {
    Reply inFrame = tag.part() == 0 ? null : reply(tag, keys.get(frameKey(tag)));
    return inFrame == null ? reply(tag, keys.get(key(tag))) : inFrame;
  }

  private static @Nullable Reply partOfFrame(byte[] value, int part) {
    ByteBuf in = Unpooled.wrappedBuffer(value).skipBytes(HEADER_BYTES);
    for (int position = 1; position < part && in.isReadable(); position++) {
      in.skipBytes(in.readInt());
    }
    return in.isReadable() ? Reply.raw(in.readSlice(in.readInt())) : null;
  }

  /** Null if the value is absent, or belongs to an earlier user of the cell. */
  private static @Nullable Reply reply(RequestTag tag, byte @Nullable [] value) {
    if (value == null) {
      return null;
    }
    if (!isReadable(value)) {
      return UNREADABLE;
    }
    if (sequence(value) != tag.sequence()) {
      return null;
    }
    if (value[0] == FRAME_VERSION) {
      return partOfFrame(value, tag.part());
    }
    return value.length == HEADER_BYTES
        ? TOO_LONG
        : Reply.raw(Unpooled.wrappedBuffer(value, HEADER_BYTES, value.length - HEADER_BYTES));
  }

  static boolean is(byte[] key, byte[] value) {
    return key.length == KEY_BYTES && key[1] == InternalKeys.REPLY && isReadable(value);
  }

  private static boolean isReadable(byte[] value) {
    return value.length >= HEADER_BYTES && (value[0] == VERSION || value[0] == FRAME_VERSION);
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
