package io.pika.proxy.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinedArraysTest {
  private final JoinedArrays joined = new JoinedArrays();

  private static Reply.Raw raw(String text) {
    return Reply.raw(Unpooled.copiedBuffer(text, US_ASCII));
  }

  @Test
  void encodedAndLocalPartsKeepTheirOrderAndAreReleasedOnce() {
    Reply.Raw first = raw("*2\r\n$1\r\na\r\n$0\r\n\r\n");
    Reply.Raw empty = raw("*0\r\n");
    joined.add(first);
    joined.add(empty);
    joined.add(Reply.array(Reply.bulk("c")));

    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(joined.join(2), 2, out);

    assertThat(out.toString(US_ASCII)).isEqualTo("*3\r\n$1\r\na\r\n$0\r\n\r\n$1\r\nc\r\n");
    assertThat(first.bytes().refCnt()).isZero();
    assertThat(empty.bytes().refCnt()).isZero();
  }

  @Test
  void theKeysOfASingleLeaderPassThrough() {
    Reply.Raw only = raw("*1\r\n$1\r\na\r\n");
    joined.add(only);
    assertThat(joined.join(2)).isSameAs(only);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ":1\r\n", "*-1\r\n", "*9\r\n", "*1", "*x\r\n"})
  void aPartWithoutASoundHeaderIsRefused(String text) {
    assertThat(joined.add(raw(text))).isFalse();
    assertThat(joined.count()).isZero();
  }
}
