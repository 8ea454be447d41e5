package io.pika.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.engine.background.ReplySweeper;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.fastpath.FastPathExecutor;
import io.pika.node.engine.replay.ReplyLog;
import io.pika.node.engine.replay.SweepSchedule;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.WatchHandover;
import io.pika.node.store.format.Layout;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attempts of tagged requests on a compute node's engine. Request n uses cell n, unless a test says otherwise. */
class ExactlyOnceTest {
  private static final long SESSION = 0x0102030405060708L;

  @TempDir Path directory;
  private RemoteSlot slot;

  @BeforeEach
  void open() {
    slot = new RemoteSlot(directory);
  }

  @AfterEach
  void close() {
    slot.close();
  }

  private static RequestTag tag(int sequence, int attempt) {
    return new RequestTag(SESSION, sequence, 0, sequence, 0, attempt, true);
  }

  private static String resp(Reply reply) {
    ByteBuf out = Unpooled.buffer();
    ReplyEncoder.write(reply, 2, out);
    return out.toString(StandardCharsets.UTF_8).replace("\r\n", " ").strip();
  }

  private String call(Request request, RequestTag tag) {
    return resp(slot.send(request, new Tagged(tag, 2, 1)).join());
  }

  private String call(String line, RequestTag tag) {
    return call(RemoteSlot.request(line), tag);
  }

  private List<String> pipeline(List<Request> requests, int attempt) {
    return IntStream.range(0, requests.size()).mapToObj(i -> call(requests.get(i), tag(i, attempt))).toList();
  }

  /** In a new epoch, only what was logged is known, and reading it takes a fetch. */
  private void failOver() {
    slot.store.flush();
    slot.bench.epoch++;
  }

  private List<String> storedReplies() {
    return slot.executor.oneSlot().run(RemoteSlot.TABLE, 0, slot.bench.epoch, (batch, _) -> {
      List<String> found = new ArrayList<>();
      new InternalKeys(batch, RemoteSlot.TABLE, 0).deleteIf(Layout.INTERNAL_FROM, (key, value) -> {
        found.add(HexFormat.of().formatHex(key) + " " + HexFormat.of().formatHex(value));
        return false;
      });
      return found;
    });
  }

  @Test
  void replayedPipelineGetsItsOriginalRepliesAndChangesNothing() {
    List<Request> requests = new ArrayList<>(
        Stream.of("GET n", "INCR n", "LPOP q", "LPUSH n x", "RPUSH q a b", "LPOP q", "DEL n")
            .map(RemoteSlot::request).toList());
    requests.add(Request.of("EVAL", "return {redis.call('incr', 'n'), math.random(1000000)}", "0"));
    requests.add(RemoteSlot.transaction(List.of("INCR n", "LLEN q")));
    List<String> original = pipeline(requests, 0);

    assertThat(pipeline(requests, 1)).isEqualTo(original);
    failOver();
    assertThat(pipeline(requests, 2)).isEqualTo(original);
    assertThat(slot.pipeline(List.of("GET n", "LRANGE q 0 -1"))).containsExactly("2", "[b]");
    assertThat(slot.onTable(slot.ranges::count)).isEqualTo(":2");
  }

  @Test
  void originalThatArrivesAfterItsReplayDoesNotRun() {
    assertThat(call("INCR n", tag(0, 1))).isEqualTo(":1");
    assertThat(call("LPOP q", tag(1, 1))).isEqualTo("$-1");
    slot.call("RPUSH q a");
    call("INCR n", tag(0, 0));
    call("LPOP q", tag(1, 0));

    assertThat(slot.pipeline(List.of("GET n", "LLEN q"))).containsExactly("1", ":1");
  }

  @Test
  void firstAttemptsReadNothingAndOverwriteTheirCell() {
    slot.load("redis.call('set', 'n', 0)");
    slot.call("INCR n");
    slot.engine.roundTrips.set(0);
    for (int i = 0; i < 100; i++) {
      call(i % 2 == 0 ? "GET n" : "INCR n", new RequestTag(SESSION, i % 2, 0, i, 0, 0, false));
    }

    assertThat(slot.engine.roundTrips).hasValue(0);
    assertThat(storedReplies()).hasSize(1);
    assertThat(call("INCR n", new RequestTag(SESSION, 1, 0, 100, 0, 1, true))).isEqualTo(":52");
  }

