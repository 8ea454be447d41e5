package io.pika.node.gateway.readrouting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Acks;
import io.pika.core.model.ComputeLayout;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.node.log.position.Position;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** A table with one slot, its leader and its replicas. Messages arrive in random order, and a read returns the index that it saw. */
final class SimulatedReplicas implements Upstream, LocalReplica, PeerTimer {
  static final int SELF = 9;
  static final int LEADER = 1;
  static final List<Integer> READERS = List.of(2, 3, 4);
  static final Table SERVERLESS = serverless(READERS);
  static final Table CLASSIC = new Table(1, "shop", 1, TableState.READY, false, "",
      List.of(new SlotRange(0, 0, 1, LEADER, List.of(LEADER, SELF))));

  final Random random;
  final ReplicaRouter router;
  final Deque<Runnable> loop = new ArrayDeque<>();
  final List<Runnable> network = new ArrayList<>();
  final Map<Integer, Long> applied = new HashMap<>(Map.of(2, 0L, 3, 0L, 4, 0L, SELF, 0L));
  long logged;
  long committed;
  long leaderEpoch = 1;
  double failureRate;
  private long nowMs;

  SimulatedReplicas(long seed) {
    random = new Random(seed);
    router = new ReplicaRouter(SELF, new Topology(), this, this, this, () -> random);
  }

  static Table serverless(List<Integer> readers) {
    Serverless state = new Serverless(1, new Serverless.Storage(5, 1, "shop/"), 0,
        Serverless.Activation.of(Serverless.Phase.ACTIVE, 0));
    ComputeLayout layout = ComputeLayout.EMPTY
        .withReaders(readers.stream().map(node -> new ComputeLayout.Reader(node, node, true)).toList());
    return new Table(1, "shop", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, 1, LEADER, List.of(LEADER))), 0, state.with(layout));
  }

  void runLoop() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  /** Readers apply committed records; the follower also applies others. */
  void step() {
    nowMs += 10;
    switch (random.nextInt(8)) {
      case 0 -> committed = random.nextLong(committed, logged + 1);
      case 1 -> applied.put(READERS.get(random.nextInt(READERS.size())), committed);
      case 2 -> applied.put(SELF, logged);
      default -> {
        if (!network.isEmpty()) {
          network.remove(random.nextInt(network.size())).run();
        }
      }
    }
    runLoop();
  }

  void settle() {
    while (!loop.isEmpty() || !network.isEmpty()) {
      step();
    }
  }

  /** Reads the leader's index now, and reports it once it is committed. */
  void readLeader(LongConsumer then) {
    long index = logged;
    when(() -> committed >= index, () -> then.accept(index));
  }

  private void when(BooleanSupplier condition, Runnable then) {
    network.add(() -> {
      if (condition.getAsBoolean()) {
        then.run();
      } else {
        when(condition, then);
      }
    });
  }

  @Override
  public void send(int node, PeerRequest request, Callback callback) {
    if (node == LEADER) {
      network.add(() -> readLeader(
          index -> answer(ReadFrames.encodePositions(List.of(new Position(leaderEpoch, index))), callback)));
    } else {
      serve(node, ReadFrames.decodeReads(request.command()).reads(), callback);
    }
  }

  @Override
  public void read(int table, int protocol, ReadFrames.Reads reads, Executor executor, Callback callback) {
    serve(SELF, reads.reads(), callback);
  }

  private void serve(int node, List<ReadFrames.Read> reads, Callback callback) {
    when(() -> applied.getOrDefault(node, 0L) >= reads.getFirst().minimum().index(), () -> {
      long index = applied.getOrDefault(node, 0L);
      ByteBuf out = Unpooled.buffer();
      for (int i = 0; i < reads.size() && !fails(); i++) {
        ReadFrames.writeResult(new Position(1, index), Reply.of(index), 2, out);
      }
      answer(out, callback);
    });
  }

  private void answer(ByteBuf bytes, Callback callback) {
    ByteBuf sent = fails() ? bytes.writeByte(0) : bytes;
    network.add(() -> callback.done(
        fails()
            ? new PeerOutcome.Unknown(PeerOutcome.Unknown.Cause.DEADLINE)
            : new PeerOutcome.Answered(sent)));
  }

  private boolean fails() {
    return random.nextDouble() < failureRate;
  }

  @Override
  public boolean follows(Table table, int slot) {
    return true;
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public void after(long delayMs, Runnable task) {
    long dueMs = nowMs + delayMs;
    when(() -> nowMs >= dueMs, task);
  }
}
