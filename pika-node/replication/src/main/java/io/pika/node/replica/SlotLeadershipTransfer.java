package io.pika.node.replica;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.HandOverOrder;
import io.pika.core.rpc.SlotsAsked;
import io.pika.core.topology.Topology;
import io.pika.node.control.LeadershipTransfer;
import io.pika.node.control.lease.SlotList;
import io.pika.node.control.lease.TopologyLeadership;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.node.store.Store;
import io.pika.node.store.slot.StripedLocks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of a hand-over. Slots are held: what comes for them is turned back and waits at the routers, while their records go
 * on to the followers. When the heir has all of a slot, and as many followers as its table asks for, it is promised to the heir's
 * epoch; what is not so far in time is served on.
 *
 * <p>Nothing is written to a slot after it is held and its lock has been free once: a promise needs the lock no more. So a long command
 * that holds a lock delays only slots that share it, and those only as long as {@link #GRACE_NANOS}.
 */
final class SlotLeadershipTransfer implements LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(SlotLeadershipTransfer.class);
  /** Between two looks at what followers have: a fraction of what the way there and back takes. */
  private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
  /** For how long slots that could be let go are held for the others of the order. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  private final int self;
  private final Topology topology;
  private final TopologyLeadership leadership;
  private final StripedLocks locks;
  private final NodeLog log;
  private final Acknowledgements followers;
  /** What was let go and has no other leader yet, as far as this node knows: who asks again is told the same. */
  private final Map<Slot, LetGo> letGo = new HashMap<>();
  private final HoldTimes holdTimes = new HoldTimes(System::nanoTime);
  private final LongAdder slotsLetGo = new LongAdder();

  private record LetGo(long epoch, int heir) {}

  /** Why a slot is not handed over now; for people. */
  private enum Obstacle {
    NOT_LED("not led by this node, or its leadership is not durable yet"),
    NO_HEIR("no in-sync replica on the target node"),
    BUSY("locked by a long command"),
    BEHIND("records not yet on enough followers"),
    LATER("fenced by a later epoch");

    private final String text;

    Obstacle(String text) {
      this.text = text;
    }
  }

  /** A slot that is held. */
  private static final class Held {
    final Slot slot;
    /** At which it is led here. */
    final long epoch;
    /** The heir's. */
    final long next;
    final int stripe;

    Held(Slot slot, long epoch, long next, int stripe) {
      this.slot = slot;
      this.epoch = epoch;
      this.next = next;
      this.stripe = stripe;
    }
  }

  SlotLeadershipTransfer(int self, Topology topology, TopologyLeadership leadership, Store store,
      Acknowledgements followers) {
    this.self = self;
    this.topology = topology;
    this.leadership = leadership;
    this.locks = store.locks();
    this.log = store.log();
    this.followers = followers;
  }

  @Override
  public synchronized HandOverAnswer run(HandOverOrder order) throws InterruptedException {
    letGo.entrySet().removeIf(each -> isDecided(each.getKey(), each.getValue().epoch()));
    try (Run run = new Run(order)) {
      run.holdAll();
      run.letGoOfAll();
      return run.answer();
    }
  }

  /** Slots that were handed over, since the start. */
  long slotsLetGo() {
    return slotsLetGo.sum();
  }

  HoldTimes holdTimes() {
    return holdTimes;
  }

  /** What was let go of may have another leader now. */
  void topologyChanged() {
    holdTimes.endIf(slot -> {
      SlotRange range = range(slot);
      return range == null || range.leader() != self;
    });
  }

  private boolean isDecided(Slot slot, long epoch) {
    SlotRange range = range(slot);
    return range == null || range.epoch() >= epoch;
  }

  private @Nullable SlotRange range(Slot slot) {
    Table table = topology.table(slot.table());
    return table == null || slot.slot() >= table.slots() ? null : table.range(slot.slot());
  }

  /** One order. */
  private final class Run implements AutoCloseable {
    private final HandOverOrder order;
    private final long beganNanos = System.nanoTime();
    private final List<Held> held = new ArrayList<>();
    /** Where the log ended after the lock of a stripe had been free. */
    private final Map<Integer, Long> ends = new HashMap<>();
    private final Map<Obstacle, Integer> obstacles = new TreeMap<>();
    private int handedOver;
    private long firstNanos;

    Run(HandOverOrder order) {
      this.order = order;
    }

    void holdAll() {
      for (SlotsAsked asked : order.getSlotsList()) {
        for (int number = asked.getFrom(); number <= asked.getTo(); number++) {
          Slot slot = new Slot(asked.getTable(), number);
          if (!isLetGo(slot, asked.getEpoch())) {
            hold(slot, asked.getEpoch());
          }
        }
      }
    }

    private boolean isLetGo(Slot slot, long epoch) {
      return new LetGo(epoch, order.getHeir()).equals(letGo.get(slot));
    }

    private void hold(Slot slot, long next) {
      SlotRange range = range(slot);
      if (range == null || range.leader() != self || range.epoch() >= next
          || leadership.check(slot.table(), slot.slot(), range.epoch()) != Verdict.LEADS) {
        inTheWay(Obstacle.NOT_LED);
      } else if (!isHeir(range) || !followers.mayBeHandedOver(slot, order.getHeir(), 0)) {
        inTheWay(Obstacle.NO_HEIR);
      } else {
        leadership.hold(slot.table(), slot.slot());
        holdTimes.begin(slot);
        held.add(new Held(slot, range.epoch(), next, locks.stripe(slot.table(), slot.slot())));
      }
    }

    /** It need not count yet: then it takes this node's place among those that do. */
    private boolean isHeir(SlotRange range) {
      return order.getHeir() != self && range.replicas().contains(order.getHeir());
    }

    private void inTheWay(Obstacle what) {
      obstacles.merge(what, 1, Integer::sum);
    }

    void letGoOfAll() throws InterruptedException {
      while (!held.isEmpty()) {
        for (Iterator<Held> each = held.iterator(); each.hasNext();) {
          Held slot = each.next();
          if (isOver(slot)) {
            endHold(slot);
            each.remove();
          }
        }
        if (held.isEmpty() || isTimeUp()) {
          return;
        }
        TimeUnit.NANOSECONDS.sleep(LOOK_NANOS);
      }
    }

    /** Whether a slot has been let go, or cannot be. */
    private boolean isOver(Held each) {
      Slot slot = each.slot;
      if (!leadership.leads(slot.table(), slot.slot(), each.epoch)) {
        inTheWay(Obstacle.NOT_LED);
        return true;
      }
      Long end = ends.computeIfAbsent(each.stripe, this::endOfWork);
      if (end == null || !followers.mayBeHandedOver(slot, order.getHeir(), end)) {
        return false;
      }
      followers.handedOver(slot, each.epoch);
      if (!leadership.letGo(slot.table(), slot.slot(), each.next)) {
        inTheWay(Obstacle.LATER);
        return true;
      }
      letGo.put(slot, new LetGo(each.next, order.getHeir()));
      firstNanos = handedOver == 0 ? System.nanoTime() : firstNanos;
      handedOver++;
      slotsLetGo.increment();
      return true;
    }

    /** Behind everything that was done in the slots of a lock before they were held; null: somebody has the lock. */
    private @Nullable Long endOfWork(int stripe) {
      if (!locks.tryLock(stripe, LOOK_NANOS)) {
        return null;
      }
      locks.unlock(stripe);
      return log.endPosition();
    }

    private boolean isTimeUp() {
      long now = System.nanoTime();
      return now - beganNanos > TimeUnit.MILLISECONDS.toNanos(order.getPatienceMs())
          || handedOver > 0 && now - firstNanos > GRACE_NANOS;
    }

    HandOverAnswer answer() {
      held.forEach(each -> inTheWay(ends.containsKey(each.stripe) ? Obstacle.BEHIND : Obstacle.BUSY));
      SlotList done = new SlotList();
      for (SlotsAsked asked : order.getSlotsList()) {
        for (int slot = asked.getFrom(); slot <= asked.getTo(); slot++) {
          if (isLetGo(new Slot(asked.getTable(), slot), asked.getEpoch())) {
            done.add(asked.getTable(), slot, asked.getEpoch());
          }
        }
      }
      String why = why(obstacles);
      if (handedOver > 0) {
        LOG.info("Released slot leaderships (slots: {}) for node {} in {} ms{}", handedOver, order.getHeir(),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos), why.isEmpty() ? "" : "; " + why);
      }
      return HandOverAnswer.newBuilder().addAllLetGo(done.slots()).setWhy(why).build();
    }

    /** Whatever happened: what is not promised is served on. */
    @Override
    public void close() {
      held.forEach(this::endHold);
    }

    private void endHold(Held each) {
      leadership.endHold(each.slot.table(), each.slot.slot());
      if (!letGo.containsKey(each.slot)) {
        holdTimes.end(each.slot);
      }
    }
  }

  private static String why(Map<Obstacle, Integer> obstacles) {
    Collection<String> sentences = obstacles.entrySet().stream()
        .map(each -> each.getKey().text + " (slots: " + each.getValue() + ")").toList();
    return String.join("; ", sentences);
  }
}