  @Test
  void answeredReadDoesNotOverwriteTheNextUserOfItsCell() {
    call("GET n", tag(0, 0));
    slot.send(RemoteSlot.request("INCR n"), new Tagged(new RequestTag(SESSION, 0, 0, 2, 0, 0, false), 2, 2))
        .join();
    call("SET other 1", tag(1, 0));
    failOver();

    assertThat(call("INCR n", new RequestTag(SESSION, 0, 0, 2, 0, 1, true))).isEqualTo(":1");
  }

  private CompletableFuture<Reply> pop(int attempt) {
    String blocking = RemoteSlot.request("BLPOP q 0").raw().toString(StandardCharsets.UTF_8);
    return slot.send(Request.of("WAIT", "PARK", "ticket", blocking), new Tagged(tag(0, attempt), 2, 0));
  }

  @Test
  void servedPopIsReplayedWithItsElement() {
    CompletableFuture<Reply> original = pop(0);
    slot.call("RPUSH q a b");
    failOver();

    assertThat(resp(pop(1).join())).isEqualTo(resp(original.join())).endsWith(" a");
    assertThat(slot.call("LLEN q")).isEqualTo(":1");
  }

  @Test
  void replayCancelsThePopThatStillWaits() {
    CompletableFuture<Reply> original = pop(0);
    assertThat(pop(1).join()).isEqualTo(original.join()).isEqualTo(Reply.NULL_ARRAY);
    assertThat(slot.pipeline(List.of("RPUSH q a", "LLEN q"))).containsExactly(":1", ":1");
  }

  private String flush(RequestTag tag) {
    return slot.onTable(task -> slot.ranges
        .flush(new RangeTask(task.table(), 0, 0, task.epoch(), task.reply(), new Tagged(tag, 2, 0))));
  }

  @Test
  void flushRunsOnceAndKeepsStoredReplies() {
    call("INCR n", tag(0, 0));
    flush(tag(1, 0));
    slot.call("SET later 1");
    failOver();

    assertThat(flush(tag(1, 1))).isEqualTo("+OK");
    assertThat(call("INCR n", tag(0, 1))).isEqualTo(":1");
    assertThat(slot.pipeline(List.of("EXISTS n", "EXISTS later"))).containsExactly(":0", ":1");
  }

  /** Returns how many commands ran. The key "elsewhere" is in another slot. */
  private int frame(List<String> lines) {
    ByteBuf frame = Unpooled.buffer(1024);
    StreakFrame.begin(frame, lines.size());
    for (int row = 0; row < lines.size(); row++) {
      StreakFrame.route(frame, row, lines.get(row).contains("elsewhere") ? 1 : 0, slot.bench.epoch);
      frame.writeBytes(RemoteSlot.request(lines.get(row)).raw());
    }
    FastPathExecutor fastPath = new FastPathExecutor(1, slot.executor);
    FastPathBatch batch = Objects
        .requireNonNull(fastPath.addForwarded(RemoteSlot.TABLE, 2, frame, _ -> Unpooled.buffer()));
    batch.storeReplies(tag(0, 0));
    fastPath.run();
    return batch.size();
  }

  @Test
  void fastPathReadsThePageCacheAndStopsAtAMiss() {
    slot.load("redis.call('mset', 'a', 1, 'b', 2, 'c', 3)");
    slot.engine.missPercent = 0;
    assertThat(frame(List.of("GET a", "INCR b", "SET new 1", "GET absent"))).isEqualTo(4);

    slot.engine.missPercent = 100;
    assertThat(frame(List.of("INCR b", "GET c", "INCR b"))).isOne();
    assertThat(slot.engine.roundTrips).hasValue(0);
    assertThat(slot.pipeline(List.of("GET b", "GET new"))).containsExactly("4", "1");
    assertThat(slot.onTable(slot.ranges::count)).isEqualTo(":4");
  }

