package io.pika.manager.control;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.HandOverOrder;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.PositionsAnswer;
import io.pika.core.rpc.ReplicaLag;
import io.pika.core.rpc.ReplicaPosition;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.rpc.WithdrawAnswer;
import io.pika.core.rpc.WithdrawOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node as the decision about replication describes it: it keeps the promises that the manager counts on, and no others. What
 * is final or a list of records survives its crash; the rest is forgotten by {@link #start}.
 */
final class SimReplica {
  final int number;
  /** How fast its clock goes against the simulation's. */
  final double clock;
  final List<List<Entry>> logs = new ArrayList<>();
  final boolean[] inCopy;
  int id;
  long version;
  @Nullable Table table;

  boolean up;
  boolean paused;
  long process;
  long registeredVersion;
  double leaseEnd;
  /** By the manager's word alone. */
  private double grantEnd;
  private double grantedSince;
  /** By node: when this one backed it last, and until when it does so no more. */
  private final double[] backedAt;
  private final double[] withdrawnUntil;
  final long[] promised;
  /** What followers have, as they told the leader, by node, of the epoch at which it leads. */
  final long[][] acked;

  /** The table at the last report, and how long its logs were. */
  private @Nullable Table reported;
  private final int[] sizes;
  private final IntUnaryOperator numbers;

  /** One record of a slot; its index is its place in the log. */
  record Entry(long epoch, int value) {}

  /** @param numbers from a node's id to its number */
  SimReplica(int number, double clock, int slots, int nodes, IntUnaryOperator numbers) {
    this.number = number;
    this.numbers = numbers;
    this.sizes = new int[slots];
    this.clock = clock;
    this.inCopy = new boolean[slots];
    this.promised = new long[slots];
    this.acked = new long[slots][nodes + 1];
    this.backedAt = new double[nodes + 1];
    this.withdrawnUntil = new double[nodes + 1];
    for (int slot = 0; slot < slots; slot++) {
      logs.add(new ArrayList<>());
    }
  }

  void start(long newProcess) {
    up = true;
    paused = false;
    process = newProcess;
    registeredVersion = 0;
    leaseEnd = 0;
    grantEnd = 0;
    java.util.Arrays.fill(backedAt, 0);
    java.util.Arrays.fill(withdrawnUntil, 0);
    reported = null;
    java.util.Arrays.fill(promised, 0);
    for (long[] each : acked) {
      java.util.Arrays.fill(each, 0);
    }
  }

  boolean acts() {
    return up && !paused;
  }

  double localTime(long nowMs) {
    return nowMs * clock;
  }

  void registered(int nodeId, long topologyVersion) {
    id = nodeId;
    if (registeredVersion == 0) {
      registeredVersion = topologyVersion;
    }
  }

  /** The manager has answered what was sent then. */
  void extend(double sentAt, long nowMs) {
    if (grantEnd <= localTime(nowMs)) {
      grantedSince = localTime(nowMs);
    }
    grantEnd = Math.max(grantEnd, sentAt + FailoverSim.LEASE_MS);
    backed(sentAt);
  }

  /** Another node has. */
  void backed(double askedAt) {
    leaseEnd = Math.max(leaseEnd, Math.min(grantEnd, askedAt + FailoverSim.BACKED_MS));
  }

  boolean wantsBacking(long nowMs) {
    double now = localTime(nowMs);
    return acts() && grantEnd > now && leaseEnd < grantEnd && leaseEnd - now < FailoverSim.BACKED_MS / 2.0;
  }

  boolean backs(int other, long nowMs) {
    double now = localTime(nowMs);
    if (registeredVersion == 0 || grantEnd <= now || now - grantedSince <= FailoverSim.LEASE_MS * 1.25
        || withdrawnUntil[other] > now) {
      return false;
    }
    backedAt[other] = now;
    return true;
  }

  private WithdrawAnswer withdraw(WithdrawOrder order, long nowMs) {
    int other = numbers.applyAsInt(order.getNode());
    withdrawnUntil[other] = localTime(nowMs) + order.getForMs();
    return WithdrawAnswer.newBuilder().setBacked(backedAt[other] > 0)
        .setAgoMs((long) (localTime(nowMs) - backedAt[other])).build();
  }

  void learn(Table newer, long newerVersion) {
    if (newerVersion <= version) {
      return;
    }
    Table before = table;
    table = newer;
    version = newerVersion;
    for (int slot = 0; slot < promised.length; slot++) {
      if (before == null || before.range(slot).epoch() != newer.range(slot).epoch()) {
        java.util.Arrays.fill(acked[slot], 0);
      }
    }
  }

  @Nullable
  SlotRange range(int slot) {
    return table == null ? null : table.range(slot);
  }

  /** The epoch below which it takes nothing any more. */
  long heardOf(int slot) {
    SlotRange range = range(slot);
    return Math.max(promised[slot], range == null ? 0 : range.epoch());
  }

  boolean serves(int slot, long nowMs) {
    SlotRange range = range(slot);
    if (!acts() || range == null || range.leader() != id || registeredVersion == 0 || inCopy[slot]) {
      return false;
    }
    return !range.isReplicated() || range.since() > registeredVersion && promised[slot] <= range.epoch()
        && leaseEnd > localTime(nowMs);
  }

  /** Which followers are in step, as the heartbeat says it. */
  List<TableReplicas> report() {
    Table now = table;
    if (now == null) {
      return List.of();
    }
    TableReplicas.Builder report = TableReplicas.newBuilder().setTable(now.id());
    for (int slot = 0; slot < promised.length; slot++) {
      SlotRange range = now.range(slot);
      Table before = reported;
      boolean same = before != null && before.acks().equals(now.acks()) && before.range(slot).equals(range);
      if (range.leader() == id) {
        for (int node : range.replicas()) {
          if (node != id && !(same && ackedBy(node, slot) >= sizes[slot])) {
            report.addLags(ReplicaLag.newBuilder().setFrom(slot).setTo(slot).setNode(node));
          }
        }
      }
    }
    reported = now;
    for (int slot = 0; slot < promised.length; slot++) {
      sizes[slot] = logs.get(slot).size();
    }
    return List.of(report.build());
  }

  private int ackedBy(int node, int slot) {
    return (int) acked[slot][numbers.applyAsInt(node)];
  }

  /** Slots that nobody serves until another leader is decided, as the heartbeat says it. */
  List<SlotsAsked> letGo() {
    List<SlotsAsked> letGo = new ArrayList<>();
    for (int slot = 0; slot < promised.length; slot++) {
      SlotRange range = range(slot);
      if (range != null && range.leader() == id && range.isReplicated() && promised[slot] > range.epoch()) {
        letGo.add(SlotsAsked.newBuilder().setTable(Objects.requireNonNull(table).id()).setFrom(slot)
            .setTo(slot).setEpoch(promised[slot]).build());
      }
    }
    return letGo;
  }

  OrderAnswer answer(Order order, long nowMs) {
    return switch (order.getOrderCase()) {
      case HAND_OVER -> OrderAnswer.newBuilder().setId(order.getId())
          .setHandOver(handOver(order.getHandOver(), nowMs)).build();
      case POSITIONS -> positions(order);
      case WITHDRAW -> OrderAnswer.newBuilder().setId(order.getId())
          .setWithdraw(withdraw(order.getWithdraw(), nowMs)).build();
      case TWINS, END, SLOW_LOG, HOT_KEYS, BIG_KEYS, COMMANDS, SLOT_LOAD, BACKUP, RESHARD, ORDER_NOT_SET ->
        throw new IllegalStateException("nobody orders that here");
    };
  }

  private HandOverAnswer handOver(HandOverOrder order, long nowMs) {
    HandOverAnswer.Builder answer = HandOverAnswer.newBuilder();
    for (SlotsAsked asked : order.getSlotsList()) {
      for (int slot = asked.getFrom(); slot <= asked.getTo(); slot++) {
        SlotRange range = range(slot);
        boolean again = range != null && range.leader() == id && range.epoch() + 1 == asked.getEpoch()
            && promised[slot] == asked.getEpoch();
        if (again || range != null && range.epoch() + 1 == asked.getEpoch() && serves(slot, nowMs)
            && isKept(slot, range, order.getHeir())) {
          promised[slot] = asked.getEpoch();
          answer.addLetGo(asked.toBuilder().setFrom(slot).setTo(slot));
        } else {
          answer.setWhy("not now");
        }
      }
    }
    return answer.build();
  }

  private boolean isKept(int slot, SlotRange range, int heir) {
    int size = logs.get(slot).size();
    long have = range.replicas().stream().filter(node -> node != id && !range.learners().contains(node))
        .filter(node -> ackedBy(node, slot) >= size).count();
    return ackedBy(heir, slot) >= size
        && have >= Objects.requireNonNull(table).acks().needed(range.counting());
  }

  private OrderAnswer positions(Order order) {
    PositionsAnswer.Builder positions = PositionsAnswer.newBuilder();
    for (SlotsAsked asked : order.getPositions().getSlotsList()) {
      for (int slot = asked.getFrom(); slot <= asked.getTo(); slot++) {
        boolean refused = heardOf(slot) > asked.getEpoch();
        if (!refused) {
          promised[slot] = asked.getEpoch();
        }
        List<Entry> log = logs.get(slot);
        positions.addPositions(ReplicaPosition.newBuilder().setTable(asked.getTable()).setSlot(slot)
            .setEpoch(log.isEmpty() ? 0 : log.getLast().epoch()).setIndex(log.size())
            .setDigest(log.hashCode())
            .setInCopy(inCopy[slot]).setRefused(refused));
      }
    }
    return OrderAnswer.newBuilder().setId(order.getId()).setPositions(positions).build();
  }

  /** Takes what the leader has beyond its own, at most so many; marks itself in copy when the logs have parted. */
  void follow(SimReplica leader, int slot, int most) {
    List<Entry> mine = logs.get(slot);
    List<Entry> theirs = leader.logs.get(slot);
    boolean isPrefix = mine.size() <= theirs.size() && theirs.subList(0, mine.size()).equals(mine);
    if (!isPrefix) {
      inCopy[slot] = true;
    } else if (!inCopy[slot]) {
      mine.addAll(List.copyOf(theirs.subList(mine.size(), Math.min(theirs.size(), mine.size() + most))));
    }
  }

  /** The copy is complete. Until then what was there before has been overwritten. */
  void copied(SimReplica leader, int slot) {
    logs.set(slot, new ArrayList<>(leader.logs.get(slot)));
    inCopy[slot] = false;
  }
}
