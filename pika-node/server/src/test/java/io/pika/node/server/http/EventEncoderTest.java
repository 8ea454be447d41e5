package io.pika.node.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EventEncoderTest {
  private static final List<byte[]> PARTS = List.of("a".getBytes(UTF_8), "\r\n".getBytes(UTF_8),
      "é€😀".getBytes(UTF_8), "$5\r\n*".getBytes(UTF_8), new byte[]{(byte) 0xff},
      new byte[]{(byte) 0xe2, (byte) 0x82},
      new byte[]{(byte) 0x80});

  @Test
  void confirmationsMessagesAndMonitorLinesBecomeOneEventEach() {
    String resp = "*3\r\n$9\r\nsubscribe\r\n$0\r\n\r\n:1\r\n+1.5 [0 a] \"GET\"\r\n*2\r\n$-1\r\n$3\r\na\nb\r\n";
    assertThat(new String(new EventEncoder().encode(Unpooled.copiedBuffer(resp, UTF_8)), UTF_8))
        .isEqualTo("data: subscribe,,1\n\ndata: 1.5 [0 a] \"GET\"\n\ndata: ,a\\nb\n\n");
  }

  @Test
  void eventsDoNotDependOnHowTheirBytesAreDivided() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      ByteBuf resp = Unpooled.buffer();
      StringBuilder expected = new StringBuilder();
      for (int message = 0; message < 3; message++) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        random.ints(random.nextInt(12), 0, PARTS.size()).forEach(part -> content.writeBytes(PARTS.get(part)));
        ReplyEncoder.write(Reply.array(List.of(Reply.bulk("message"), Reply.bulk(content.toByteArray()))), 2,
            resp);
        expected.append("data: message,")
            .append(content.toString(UTF_8).replace("\r", "\\r").replace("\n", "\\n")).append("\n\n");
      }
      EventEncoder encoder = new EventEncoder();
      ByteArrayOutputStream events = new ByteArrayOutputStream();
      while (resp.isReadable()) {
        events.writeBytes(
            encoder.encode(resp.readSlice(Math.min(resp.readableBytes(), 1 + random.nextInt(9)))));
      }
      assertThat(events.toByteArray()).as("round " + round).isEqualTo(expected.toString().getBytes(UTF_8));
      assertThat(encoder.isWithinEvent()).isFalse();
    }
  }
}
