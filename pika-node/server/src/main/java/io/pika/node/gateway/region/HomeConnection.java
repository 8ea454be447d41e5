package io.pika.node.gateway.region;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.pika.core.grpc.Signer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The entry gateway's side of the {@link RelayHandshake}. Its calls block, so they run on a virtual thread. */
final class HomeConnection extends ByteToMessageDecoder {
  private final SocketChannel channel;
  private final CompletableFuture<String> challenge = new CompletableFuture<>();
  private final CompletableFuture<String> loginReply = new CompletableFuture<>();

  HomeConnection(SocketChannel channel) {
    this.channel = channel;
  }

  /** Checks the home gateway's proof before anything about the client is sent. */
  void introduce(Signer signer, String region, RelayedClient client, Duration timeout) throws IOException {
    String nonce = UUID.randomUUID().toString();
    send(RelayHandshake.line(RelayHandshake.GREETING + nonce));
    String line = await(challenge, timeout);
    if (line.startsWith("-")) {
      throw new Refusal(
          "its gateway refuses relays: it is at a connection limit or has no region-secret-file");
    }
    List<String> proof = signer.verify(RelayHandshake.homePrefix(nonce), line)
        .orElseThrow(() -> new Refusal("the region secrets differ"));
    if (!proof.get(1).equals(region)) {
      throw new Refusal("its gateway belongs to region '" + proof.get(1) + "'");
    }
    send(RelayHandshake.line(signer.sign(RelayHandshake.clientPrefix(proof.getFirst()) + client.encode())));
  }

  /** Returns the reply's line. */
  String logIn(String user, byte[] password, Duration timeout) throws IOException {
    ByteBuf command = Unpooled.buffer();
    ReplyEncoder.write(Reply.array(Reply.bulk("AUTH"), Reply.bulk(user), new Reply.Bulk(password)), 2,
        command);
    send(command);
    return await(loginReply, timeout);
  }

  private void send(ByteBuf bytes) {
    channel.writeAndFlush(bytes).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
  }

  static <T> T await(Future<T> future, Duration timeout) throws IOException {
    try {
      return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + timeout.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
    String line = RelayHandshake.readLine(in);
    if (line != null && !challenge.complete(line)) {
      loginReply.complete(line);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    exceptionCaught(context, new IOException("the connection was closed"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    challenge.completeExceptionally(cause);
    loginReply.completeExceptionally(cause);
    Splice.close(channel);
  }

  /** A failure whose message names no address, so that clients may see it. */
  static final class Refusal extends IOException {
    private static final long serialVersionUID = 1;

    Refusal(String message) {
      super(message);
    }
  }
}