  @Test
  void commandsOfAFrameAreReplayedOneByOne() {
    List<String> lines = List.of("EXPIRE n 100", "INCR n", "GET n", "INCR n", "MSET n 7", "INCR n", "GET n");
    assertThat(frame(lines)).isEqualTo(lines.size());
    failOver();

    assertThat(IntStream.range(0, lines.size()).mapToObj(i -> call(lines.get(i), tag(0, 1).withPart(i + 1))))
        .containsExactly(":0", ":1", "$1 1", ":2", "+OK", ":8", "$1 8");
  }

  @Test
  void frameOverSeveralSlotsStoresEachReplyInItsSlot() {
    assertThat(frame(List.of("GET n", "INCR elsewhere", "INCR n"))).isEqualTo(3);
    assertThat(storedReplies()).hasSize(2);
    failOver();

    assertThat(call("GET n", tag(0, 1).withPart(1))).isEqualTo("$-1");
    assertThat(call("INCR n", tag(0, 1).withPart(3))).isEqualTo(":1");
  }

  @Test
  void frameOfOneSlotStoresOneEntryUpToItsLastWrite() {
    slot.bench.bench.nowMs = 0x1122334455L;
    assertThat(frame(List.of("GET n", "INCR n", "GET n"))).isEqualTo(3);

    assertThat(storedReplies())
        .containsExactly("0401010203040506070800000000ffff 0200000000000000000000001122334455"
            + "00000005242d310d0a" + "000000043a310d0a");
  }

  @Test
  void commandsThatAFrameLeftUndoneRunOnceInItsReplays() {
    List<String> lines = List.of("INCR n", "INCRBY n x", "INCR n");
    assertThat(frame(lines)).isOne();

    for (int attempt = 1; attempt <= 2; attempt++) {
      failOver();
      assertThat(call("INCR n", tag(0, attempt).withPart(1))).isEqualTo(":1");
      assertThat(call("INCR n", tag(0, attempt).withPart(3))).isEqualTo(":2");
    }
    assertThat(call("INCR n", new RequestTag(SESSION, 0, 1, 9, 0, 1, false))).as("the cell's next user")
        .isEqualTo(":3");
  }

  @Test
  void frameThatArrivesAfterItsReplayDoesNotRun() {
    call("INCR n", tag(0, 1).withPart(1));
    assertThat(frame(List.of("INCR n", "INCR n"))).isZero();
  }

  @Test
  void writeWithAHugeReplyRunsOnceAndItsReplayIsAnError() {
    slot.call("RPUSH q " + "x".repeat(1 << 20) + " next");
    call("LPOP q", tag(0, 0));
    failOver();

    assertThat(call("LPOP q", tag(0, 1))).startsWith("-IOERR the command was executed");
    assertThat(slot.call("LLEN q")).isEqualTo(":1");
  }

  @Test
  void repliesAreTrimmedWhenAcknowledgedOrOld() {
    ReplySweeper sweeper = new ReplySweeper(slot.executor,
        () -> Instant.ofEpochMilli(slot.bench.bench.nowMs));
    IntStream.range(0, 600).forEach(i -> call("INCR n", tag(i, 0)));
    call("GET n", new RequestTag(SESSION, 600, 0, 600, 598, 0, false));
    slot.store.flush();
    slot.bench.bench.nowMs += SweepSchedule.DELAY.toMillis();
    sweeper.sweepDue();
    assertThat(storedReplies()).hasSize(2);
    assertThat(call("INCR n", tag(598, 1))).isEqualTo(":599");

    slot.bench.bench.nowMs += ReplyLog.RETENTION.toMillis();
    sweeper.sweepDue();
    assertThat(storedReplies()).isEmpty();
  }

  @Test
  void storedFormatsAreStable() {
    slot.bench.bench.nowMs = 0x1122334455L;
    call("INCR n", new RequestTag(SESSION, 3, 4, 5, 0, 0, false));
    slot.call("WATCH a");
    WatchHandover.save(slot.store, RemoteSlot.TABLE, 0, 0, 1);

    assertThat(storedReplies()).containsExactly(
        "0400 0100000000000000020000000000000000af63dc4c8601ec8c0000000000000001",
        "04010102030405060708000000030004 01000000000000000500000011223344553a310d0a");
  }
}
