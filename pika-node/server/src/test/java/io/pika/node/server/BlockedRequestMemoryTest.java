package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pika.node.log.FsyncMode;
import io.pika.node.server.connection.ClientConnection;
import io.pika.proxy.protocol.Request;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockedRequestMemoryTest {
  @Test
  void aBlockedRequestDoesNotPinItsReadBuffer(@TempDir Path directory) throws Exception {
    try (ServedNode node = new ServedNode(directory, FsyncMode.NO)) {
      EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
          return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }
      };
      ClientConnection connection = node.server.accept(channel);
      channel.pipeline().addLast(connection);
      // The parser copies short requests, and leaves long ones in the buffer.
      ByteBuf input = Unpooled.buffer(8 << 20).writeBytes(Request.of("BLPOP", "k".repeat(20_000), "0").raw());
      channel.writeInbound(input);
      assertThat(connection.isWaiting()).isTrue();
      assertThat(input.refCnt()).isZero();
    }
  }
}
