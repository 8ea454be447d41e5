package io.pika.node.server.sentinel;

import java.nio.charset.StandardCharsets;
import io.pika.proxy.protocol.Glob;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.pika.node.server.socket.ClientInput;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** One Sentinel client. Nothing here is secret, so every login succeeds unchecked. On the channel's event loop. */
final class SentinelConnection extends ChannelInboundHandlerAdapter {
  private static final String SWITCH = "+switch-master";
  private static final int MAX_INPUT_BYTES = 16 << 10;
  private static final int MAX_SUBSCRIPTIONS = 32;
  private static final int MAX_NAME_BYTES = 256;

  private final Channel channel;
  private final SentinelReplies replies;
  private final ClientInput input = new ClientInput();
  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();
  private int protocol = 2;

  SentinelConnection(Channel channel, SentinelReplies replies) {
    this.channel = channel;
    this.replies = replies;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws ProtocolException {
    input.add(context.alloc(), (ByteBuf) message);
    for (Request request = input.next(); request != null; request = input.next()) {
      try {
        run(request);
      } finally {
        request.release();
      }
      if (!channel.isActive()) {
        return;
      }
    }
    input.shrink();
    if (input.size() > MAX_INPUT_BYTES) {
      var _ = channel.close();
    }
  }

  private void run(Request request) {
    String command = request.text(0).toLowerCase(Locale.ROOT);
    switch (command) {
      case "sentinel" -> send(replies.sentinel(request));
      case "role" -> send(replies.role());
      case "info" -> send(replies.info());
      case "hello" -> send(hello(request));
      case "ping" -> send(ping(request));
      case "auth" -> send(Reply.OK);
      case "client" -> send(request.size() > 2 && (request.argIs(1, "SETNAME") || request.argIs(1, "SETINFO"))
          ? Reply.OK
          : Reply.error("ERR unknown subcommand"));
      case "subscribe", "psubscribe" -> subscribe(command, request);
      case "unsubscribe", "punsubscribe" -> unsubscribe(command, request);
      case "quit" -> {
        var _ = channel.writeAndFlush(encode(Reply.OK)).addListener(ChannelFutureListener.CLOSE);
      }
      default -> send(Reply.error("ERR unknown command: this port answers only Sentinel commands"));
    }
  }

  private Reply hello(Request request) {
    if (request.size() > 1) {
      if (!request.argIs(1, "2") && !request.argIs(1, "3")) {
        return Reply.error("NOPROTO unsupported protocol version");
      }
      protocol = Integer.parseInt(request.text(1));
    }
    return Reply.map(Reply.bulk("server"), Reply.bulk("redis"), Reply.bulk("version"), Reply.bulk("7.0.0"),
        Reply.bulk("proto"), Reply.of(protocol), Reply.bulk("id"), Reply.ONE, Reply.bulk("mode"),
        Reply.bulk("sentinel"),
        Reply.bulk("modules"), Reply.EMPTY_ARRAY);
  }

  private Reply ping(Request request) {
    Reply payload = request.size() > 1 ? Reply.bulk(request.arg(1)) : Reply.EMPTY;
    if (protocol == 2 && subscriptions() > 0) {
      return Reply.array(Reply.bulk("pong"), payload);
    }
    return request.size() > 1 ? payload : Reply.PONG;
  }

  private void subscribe(String command, Request request) {
    List<String> names = arguments(request);
    if (names.isEmpty()) {
      send(Reply.wrongArity(command));
    } else if (subscriptions() + names.size() > MAX_SUBSCRIPTIONS
        || names.stream().anyMatch(name -> name.length() > MAX_NAME_BYTES)) {
      send(Reply.error("ERR too many or too long channel names"));
    } else {
      for (String name : names) {
        (command.startsWith("p") ? patterns : channels).add(name);
        confirm(command, Reply.bulk(name));
      }
    }
  }

  private void unsubscribe(String command, Request request) {
    Set<String> subscribed = command.startsWith("p") ? patterns : channels;
    List<String> names = request.size() > 1 ? arguments(request) : new ArrayList<>(subscribed);
    for (String name : names) {
      subscribed.remove(name);
      confirm(command, Reply.bulk(name));
    }
    if (names.isEmpty()) {
      confirm(command, Reply.NIL);
    }
  }

  private static List<String> arguments(Request request) {
    return IntStream.range(1, request.size()).mapToObj(request::text).toList();
  }

  private void confirm(String command, Reply name) {
    send(Reply.push(List.of(Reply.bulk(command), name, Reply.of(subscriptions()))));
  }

  private int subscriptions() {
    return channels.size() + patterns.size();
  }

  /** Any thread. */
  void announce(boolean tls, String message) {
    if (tls != replies.tls()) {
      return;
    }
    channel.eventLoop().execute(() -> {
      if (channels.contains(SWITCH)) {
        send(Reply.push(List.of(Reply.bulk("message"), Reply.bulk(SWITCH), Reply.bulk(message))));
      }
      for (String pattern : patterns) {
        if (new Glob(pattern.getBytes(StandardCharsets.UTF_8))
            .surelyMatches(SWITCH.getBytes(StandardCharsets.UTF_8), _ -> {})) {
          send(Reply.push(
              List.of(Reply.bulk("pmessage"), Reply.bulk(pattern), Reply.bulk(SWITCH), Reply.bulk(message))));
        }
      }
    });
  }

  /** A client that does not read is disconnected. */
  private void send(Reply reply) {
    var _ = channel.isWritable() ? channel.writeAndFlush(encode(reply)) : channel.close();
  }

  private ByteBuf encode(Reply reply) {
    ByteBuf out = channel.alloc().buffer();
    ReplyEncoder.write(reply, protocol, out);
    return out;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    input.drop();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = channel.close();
  }
}
