package io.pika.proxy.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.ReplySize;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes frames to a connection with few buffers and few system calls: headers and short bodies are gathered in
 * one buffer, long bodies go out as they are. Nothing is sent before {@link #flush}. On the event loop only.
 */
final class FrameWriter {
  private static final Logger LOG = LoggerFactory.getLogger(FrameWriter.class);
  /** Up to here copying a body is cheaper than another entry in the gathering write. */
  private static final int COPIED_BYTES = 2048;
  private static final int LEAST_BYTES = 1 << 10;
  private static final int GATHERED_BYTES = 64 << 10;
  private static final int MAX_HEADER = PeerFrame.LENGTH_BYTES + PeerFrame.REQUEST_HEADER;

  private final ChannelHandlerContext context;
  private final PeerStats stats;
  private @Nullable ByteBuf gathered;
  /** The next buffer is as long as the last one got: one that grows is copied each time. */
  private int usualBytes = LEAST_BYTES;
  private boolean isBroken;

  FrameWriter(ChannelHandlerContext context, PeerStats stats) {
    this.context = context;
    this.stats = stats;
  }

  void request(int requestId, PeerRequest request) {
    int headerBytes = PeerFrame.LENGTH_BYTES + PeerFrame.headerBytes(request);
    PeerFrame.writeRequestHeader(requestId, request, room(headerBytes));
    stats.bytesOut().add(headerBytes);
    body(request.command());
  }

  void reply(int requestId, ByteBuf reply) {
    PeerFrame.writeReplyHeader(requestId, reply.readableBytes(), room(MAX_HEADER));
    stats.bytesOut().add(PeerFrame.LENGTH_BYTES + PeerFrame.REPLY_HEADER);
    body(reply);
  }

  /** @param reply a short one, see {@link ReplySize#isShort} */
  void reply(int requestId, Reply reply, int protocol) {
    ByteBuf out = room(MAX_HEADER + ReplySize.SHORT);
    int start = out.writerIndex();
    PeerFrame.writeReplyHeader(requestId, 0, out);
    ReplyEncoder.write(reply, protocol, out);
    int bytes = out.writerIndex() - start;
    out.setInt(start, bytes - PeerFrame.LENGTH_BYTES);
    stats.bytesOut().add(bytes);
  }

  void continues(int requestId, long reply, ByteBuf bytes) {
    PeerFrame.writeContinues(requestId, reply, bytes.readableBytes(), room(MAX_HEADER));
    stats.bytesOut().add(PeerFrame.LENGTH_BYTES + PeerFrame.REPLY_HEADER + PeerFrame.NUMBER_BYTES);
    body(bytes);
  }

  void refusal(int requestId, PeerStatus status, long epoch) {
    PeerFrame.writeRefusal(requestId, status, epoch, room(MAX_HEADER));
    stats.bytesOut().add(PeerFrame.LENGTH_BYTES + PeerFrame.REPLY_HEADER + PeerFrame.REFUSAL_BODY);
  }

  /** Takes over the reference to the body. */
  private void body(ByteBuf body) {
    int bytes = body.readableBytes();
    stats.bytesOut().add(bytes);
    if (bytes <= COPIED_BYTES) {
      room(bytes).writeBytes(body);
      body.release();
    } else {
      writeGathered();
      write(body);
    }
  }

  /** All memory is taken here. Without it the connection ends: the peer would take the next frame for the rest of one that is not whole. */
  private ByteBuf room(int bytes) {
    if (gathered != null && gathered.readableBytes() + bytes > GATHERED_BYTES) {
      writeGathered();
    }
    try {
      if (gathered == null) {
        gathered = context.alloc().ioBuffer(usualBytes, GATHERED_BYTES);
      }
      return gathered.ensureWritable(bytes);
    } catch (OutOfMemoryError full) {
      discard();
      if (!isBroken) {
        isBroken = true;
        LOG.warn("Closing a connection with a peer: {}", full.getMessage());
        context.close();
      }
      return Unpooled.wrappedBuffer(new byte[bytes]).clear();
    }
  }

  private void writeGathered() {
    ByteBuf buffer = gathered;
    gathered = null;
    if (buffer != null) {
      usualBytes = Math.max(LEAST_BYTES, buffer.readableBytes());
      write(buffer);
    }
  }

  private void write(ByteBuf bytes) {
    if (isBroken) {
      bytes.release();
    } else {
      context.write(bytes, context.voidPromise());
    }
  }

  void flush() {
    writeGathered();
    context.flush();
  }

  /** The connection is gone: what was gathered goes with it. */
  void discard() {
    ByteBuf buffer = gathered;
    gathered = null;
    if (buffer != null) {
      buffer.release();
    }
  }
}
