package io.pika.node.replica;

import io.pika.core.model.Acks;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.engine.spi.Followers;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.replica.LedSlot.Wait;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What waits until followers have it, in tables that ask for that. A slot is known to be kept up to a position for as long as this
 * node leads it at one epoch, whoever goes away meanwhile. At another epoch nothing is known: what was found in the log
 * at an election is told to nobody before it is on as many nodes as if it were new.
 *
 * <p>Bounded by the requests that are under way, each of which waits once and for a limited time.
 */
public final class Acknowledgements implements Followers, Topology.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Acknowledgements.class);
  private static final long LOOK_MS = 50;
  private static final int AS_TABLE_ASKS = -1;
  /** Of those who count followers: no client is cut off when its request is. */
  private static final int MOST_RANGES = 16_384;
  private static final Reply.Err LED_ELSEWHERE = Reply
      .error("IOERR the slot's leader changed before enough followers acknowledged; the outcome of a write"
          + " is unknown");

  private final int self;
  private final Topology topology;
  private final Supplier<Duration> timeout;
  private final PeerTimer timer;
  private final Shipped shipped;
  private final Map<Slot, LedSlot> led = new ConcurrentHashMap<>();

  /** Guards those who wait. */
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Slot, LedSlot> waitedFor = new HashMap<>();
  private final List<RangeWait> ranges = new ArrayList<>();
  private boolean looking;
  private volatile int waiting;

  /** What has come true, in the order in which it is to be told; by one thread at a time. */
  private final ConcurrentLinkedQueue<Runnable> ready = new ConcurrentLinkedQueue<>();
  private final AtomicInteger telling = new AtomicInteger();
  private final LongAdder late = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /** How far followers are. Any thread, often. */
  interface Shipped {
    /** Up to which position of this node's log a follower has all records of a slot; -1: that is not known. */
    long acknowledged(int node, Slot slot);
  }

  /**
   * Counts.
   *
   * @param waiting slots, or ranges of them, for which replies wait now
   * @param late replies that waited in vain, since the start
   * @param refused writes that were not begun for too few followers, since the start
   */
  public record Stats(int waiting, long late, long refused) {}

  private static final class RangeWait {
    final int table;
    final int to;
    /** Followers that must have it; {@link #AS_TABLE_ASKS}: what the table asks for. */
    final int followers;
    final Wait wait;
    /** All slots before it are kept. */
    int next;

    RangeWait(int table, int from, int to, int followers, Wait wait) {
      this.table = table;
      this.to = to;
      this.followers = followers;
      this.next = from;
      this.wait = wait;
    }
  }

  /** @param timeout longest wait; and how long a slot may have too few followers before writes to it are refused */
  Acknowledgements(int self, Topology topology, Supplier<Duration> timeout, PeerTimer timer,
      Shipped shipped) {
    this.self = self;
    this.topology = topology;
    this.timeout = timeout;
    this.timer = timer;
    this.shipped = shipped;
    topology.listen(this);
  }

  @Override
  public void topologyChanged(TopologyChange change) {
    settle();
    lock.lock();
    try {
      // Who waits is told of a change first.
      led.entrySet().removeIf(each -> !waitedFor.containsKey(each.getKey())
          && isOver(range(topology.table(each.getKey().table()), each.getKey().slot()), each.getValue()));
    } finally {
      lock.unlock();
    }
  }

  /** What was kept at the end is known for a while longer: for replies of commands that ran before it. */
  private boolean isOver(@Nullable SlotRange range, LedSlot here) {
    if (range == null || isLed(range, here.epoch)) {
      return range == null;
    }
    if (here.endedAtMs < 0) {
      here.endedAtMs = timer.nowMs();
    }
    return timer.nowMs() - here.endedAtMs > timeout.get().toMillis();
  }

  /** Whether a follower has all of a slot up to a position, and as many as the table asks for. */
  boolean mayBeHandedOver(Slot slot, int heir, long position) {
    Table table = topology.table(slot.table());
    SlotRange range = range(table, slot.slot());
    return table != null && range != null && shipped.acknowledged(heir, slot) >= position
        && keptUpTo(range, slot, needed(table, range)) >= position;
  }

  /**
   * A slot that is held, and {@link #mayBeHandedOver} with all that was done in it at that epoch: it may be told, whoever leads then. To be
   * called before anybody else may lead it.
   */
  void handedOver(Slot slot, long epoch) {
    Table table = topology.table(slot.table());
    if (table != null && asks(table)) {
      ledAt(slot, epoch).handedOver = true;
    }
  }

  private static boolean asks(Table table) {
    return !table.acks().equals(Acks.NONE);
  }

  /** Followers that must have what is done in slots led here. */
  private int needed(Table table, SlotRange range) {
    return range.leader() == self && range.isReplicated() ? table.acks().needed(range.counting()) : 0;
  }

  private static @Nullable SlotRange range(@Nullable Table table, int slot) {
    return table == null || slot >= table.slots() ? null : table.range(slot);
  }

  private boolean isLed(@Nullable SlotRange range, long epoch) {
    return range != null && range.leader() == self && range.epoch() == epoch;
  }

  @Override
  public boolean areAsked() {
    return topology.hasAcks();
  }

  @Override
  public boolean mustHave(int table, int slot, long position) {
    Table known = topology.table(table);
    SlotRange range = range(known, slot);
    if (known == null || range == null || !asks(known)) {
      return false;
    }
    LedSlot here = led.get(new Slot(table, slot));
    if (range.leader() != self) {
      // It was led here a moment ago, when it was looked into: what was kept then, its new leader has.
      return here == null || !here.isKept(position);
    }
    return needed(known, range) > 0
        && (here == null || here.epoch != range.epoch() || !here.isKept(position));
  }

  @Override
  public int commitGroup(int table, int slot) {
    Table known = topology.table(table);
    return known != null && asks(known) ? slot : NO_GROUP;
  }

  @Override
  public boolean isWritable(int table, int slot) {
    return shortage(table, slot) == null;
  }

  @Override
  public Reply.@Nullable Err tooFew(int table, int slot) {
    Shortage shortage = shortage(table, slot);
    return shortage != null && lacksForLong(shortage.slot) ? refusal(shortage.needed, shortage.inSync) : null;
  }

  private record Shortage(LedSlot slot, int needed, int inSync) {}

  /** Null if the slot has enough in-sync followers. */
  private @Nullable Shortage shortage(int table, int slot) {
    Table known = topology.table(table);
    SlotRange range = range(known, slot);
    if (known == null || range == null || !asks(known)) {
      return null;
    }
    int needed = needed(known, range);
    if (needed == 0) {
      return null;
    }
    Slot place = new Slot(table, slot);
    int there = followersAt(range, place, 0);
    LedSlot here = ledAt(place, range.epoch());
    if (there < needed) {
      return new Shortage(here, needed, there);
    }
    here.lackingSinceMs = -1;
    return null;
  }

  /** For a while they may come back, and a write waits for them. */
  private boolean lacksForLong(LedSlot here) {
    long nowMs = timer.nowMs();
    if (here.lackingSinceMs < 0) {
      here.lackingSinceMs = nowMs;
    }
    return timer.hasExpired(here.lackingSinceMs + timeout.get().toMillis());
  }

  private Reply.Err refusal(int needed, int there) {
    refused.increment();
    return Reply.error("NOREPLICAS Not enough good replicas to write: " + there + " of " + needed
        + " required followers are in sync (acks). Nothing was changed.");
  }

  private LedSlot ledAt(Slot slot, long epoch) {
    LedSlot known = led.get(slot);
    if (known != null && known.epoch >= epoch) {
      return known;
    }
    return led.merge(slot, new LedSlot(epoch), (old, anew) -> old.epoch >= anew.epoch ? old : anew);
  }

  /** Followers that count and have all records of a slot up to a position. */
  private int followersAt(SlotRange range, Slot slot, long position) {
    int count = 0;
    for (int node : range.replicas()) {
      if (node != self && !range.learners().contains(node) && shipped.acknowledged(node, slot) >= position) {
        count++;
      }
    }
    return count;
  }

  /** Up to which position so many followers that count have all records of a slot. */
  private long keptUpTo(SlotRange range, Slot slot, int needed) {
    if (needed == 0) {
      return Long.MAX_VALUE;
    }
    long[] positions = new long[range.replicas().size()];
    for (int i = 0; i < positions.length; i++) {
      int node = range.replicas().get(i);
      positions[i] = node == self || range.learners().contains(node) ? -1 : shipped.acknowledged(node, slot);
    }
    Arrays.sort(positions);
    return positions.length < needed ? -1 : positions[positions.length - needed];
  }

  @Override
  public void whenKept(int table, int from, int to, long position, Kept then) {
    lock.lock();
    try {
      Wait wait = new Wait(position, timer.nowMs() + timeout.get().toMillis(), then);
      if (from == to) {
        await(new Slot(table, from), wait);
      } else {
        await(new RangeWait(table, from, to, AS_TABLE_ASKS, wait));
      }
      waiting = waitedFor.size() + ranges.size();
      look();
    } finally {
      lock.unlock();
    }
    tell();
  }

  @Override
  public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
      IntConsumer then) {
    lock.lock();
    try {
      long until = timer.nowMs() + (ranges.size() < MOST_RANGES ? timeoutMs : 0);
      await(new RangeWait(table, from, to, followers,
          new Wait(position, until, unknown -> then.accept(fewest(table, from, to, position)))));
      waiting = waitedFor.size() + ranges.size();
      look();
    } finally {
      lock.unlock();
    }
    tell();
  }

  /** Of followers of the slot that has the fewest; {@link #NOT_LED_HERE}: another node can say it. */
  private int fewest(int table, int from, int to, long position) {
    int fewest = Integer.MAX_VALUE;
    Table known = topology.table(table);
    for (int slot = from; slot <= to; slot++) {
      SlotRange range = range(known, slot);
      int count = range == null || range.leader() != self
          ? NOT_LED_HERE
          : followersAt(range, new Slot(table, slot), position);
      fewest = Math.min(fewest, count);
    }
    return fewest;
  }

  private void await(RangeWait range) {
    if (!isSettled(range, timer.nowMs())) {
      ranges.add(range);
    }
  }

  private void await(Slot slot, Wait wait) {
    SlotRange range = range(topology.table(slot.table()), slot.slot());
    if (range == null || range.leader() != self) {
      tell(wait, unlessKept(led.get(slot), wait.position()));
      return;
    }
    LedSlot here = ledAt(slot, range.epoch());
    LedSlot before = waitedFor.put(slot, here);
    if (before != null && before != here) {
      end(before);
    }
    here.waits.add(wait);
    // Behind another wait, it is settled with that one at the earliest.
    if (here.waits.size() == 1 && isSettled(slot, here, timer.nowMs())) {
      waitedFor.remove(slot);
    }
  }

  private void look() {
    if (waiting > 0 && !looking) {
      looking = true;
      timer.after(LOOK_MS, () -> {
        lock.lock();
        try {
          looking = false;
        } finally {
          lock.unlock();
        }
        settle();
      });
    }
  }

  /** Lets go who waits in vain or no more. To be called when followers have acknowledged something. */
  void settle() {
    if (waiting == 0) {
      return;
    }
    lock.lock();
    try {
      long nowMs = timer.nowMs();
      waitedFor.entrySet().removeIf(each -> isSettled(each.getKey(), each.getValue(), nowMs));
      ranges.removeIf(range -> isSettled(range, nowMs));
      waiting = waitedFor.size() + ranges.size();
      look();
    } finally {
      lock.unlock();
    }
    tell();
  }

  /** Whether nobody waits there any more. */
  private boolean isSettled(Slot slot, LedSlot here, long nowMs) {
    Table table = topology.table(slot.table());
    SlotRange range = range(table, slot.slot());
    if (table == null || range == null || !isLed(range, here.epoch)) {
      end(here);
      return true;
    }
    int needed = needed(table, range);
    long kept = keptUpTo(range, slot, needed);
    for (Wait first = here.waits.peek(); first != null
        && first.position() <= kept; first = here.waits.peek()) {
      here.waits.remove();
      tell(first, null);
    }
    if (needed > 0 && kept > here.kept) {
      // Behind what it is about: nobody who finds it kept may be told of later things before.
      ready.add(() -> here.kept = Math.max(here.kept, kept));
    }
    for (Wait first = here.waits.peek(); first != null
        && first.deadlineMs() <= nowMs - timer.extensionMs(); first = here.waits.peek()) {
      here.waits.remove();
      late.increment();
      tell(first, unknown(needed, followersAt(range, slot, first.position())));
    }
    return here.waits.isEmpty();
  }

  private boolean isSettled(RangeWait each, long nowMs) {
    Table table = topology.table(each.table);
    while (each.next <= each.to) {
      SlotRange range = range(table, each.next);
      Slot slot = new Slot(each.table, each.next);
      if (table == null || range == null || range.leader() != self) {
        boolean known = table != null && each.followers == AS_TABLE_ASKS
            && (!asks(table) || unlessKept(led.get(slot), each.wait.position()) == null);
        if (!known) {
          tell(each.wait, LED_ELSEWHERE);
          return true;
        }
        each.next++;
        continue;
      }
      int needed = each.followers == AS_TABLE_ASKS
          ? needed(table, range)
          : Math.min(each.followers, range.counting() - 1);
      if (keptUpTo(range, slot, needed) < each.wait.position()) {
        if (each.wait.deadlineMs() > nowMs - (each.followers == AS_TABLE_ASKS ? timer.extensionMs() : 0)) {
          return false;
        }
        late.add(each.followers == AS_TABLE_ASKS ? 1 : 0);
        tell(each.wait, unknown(needed, followersAt(range, slot, each.wait.position())));
        return true;
      }
      each.next++;
    }
    tell(each.wait, null);
    return true;
  }

  private static Reply.Err unknown(int needed, int there) {
    return Reply.error("NOREPLICAS only " + there + " of " + needed
        + " required followers acknowledged in time (acks); the write may be kept or lost");
  }

  /** Another node leads, or this one at another epoch. */
  private void end(LedSlot here) {
    here.waits.forEach(wait -> tell(wait, unlessKept(here, wait.position())));
    here.waits.clear();
  }

  private static Reply.@Nullable Err unlessKept(@Nullable LedSlot before, long position) {
    return before != null && before.isKept(position) ? null : LED_ELSEWHERE;
  }

  private void tell(Wait wait, Reply.@Nullable Err unknown) {
    ready.add(() -> wait.then().settled(unknown));
  }

  /** Not under the lock. */
  private void tell() {
    if (ready.isEmpty() || telling.getAndIncrement() != 0) {
      return;
    }
    int calls = 1;
    do {
      for (Runnable next = ready.poll(); next != null; next = ready.poll()) {
        try {
          next.run();
        } catch (RuntimeException | Error e) {
          LOG.error("A callback for follower acknowledgements failed", e);
        }
      }
      calls = telling.addAndGet(-calls);
    } while (calls != 0);
  }

  public Stats stats() {
    return new Stats(waiting, late.sum(), refused.sum());
  }
}
