package io.pika.node.engine.scan;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.util.ArrayList;
import java.util.List;

/** The reply of KEYS in its wire format, which RESP2 and RESP3 share. An object for each key would keep the garbage collector busy. */
final class EncodedKeys {
  /** The type byte, the length and two line ends, for keys below 1,000 bytes. */
  private static final int FRAMING_BYTES = 8;

  private final ByteBuf header = Unpooled.buffer(ReplyEncoder.MAX_HEADER_BYTES);
  private final List<ByteBuf> buffers = new ArrayList<>(List.of(header));
  private long count;
  private long bytes;

  void add(List<byte[]> keys) {
    if (keys.isEmpty()) {
      return;
    }
    ByteBuf page = Unpooled.buffer(keys.stream().mapToInt(key -> key.length + FRAMING_BYTES).sum());
    keys.forEach(key -> ReplyEncoder.writeBulk(key, page));
    buffers.add(page);
    count += keys.size();
    bytes += page.capacity();
  }

  /** The memory that it takes. */
  long bytes() {
    return bytes;
  }

  /** Call it once. The buffers are on the heap, so a reply that is dropped leaks nothing. */
  Reply reply() {
    ReplyEncoder.writeNumber('*', count, header);
    return Reply.raw(Unpooled.wrappedBuffer(buffers.toArray(ByteBuf[]::new)));
  }
}
