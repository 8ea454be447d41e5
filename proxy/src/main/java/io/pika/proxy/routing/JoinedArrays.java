package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.util.ArrayList;
import java.util.List;

/** Concatenates the arrays that leaders reply with. It runs on a shared event loop, so it reads only the header of an encoded one. One thread. */
final class JoinedArrays {
  private final List<Reply> parts = new ArrayList<>();
  private long count;

  /** Takes over the reply. Returns false if it is no array. */
  boolean add(Reply part) {
    long items = ReplyReader.arrayLength(part);
    if (items > 0) {
      parts.add(part);
      count += items;
    } else {
      part.release();
    }
    return items >= 0;
  }

  long count() {
    return count;
  }

  /** Hands over the parts as one array. */
  Reply join(int protocol) {
    if (parts.size() < 2) {
      return parts.isEmpty() ? Reply.EMPTY_ARRAY : parts.getFirst();
    }
    ByteBuf[] buffers = new ByteBuf[parts.size() + 1];
    buffers[0] = Unpooled.buffer(ReplyEncoder.MAX_HEADER_BYTES);
    ReplyEncoder.writeNumber('*', count, buffers[0]);
    for (int i = 0; i < parts.size(); i++) {
      ByteBuf array = encoded(parts.get(i), protocol);
      buffers[i + 1] = array.skipBytes(array.bytesBefore((byte) '\n') + 1);
    }
    return Reply.raw(Unpooled.wrappedBuffer(buffers));
  }

  private static ByteBuf encoded(Reply part, int protocol) {
    if (part instanceof Reply.Raw(ByteBuf bytes)) {
      return bytes;
    }
    ByteBuf bytes = Unpooled.buffer();
    ReplyEncoder.write(part, protocol, bytes);
    return bytes;
  }

  void release() {
    parts.forEach(Reply::release);
  }
}
