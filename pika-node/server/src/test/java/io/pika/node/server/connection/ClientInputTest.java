package io.pika.node.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.pika.node.server.socket.InputBudget;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ClientInputTest {
  @Test
  void theBeginOfTheNextRequestDoesNotKeepALongOnesMemory() throws Exception {
    ClientInput input = new ClientInput(new InputBudget(1 << 30, 1 << 30));
    input.limits(RequestLimits.of(1 << 30));
    ByteBuf read = Unpooled.buffer().writeBytes(Request.of("SET", "key", "x".repeat(1 << 20)).raw());
    read.writeCharSequence("*2\r\n$3\r\nGET\r\n$3\r\nk", US_ASCII);
    input.add(UnpooledByteBufAllocator.DEFAULT, read);
    Objects.requireNonNull(input.next()).release();
    assertThat(input.next()).isNull();

    input.account(0);

    assertThat(read.refCnt()).isZero();
    input.add(UnpooledByteBufAllocator.DEFAULT, Unpooled.copiedBuffer("ey\r\n", US_ASCII));
    assertThat(Objects.requireNonNull(input.next()).raw()).isEqualTo(Request.of("GET", "key").raw());
  }

  @Test
  void manySmallOnesAreBoundedTogetherAndTinyOnesGoOn() {
    InputBudget budget = new InputBudget(1 << 20, 2 << 20);
    int taken = 0;
    while (taken < 100 && unfinished(budget, 64 << 10).account(0)) {
      taken++;
    }

    assertThat(taken).isEqualTo(32);
    assertThat(unfinished(budget, 2 << 10).account(0)).isTrue();
  }

  /** One byte, in a buffer of that size. */
  private static ClientInput unfinished(InputBudget budget, int capacity) {
    ClientInput input = new ClientInput(budget);
    input.add(UnpooledByteBufAllocator.DEFAULT, Unpooled.buffer(capacity).writeByte('*'));
    return input;
  }
}
