package io.pika.proxy.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RequestTest {
  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aPartOfAShortOneToo() {
    Request part = Request.of("MSET", "a", "1", "b", "", "c", "3").part(new int[]{2, 0}, 2, bytes("c"));
    assertThat(Model.text(part.raw()))
        .isEqualTo("*5\r\n$4\r\nMSET\r\n$1\r\nc\r\n$1\r\n3\r\n$1\r\na\r\n$1\r\n1\r\n");
  }

  @Test
  void aPartIsWhatSomebodyWouldHaveSent() throws ProtocolException {
    String longValue = "v".repeat(1234);
    ByteBuf in = Unpooled.wrappedBuffer(
        ByteBufUtil.getBytes(Request.of("MSET", "a", "1", "b", "", "longer-than-nine", longValue).raw()));
    Request whole = Objects.requireNonNull(new RequestParser(RequestLimits.UNAUTHENTICATED).next(in));
    Request part = whole.part(new int[]{2, 0}, 2, bytes("longer-than-nine"));
    whole.release();

    Request expected = Request.of("MSET", "longer-than-nine", longValue, "a", "1");
    assertThat(part.args()).isDeepEqualTo(expected.args());
    assertThat(part.command()).isEqualTo(Command.MSET);
    assertThat(part.raw()).isEqualTo(expected.raw());
    assertThat(part.rawLength()).isEqualTo(expected.rawLength());

    ByteBuf kept = part.retainedRaw();
    part.release();
    assertThat(kept).isEqualTo(expected.raw());
    kept.release();
    in.release();
    assertThat(in.refCnt()).isZero();
  }
}
