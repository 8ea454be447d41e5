package io.pika.node.server.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestCumulator;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** What a client has sent and was not taken yet. On the connection's event loop. */
public final class ClientInput {
  private static final int CHUNK_BYTES = 64 << 10;

  /** Input that was read ahead and follows {@link #bytes}. In chunks, because one growing buffer needs three times the memory. */
  private final ArrayDeque<ByteBuf> backlog = new ArrayDeque<>(0);
  private final RequestParser parser = new RequestParser(RequestLimits.UNAUTHENTICATED);
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  /** A request that was read and cannot be dispatched yet. */
  private @Nullable Request held;

  /** @throws OutOfMemoryError Netty's own bound of memory outside the heap is reached */
  public void add(ByteBufAllocator allocator, ByteBuf read) {
    if (backlog.isEmpty()) {
      bytes = RequestCumulator.DOUBLING.cumulate(allocator, bytes, read);
    } else {
      addToBacklog(allocator, read);
    }
  }

  /** Like {@link #add}, for input that will not be parsed soon. */
  public void addToBacklog(ByteBufAllocator allocator, ByteBuf read) {
    while (read.isReadable()) {
      if (backlog.isEmpty() || !backlog.getLast().isWritable()) {
        backlog.add(allocator.directBuffer(CHUNK_BYTES, CHUNK_BYTES));
      }
      ByteBuf last = backlog.getLast();
      last.writeBytes(read, Math.min(read.readableBytes(), last.writableBytes()));
    }
    read.release();
  }

  public long backlogBytes() {
    return (long) backlog.size() * CHUNK_BYTES;
  }

  /** Bytes that are not parsed yet; the backlog is rounded up to whole chunks. */
  public long size() {
    return bytes.readableBytes() + backlogBytes();
  }

  public void limits(RequestLimits limits) {
    parser.limits(limits);
  }

  /** Null: more bytes are needed. */
  public @Nullable Request next() throws ProtocolException {
    Request request = held == null ? parser.next(bytes) : held;
    held = null;
    while (request == null && !backlog.isEmpty()) {
      ByteBuf chunk = backlog.getFirst();
      bytes = RequestCumulator.DOUBLING.cumulate(chunk.alloc(), bytes, chunk);
      backlog.removeFirst();
      request = parser.next(bytes);
    }
    if (request == null && !bytes.isReadable()) {
      drop();
    }
    return request;
  }

  /** It is the next one again. */
  public void hold(Request request) {
    held = request;
  }

  public boolean isHolding() { return held != null; }

  /** To be looked at only, and not while a request is held. */
  public ByteBuf unread() {
    return bytes;
  }

  /** Takes whole requests past the parser. The caller releases them. */
  public ByteBuf take(int length) {
    int from = bytes.readerIndex();
    // First: whatever fails, they are not run again.
    parser.skip(bytes, length);
    return bytes.retainedSlice(from, length);
  }

  /** All that is unread is whole requests, which have been run past the parser. */
  public void takeAll() {
    parser.skip(bytes, bytes.readableBytes());
    releaseFront();
  }

  /** Whether it is so little that every client may hold it. */
  public boolean isSmall() {
    return bytes.readableBytes() <= ReadBuffers.MAX_BYTES;
  }

  /** The memory that it takes: all that is allocated, unless that is a buffer that everybody may have. */
  public long allocatedBytes() {
    long allocated = (long) bytes.writerIndex() + bytes.maxFastWritableBytes();
    return backlogBytes() + (allocated > ReadBuffers.TINY_BYTES ? allocated : bytes.readableBytes());
  }

  /** The capacity in which the unfinished request can take what it has announced, and one more read; 0 if the buffer has that. */
  public long neededCapacity() {
    long missing = Math.max(0, parser.announcedBytes() - bytes.readableBytes()) + ReadBuffers.MAX_BYTES;
    boolean fits = bytes.refCnt() == 1 && bytes.readerIndex() == 0 && bytes.maxFastWritableBytes() >= missing;
    return fits ? 0 : bytes.readableBytes() + missing;
  }

  /** Moves what is unread to a new buffer. */
  public void resize(ByteBufAllocator allocator, int capacity) {
    ByteBuf old = bytes;
    bytes = allocator.directBuffer(capacity).writeBytes(old);
    old.release();
  }

  /** What came behind a long request does not keep that one's memory. */
  public void shrink() {
    if (bytes.capacity() > 2 * ReadBuffers.MAX_BYTES && isSmall() && bytes.readerIndex() > 0) {
      ByteBuf large = bytes;
      bytes = large.isReadable() ? large.copy() : Unpooled.EMPTY_BUFFER;
      large.release();
    }
  }

  public void moveTo(ByteBuf target) {
    target.writeBytes(bytes);
    backlog.forEach(target::writeBytes);
    drop();
  }

  public void drop() {
    while (!backlog.isEmpty()) {
      backlog.removeFirst().release();
    }
    releaseFront();
  }

  private void releaseFront() {
    bytes.release();
    bytes = Unpooled.EMPTY_BUFFER;
    if (held != null) {
      held.release();
      held = null;
    }
  }
}
