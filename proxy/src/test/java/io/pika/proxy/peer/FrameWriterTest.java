package io.pika.proxy.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class FrameWriterTest {
  /** Has memory for new buffers, and none for one that grows. */
  private static final class Tight extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
        @Override
        public ByteBuf capacity(int newCapacity) {
          throw new OutOfMemoryError("no direct memory");
        }
      };
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() { return false; }
  }

  @Test
  void noFrameFollowsOneForWhichThereWasNoMemory() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    channel.config().setAllocator(new Tight());
    FrameWriter writer = new FrameWriter(channel.pipeline().firstContext(), new PeerStats());
    ByteBuf tooLong = Unpooled.wrappedBuffer(new byte[2_000]);
    ByteBuf next = Unpooled.wrappedBuffer(new byte[10]);

    try {
      writer.reply(1, tooLong);
    } catch (OutOfMemoryError e) {
      throw new AssertionError("a header is left without its body", e);
    }
    writer.reply(2, next);
    writer.flush();

    assertThat(channel.isOpen()).isFalse();
    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(tooLong.refCnt() + next.refCnt()).isZero();
  }
}
