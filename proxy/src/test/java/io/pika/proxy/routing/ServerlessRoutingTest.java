package io.pika.proxy.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.rpc.WakeTableReply;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.activation.IdleWaits;
import io.pika.proxy.activation.Waker;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.StreakRequests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A gateway's router on simulated time. The test plays the manager and the compute nodes. */
class ServerlessRoutingTest implements Upstream {
  private static final int TABLE = 7;
  private static final PeerOutcome LOST = new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.CONNECTION_LOST);
  private static final PeerOutcome REFUSED = new PeerOutcome.Refused(PeerStatus.NOT_LEADER, 0);

  private final Topology topology = new Topology();
  private final SimTimer timer = new SimTimer();
  private final List<Sent> sent = new ArrayList<>();
  private final Set<Integer> preconnected = new HashSet<>();
  private final List<Reply> replies = new ArrayList<>();
  private final Activator activator = new Activator(topology, new Manager(), this, timer,
      Duration.ofSeconds(30));
  private final FakeTable local = new FakeTable();
  private final Router router = new Router(1, topology, local, Runnable::run, Runnable::run, this, timer,
      new Random(1), RouterOptions.DEFAULTS, activator);
  private final Waits waits = new Waits(1, topology, (_, _, _, _, answer) -> answer.refused(), Runnable::run,
      this, timer, RouterOptions.DEFAULTS, router.stats(), 0, activator);
  private CompletableFuture<WakeTableReply> managerReply = CompletableFuture
      .completedFuture(WakeTableReply.getDefaultInstance());
  private int wakeCalls;
  private int compute = 10;
  private Tenancy tenancy = Tenancy.DEFAULT;

  private record Sent(int node, String words, int timeoutMs, @Nullable RequestTag sentTag,
      Callback callback) {
    RequestTag tag() {
      return Objects.requireNonNull(sentTag);
    }

    void answer(String resp) {
      callback.done(new PeerOutcome.Answered(Unpooled.copiedBuffer(resp, StandardCharsets.US_ASCII)));
    }
  }

  @Override
  public void send(int node, PeerRequest request, Callback callback) {
    String words = request.command().toString(StandardCharsets.ISO_8859_1).replaceAll("[*$]\\d+\r\n", "")
        .replace("\r\n", " ").strip();
    request.command().release();
    sent.add(new Sent(node, words, request.timeoutMs(), request.tag(), callback));
  }

  @Override
  public void expect(int node) {
    preconnected.add(node);
  }

  private final class Manager implements Waker {
    @Override
    public CompletableFuture<WakeTableReply> wake(int table) {
      assertThat(table).isEqualTo(TABLE);
      wakeCalls++;
      return managerReply;
    }

    @Override
    public CompletableFuture<WakeTableReply> makeRoom(int table, long requestBytes) {
      return wake(table);
    }
  }

  @BeforeEach
  void createSuspended() {
    publish(Phase.SUSPENDED);
  }

  private void publish(Phase... phases) {
    Stream.of(phases).forEach(phase -> publish(Serverless.Activation.of(phase, 0)));
  }

  private void publish(Serverless.Activation state) {
    compute += state.phase() == Phase.WAKING ? 1 : 0;
    int leader = state.phase() == Phase.SUSPENDED ? SlotRange.NO_LEADER : compute;
    Table table = new Table(TABLE, "shop", 2, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 1, compute, leader, List.of(leader))), 0,
        new Serverless(1, new Serverless.Storage(2, 1, "shop/"), 0, state), tenancy);
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));
  }

  private void suspendWithIdle(String asked, String resolved) {
    IdleWaits idle = new IdleWaits();
    idle.add(request(asked), request(resolved));
    publish(new Serverless.Activation(Phase.SUSPENDED, "", 0, Bytes.of(idle.encode())));
  }

  private static Request request(String line) {
    return Request.of(line.split(" ", -1));
  }

  private Table table() {
    return Objects.requireNonNull(topology.table(TABLE));
  }

  private void route(String... lines) {
    Stream.of(lines).forEach(line -> router.route(table(), request(line), 2, local, replies::add));
  }

  private Waits.Wait block(String line) {
    return waits.begin(table(), request(line), 2, replies::add);
  }

  private void pass(long ms) {
    AtomicBoolean passed = new AtomicBoolean();
    timer.after(ms, () -> passed.set(true));
    while (!passed.get()) {
      timer.step();
    }
  }

  private void useEveryRoute() {
    route("SET a 1", "GET a", "MGET a b c d", "DBSIZE", "SCAN 0");
    block("BLPOP q 0");
  }

  private void assertEveryRouteFailed(String error) {
    assertThat(replies).hasSize(6)
        .allSatisfy(reply -> assertThat(((Reply.Err) reply).text()).startsWith(error));
    assertThat(sent).isEmpty();
    assertThat(activator.heldRequests()).isZero();
  }

  @Test
  void heldRequestsOutlastTheRequestTimeoutAndLeaveInOrderWhenTheTableIsActive() {
    route("SET a 1", "SET a 2", "GET a", "DBSIZE");
    pass(1);
    assertThat(wakeCalls).isOne();
    publish(Phase.WAKING);
    pass(29_000);
    assertThat(preconnected).containsExactly(compute);
    assertThat(sent).isEmpty();
    assertThat(activator.heldRequests()).isEqualTo(4);
    publish(Phase.ACTIVE);
    assertThat(sent).extracting(Sent::words).containsExactly("SET a 1", "SET a 2", "GET a", "DBSIZE");
    assertThat(sent.getFirst().timeoutMs).isEqualTo(5_000);
    assertThat(activator.stats().wakes().sum()).isOne();
  }

  /** Another table has taken its number, and it has woken again. */
  private void replace() {
    publish(Phase.SUSPENDED);
    tenancy = tenancy.withIdentity(99, 99);
    publish(Phase.WAKING, Phase.ACTIVE);
    pass(100);
  }

  @Test
  void aReplayToAReplacedTableOnlyLooksForItsReply() {
    publish(Phase.WAKING, Phase.ACTIVE);
    route("INCR a");
    sent.removeFirst().callback.done(LOST);
    replace();
    assertThat(sent.getLast().tag().isLookup()).isTrue();
    sent.getLast().answer("-" + RouteErrors.SWITCHED.text() + "\r\n");
    assertThat(replies).containsExactly(RouteErrors.SWITCHED);
  }

  @Test
  void aSplitWriteResumesWithTheKeysThatAReplacedTableHasLeft() {
    publish(Phase.WAKING, Phase.ACTIVE);
    List<String> left = new ArrayList<>();
    router.route(table(), request("DEL a d"), 2, local, new ResumableSink() {
      @Override
      public void reply(Reply reply) {
        replies.add(reply);
      }

      @Override
      public void resume(UnaryOperator<Request> rest, UnaryOperator<Reply> merge) {
        Request part = rest.apply(request("DEL a d"));
        left.add(part.text(0) + " " + part.text(part.size() - 1));
        replies.add(merge.apply(Reply.of(part.size() - 1L)));
      }
    });
    sent.getFirst().answer(":1\r\n");
    sent.get(1).callback.done(REFUSED);
    replace();
    assertThat(left).containsExactly(sent.get(1).words);
    assertThat(replies).containsExactly(Reply.of(2));
  }

  /** Activates the table on a shared node that accepts 2 MB, and routes a large write with a small one behind it. */
  private void sendLargeRequest(int megabytes, WakeTableReply.Builder answer) {
    managerReply = CompletableFuture.completedFuture(answer.setMaxRequestBytes(2 << 20).build());
    publish(Phase.WAKING, Phase.ACTIVE);
    NodeInfo shared = new NodeInfo(compute, "shared", 0, 0, 1, 0, "",
        new NodeProfile("shared", Set.of(NodeRole.COMPUTE), 0, 0).withShared(true));
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(shared), List.of(), List.of(), List.of()));
    route("SET a " + "x".repeat(megabytes << 20), "SET a 2");
    pass(100);
  }

  private List<String> sentStarts() {
    return sent.stream().map(each -> each.words.substring(0, "SET a x".length())).toList();
  }

  @Test
  void aRequestThatIsTooLargeForASharedNodeWaitsForThePromotionAndIsNotOvertaken() {
    sendLargeRequest(3, WakeTableReply.newBuilder().setRetry(true));
    pass(10_000);
    assertThat(sent).isEmpty();
    publish(Phase.WAKING, Phase.ACTIVE);
    assertThat(sentStarts()).containsExactly("SET a x", "SET a 2");
    assertThat(replies).isEmpty();
  }

  @Test
  void aRefusedPromotionFailsOnlyTheLargeRequest() {
    sendLargeRequest(3, WakeTableReply.newBuilder().setRefusal("set the class"));
    assertThat(replies).containsExactly(Reply.error("ERR set the class"));
    assertThat(sentStarts()).containsExactly("SET a 2");
  }

  @Test
  void soDoesOneThatNeverEnds() {
    sendLargeRequest(3, WakeTableReply.newBuilder().setRetry(true));
    pass(25_000);
    assertThat(replies).extracting(Reply::errorCode).containsExactly("TRYAGAIN");
    assertThat(sentStarts()).containsExactly("SET a 2");
  }

  @Test
  void theLimitOfASharedNodeIsAskedForOnce() {
    sendLargeRequest(1, WakeTableReply.newBuilder());
    pass(10_000);
    route("SET a " + "y".repeat(1 << 20));
    assertThat(sentStarts()).containsExactly("SET a x", "SET a 2", "SET a y");
    assertThat(wakeCalls).isOne();
  }

  @Test
  void withoutAManagerTheSharedNodeDecidesAboutALargeRequest() {
    sendLargeRequest(3, WakeTableReply.newBuilder().setRetry(true));
    managerReply = CompletableFuture.failedFuture(new IOException("unreachable"));
    pass(2_000);
    assertThat(sentStarts()).containsExactly("SET a x", "SET a 2");
  }

  @Test
  void theKeysOfATableWithOneSlotMayComeInPieces() {
    Table table = new Table(TABLE + 1, "one", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, compute, compute, List.of(compute))), 0,
        new Serverless(1, new Serverless.Storage(2, 1, "one/"), 0,
            Serverless.Activation.of(Phase.ACTIVE, 0)));
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));

    router.route(table, request("KEYS *"), 2, local, replies::add);
    sent.getFirst().callback()
        .done(new PeerOutcome.Continues(1, Unpooled.copiedBuffer("*2\r\n", StandardCharsets.US_ASCII)));

    assertThat(replies).singleElement().isInstanceOf(Reply.InPieces.class);
    replies.getFirst().release();
    assertThat(sent).as("the leader is told to discard the rest").hasSize(2);
  }

  @Test
  void finalRefusalFailsEveryRouteAtOnce() {
    managerReply = CompletableFuture
        .completedFuture(WakeTableReply.newBuilder().setRefusal("no pool").build());
    useEveryRoute();
    pass(1);
    assertEveryRouteFailed("CLUSTERDOWN table 'shop' cannot wake: no pool");
  }

  @Test
  void wakeErrorFailsHeldAndLaterRequestsAtOnce() {
    useEveryRoute();
    publish(new Serverless.Activation(Phase.WAKING, "damaged object", 0, Bytes.EMPTY));
    assertEveryRouteFailed("CLUSTERDOWN table 'shop' cannot wake: damaged object");
    replies.clear();
    useEveryRoute();
    pass(1);
    assertEveryRouteFailed("CLUSTERDOWN table 'shop' cannot wake: damaged object");
  }

  @Test
  void timeoutNamesTheLastCause() {
    managerReply = CompletableFuture.failedFuture(new IOException());
    useEveryRoute();
    timer.runAll();
    assertEveryRouteFailed("CLUSTERDOWN table 'shop' cannot wake: the manager is unreachable");
    replies.clear();
    useEveryRoute();
    pass(10_000);
    managerReply = CompletableFuture
        .completedFuture(WakeTableReply.newBuilder().setRefusal("the pool is empty").setRetry(true).build());
    pass(19_000);
    assertThat(replies).isEmpty();
    timer.runAll();
    assertEveryRouteFailed("CLUSTERDOWN table 'shop' cannot wake: the pool is empty");
  }

  @Test
  void dropEndsHeldRequests() {
    useEveryRoute();
    topology.apply(
        new TopologyChange(topology.version() + 1, false, List.of(), List.of(), List.of(), List.of(TABLE)));
    assertEveryRouteFailed("ERR this table was dropped");
  }

  @Test
  void heldRequestsAreBounded() {
    IntStream.rangeClosed(0, 16_384).forEach(_ -> route("GET a"));
    IntStream.range(0, 16_384).forEach(_ -> route("DBSIZE"));
    pass(1);
    assertThat(replies).extracting(Reply::errorCode).containsExactly("TRYAGAIN", "TRYAGAIN");
  }

  @Test
  void writesRefusedByASuspendGoToTheSuccessorBeforeLaterOnes() {
    publish(Phase.WAKING, Phase.ACTIVE);
    route("SET a 1", "SET a 2");
    publish(Phase.SUSPENDING);
    route("SET a 3");
    sent.removeFirst().answer("+OK\r\n");
    publish(Phase.SUSPENDED, Phase.WAKING, Phase.ACTIVE);
    sent.removeFirst().callback.done(REFUSED);
    assertThat(sent).allMatch(each -> each.node == compute).extracting(Sent::words).containsExactly("SET a 2",
        "SET a 3");
  }

  @Test
  void afterACrashWhatWasSentIsReplayedInOrder() {
    publish(Phase.WAKING, Phase.ACTIVE);
    route("SET a 1", "GET a", "SET a 2");
    assertThat(sent).extracting(Sent::timeoutMs).containsOnly(30_000);
    long session = sent.getFirst().tag().session();
    List.of(new PeerOutcome.Refused(PeerStatus.UNCONFIRMED, 0), LOST,
        new PeerOutcome.NotSent(PeerOutcome.NotSent.Cause.UNREACHABLE))
        .forEach(outcome -> sent.removeFirst().callback.done(outcome));
    publish(Phase.WAKING);
    pass(10_000);
    publish(Phase.ACTIVE);
    assertThat(replies).isEmpty();
    assertThat(sent).extracting(Sent::words).containsExactly("SET a 1", "GET a", "SET a 2");
    assertThat(sent).extracting(Sent::tag).allMatch(tag -> tag.session() == session)
        .extracting(RequestTag::sequence).containsExactly(0L, 1L, 2L);
    assertThat(sent).extracting(each -> each.tag().attempt()).containsExactly(1, 1, 0);
  }

  /** Admits everything but SPOP, and rewrites EVALSHA as a gateway does. */
  private static final class Session implements FrameSender {
    @Override
    public int client() {
      return 1;
    }

    @Override
    public RequestLimits limits() {
      return RequestLimits.DEFAULT;
    }

    @Override
    public boolean mayBeginWith(Command command) {
      return true;
    }

    @Override
    public StreakRequests.Filter filter() {
      return StreakRequests.Filter.ALL;
    }

    @Override
    public @Nullable Request admit(Request request) {
      if (request.command() == Command.EVALSHA) {
        return request("EVAL text 1 a");
      }
      return request.command() == Command.SPOP ? null : request.retain();
    }
  }

  /** The keys a and b are in different slots. */
  private @Nullable SplitStreak sendFrame(String... lines) {
    ByteBuf in = Unpooled.buffer();
    Stream.of(lines).forEach(line -> in.writeBytes(request(line).raw()));
    StreakRouter frames = router.streakRouter();
    SplitStreak frame = frames.cutFrames(table(), in, new Session(), ByteBufAllocator.DEFAULT);
    if (frame != null) {
      frames.send(frame, TABLE, 2, (_, _) -> fail("the gateway leads no slot"), () -> {});
    }
    return frame;
  }

  @Test
  void lostFrameIsReplayedCommandByCommandUnderItsTag() {
    publish(Phase.WAKING, Phase.ACTIVE);
    assertThat(sendFrame("SET a 1", "HSET b f 1", "MGET b b", "EVALSHA hash 1 a")).isNotNull();
    assertThat(sent).hasSize(1);
    Sent frame = sent.removeFirst();
    assertThat(frame.words).endsWith("SET a 1 HSET b f 1 MGET b b EVAL text 1 a");
    frame.callback.done(LOST);

    assertThat(sent).extracting(Sent::words).containsExactly("SET a 1", "HSET b f 1", "MGET b b",
        "EVAL text 1 a");
    assertThat(sent).extracting(Sent::tag)
        .allMatch(tag -> tag.isReplay() && tag.sequence() == frame.tag().sequence())
        .extracting(RequestTag::part).containsExactly(1, 2, 3, 4);
  }

  @Test
  void frameEndsBeforeACommandThatMustGoAlone() {
    String push = "LPUSH a x";
    assertThat(sendFrame(push, push, push, push)).as("the table is suspended").isNull();
    publish(Phase.WAKING, Phase.ACTIVE);
    for (String alone : List.of("SPOP a", "RENAME a b", "MSET a 1 b 2")) {
      sendFrame(push, push, push, push, push, push, push, push, alone, push);
      assertThat(sent.removeFirst().words).endsWith((push + " ").repeat(8).strip()).doesNotContain(alone);
    }
  }

  @Test
  void onlyAWriterThatAnswersTooFewCommandsDeclinesFrames() {
    publish(Phase.WAKING, Phase.ACTIVE);
    String[] lines = {"INCR a", "LPOP a", "LPOP a", "LPOP a"};
    SplitStreak ofEarlierRelease = Objects.requireNonNull(sendFrame(lines));
    sent.getLast().answer(":1\r\n" + "\0\0\0\4" + "\0\1");
    SplitStreak withSkipped = Objects.requireNonNull(sendFrame(lines));
    sent.getLast().answer(":2\r\n\0\0\0" + "\0\0\0\4\0\0\0\5\0\0\0\6\0\0\0\7" + "\0\4");

    assertThat(ofEarlierRelease.isDeclined()).isTrue();
    assertThat(withSkipped.isDeclined()).isFalse();
  }

  @Test
  void cellIsReusedUnlessAnAttemptMayStillArrive() {
    publish(Phase.WAKING, Phase.ACTIVE);
    route("INCR a");
    sent.getLast().answer(":1\r\n");
    route("INCR a");
    sent.getLast().callback.done(LOST);
    pass(100);
    sent.getLast().answer(":2\r\n");
    route("INCR a");

    assertThat(sent).extracting(each -> each.tag().cell()).containsExactly(0, 0, 0, 1);
    assertThat(sent.getLast().tag().acknowledged()).isEqualTo(2);
  }

  @Test
  void writesThatCannotBeReplayedReportAnUnknownOutcome() {
    publish(Phase.WAKING, Phase.ACTIVE);
    route("INCR a", "FLUSHDB", "PKPATTERNMATCHDEL *");
    block("BLPOP q 0");
    publish(Phase.WAKING);
    List.copyOf(sent).forEach(each -> each.callback.done(LOST));
    timer.runAll();

    assertThat(replies).hasSize(4).allSatisfy(reply -> assertThat(((Reply.Err) reply).text())
        .startsWith("IOERR").contains("outcome of this write is unknown"));
  }

  @Test
  void lostPopWakesItsTableAndBlocksAgainIfItWasNotServed() {
    publish(Phase.WAKING, Phase.ACTIVE);
    block("BLPOP q 0");
    sent.getLast().callback.done(LOST);
    suspendWithIdle("BLPOP q 0", "BLPOP q 0");
    pass(100);
    assertThat(wakeCalls).isPositive();
    publish(Phase.WAKING, Phase.ACTIVE);
    sent.getLast().answer("*-1\r\n");

    assertThat(replies).isEmpty();
    assertThat(sent).extracting(each -> each.tag().attempt()).containsExactly(0, 1, 0);
    assertThat(sent).extracting(each -> each.tag().sequence()).containsExactly(0L, 0L, 1L);
  }

  @Test
  void idlePopSurvivesASuspendAndTimesOutWithoutAWakeOrATimer() {
    publish(Phase.WAKING, Phase.ACTIVE);
    Waits.Wait old = block("BLPOP q 9");
    publish(Phase.SUSPENDING);
    sent.removeFirst().callback.done(REFUSED);
    pass(1_000);
    suspendWithIdle("BLPOP q 9", "BLPOP q 9");
    pass(1_000);
    assertThat(timer.step()).isFalse();
    assertThat(replies).isEmpty();
    old.expire();
    block("BLPOP q 1").expire();
    assertThat(replies).containsExactly(Reply.NULL_ARRAY, Reply.NULL_ARRAY);
    assertThat(wakeCalls).isZero();
  }

  @Test
  void idleReadResumesFromTheLastIdOfTheSuspendedStream() {
    suspendWithIdle("XREAD BLOCK 0 STREAMS s $", "XREAD BLOCK 0 STREAMS s 7-1");
    block("XREAD BLOCK 0 STREAMS s $");
    publish(Phase.WAKING);
    pass(60_000);
    publish(Phase.ACTIVE);
    assertThat(sent).hasSize(1);
    assertThat(sent.getFirst().words).contains(" PARK ").endsWith("STREAMS s 7-1");
    assertThat(wakeCalls).isZero();
  }

  @Test
  void popThatTimesOutDuringTheWakeStillChecksTheTable() {
    block("BLPOP q 0.001").expire();
    pass(1_000);
    publish(Phase.WAKING, Phase.ACTIVE);
    sent.getFirst().callback.done(REFUSED);
    sent.clear();
    pass(100);
    assertThat(replies).isEmpty();
    assertThat(sent).extracting(each -> each.words.split(" ", -1)[1]).containsExactly(Waits.PARK,
        Waits.UNPARK);
  }

  @Test
  void expiredPopFailsIfASuspendNeverFinishes() {
    publish(Phase.WAKING, Phase.ACTIVE, Phase.SUSPENDING);
    block("BLPOP q 1").expire();
    pass(31_000);
    assertThat(replies).extracting(Reply::errorCode).containsExactly("CLUSTERDOWN");
  }

  @Test
  void popOfADisconnectedClientIsNeverSent() {
    Waits.Wait wait = block("BLPOP q 1");
    wait.expire();
    wait.cancel();
    publish(Phase.WAKING, Phase.ACTIVE);
    timer.runAll();
    assertThat(replies).containsExactly(Reply.NULL_ARRAY);
    assertThat(sent).isEmpty();
  }
}
