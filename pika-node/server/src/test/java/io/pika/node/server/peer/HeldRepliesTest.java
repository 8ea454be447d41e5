package io.pika.node.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.memory.TenantMemory;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.PieceSource.Piece;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeldRepliesTest {
  private static final int MB = 1 << 20;

  private final TenantMemory memory = new TenantMemory(32 * MB);
  private final AtomicLong nanos = new AtomicLong();
  private final HeldReplies held = new HeldReplies(memory, table -> -table, nanos::get);

  private Reply hold(int table, int client, Command command, Reply reply) {
    return held.holdIfLarge(
        new PeerRequest(table, 0, 0, 1, PeerRequest.Order.FIRST, 3, 1000, Unpooled.EMPTY_BUFFER, client,
            null),
        command, reply);
  }

  private PieceSource value(int table, int client, int bytes) {
    return ((Reply.InPieces) hold(table, client, Command.GET, Reply.bulk(new byte[bytes]))).source();
  }

  private static Piece next(PieceSource source) {
    CompletableFuture<Piece> piece = new CompletableFuture<>();
    source.next(3, piece::complete);
    return piece.join();
  }

  @Test
  void thePiecesAreTheEncodedReplyWhichIsChargedUntilTheLast() {
    byte[] bytes = new byte[MB];
    new Random(1).nextBytes(bytes);
    for (Reply reply : List.of(Reply.bulk(bytes), Reply.array(List.of(Reply.NIL, Reply.bulk(bytes))))) {
      PieceSource source = ((Reply.InPieces) hold(1, 1, Command.MGET, reply)).source();
      ByteBuf received = Unpooled.buffer();
      Piece piece = next(source);
      for (; piece instanceof Piece.Next(ByteBuf more); piece = next(source)) {
        assertThat(memory.bytesByTenant().get(-1)).isGreaterThan(MB);
        assertThat(more.readableBytes()).isEqualTo(HeldReplies.PIECE_BYTES);
        received.writeBytes(more);
      }
      received.writeBytes(((Piece.Last) piece).bytes());
      ByteBuf expected = Unpooled.buffer();
      ReplyEncoder.write(reply, 3, expected);
      assertThat(received).isEqualTo(expected);
      assertThat(memory.usedBytes()).isZero();
      assertThat(held.hasAny(1)).isFalse();
    }
  }

  @Test
  void theReplyOfAWriteStaysWholeWhileItCanBeReplayed() {
    assertThat(hold(1, 1, Command.LPOP, Reply.bulk(new byte[MB / 2]))).isInstanceOf(Reply.Bulk.class);
    assertThat(hold(1, 1, Command.LPOP, Reply.bulk(new byte[2 * MB]))).isInstanceOf(Reply.InPieces.class);
  }

  @Test
  void unreadRepliesHoldBackOnlyTheirTenantAndGoWhenTheirClientHasStalled() {
    PieceSource stalled = value(1, 1, 10 * MB);
    PieceSource read = value(1, 2, 4 * MB);
    PieceSource queued = value(1, 2, 4 * MB);
    AtomicInteger resumed = new AtomicInteger();
    assertThat(held.hasRoom(1, resumed::incrementAndGet)).isFalse();
    assertThat(held.hasRoom(2, resumed::incrementAndGet)).isTrue();

    nanos.set(Duration.ofMillis(TenantMemory.STALL_MS).toNanos());
    assertThat(next(read)).isInstanceOf(Piece.Next.class);
    memory.evictStalled();

    assertThat(resumed).hasValue(1);
    assertThat(next(stalled)).isInstanceOf(Piece.Broken.class);
    assertThat(next(queued)).isInstanceOf(Piece.Next.class);
  }

  @Test
  void aLargeReplyIsChargedWhileItWaitsForTheCommit() {
    held.delayed(1, 20 * MB);
    assertThat(held.hasRoom(1, () -> {})).isFalse();
    held.delayed(1, -20 * MB);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aReplyThatNobodyAsksForEndsWithItsTimeout() {
    value(1, 1, MB);
    held.closeUnread(Duration.ofMinutes(1));
    assertThat(held.hasAny(1)).isTrue();
    nanos.set(Duration.ofMinutes(2).toNanos());
    held.closeUnread(Duration.ofMinutes(1));
    assertThat(memory.usedBytes()).isZero();
  }
}
