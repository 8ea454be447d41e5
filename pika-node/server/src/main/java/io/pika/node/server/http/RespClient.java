package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Feeds requests to the next handler as if a client had sent them, and collects what that handler writes. On the channel's event loop. */
final class RespClient {
  /** Up to this size, an array costs less than a pooled buffer. */
  private static final int MAX_UNPOOLED_BYTES = 1024;

  private final ChannelHandlerContext context;
  private final Consumer<byte[]> unrequested;
  private final ReplySplitter splitter = new ReplySplitter();
  private List<byte[]> replies = new ArrayList<>();
  private long replyBytes;
  private int expected;
  private Consumer<List<byte[]>> done = _ -> {};
  private boolean receiving;

  /** @param unrequested gets messages, and the error with which a connection is closed */
  RespClient(ChannelHandlerContext context, Consumer<byte[]> unrequested) {
    this.context = context;
    this.unrequested = unrequested;
  }

  /** One call at a time. */
  void call(List<Request> requests, Consumer<List<byte[]>> then) {
    if (requests.isEmpty()) {
      then.accept(List.of());
      return;
    }
    expected = requests.size();
    done = then;
    if (receiving) {
      // The connection is in the middle of writing its replies.
      context.executor().execute(() -> feed(requests));
    } else {
      feed(requests);
    }
  }

  private void feed(List<Request> requests) {
    int length = 0;
    for (Request request : requests) {
      length += request.rawLength();
    }
    ByteBuf bytes = length <= MAX_UNPOOLED_BYTES
        ? Unpooled.buffer(length)
        : context.alloc().directBuffer(length);
    for (Request request : requests) {
      ByteBuf raw = request.raw();
      bytes.writeBytes(raw, raw.readerIndex(), raw.readableBytes());
    }
    context.fireChannelRead(bytes).fireChannelReadComplete();
  }

  /** Bytes of the replies that are not complete yet. */
  long heldBytes() {
    return replyBytes + splitter.size();
  }

  /** Borrows the bytes. */
  void received(ByteBuf bytes) {
    splitter.add(bytes);
    receiving = true;
    try {
      for (byte[] reply = splitter.next(); reply != null; reply = splitter.next()) {
        take(reply);
      }
    } finally {
      receiving = false;
    }
  }

  private void take(byte[] reply) {
    if (expected == 0) {
      unrequested.accept(reply);
      return;
    }
    replies.add(reply);
    replyBytes += reply.length;
    if (--expected == 0) {
      List<byte[]> all = replies;
      replies = new ArrayList<>();
      replyBytes = 0;
      done.accept(all);
    }
  }
}
