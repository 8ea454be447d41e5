package io.pika.node.server.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.memory.TenantMemory;
import io.pika.node.command.RemoteSlot;
import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.server.local.EventLoopFastPath;
import io.pika.node.server.spi.ColocatedCompute;
import io.pika.node.server.stats.Statistics;
import io.pika.node.server.stats.StatsBatch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.format.Layout;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames of any commands on a compute node's engine. Keys that start with "far" are in a second slot. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FrameSimTest {
  private static final int CLIENT = 7;
  private static final String SKIPPED = "\0";
  private static final List<String> COMMANDS = List.of("GET %s", "SET %s 1", "INCR %s", "INCR %sn", "DEL %s",
      "MGET %1$s %1$sn", "MSET %1$s 2 %1$sn 3", "EXPIRE %s 100", "HSET %s f 1", "HINCRBY %sh f 1",
      "HGETALL %sh",
      "LPUSH %sl x", "LPOP %sl", "LLEN %sl", "ZINCRBY %sz 1 m", "RENAME %1$sl %1$s",
      "EVAL return{redis.call('incr',KEYS[1]),redis.pcall('lpop',KEYS[1])} 1 %sn");

  @TempDir Path directory;
  private RemoteSlot node;

  @BeforeEach
  void open() {
    node = new RemoteSlot(directory.resolve("node"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  /** A gateway's connection. */
  private static final class Peer {
    final RemoteSlot node;
    final PeerTasks tasks;
    final PeerFrames frames;
    final HeldReplies held = new HeldReplies(new TenantMemory(1 << 30), table -> table, () -> 0);
    final PeerLongReplies longReplies = new PeerLongReplies(new AtomicLong());

    Peer(RemoteSlot node) {
      Engine engine = Engine.of(node.executor);
      EventLoopFastPath fastPath = new EventLoopFastPath(engine.newFastPath(1), () -> {
        throw new AssertionError("a compute node routes nothing");
      }, new StatsBatch(new Statistics(), () -> 0), new ColocatedCompute(), _ -> {
        throw new AssertionError("a compute node has no clients");
      });
      this.node = node;
      this.tasks = new PeerTasks(engine, node.loop, () -> true, held,
          task -> ((ForwardedFrame.CommandReply) task.reply()).end());
      this.frames = new PeerFrames(tasks, () -> true, () -> fastPath, _ -> false);
    }

    CompletableFuture<List<String>> frame(List<String> lines, RequestTag tag, int client) {
      List<Request> requests = lines.stream().map(RemoteSlot::request).toList();
      ByteBuf frame = Unpooled.buffer(4096);
      StreakFrame.begin(frame, requests.stream().mapToInt(StreakFrame::rowsOf).sum());
      for (int i = 0, row = 0; i < lines.size(); i++) {
        for (int end = row + StreakFrame.rowsOf(requests.get(i)); row < end; row++) {
          StreakFrame.route(frame, row, slotOf(lines.get(i)), node.bench.epoch);
        }
        frame.writeBytes(requests.get(i).raw());
      }
      FrameAnswer answer = new FrameAnswer(lines.size(), new CompletableFuture<>());
      PeerRequest request = new PeerRequest(RemoteSlot.TABLE, 0, 0, node.bench.epoch, PeerRequest.Order.NONE,
          2, 1000, frame, client, tag);
      node.loop.execute(() -> {
        frames.add(
            new ForwardedFrame(new ForwardedFrame.Context(node.jobs, node.bench, tasks, longReplies, held),
                request, answer));
        frames.run();
      });
      return answer.replies;
    }

    CompletableFuture<String> send(Request request, int slot, @Nullable Tagged tagged) {
      EncodedReply reply = new EncodedReply(new CompletableFuture<>());
      SlotTask task = new SlotTask(RemoteSlot.TABLE, slot, node.bench.epoch, request,
          Objects.requireNonNull(node.jobs.find(request)), reply, false, CLIENT, tagged);
      node.loop.execute(() -> tasks.run(List.of(task)));
      return reply.text;
    }

    String readPieces(String marker) {
      byte[] number = marker.substring(1).getBytes(ISO_8859_1);
      assertThat(number).hasSize(Long.BYTES);
      Pieces pieces = new Pieces(new StringBuilder(), new CompletableFuture<>(),
          answer -> longReplies.next(ByteBuffer.wrap(number).getLong(), 2, answer));
      pieces.ask.accept(pieces);
      return pieces.whole.join();
    }

    /** As replays of a frame, if there is a tag. */
    List<String> oneByOne(List<String> lines, @Nullable RequestTag tag) {
      List<CompletableFuture<String>> replies = IntStream.range(0, lines.size())
          .mapToObj(i -> send(RemoteSlot.request(lines.get(i)), slotOf(lines.get(i)),
              tag == null ? null : new Tagged(tag.withPart(i + 1), 2, CLIENT)))
          .toList();
      return replies.stream().map(CompletableFuture::join).toList();
    }
  }

  private record EncodedReply(CompletableFuture<String> text) implements TaskReply {
    @Override
    public void done(Reply reply) {
      ByteBuf out = Unpooled.buffer();
      ReplyEncoder.write(reply, 2, out);
      text.complete(out.toString(ISO_8859_1));
    }

    @Override
    public void refused(Verdict why) {
      text.complete(why.name());
    }
  }

  private record FrameAnswer(int commands,
      CompletableFuture<List<String>> replies) implements PeerService.Answer {
    @Override
    public void reply(ByteBuf answer) {
      List<String> texts = new ArrayList<>();
      int from = 0;
      for (int end : Objects.requireNonNull(StreakFrame.ends(answer, commands))) {
        texts.add(answer.toString(from, end - from, ISO_8859_1));
        from = end;
      }
      answer.release();
      replies.complete(texts);
    }

    @Override
    public void reply(Reply reply, int protocol) {
      replies.completeExceptionally(new AssertionError(reply));
    }

    @Override
    public void continues(long reply, ByteBuf bytes) {
      replies.completeExceptionally(new AssertionError("a frame's answer is whole"));
    }

    @Override
    public void refuse(PeerStatus status, long epoch) {
      replies.completeExceptionally(new AssertionError(status));
    }
  }

  private record Pieces(StringBuilder text, CompletableFuture<String> whole,
      Consumer<PeerService.Answer> ask) implements PeerService.Answer {
    @Override
    public void reply(ByteBuf last) {
      append(last);
      whole.complete(text.toString());
    }

    @Override
    public void reply(Reply reply, int protocol) {
      whole.completeExceptionally(new AssertionError(reply));
    }

    @Override
    public void continues(long reply, ByteBuf bytes) {
      append(bytes);
      Thread.startVirtualThread(() -> ask.accept(this));
    }

    @Override
    public void refuse(PeerStatus status, long epoch) {
      whole.completeExceptionally(new AssertionError(status));
    }

    private void append(ByteBuf piece) {
      text.append(piece.toString(ISO_8859_1));
      piece.release();
    }
  }

  private static int slotOf(String line) {
    return line.contains(" far") ? 1 : 0;
  }

  private static RequestTag tag(int sequence, int attempt) {
    return new RequestTag(1, sequence, 0, sequence, sequence, attempt, attempt > 0);
  }

  private List<String> frame(String... lines) {
    return new Peer(node).frame(List.of(lines), tag(0, 0), CLIENT).join();
  }

  private void failOver() {
    node.store.flush();
    node.bench.epoch++;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void framesAndTheirReplaysAnswerAsSingleCommandsDo(long seed) {
    Random random = new Random(seed);
    try (RemoteSlot reference = new RemoteSlot(directory.resolve("reference"))) {
      Peer single = new Peer(reference);
      Peer replays = new Peer(node);
      for (int round = 0; round < 60; round++) {
        List<String> keys = random.nextBoolean() ? List.of("a", "b") : List.of("a", "far");
        List<String> lines = Stream.generate(
            () -> COMMANDS.get(random.nextInt(COMMANDS.size())).formatted(keys.get(random.nextInt(2))))
            .limit(4 + random.nextInt(20)).toList();
        List<String> expected = single.oneByOne(lines, null);
        node.engine.missPercent = 50 * random.nextInt(3);
        Peer peer = new Peer(node);
        CompletableFuture<List<String>> original = peer.frame(lines, tag(round, 0), CLIENT);
        if (random.nextBoolean()) {
          // The connection breaks, and the replays race with the commands that wait for a fetch.
          node.loop.execute(peer.tasks::discard);
          assertThat(replays.oneByOne(lines, tag(round, 1))).as("%s", lines).isEqualTo(expected);
          original.join();
        } else {
          assertThat(original.join()).as("%s", lines).isEqualTo(expected);
        }
        if (random.nextBoolean()) {
          failOver();
          assertThat(replays.oneByOne(lines, tag(round, 2))).as("%s", lines).isEqualTo(expected);
        }
      }
    }
  }

  @Test
  void uncachedFrameIsOneFetchOneRecordAndOneStoredReply() {
    List<String> lines = IntStream.range(0, 16)
        .mapToObj(i -> i % 2 == 0 ? "SET k" + i + " v" : "HINCRBY k" + i + " f 1").toList();
    new Peer(node).oneByOne(lines, null);
    failOver();
    node.engine.roundTrips.set(0);

    assertThat(frame(lines.toArray(String[]::new))).hasSize(16).containsOnly("+OK\r\n", ":2\r\n");
    assertThat(node.engine.roundTrips).hasValue(1);
    AtomicInteger storedReplies = new AtomicInteger();
    long records = node.executor.oneSlot().run(RemoteSlot.TABLE, 0, node.bench.epoch, (batch, _) -> {
      storedReplies.set(0);
      InternalKeys keys = new InternalKeys(batch, RemoteSlot.TABLE, 0);
      keys.deleteIf(Layout.INTERNAL_FROM, (_, _) -> storedReplies.incrementAndGet() < 0);
      return keys.index();
    });
    assertThat(records).isEqualTo(lines.size() + 1);
    assertThat(storedReplies).hasValue(1);
  }

  @Test
  void frameWithoutAClientNumberEndsWithTheFastPath() {
    assertThat(new Peer(node).frame(List.of("INCR n", "INCRBY n x", "INCR n"), tag(0, 0), 0).join())
        .containsExactly(":1\r\n");
  }

  @Test
  void blockedClientIsServedBetweenTheCommandsOfAFrame() {
    String blocking = RemoteSlot.request("BLPOP q 0").raw().toString(ISO_8859_1);
    CompletableFuture<String> popped = new Peer(node).send(Request.of("WAIT", "PARK", "ticket", blocking), 0,
        null);
    List<String> lines = List.of("HSET h f 1", "RPUSH q a", "LPOP q", "RPUSH q b", "LLEN q");
    List<String> replies = frame(lines.toArray(String[]::new));

    assertThat(replies).containsExactly(":1\r\n", ":1\r\n", "$-1\r\n", ":1\r\n", ":1\r\n");
    assertThat(popped.join()).endsWith("a\r\n");
    failOver();
    assertThat(new Peer(node).oneByOne(lines, tag(0, 1))).isEqualTo(replies);
  }

  @Test
  void streamedReplySeesTheWritesOfItsOwnRecord() {
    Peer peer = new Peer(node);
    peer.oneByOne(List.of("RPUSH q" + " element".repeat(3000)), null);
    node.longReplyBytes = 1000;
    String unread = peer.frame(List.of("LRANGE q 0 -1"), tag(0, 0), CLIENT).join().getFirst();
    List<String> replies = peer
        .frame(List.of("LSET q -1 changed", "LRANGE q 0 -1", "LLEN q"), tag(1, 0), CLIENT)
        .join();

    assertThat(replies.getLast()).isEqualTo(SKIPPED);
    assertThat(peer.readPieces(replies.get(1))).startsWith("*3000\r\n").endsWith("changed\r\n");
    assertThat(peer.readPieces(unread)).endsWith("element\r\n");
  }

  @Test
  void commandsOfASlotThatHasMovedAreSkipped() {
    node.bench.movedSlot = 1;
    assertThat(frame("LPUSH a x", "LPUSH far x", "LPUSH a x", "LLEN far")).containsExactly(":1\r\n", SKIPPED,
        ":2\r\n", SKIPPED);
  }

  @Test
  void largeReplyEndsTheFrameAndIsTooLongToReplay() {
    new Peer(node).oneByOne(List.of("RPUSH q " + "x".repeat(1 << 20) + " next"), null);
    List<String> lines = List.of("LLEN q", "LPOP q", "LPOP q");
    Peer peer = new Peer(node);
    List<String> replies = peer.frame(lines, tag(0, 0), CLIENT).join();

    assertThat(peer.readPieces(replies.get(1))).hasSizeGreaterThan(1 << 20);
    assertThat(replies.get(2)).isEqualTo(SKIPPED);
    failOver();
    assertThat(new Peer(node).oneByOne(lines, tag(0, 1))).containsExactly(":2\r\n",
        "-IOERR the command was executed, but its reply was lost and is too long to replay\r\n",
        "$4\r\nnext\r\n");
  }
}
