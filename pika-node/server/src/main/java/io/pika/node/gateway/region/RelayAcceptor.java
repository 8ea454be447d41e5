package io.pika.node.gateway.region;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.pika.core.grpc.Signer;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** The home gateway's side of the {@link RelayHandshake}. It leaves the pipeline afterwards, or at the first byte of an ordinary client. */
final class RelayAcceptor extends ByteToMessageDecoder {
  private final Signer signer;
  private final String region;
  private final Consumer<RelayedClient> accepted;
  private String nonce = "";

  RelayAcceptor(Signer signer, String region, Consumer<RelayedClient> accepted) {
    this.signer = signer;
    this.region = region;
    this.accepted = accepted;
  }

  /** The client's handler closes the connection on an exception. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (nonce.isEmpty() && in.getByte(in.readerIndex()) != RelayHandshake.MARK) {
      context.pipeline().remove(this);
      return;
    }
    try {
      String line = RelayHandshake.readLine(in);
      if (line != null) {
        answer(context, line);
      }
    } catch (IOException invalid) {
      in.skipBytes(in.readableBytes());
      context.fireExceptionCaught(invalid);
    }
  }

  private void answer(ChannelHandlerContext context, String line) throws IOException {
    if (!nonce.isEmpty()) {
      accepted.accept(RelayedClient.decode(signer.verify(RelayHandshake.clientPrefix(nonce), line)
          .orElseThrow(() -> new IOException("a relay with a wrong signature"))));
      context.pipeline().remove(this);
    } else if (line.startsWith(RelayHandshake.GREETING) && !line.contains(".")) {
      nonce = UUID.randomUUID().toString();
      String proof = signer.sign(
          RelayHandshake.homePrefix(line.substring(RelayHandshake.GREETING.length())) + nonce + "." + region);
      context.writeAndFlush(RelayHandshake.line(proof)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    } else {
      throw new IOException("an unknown relay greeting");
    }
  }
}
