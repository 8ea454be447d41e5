package io.pika.node.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Feeds requests to the next handler as if a client had sent them, and collects what that handler writes. On the channel's event loop. */
final class RespClient {
  private final ChannelHandlerContext context;
  private final Consumer<byte[]> unrequested;
  private final ReplySplitter splitter = new ReplySplitter();
  private List<byte[]> replies = new ArrayList<>();
  private long replyBytes;
  private int expected;
  private Consumer<List<byte[]>> done = _ -> {};
  private boolean receiving;
  private @Nullable Consumer<ByteBuf> stream;

  /** @param unrequested gets messages, and the error with which a connection is closed */
  RespClient(ChannelHandlerContext context, Consumer<byte[]> unrequested) {
    this.context = context;
    this.unrequested = unrequested;
  }

  /** One call at a time. */
  void call(List<Request> requests, Consumer<List<byte[]>> then) {
    call(encode(requests), requests.size(), then);
  }

  /** The same for requests from {@link #encode}. */
  void call(ByteBuf requests, int count, Consumer<List<byte[]>> then) {
    if (count == 0) {
      then.accept(List.of());
      return;
    }
    expected = count;
    done = then;
    if (receiving) {
      // The connection is in the middle of writing its replies.
      context.executor().execute(() -> feed(requests));
    } else {
      feed(requests);
    }
  }

  /** On the heap, so that it need not be released. Any thread. */
  static ByteBuf encode(List<Request> requests) {
    ByteBuf bytes = Unpooled.wrappedBuffer(new byte[requests.stream().mapToInt(Request::rawLength).sum()])
        .clear();
    for (Request request : requests) {
      ByteBuf raw = request.raw();
      bytes.writeBytes(raw, raw.readerIndex(), raw.readableBytes());
    }
    return bytes;
  }

  private void feed(ByteBuf requests) {
    context.fireChannelRead(requests).fireChannelReadComplete();
  }

  /** Lends all further bytes to the consumer as they come. Called while a reply is taken. */
  void streamTo(Consumer<ByteBuf> consumer) {
    stream = consumer;
    consumer.accept(splitter.takeRest());
  }

  boolean isStreaming() { return stream != null; }

  /** Bytes of the current call's replies, with those that have been announced. */
  long replyBytes() {
    return heldBytes() + splitter.missingBytes();
  }

  /** What all replies of the current call will take, if the rest are like those so far. */
  long projectedReplyBytes() {
    int begun = replies.size() + (splitter.size() > 0 ? 1 : 0);
    return replyBytes() * Math.max(replies.size() + expected, begun) / Math.max(1, begun);
  }

  /** See {@link ReplySplitter#makeRoom}. */
  void makeRoom() {
    splitter.makeRoom();
  }

  /** Bytes of the replies that are not complete yet. */
  long heldBytes() {
    return replyBytes + splitter.size();
  }

  /** Drops the replies so far, because nobody will get them. */
  void discard() {
    splitter.takeRest();
    replies = new ArrayList<>();
    replyBytes = 0;
  }

  /** Borrows the bytes. */
  void received(ByteBuf bytes) {
    if (stream != null) {
      stream.accept(bytes);
      return;
    }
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
