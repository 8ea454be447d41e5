package io.pika.node.notification.pubsub;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.core.memory.SharedCharge;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message as its subscribers get it. It is encoded once, and all of them share the bytes.
 *
 * @param kind null for a {@link #direct} message
 * @param name the channel or pattern that the subscriber has named
 * @param resp2 the encoded message; in RESP3 it is the same but for the {@link #RESP3_TYPE first byte}
 * @param charge held by the subscribers that lag
 */
public record Message(int table, @Nullable ChannelKind kind, Bytes name, Bytes resp2, SharedCharge charge) {
  public static final byte RESP3_TYPE = '>';

  public Message(int table, @Nullable ChannelKind kind, Bytes name, Bytes resp2) {
    this(table, kind, name, resp2, new SharedCharge());
  }

  static Message onChannel(int table, ChannelKind kind, Bytes channel, byte[] content) {
    return new Message(table, kind, channel,
        encoded(Reply.bulk(kind.message()), Reply.bulk(channel.array()), Reply.bulk(content)));
  }

  /** A message whose content is not a string. */
  public static Message onChannel(int table, Bytes channel, Reply content) {
    return new Message(table, ChannelKind.CHANNEL, channel,
        encoded(Reply.bulk(ChannelKind.CHANNEL.message()), Reply.bulk(channel.array()), content));
  }

  /** A RESP3 push or a MONITOR line. It needs no subscription and is sent unchanged. */
  public static Message direct(int table, Reply content) {
    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(content, 3, out);
    return new Message(table, null, Bytes.EMPTY, Bytes.of(ByteBufUtil.getBytes(out)));
  }

  static Message onPattern(int table, Bytes pattern, Bytes channel, byte[] content) {
    return new Message(table, ChannelKind.PATTERN, pattern, encoded(Reply.bulk(ChannelKind.PATTERN.message()),
        Reply.bulk(pattern.array()), Reply.bulk(channel.array()), Reply.bulk(content)));
  }

  private static Bytes encoded(Reply... items) {
    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(Reply.push(List.of(items)), 2, out);
    return Bytes.of(ByteBufUtil.getBytes(out));
  }

  public int size() {
    return resp2.size();
  }
}
