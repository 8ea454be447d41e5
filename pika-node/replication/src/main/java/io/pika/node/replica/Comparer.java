package io.pika.node.replica;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.copy.Contents;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.position.Position;
import io.pika.node.store.SlotImage;
import io.pika.node.store.SlotImages;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.api.TableGoneException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the contents of slots that are led here with those of their followers at one record, all the time, one slot after the other.
 * The digests that go with the log say that followers got the same records; this says that the same came of them, and is still there.
 * A table that somebody asks about is compared at once, all of it.
 */
final class Comparer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Comparer.class);
  private static final long BETWEEN_SLOTS_MS = 100;
  /** Each round looks at every slot, and a node may lead very many. */
  private static final long BETWEEN_ROUNDS_MS = TimeUnit.MINUTES.toMillis(10);
  private static final long BETWEEN_ORDERED_ROUNDS_MS = 1_000;
  /** What has not changed since it was compared is compared again after this time. */
  private static final long UNCHANGED_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final long ANSWER_SECONDS = 60;
  /** In memory of a slot: without an order nothing is flushed at once for this. */
  private static final long MOST_COPIED_BYTES = 1 << 20;
  private static final int FLUSH_SECONDS = 45;
  private static final long NO_ORDER = 0;

  private final int self;
  private final Epochs epochs;
  private final Slots slots;
  private final SlotImages images;
  private final SlotCounter counter;
  private final ReplicationSenders shipments;
  private final Thread thread = Thread.ofPlatform().name("compare-slots").daemon().unstarted(this::run);
  private final Map<Slot, Found> found = new ConcurrentHashMap<>();
  /** By table: the number of the order to compare all of it. */
  private volatile Map<Integer, Long> orders = Map.of();
  private final LongAdder compared = new LongAdder();
  private final LongAdder different = new LongAdder();
  private boolean stopped;

  /**
   * What came of a slot.
   *
   * @param order by which it was compared
   * @param equal by followers, of those that could be compared
   */
  record Found(long epoch, Position newest, long order, long atNanos, Map<Integer, Boolean> equal) {}

  Comparer(int self, Epochs epochs, Slots slots, SlotImages images, SlotCounter counter,
      ReplicationSenders shipments) {
    this.self = self;
    this.epochs = epochs;
    this.slots = slots;
    this.images = images;
    this.counter = counter;
    this.shipments = shipments;
  }

  void start() {
    thread.start();
  }

  /** Replicas elsewhere that were compared, since the start. */
  long compared() {
    return compared.sum();
  }

  /** Of these, those that were different. */
  long different() {
    return different.sum();
  }

  /** These tables are to be compared now, each by the order of that number; earlier orders are over. */
  synchronized void order(Map<Integer, Long> asked) {
    if (!asked.equals(orders)) {
      orders = Map.copyOf(asked);
      notifyAll();
    }
  }

  /** The number of the order for a table; null: there is none. */
  @Nullable
  Long order(int table) {
    return orders.get(table);
  }

  /** What came of a slot by an order; null: nothing yet. */
  @Nullable
  Found found(Slot slot, long epoch, long order) {
    Found known = found.get(slot);
    return known == null || known.epoch != epoch || known.order != order ? null : known;
  }

  private void run() {
    try {
      while (!isStopped()) {
        awaitRound();
        for (Table table : epochs.kept()) {
          long order = orders.getOrDefault(table.id(), NO_ORDER);
          if (order != NO_ORDER || orders.isEmpty()) {
            tryToCompare(table, order);
          }
        }
        found.keySet().removeIf(slot -> !epochs.leads(slot));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean isStopped() { return stopped; }

  private synchronized void awaitRound() throws InterruptedException {
    pause(orders.isEmpty() ? BETWEEN_ROUNDS_MS : BETWEEN_ORDERED_ROUNDS_MS);
  }

  /** Ends when an order comes. */
  private synchronized void pause(long ms) throws InterruptedException {
    if (!stopped) {
      wait(ms);
    }
  }

  private void tryToCompare(Table table, long order) throws InterruptedException {
    try {
      compareAll(table, order);
    } catch (StoreException e) {
      LOG.warn("Skipping this round of replica verification for table {}: {}", table.id(), e.getMessage());
    }
  }

  private void compareAll(Table table, long order) throws InterruptedException {
    for (SlotRange range : table.ranges()) {
      for (int number = range.from(); epochs.leadsReplicated(range) && number <= range.to(); number++) {
        if (isStopped() || order == NO_ORDER && !orders.isEmpty()) {
          return;
        }
        Slot slot = new Slot(table.id(), number);
        if (isDue(slot, range, order)) {
          found.put(slot, compare(slot, range, order));
          if (order == NO_ORDER) {
            pause(BETWEEN_SLOTS_MS);
          }
        }
      }
    }
  }

  private boolean isDue(Slot slot, SlotRange range, long order) {
    Found known = found.get(slot);
    if (known == null || known.epoch != range.epoch()) {
      // Without an order, nothing is remembered of slots that have never had anything.
      return order != NO_ORDER || slots.position(slot).newest().index() > 0;
    }
    boolean complete = range.replicas().stream()
        .allMatch(node -> node == self || known.equal.containsKey(node));
    if (order != NO_ORDER) {
      return known.order != order || !complete;
    }
    return !complete || System.nanoTime() - known.atNanos > UNCHANGED_NANOS
        || !known.newest.equals(slots.position(slot).newest());
  }

  private Found compare(Slot slot, SlotRange range, long order) throws InterruptedException {
    Map<Integer, Boolean> equal = new HashMap<>();
    Position newest = slots.position(slot).newest();
    for (int node : range.replicas()) {
      Boolean result = node == self ? null : isEqual(slot, node, newest, order);
      if (result != null) {
        equal.put(node, result);
      }
    }
    return new Found(range.epoch(), newest, order, System.nanoTime(), Map.copyOf(equal));
  }

  /** Null: it cannot be compared now. */
  private @Nullable Boolean isEqual(Slot slot, int node, Position newest, long order)
      throws InterruptedException {
    if (newest.index() == 0) {
      // Who is in step has nothing either; an image would bring the slot into memory.
      return shipments.acknowledged(node, slot) >= 0 ? true : null;
    }
    try {
      if (hasMuchInMemory(slot)) {
        if (order != NO_ORDER) {
          images.flush();
        } else if (!awaitFlush(slot)) {
          return null;
        }
      }
      Comparison asked = new Comparison(slot,
          each -> images.takeIfCheap(each.table(), each.slot(), SlotCounter.MOST_COPIED_BYTES));
      shipments.compare(node, asked);
      return await(asked, node);
    } catch (TableGoneException | StoreException | SlotImage.ClosedException | CancellationException e) {
      LOG.debug("table {} slot {} is not compared: {}", slot.table(), slot.slot(), e.getMessage());
      return null;
    }
  }

  private boolean hasMuchInMemory(Slot slot) {
    return images.bytesToCopy(slot.table(), slot.slot()) > MOST_COPIED_BYTES;
  }

  /** By the store's flusher, which lets clients go first. False: it has much all the same, or there are other things to do. */
  private boolean awaitFlush(Slot slot) throws InterruptedException {
    images.flushSoon(slot.table(), slot.slot());
    for (int i = 0; i < FLUSH_SECONDS && orders.isEmpty() && !isStopped(); i++) {
      pause(TimeUnit.SECONDS.toMillis(1));
      if (!hasMuchInMemory(slot)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Boolean await(Comparison asked, int node) throws InterruptedException {
    try (SlotImage image = asked.ours().get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
      Contents ours = image == null ? null : counter.contents(image);
      Contents theirs = asked.theirs().get(ANSWER_SECONDS, TimeUnit.SECONDS);
      if (ours == null || theirs == null) {
        return null;
      }
      compared.increment();
      if (!ours.equals(theirs)) {
        different.increment();
        LOG.error(
            "Replicas of table {} slot {} differ at record {}: node {} has {}, and this node has {}. This is"
                + " a bug or a disk fault; keep both directories",
            asked.slot().table(), asked.slot().slot(), asked.index(), node, theirs, ours);
      }
      return ours.equals(theirs);
    } catch (TimeoutException | ExecutionException e) {
      asked.isNotPossible();
      return null;
    }
  }

  /** Who counts and whom it waits for have to end first. */
  @Override
  public void close() throws InterruptedException {
    synchronized (this) {
      stopped = true;
      notifyAll();
    }
    thread.join();
  }
}
