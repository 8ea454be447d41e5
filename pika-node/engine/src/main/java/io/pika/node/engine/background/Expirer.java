package io.pika.node.engine.background;

import io.pika.node.engine.executor.Deletes;
import io.pika.node.engine.executor.SlotExecutor;
import io.pika.node.engine.spi.NotLeaderException;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.Batch;
import io.pika.node.store.WorkingSet;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.slot.DueSlots;
import io.pika.proxy.protocol.RefusalException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes keys whose time has come, in the slots that this node leads, by logged effects: who follows the log
 * needs no clock. Readers treat such keys as absent already; this frees their space and corrects the counts.
 *
 * <p>One thread sleeps until the first key of the node is due. In a turn every slot that is due gets a bounded
 * number of deletes, those that waited longest first; what has more goes behind the others. It takes about a quarter of one
 * core at most, and when it has done all it rests for {@link #MIN_PAUSE}. Only while clients make keys that expire faster than it deletes them, it takes up
 * to four fifths: the disk would fill otherwise.
 */
public final class Expirer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Expirer.class);
  static final Duration MIN_PAUSE = Duration.ofMillis(50);
  static final int SLOTS_PER_TURN = 256;
  /** Each may wait for a fetch, and a stop waits for the turn. */
  private static final int REMOTE_SLOTS_PER_TURN = 2;
  static final int KEYS_PER_SLOT = 64;
  /** When a slot that is not led here, or a log that refuses, is asked again. */
  static final long RETRY_MS = 10_000;
  /** When a slot that a long command holds is. */
  private static final long HELD_RETRY_MS = 500;

  private final SlotExecutor executor;
  private final InstantSource clock;
  private final IntPredicate isPaused;
  private final DueSlots due;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition earlier = lock.newCondition();
  private boolean stopped;
  private final LongAdder expired = new LongAdder();
  /** Slots that wait for a transaction lock, each at most once. */
  private final Set<Slot> deferred = ConcurrentHashMap.newKeySet();
  /** How many more keys were given an expiry than deleted, since nothing was due. */
  private long owed;
  private boolean isAfterRest = true;
  private final Thread thread;

  public Expirer(SlotExecutor executor, InstantSource clock) {
    this(executor, clock, _ -> false);
  }

  /** Leaves the keys of a table alone while the predicate holds for its id. */
  public Expirer(SlotExecutor executor, InstantSource clock, IntPredicate isPaused) {
    this.isPaused = isPaused;
    this.executor = executor;
    this.clock = clock;
    this.due = executor.store().due();
    due.whenEarlier(this::wake);
    thread = Thread.ofPlatform().name("expirer").daemon().unstarted(this::runUntilStopped);
  }

  public void start() {
    thread.start();
  }

  /** Deletes a table's due keys on the calling thread, without pauses, for at most the given time. */
  public synchronized void catchUp(int table, Duration limit) {
    long now = clock.millis();
    long dueByMs = now;
    List<DueSlots.Due> slots;
    do {
      slots = due.takeOf(table, dueByMs);
      int deleted = slots.stream().mapToInt(this::expire).sum();
      expired.add(deleted);
      // A pass reschedules its leftovers at its own time. Follow them only while keys go, so that a long cleanup does not delay a wake.
      dueByMs = deleted > 0 ? clock.millis() : dueByMs;
    } while (!slots.isEmpty() && clock.millis() - now < limit.toMillis());
  }

  /** When the next key of some slots may expire; 0 if none will. Waits for the current turn, which has taken its slots out of the queue. */
  public synchronized long nextExpiryMs(int table, int fromSlot, int toSlot) {
    long firstMs = deferred.stream().anyMatch(slot -> slot.table() == table)
        ? clock.millis()
        : due.firstMs(table, fromSlot, toSlot);
    return firstMs == Long.MAX_VALUE ? 0 : Math.max(clock.millis(), firstMs);
  }

  /** Keys deleted since the start. */
  public long expired() {
    return expired.sum();
  }

  private void wake() {
    lock.lock();
    try {
      earlier.signal();
    } finally {
      lock.unlock();
    }
  }

  private void runUntilStopped() {
    try {
      executor.store().findDue();
      while (awaitDue()) {
        long before = System.nanoTime();
        turn();
        pause(pauseAfter(System.nanoTime() - before));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.error("Background deletion of expired keys has stopped until this node is restarted", e);
    }
  }

  /** In nanoseconds. */
  long pauseAfter(long turnNanos) {
    if (due.firstMs() > clock.millis()) {
      isAfterRest = true;
      return Math.max(MIN_PAUSE.toNanos(), 3 * turnNanos);
    }
    return owed > 0 ? turnNanos / 4 : 3 * turnNanos;
  }

  /** False: stopped. */
  private boolean awaitDue() throws InterruptedException {
    lock.lock();
    try {
      while (!stopped) {
        long first = due.firstMs();
        long left = first - clock.millis();
        if (left <= 0) {
          return true;
        }
        if (first == Long.MAX_VALUE) {
          earlier.await();
        } else {
          earlier.await(left, TimeUnit.MILLISECONDS);
        }
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Not shortened by wake-ups: it is what bounds the work. */
  private void pause(long nanos) throws InterruptedException {
    lock.lock();
    try {
      long left = nanos;
      while (left > 0 && !stopped) {
        left = earlier.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /** One turn over the slots that are due. Returns how many keys were deleted. */
  synchronized int turn() {
    List<DueSlots.Due> slots = due.take(clock.millis(),
        WorkingSet.isNeeded(executor.store()) ? REMOTE_SLOTS_PER_TURN : SLOTS_PER_TURN);
    int deleted = 0;
    for (DueSlots.Due slot : slots) {
      deleted += expire(slot);
    }
    expired.add(deleted);
    long given = due.takeGivenExpiry();
    // What was given an expiry while nothing was due, perhaps hours ago, says nothing of what clients do now.
    owed = isAfterRest ? 0 : Math.max(0, owed + given - deleted);
    isAfterRest = false;
    return deleted;
  }

  private int expire(DueSlots.Due slot) {
    long epoch = executor.leadership().epoch(slot.table(), slot.slot());
    if (executor.isHeld(slot.table(), slot.slot()) || isPaused.test(slot.table())) {
      due.offer(slot.table(), slot.slot(), clock.millis() + HELD_RETRY_MS);
      return 0;
    }
    try {
      if (epoch != 0 && executor.whyNoWrites() == null) {
        return expireOrDefer(slot, epoch);
      }
    } catch (NotLeaderException | RefusalException e) {
      LOG.debug("Expiry in table {} slot {} waits: {}", slot.table(), slot.slot(), e.getMessage());
    } catch (StoreException e) {
      LOG.error("Cannot delete expired keys; will retry", e);
    }
    due.offer(slot.table(), slot.slot(), clock.millis() + RETRY_MS);
    return 0;
  }

  private int expireOrDefer(DueSlots.Due slot, long epoch) {
    Slot key = new Slot(slot.table(), slot.slot());
    if (!deferred.add(key)) {
      due.offer(slot.table(), slot.slot(), clock.millis() + HELD_RETRY_MS);
      return 0;
    }
    Optional<Integer> deleted = Optional.of(0);
    try {
      deleted = executor.oneSlot().runOrDefer(slot.table(), slot.slot(), epoch, Deletes.of(this::expireDue),
          () -> {
            deferred.remove(key);
            expired.add(expire(slot));
          });
      return deleted.orElse(0);
    } finally {
      if (deleted.isPresent()) {
        deferred.remove(key);
      }
    }
  }

  private int expireDue(Batch batch, KeySpace keys) {
    return batch.expireDue(KEYS_PER_SLOT);
  }

  @Override
  public void close() {
    lock.lock();
    try {
      stopped = true;
      earlier.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      if (thread.isAlive()) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
