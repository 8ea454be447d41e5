package io.pika.node.server.socket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ClientInputTest {
  @Test
  void theBeginOfTheNextRequestDoesNotKeepALongOnesMemory() throws Exception {
    ClientInput input = new ClientInput();
    input.limits(RequestLimits.of(1 << 30));
    ByteBuf read = Unpooled.buffer().writeBytes(Request.of("SET", "key", "x".repeat(1 << 20)).raw());
    read.writeCharSequence("*2\r\n$3\r\nGET\r\n$3\r\nk", US_ASCII);
    input.add(UnpooledByteBufAllocator.DEFAULT, read);
    Objects.requireNonNull(input.next()).release();
    assertThat(input.next()).isNull();

    input.shrink();

    assertThat(read.refCnt()).isZero();
    input.add(UnpooledByteBufAllocator.DEFAULT, Unpooled.copiedBuffer("ey\r\n", US_ASCII));
    assertThat(Objects.requireNonNull(input.next()).raw()).isEqualTo(Request.of("GET", "key").raw());
  }

  @Test
  void aLargeValueIsReadIntoOneBufferOfItsAnnouncedSize() throws Exception {
    ClientInput input = new ClientInput();
    input.limits(RequestLimits.of(1 << 30));
    ByteBuf request = Request.of("SET", "key", "x".repeat(4 << 20)).raw();
    input.add(UnpooledByteBufAllocator.DEFAULT, request.readBytes(20_000));
    assertThat(input.next()).isNull();
    long capacity = input.neededCapacity();
    assertThat(capacity).isEqualTo(request.writerIndex() + (64 << 10));

    input.resize(UnpooledByteBufAllocator.DEFAULT, (int) capacity);
    while (request.readableBytes() > 50_000) {
      input.add(UnpooledByteBufAllocator.DEFAULT, request.readBytes(50_000));
      assertThat(input.next()).isNull();
      assertThat(input.allocatedBytes()).isEqualTo(capacity);
      assertThat(input.neededCapacity()).isZero();
    }
    input.add(UnpooledByteBufAllocator.DEFAULT, request);
    assertThat(Objects.requireNonNull(input.next()).argLength(2)).isEqualTo(4 << 20);
  }
}
