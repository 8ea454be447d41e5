package io.pika.proxy.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswersTest {
  @Test
  void whoStopsAtAnErrorAmongItemsTellsItAndLeavesNoBuffer() {
    ByteBuf bytes = Unpooled.copiedBuffer("*2\r\n-ERR too long\r\n:-1\r\n", US_ASCII);
    List<Reply> items = Answers.array(new Reply.Raw(bytes));

    assertThatThrownBy(() -> Answers.bytesOrNull(items.getFirst())).hasMessage("ERR too long");
    assertThat(bytes.refCnt()).isZero();
  }
}
