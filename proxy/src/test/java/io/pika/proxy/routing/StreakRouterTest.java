package io.pika.proxy.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Node 1, which is this one, leads the key b at epoch 3; node 2 leads a at epoch 7. */
class StreakRouterTest implements SplitStreak.Gathering {
  private static final Table TABLE = new Table(5, "t", 2, TableState.READY, false, "",
      List.of(new SlotRange(0, 0, 3, 1, List.of(1)), new SlotRange(1, 1, 7, 2, List.of(2))));
  private static final String[] MIXED = {"INCR a", "INCR b", "GET a", "SET a 1", "GET b"};

  private final Map<Integer, ByteBuf> frames = new HashMap<>();
  private final Map<Integer, Upstream.Callback> callbacks = new HashMap<>();
  private final StreakRouter router = new StreakRouter(1,
      (node, request, callback) -> sent(node, request.command(), callback), RouterOptions.DEFAULTS,
      new RouterStats(), (_, _, _, _) -> fail("the table is classic"));
  private final List<String> gathered = new ArrayList<>();
  private ByteBuf in = Unpooled.EMPTY_BUFFER;
  private int complete;

  private void sent(int node, ByteBuf frame, Upstream.Callback callback) {
    frames.put(node, frame);
    callbacks.put(node, callback);
  }

  private static ByteBuf requests(String... lines) {
    ByteBuf all = Unpooled.buffer();
    for (String line : lines) {
      all.writeBytes(Request.of(line.split(" ")).raw());
    }
    return all;
  }

  private @Nullable SplitStreak cut(String... lines) {
    in = requests(lines);
    return router.cut(TABLE, in, ByteBufAllocator.DEFAULT);
  }

  private static PeerOutcome.Answered answer(String... replies) {
    ByteBuf bytes = Unpooled.buffer();
    int[] ends = new int[replies.length];
    for (int i = 0; i < ends.length; i++) {
      bytes.writeCharSequence(replies[i], StandardCharsets.US_ASCII);
      ends[i] = bytes.writerIndex();
    }
    return new PeerOutcome.Answered(StreakFrame.answer(bytes, ends));
  }

  private List<String> gather(PeerOutcome there) {
    SplitStreak streak = Objects.requireNonNull(cut(MIXED));
    router.send(streak, TABLE.id(), 2, (frame, callback) -> sent(1, frame, callback), () -> complete++);
    PeerOutcome.Answered here = answer("<b1>", "<b2>");
    Objects.requireNonNull(callbacks.get(1)).done(here);
    assertThat(complete).isZero();
    Objects.requireNonNull(callbacks.get(2)).done(there);
    assertThat(complete).isOne();
    streak.gather(ByteBufAllocator.DEFAULT, this);
    streak.release();
    assertThat(here.reply().refCnt()).isZero();
    return gathered;
  }

  @Override
  public void ran(int from, int to, Command[] commands, ByteBuf replies) {
    gathered.add(List.of(commands) + replies.toString(StandardCharsets.US_ASCII));
    replies.release();
  }

  @Override
  public void failed(int from, int to, Reply reply) {
    gathered.add(reply.errorCode());
    reply.release();
  }

  @Override
  public void left(int from, int to) {
    gathered.add(in.toString(from, to - from, StandardCharsets.US_ASCII).replaceAll("[*$]\\d\r\n", "")
        .replace("\r\n", " ").strip());
  }

  @Test
  void eachLeaderGetsItsCommandsWithSlotsAndEpochsAndRepliesAreInTheClientsOrder() {
    assertThat(gather(answer("<a1>", "<a2>", "<a3>")))
        .containsExactly("[INCR, INCR, GET, SET, GET]<a1><b1><a2><a3><b2>");
    ByteBuf frame = Objects.requireNonNull(frames.get(2));
    assertThat(StreakFrame.is(frame)).isTrue();
    assertThat(StreakFrame.requests(frame)).isEqualTo(requests("INCR a", "GET a", "SET a 1"));
    assertThat(List.of(StreakFrame.rows(frame), StreakFrame.slot(frame, 2))).containsExactly(3, 1);
    assertThat(StreakFrame.epoch(frame, 2)).isEqualTo(7);
  }

  @Test
  void whatALeaderHasLeftIsRoutedAnew() {
    assertThat(gather(answer("<a1>"))).containsExactly("[INCR, INCR]<a1><b1>", "GET a", "SET a 1",
        "[GET]<b2>");
  }

  @Test
  void whatWasNotSentIsRoutedAnew() {
    assertThat(gather(new PeerOutcome.NotSent(PeerOutcome.NotSent.Cause.UNREACHABLE)))
        .containsExactly("INCR a", "[INCR]<b1>", "GET a", "SET a 1", "[GET]<b2>");
  }

  @Test
  void afterALostConnectionNoWriteIsMadeTwice() {
    assertThat(gather(new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.CONNECTION_LOST)))
        .containsExactly("IOERR", "[INCR]<b1>", "GET a", "IOERR", "[GET]<b2>");
  }

  @Test
  void anAnswerThatMakesNoSenseIsNotBelieved() {
    assertThat(gather(answer("1", "2", "3", "4")))
        .containsExactly("IOERR", "[INCR]<b1>", "IOERR", "IOERR", "[GET]<b2>");
  }

  @Test
  void errorsOfALeaderAreTheClients() {
    assertThat(gather(answer("-MISCONF a\r\n", "-MISCONF b\r\n")))
        .containsExactly("MISCONF", "[INCR]<b1>", "MISCONF", "SET a 1", "[GET]<b2>");
  }

  /** Else a write whose answer was late could be overtaken by the next one for its key, which goes alone. */
  @Test
  void eachKeyGoesTheWayOfItsSlot() {
    List<PeerRequest> sent = new ArrayList<>();
    StreakRouter twoWays = new StreakRouter(3, new Upstream() {
      @Override
      public void send(int node, PeerRequest request, Callback callback) {
        sent.add(request);
      }

      @Override
      public int way(int table, int slot) {
        return slot % 2;
      }
    }, RouterOptions.DEFAULTS, new RouterStats(), (_, _, _, _) -> fail("the table is classic"));
    Table table = new Table(5, "t", 4, TableState.READY, false, "",
        List.of(new SlotRange(0, 3, 1, 2, List.of(2))));
    SplitStreak streak = twoWays.cut(table, requests("GET a", "GET b", "GET c", "GET d"),
        ByteBufAllocator.DEFAULT);
    twoWays.send(Objects.requireNonNull(streak), 5, 2, (_, _) -> {}, () -> {});
    assertThat(sent).hasSize(2).allSatisfy(request -> {
      for (int row = 0; row < StreakFrame.rows(request.command()); row++) {
        assertThat(StreakFrame.slot(request.command(), row)).isBetween(request.slotFrom(), request.slotTo())
            .matches(slot -> slot % 2 == request.slotFrom() % 2);
      }
    });
  }

  @Test
  void itEndsBeforeACommandWithSeveralLeadersAndIsNoneWhereItDoesNotPay() {
    assertThat(cut("GET a", "GET a", "GET a")).isNull();
    assertThat(cut("GET b", "GET b", "GET b", "GET b")).isNull();
    assertThat(cut("GET a", "GET a", "GET a", "MGET a b")).isNull();
    assertThat(cut("GET a", "GET a", "GET a", "MGET a a")).isNotNull();
  }
}
