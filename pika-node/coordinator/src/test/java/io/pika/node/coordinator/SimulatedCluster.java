package io.pika.node.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.node.transaction.protocol.Message;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Three nodes with the real coordinator, recovery and participants, on a seeded network. */
final class SimulatedCluster {
  static final int TABLE = 1;
  static final int NODES = 3;
  private static final int SLOTS = 8;
  private static final long TICK_MS = 250;

  final Scheduler scheduler = new Scheduler();
  final Random random;
  final TransactionStats stats = new TransactionStats();
  final List<SimulatedSlot> slots = new ArrayList<>();
  /** Of each message: it is refused, lost, delayed or duplicated, or its response is lost or delayed. */
  double faultRate;
  /** A step is the sending of a message, its arrival, or its response. */
  int steps;
  IntConsumer beforeStep = _ -> {};
  IntPredicate isUnreachable = _ -> false;
  private final TransactionMemory memory = new TransactionMemory(1 << 26);
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private Table table = new Table(TABLE, "bank", SLOTS, TableState.READY, false, "",
      IntStream.range(0, SLOTS).mapToObj(slot -> range(slot, 1, 1 + slot % NODES)).toList());

  SimulatedCluster(long seed, SimulatedSlot.Bug bug) {
    random = new Random(new SplittableRandom(seed).nextLong());
    IntStream.range(0, SLOTS).forEach(slot -> slots.add(new SimulatedSlot(slot, scheduler, bug)));
    IntStream.rangeClosed(1, NODES).forEach(id -> nodes.put(id, new Node(id)));
    tick();
  }

  private static SlotRange range(int slot, long epoch, int leader) {
    return new SlotRange(slot, slot, epoch, leader, List.of(leader));
  }

  private void tick() {
    slots.forEach(slot -> slot.tick(node(table.range(slot.slot()).leader()).recovery));
    scheduler.after(TICK_MS, this::tick);
  }

  private Node node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  int anyNode() {
    return 1 + random.nextInt(NODES);
  }

  SimulatedSlot slotOf(byte[] key) {
    return slots.get(table.slotOf(key));
  }

  byte[] keyIn(int slot) {
    return IntStream.range(0, 1000).mapToObj(i -> Bytes.of("key" + i).array())
        .filter(key -> table.slotOf(key) == slot).findFirst().orElseThrow();
  }

  /** If the node crashes, the outcome is unknown. */
  CompletableFuture<Reply> submit(int id, Procedure procedure) {
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    node(id).clients.add(reply);
    node(id).coordinator.submit(new Submission(TABLE, procedure,
        new Submission.Timeouts(30_000, 5000, 30_000), null, reply::complete));
    return reply;
  }

  /** The node restarts with empty memory. Its slots get new leaders, of which each node learns at another time. */
  void crash(int id) {
    Node crashed = node(id);
    crashed.alive = false;
    slots.stream().filter(slot -> table.range(slot.slot()).leader() == id).forEach(SimulatedSlot::failOver);
    table = table.withRanges(table.ranges().stream()
        .map(old -> old.leader() == id ? range(old.from(), old.epoch() + 1, anyNode()) : old).toList());
    nodes.put(id, new Node(id));
    nodes.values().forEach(node -> node.after(random.nextInt(300), node::learnTopology));
    crashed.clients.forEach(client -> client.complete(TransactionErrors.UNKNOWN));
  }

  /** Ends the faults, and checks that recovery leaves nothing behind. */
  void settle() {
    faultRate = 0;
    beforeStep = _ -> {};
    isUnreachable = _ -> false;
    scheduler.runFor(3 * Recovery.RETENTION_MS);
    for (SimulatedSlot slot : slots) {
      assertThat(slot.participant.isLocked()).as("lock of slot %d", slot.slot()).isFalse();
      assertThat(slot.participant.queue().size()).as("waiters").isZero();
      assertThat(slot.rows).as("prepared and decision rows").isEmpty();
    }
    assertThat(memory.usedBytes()).isZero();
  }

  private boolean fault() {
    return random.nextDouble() < faultRate;
  }

  private long latencyMs() {
    return random.nextInt(fault() ? 6000 : 2);
  }

  private final class Node implements Transport, PeerTimer {
    final Topology topology = new Topology();
    final Coordinator coordinator;
    final Recovery recovery;
    final List<CompletableFuture<Reply>> clients = new ArrayList<>();
    boolean alive = true;

    Node(int id) {
      learnTopology();
      Environment environment = new Environment(id, topology, this, this, () -> Instant.ofEpochMilli(nowMs()),
          stats);
      coordinator = new Coordinator(environment, (_, _, attempt) -> {
        scheduler.spawn(attempt);
        return true;
      }, memory, random.nextLong());
      recovery = new Recovery(environment);
    }

    void learnTopology() {
      topology.apply(
          new TopologyChange(topology.version() + 1, false, List.of(), List.of(table), List.of(), List.of()));
    }

    @Override
    public CompletableFuture<Delivery> send(Table known, int slot, Message message, long timeoutMs) {
      CompletableFuture<Delivery> result = new CompletableFuture<>();
      beforeStep.accept(steps++);
      after(timeoutMs, () -> result.complete(Delivery.Unanswered.UNKNOWN));
      long epoch = known.range(slot).epoch();
      if (!alive || isUnreachable.test(slot) || fault()) {
        result.complete(Delivery.Unanswered.REFUSED);
      } else if (!fault()) {
        scheduler.after(latencyMs(), () -> arrive(slot, epoch, message, result));
      }
      return result;
    }

    private void arrive(int slot, long epoch, Message message, CompletableFuture<Delivery> result) {
      beforeStep.accept(steps++);
      if (table.range(slot).epoch() != epoch) {
        after(latencyMs(), () -> result.complete(Delivery.Unanswered.REFUSED));
        return;
      }
      if (fault()) {
        scheduler.after(random.nextInt(random.nextBoolean() ? 10 : 6000),
            () -> arrive(slot, epoch, message, new CompletableFuture<>()));
      }
      slots.get(slot).receive(message, response -> {
        beforeStep.accept(steps++);
        Delivery delivery = table.range(slot).epoch() != epoch || fault()
            ? Delivery.Unanswered.UNKNOWN
            : new Delivery.Answered(response);
        after(latencyMs(), () -> result.complete(delivery));
      });
    }

    @Override
    public void await(CompletableFuture<?> future, long timeoutMs) {
      scheduler.await(future, timeoutMs);
    }

    @Override
    public long nowMs() {
      return scheduler.nowMs();
    }

    @Override
    public void after(long delayMs, Runnable task) {
      scheduler.after(delayMs, () -> {
        if (alive) {
          task.run();
        }
      });
    }
  }
}
