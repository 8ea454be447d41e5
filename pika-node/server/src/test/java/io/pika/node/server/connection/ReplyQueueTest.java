package io.pika.node.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.pika.core.topology.Topology;
import io.pika.node.quota.Meters;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplyQueueTest {
  private static final String NIL = "$-1\r\n";

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ReplyQueue replies = new ReplyQueue(channel, new Session(true),
      new Meters(new Topology(), new Meters.Options(true, Duration.ZERO), () -> 0).connect(() -> 0),
      new Deaf());

  private static final class Deaf implements ReplyQueue.Owner {
    @Override
    public void leaving(PendingReply pending, Reply reply) {}

    @Override
    public void left() {}

    @Override
    public void drained() {}

    @Override
    public void progressed() {}

    @Override
    public void broken(String why) {}
  }

  private ByteBuf sent(ByteBuf encoded) {
    encoded.writeCharSequence(NIL, US_ASCII);
    replies.beginTurn();
    replies.writeAtOnce(encoded);
    replies.endTurn();
    return channel.readOutbound();
  }

  @Test
  void aShortReplyDoesNotWaitForItsClientInALargeBuffer() {
    ByteBuf large = Unpooled.buffer(256 << 10);

    ByteBuf sent = sent(large);

    assertThat(sent.toString(US_ASCII)).isEqualTo(NIL);
    assertThat(sent.capacity()).isEqualTo(NIL.length());
    assertThat(large.refCnt()).isZero();
  }

  @Test
  void oneThatAboutFitsIsNotCopied() {
    ByteBuf small = Unpooled.buffer(100);

    assertThat(sent(small)).isSameAs(small);
  }

  @Test
  void aReplyIsReleasedThoughItsConnectionClosedDuringATurn() {
    PendingReply place = expect();
    replies.beginTurn();
    replies.close();
    ByteBuf late = Unpooled.copiedBuffer(NIL, US_ASCII);

    place.complete(new Reply.Raw(late));
    channel.runPendingTasks();

    assertThat(late.refCnt()).isZero();
    assertThat(replies.isEmpty()).isTrue();
  }

  @Test
  void repliesOfAClientThatIsGoneDoNotWaitForAnEarlierOne() {
    PendingReply first = expect();
    PendingReply second = expect();
    PendingReply third = expect();
    ByteBuf there = Unpooled.copiedBuffer(NIL, US_ASCII);
    second.complete(new Reply.Raw(there));

    replies.close();

    assertThat(there.refCnt()).isZero();
    third.complete(Reply.OK);
    channel.runPendingTasks();
    assertThat(replies.size()).isEqualTo(1);
    first.complete(Reply.OK);
    channel.runPendingTasks();
    assertThat(replies.isEmpty()).isTrue();
    assertThat(replies.heldBytes()).isZero();
    assertThat(channel.outboundMessages()).isEmpty();
  }

  private PendingReply expect() {
    PendingReply place = new PendingReply(replies, Request.of("GET", "key"), 0, 0, false);
    replies.add(place);
    return place;
  }
}
