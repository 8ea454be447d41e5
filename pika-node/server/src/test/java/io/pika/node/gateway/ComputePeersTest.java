package io.pika.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.grpc.RefusalCounters;
import io.pika.core.model.Acks;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Limits;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.coordinator.transport.CrossTableRelay;
import io.pika.node.coordinator.transport.Relay;
import io.pika.node.coordinator.transport.TransactionFrames;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a trusted node relays for compute nodes. */
class ComputePeersTest {
  private static final int TABLE = 3;
  private static final int FOREIGN_TABLE = 4;
  private static final int SIBLING_TABLE = 5;
  private static final int SLEEPING_TABLE = 6;
  private static final int SIBLING_WRITER = 30;
  private static final int WRITER = 8;
  private static final int OTHER_WRITER = 9;
  private static final int READER = 10;
  private static final Request STEP = MessageCodec.request(new Message.Commit(new TransactionId(1, 1)));

  private final Topology topology = new Topology();
  private final List<String> events = new ArrayList<>();
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private PeerOutcome outcome = new PeerOutcome.Answered(Unpooled.EMPTY_BUFFER);

  ComputePeersTest() {
    topology.apply(new TopologyChange(1, true, List.of(),
        List.of(table(TABLE, 1, WRITER, OTHER_WRITER, Serverless.Phase.ACTIVE),
            table(FOREIGN_TABLE, 2, 20, 21, Serverless.Phase.ACTIVE),
            table(SIBLING_TABLE, 1, SIBLING_WRITER, 31, Serverless.Phase.ACTIVE),
            table(SLEEPING_TABLE, 1, 0, 0, Serverless.Phase.SUSPENDED)),
        List.of(), List.of()));
  }

  private static Table table(int id, int tenant, int first, int second, Serverless.Phase phase) {
    return new Table(id, "t" + id, 2, TableState.READY, false, "", CrossSlot.ATOMIC, Acks.NONE,
        List.of(
            new SlotRange(0, 0, 1, first, List.of(first)), new SlotRange(1, 1, 1, second, List.of(second))),
        0,
        new Serverless(1, new Serverless.Storage(2, 1, "t/"), 0,
            Serverless.Activation.of(phase, 0))
            .with(ComputeLayout.EMPTY.withReaders(List.of(new ComputeLayout.Reader(READER, 1, true)))),
        new Tenancy(tenant, id, Limits.NONE), null, ReadConsistency.STRONG);
  }

  @Test
  void aWritersStepReachesTheOtherWriterOfItsTable() {
    assertThat(send(WRITER, TABLE, 1, STEP)).containsExactly("sent to " + OTHER_WRITER, "answered");
  }

  @Test
  void nothingElseIsRelayedOrExecuted() {
    assertThat(List.of(send(WRITER, FOREIGN_TABLE, 1, STEP), send(READER, TABLE, 1, STEP),
        send(WRITER, TABLE, 2, STEP),
        send(WRITER, TABLE, 1, Request.of("GET", "a")),
        send(WRITER, TABLE, 1, TransactionFrames.run(Request.of("GET", "a")))))
        .containsOnly(List.of("UNKNOWN_TABLE"));
  }

  @Test
  void theWriterLearnsWhetherAFailedStepMayHaveRun() {
    outcome = new PeerOutcome.NotSent(PeerOutcome.NotSent.Cause.UNREACHABLE);
    assertThat(send(WRITER, TABLE, 1, STEP)).endsWith("NOT_LEADER");
    outcome = new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.CONNECTION_LOST);
    assertThat(send(WRITER, TABLE, 1, STEP)).endsWith("UNCONFIRMED");
  }

  @Test
  void theRecoveryOfAMoveReachesAnotherTableOfTheTenant() {
    assertThat(send(WRITER, TABLE, 0, across(SIBLING_TABLE, STEP)))
        .containsExactly("sent to " + SIBLING_WRITER, "answered");
    assertThat(send(WRITER, TABLE, 0, across(SLEEPING_TABLE, STEP))).containsExactly("woke " + SLEEPING_TABLE,
        "NOT_LEADER");
  }

  @Test
  void noOtherStepCrossesTablesAndNoneCrossesTenants() {
    Request abort = MessageCodec.request(new Message.Abort(new TransactionId(1, 1)));
    assertThat(send(WRITER, TABLE, 0, across(SIBLING_TABLE, abort))).containsExactly("UNKNOWN_TABLE");
    assertThat(send(READER, TABLE, 0, across(SIBLING_TABLE, STEP))).containsExactly("UNKNOWN_TABLE");
    assertThat(send(WRITER, TABLE, 0, across(FOREIGN_TABLE, STEP)))
        .isEqualTo(send(WRITER, TABLE, 0, across(999, STEP))).containsExactly("answered");
  }

  private static Request across(int table, Request step) {
    return Request.of(step.arg(0), "TO".getBytes(UTF_8), Integer.toString(table).getBytes(UTF_8),
        step.arg(1));
  }

  private List<String> send(int from, int table, int slot, Request request) {
    events.clear();
    Recorder node = new Recorder();
    Relay relay = new Relay(topology, (to, _, callback) -> {
      events.add("sent to " + to);
      callback.done(outcome);
    });
    CrossTableRelay across = new CrossTableRelay(topology, relay, id -> events.add("woke " + id),
        () -> CompletableFuture.completedFuture(true));
    PeerService.Session session = new ComputePeers((_, _, _) -> node, relay, across, topology, node,
        new RefusalCounters()).connected(from, Runnable::run, () -> true);
    session.request(
        new PeerRequest(table, slot, slot, 1, PeerRequest.Order.NONE, 2, 1000, request.retainedRaw()), node);
    session.batchEnd();
    while (!timers.isEmpty()) {
      timers.remove().run();
    }
    return List.copyOf(events);
  }

  private final class Recorder implements PeerService.Session, PeerService.Answer, PeerTimer {
    @Override
    public void request(PeerRequest request, PeerService.Answer answer) {
      events.add("executed");
    }

    @Override
    public void batchEnd() {}

    @Override
    public void room() {}

    @Override
    public void closed() {}

    @Override
    public void reply(ByteBuf reply) {
      events.add("answered");
    }

    @Override
    public void reply(Reply reply, int protocol) {
      events.add("answered");
    }

    @Override
    public void continues(long reply, ByteBuf bytes) {
      events.add("continued");
    }

    @Override
    public void refuse(PeerStatus status, long epoch) {
      events.add(status.name());
    }

    @Override
    public long nowMs() {
      return 0;
    }

    @Override
    public void after(long delayMs, Runnable task) {
      timers.add(task);
    }
  }
}
