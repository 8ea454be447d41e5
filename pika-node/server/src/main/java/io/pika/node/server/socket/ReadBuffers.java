package io.pika.node.server.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the buffers of reads that are under way. With io_uring every connection that has bytes gets its buffer before the first of them is read, and 10,000
 * times 64 KB is more than a node has. Beyond the bound, reads are tiny. Any thread.
 */
public final class ReadBuffers {
  /** The most that one read brings. */
  public static final int MAX_BYTES = 64 << 10;
  /** What each of thousands of connections may hold without being counted. */
  public static final int TINY_BYTES = 4 << 10;

  private final AtomicLong lent = new AtomicLong();
  private final long limitBytes;

  public ReadBuffers(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Before its first read. */
  public void serve(Channel channel) {
    channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator() {
      @Override
      @SuppressWarnings("deprecation") // Netty's signature
      public Handle newHandle() {
        Reads reads = new Reads((ExtendedHandle) super.newHandle());
        channel.closeFuture().addListener(closed -> reads.giveBack());
        return reads;
      }
    }.maxMessagesPerRead(channel.metadata().defaultMaxMessagesPerRead()));
  }

  /** Of one connection, which has one read under way at most. */
  private final class Reads extends RecvByteBufAllocator.DelegatingHandle
      implements
        RecvByteBufAllocator.ExtendedHandle {
    private final RecvByteBufAllocator.ExtendedHandle adaptive;
    private int borrowed;

    Reads(RecvByteBufAllocator.ExtendedHandle adaptive) {
      super(adaptive);
      this.adaptive = adaptive;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      // Nobody tells of a read that was cancelled.
      giveBack();
      int bytes = guess();
      if (bytes > TINY_BYTES) {
        borrowed = bytes;
        if (lent.addAndGet(bytes) > limitBytes) {
          giveBack();
          bytes = TINY_BYTES;
        }
      }
      return allocator.ioBuffer(bytes);
    }

    @Override
    public void lastBytesRead(int bytes) {
      giveBack();
      adaptive.lastBytesRead(bytes);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
      return adaptive.continueReading(maybeMoreData);
    }

    private void giveBack() {
      if (borrowed > 0) {
        lent.addAndGet(-borrowed);
        borrowed = 0;
      }
    }
  }
}
