package io.pika.node.server.http;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pika.core.rpc.CommandsAnswer;
import io.pika.core.rpc.CommandsOrder;
import io.pika.node.server.connection.ClientConnection;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the commands that the manager passes on from the console, each batch as a client inside this process. Thread-safe. */
public final class ConsoleCommands implements AutoCloseable {
  /** All of it passes through the manager's heap. */
  static final int MAX_RESPONSE_BYTES = 2 << 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  /** Logs a new connection in to a table without a password. */
  public interface Entry {
    /** Null on success. */
    Reply.@Nullable Err enter(ClientConnection connection, int table);
  }

  private final Function<Channel, ClientConnection> connections;
  private final Entry entry;
  private final HttpApi api;
  /** Its thread starts with the first batch. */
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1,
      new DefaultThreadFactory("console-commands", true), LocalIoHandler.newFactory());

  public ConsoleCommands(Function<Channel, ClientConnection> connections, Entry entry, HttpApi api) {
    this.api = api;
    this.connections = connections;
    this.entry = entry;
  }

  /** Blocks. */
  public CommandsAnswer run(CommandsOrder order) throws InterruptedException {
    CompletableFuture<CommandsAnswer> answer = new CompletableFuture<>();
    Channel listener = new ServerBootstrap().group(loop).channel(LocalServerChannel.class)
        .childHandler(new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            ClientConnection connection = connections.apply(channel);
            channel.pipeline().addLast(new Caller(order, connection, answer), connection);
          }
        }).bind(LocalAddress.ANY).sync().channel();
    try {
      Channel client = new Bootstrap().group(loop).channel(LocalChannel.class)
          .handler(new ChannelInboundHandlerAdapter()).connect(listener.localAddress()).sync().channel();
      CommandsAnswer result = answer.completeOnTimeout(
          failure("ERR no reply within " + TIMEOUT.toSeconds() + " s; the commands may still run"),
          TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
      client.close().sync();
      return result;
    } finally {
      listener.close().sync();
    }
  }

  private static CommandsAnswer failure(String error) {
    return CommandsAnswer.newBuilder().setError(error).build();
  }

  private final class Caller extends ChannelDuplexHandler {
    private final CommandsOrder order;
    private final ClientConnection connection;
    private final CompletableFuture<CommandsAnswer> answer;
    private final HttpMemory memory;
    private @Nullable RespClient client;

    Caller(CommandsOrder order, ClientConnection connection, CompletableFuture<CommandsAnswer> answer) {
      this.order = order;
      this.connection = connection;
      this.answer = answer;
      this.memory = api.memoryOf(connection, connection::cut);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      RespClient resp = new RespClient(context, error -> answer.complete(failure(Resp.text(error))));
      client = resp;
      InetAddress caller = NetUtil.createInetAddressFromIpAddressString(order.getAddress());
      if (caller != null) {
        connection.session().address(new InetSocketAddress(caller, 0));
      }
      connection.session().name("console");
      context.fireChannelActive();
      Reply.Err refusal = answer.isDone() ? null : entry.enter(connection, order.getTable());
      if (refusal != null) {
        answer.complete(failure(refusal.text()));
      } else if (!answer.isDone()) {
        Batch batch = new Batch(order.getTransaction() ? Batch.Kind.TRANSACTION : Batch.Kind.PIPELINE,
            order.getCommandsList().stream().map(command -> Request
                .of(command.getArgumentsList().stream().map(ByteString::toByteArray).toArray(byte[][]::new)))
                .toList());
        Function<Request, @Nullable String> check = order.getReadOnly()
            ? StatelessCommands::refusalOfQuery
            : StatelessCommands::refusal;
        if (order.getAsOf().isEmpty()) {
          batch.encode(check).run(resp, this::finish);
        } else {
          batch.encode(check).runAsOf(order.getAsOf(), resp, this::finish);
        }
      }
    }

    private void finish(Batch.Replies replies) {
      try {
        answer.complete(replies.isFailure()
            ? failure(Resp.text(replies.all().getFirst()))
            : CommandsAnswer.newBuilder().setResults(ByteString
                .copyFrom(JsonReplies.of(replies, order.getBase64(), MAX_RESPONSE_BYTES).array())).build());
      } catch (HttpError unwritable) {
        refuseReply(unwritable);
      }
    }

    private void refuseReply(HttpError why) {
      answer.complete(
          CommandsAnswer.newBuilder().setError(String.valueOf(why.getMessage())).setTooLarge(true).build());
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ByteBuf bytes = (ByteBuf) message;
      try {
        if (client != null && Math.max(client.replyBytes(),
            client.heldBytes() + bytes.readableBytes()) > MAX_RESPONSE_BYTES) {
          refuseReply(JsonReplies.tooLarge(MAX_RESPONSE_BYTES));
          context.executor().execute(connection::cut);
        } else if (client != null && !answer.isDone()) {
          memory.holds(HttpMemory.PER_REPLY_BYTE * (client.heldBytes() + bytes.readableBytes()));
          client.received(bytes);
        }
      } finally {
        bytes.release();
        promise.trySuccess();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      answer.complete(failure("ERR the gateway closed the session; the commands may have run"));
      memory.release();
      context.fireChannelInactive();
    }
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
