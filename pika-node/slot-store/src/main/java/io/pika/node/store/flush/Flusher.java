package io.pika.node.store.flush;

import io.pika.node.admission.AdmissionController;
import io.pika.node.log.LogException;
import io.pika.node.log.NodeLog;
import io.pika.node.store.api.StoreOptions;
import io.pika.node.store.compaction.Compactor;
import io.pika.node.store.compaction.GarbageSampler;
import io.pika.node.store.compaction.SpaceReclaimer;
import io.pika.node.store.compaction.TombstoneDensity;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.engine.EngineIterator;
import io.pika.node.store.engine.StorageEngine;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.SlotState;
import io.pika.node.store.slot.StripedLocks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the memory tier down to RocksDB, in rounds: slots with effects give their layers away, the log is synced, the layers are
 * written as sorted batches, each slot's with the slot's header, and last the position from which recovery has to read. A round
 * that fails keeps its layers, which go on being read, and is tried again.
 *
 * <p>As late as may be: when the tier is nearly full, when recovery would have to read too much, or when effects are old. And not
 * more than a part of the tier in a round, those slots first that have waited longest: what is written over in memory meanwhile
 * costs RocksDB nothing.
 */
public final class Flusher {
  private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);
  /** A write batch is sent when it has grown to this. */
  private static final long BATCH_BYTES = 1 << 20;
  /** In the background it may take long, and meanwhile the room for writers may get short. */
  private static final long SMALL_BATCH_BYTES = 64 << 10;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** How long a round waits for a slot that a long command may hold: others' effects need room meanwhile. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long FOR_EVER = Long.MAX_VALUE;
  /** Rounds that may leave slots out, one after the other: the log is kept for them. */
  private static final int MOST_INCOMPLETE = 8;
  /** Of effects that nobody awaits. The log has them, and its length bounds recovery: all that their flush gives is room in the tier. */
  private static final int INTERVALS_UNTIL_OLD = 10;
  private static final int TRIM_STEPS = 4;

  private final StorageEngine engine;
  private final Compactor compactor;
  private final SpaceReclaimer reclaimer;
  private final StripedLocks locks;
  private final StoreOptions options;
  private final DirtySlots dirty = new DirtySlots();
  private final CommitGate gate = new CommitGate();
  private final WriteStallController room;
  private final FlushPause pause;
  private final Prerequisite prerequisite;

  /** Held during a round, and by whoever must not meet one. Taken before slot locks. Fair, since one round may follow the other for ever. */
  private final ReentrantLock rounds = new ReentrantLock(true);
  private @Nullable FlushRound pending;
  private int incomplete;
  /** What RocksDB has on its disk for sure: the log below is not needed. */
  private long durable;
  /** From here up to {@link #durable} the log is still to be trimmed, step by step. */
  private long trimmed;
  private long written;

  private final ReentrantLock waiting = new ReentrantLock();
  private final Condition work = waiting.newCondition();
  private boolean stopped;
  private boolean retry;
  /** After a round that left slots out: it is not their age that begins the next one before then. */
  private volatile long patientUntil;
  private volatile long patientUntilNanos = System.nanoTime();
  private volatile boolean wanted;
  /** A slot is to be flushed because it alone has much. */
  private volatile boolean hurried;
  /** Effects from before this position of the log count as old. */
  private volatile long oldBefore;
  private volatile long inRoundBytes;
  private volatile @Nullable String trouble;

  private volatile long flushes;
  private volatile long failedFlushes;
  private @Nullable Thread thread;
  private final ExecutorService background = Executors.newSingleThreadExecutor(
      Thread.ofPlatform().name("patient-flusher").daemon().factory());

  /** What has to be in RocksDB before a round may be. */
  public interface Prerequisite {
    void finish() throws LogException;
  }

  public Flusher(StorageEngine engine, Compactor compactor, SpaceReclaimer reclaimer, StripedLocks locks,
      StoreOptions options, AdmissionController admission,
      long applied,
      Prerequisite prerequisite) {
    this.prerequisite = prerequisite;
    this.engine = engine;
    this.compactor = compactor;
    this.reclaimer = reclaimer;
    this.locks = locks;
    this.options = options;
    this.room = new WriteStallController(options, System::nanoTime);
    this.pause = new FlushPause(admission, options.flushInterval());
    this.durable = applied;
    this.trimmed = applied;
    this.written = applied;
  }

  public void start(NodeLog log) {
    thread = Thread.ofPlatform().name("store-flusher").daemon().start(() -> run(log));
    // A thread gets its low priority only some seconds after it has begun.
    background.execute(() -> {});
  }

  /** Before the append, under the slot's lock: a round that begins after the append then knows of the slot. */
  public void markDirty(SlotState slot, LongSupplier end) {
    if (slot.isDirty()) {
      return;
    }
    slot.markDirty();
    if (dirty.add(slot, end)) {
      wake();
    }
  }

  /** @param end of the log now */
  public void grew(long bytes, long end) {
    if (bytes != 0) {
      room.grew(bytes);
    }
    if (!wanted && (isFull() || isOverdue(end))) {
      wanted = true;
      wake();
    }
  }

  /** Under the slot's lock, after an append. Returns how much its memtable has grown, for {@link #grew}. */
  public long takeGrowth(SlotState slot) {
    long grown = slot.takeGrowth();
    hurryIfLarge(slot);
    return grown;
  }

  /** A large slot does not wait until it is the oldest. */
  private void hurryIfLarge(SlotState slot) {
    if (slot.markIfLarge(options.largeSlotBytes())) {
      dirty.hurry(slot);
      wanted = true;
      hurried = true;
      wake();
    }
  }

  /** What is there now goes to RocksDB soon, round by round. @param end of the log */
  public void takeForOld(long end) {
    oldBefore = end;
    wake();
  }

  private void wake() {
    waiting.lock();
    try {
      work.signal();
    } finally {
      waiting.unlock();
    }
  }

  private boolean isOverdue(long end) {
    return end - options.logLagBytes() >= dirty.oldest() && end >= patientUntil;
  }

  public boolean isFull() { return room.bytes() - inRoundBytes >= options.flushBytes(); }

  public WriteStallController room() {
    return room;
  }

  public void lockRounds() {
    rounds.lock();
  }

  public void unlockRounds() {
    rounds.unlock();
  }

  /** A table's layers are forgotten; under the lock of rounds and those of all slots. */
  public void forget(SlotState slot) {
    long freed = slot.discard();
    if (freed != 0) {
      room.grew(-freed);
    }
  }

  private void run(NodeLog log) {
    while (awaitWork(log)) {
      try {
        long began = System.nanoTime();
        goOn(log);
        pause.flushed(began, System.nanoTime());
        trouble = null;
        room.failing(false);
      } catch (LogException e) {
        LOG.error("Flushing to the storage engine has stopped: {}", e.getMessage());
        trouble = e.getMessage();
        room.failing(true);
        return;
      } catch (IOException | RuntimeException e) {
        note(e);
      }
    }
  }

  private void note(Exception e) {
    failedFlushes++;
    if (trouble == null) {
      LOG.error(
          "Flushing to the storage engine failed and is retried every second. Unless the disk is full,"
              + " restart the node",
          e);
    }
    trouble = e.getMessage() == null ? e.toString() : e.getMessage();
    room.failing(true);
    waiting.lock();
    try {
      retry = true;
      work.signal();
    } finally {
      waiting.unlock();
    }
  }

  private boolean awaitWork(NodeLog log) {
    waiting.lock();
    try {
      if (retry) {
        long left = RETRY_NANOS;
        while (left > 0 && !stopped) {
          left = work.awaitNanos(left);
        }
        retry = false;
        return !stopped;
      }
      while (!stopped) {
        // Who fills the tier while a round begins has set this, and nobody was waiting here to be told.
        wanted = false;
        if (retry || isFull() || hurried || isOverdue(log.endPosition())) {
          break;
        }
        long left = nanosUntilOld();
        if (left <= 0) {
          break;
        }
        work.awaitNanos(left);
      }
      retry = false;
      return !stopped;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      waiting.unlock();
    }
  }

  /** Until the effects of the first slot are old, or it is time to look whether some are awaited. */
  private long nanosUntilOld() {
    long interval = options.flushInterval().toNanos();
    long since = dirty.sinceNanos();
    if (since == DirtySlots.NONE || interval == 0) {
      return FOR_EVER;
    }
    long now = System.nanoTime();
    boolean isAwaited = dirty.isAwaited();
    long usual = isAwaited ? interval : INTERVALS_UNTIL_OLD * interval;
    long old = dirty.oldest() < oldBefore ? 0 : usual;
    long notBefore = Math.max(patientUntilNanos - now, isAwaited ? 0 : pause.nanosLeft(now));
    return Math.max(Math.min(interval, old - (now - since)), notBefore);
  }

  /** One round with all slots, on this thread; before it the one that failed, if there is one. */
  public void flush(NodeLog log) throws LogException {
    flushNow(log, FOR_EVER, FOR_EVER);
  }

  /** One round that starts with these slots and takes about their size. It skips a slot that is busy or not committed. */
  public void flush(NodeLog log, Set<SlotState> slots, long bytes) throws LogException {
    dirty.hurry(slots);
    flushNow(log, Math.max(1, bytes), PATIENCE_NANOS);
  }

  private void flushNow(NodeLog log, long most, long patienceNanos) throws LogException {
    try {
      flush(log, most, patienceNanos, () -> false);
    } catch (RuntimeException e) {
      // Its effects keep their room until it is tried again.
      note(e);
      throw e;
    }
  }

  /** What there is to do when there is reason to: a round with the slots that have waited longest, and less log. */
  public void goOn(NodeLog log) throws LogException, IOException {
    flush(log, options.roundBytes(), incomplete < MOST_INCOMPLETE ? PATIENCE_NANOS : FOR_EVER,
        () -> canWait(log.endPosition()));
    rounds.lock();
    try {
      if (written - durable >= options.logLagBytes()) {
        flushEngine();
      }
      // Deleting all of it takes as long as writers need to use up their room: the next round may have to come in between.
      for (boolean hasTime = true; trimmed < durable && hasTime; hasTime = !isFull()) {
        trim(log, Math.min(durable, trimmed + Math.ceilDiv(options.logLagBytes(), TRIM_STEPS)));
      }
    } finally {
      rounds.unlock();
    }
  }

  /** Whether nobody needs the round to end soon: neither writers, nor the log, nor who waits for the lock of rounds, as to drop a table. */
  private boolean canWait(long end) {
    return !stopped && !room.isShort() && !rounds.hasQueuedThreads()
        && end - dirty.oldest() < 2 * options.logLagBytes();
  }

  /** @param canWait asked again and again: whether clients should have the processor first */
  private void flush(NodeLog log, long most, long patienceNanos, BooleanSupplier canWait)
      throws LogException {
    rounds.lock();
    try {
      prerequisite.finish();
      FlushRound failed = pending;
      if (failed != null) {
        log.sync();
        write(failed, canWait);
      }
      FlushRound round = rotate(log::endPosition, most, patienceNanos);
      log.syncBehindWriters();
      write(round, canWait);
    } finally {
      rounds.unlock();
    }
  }

  /** While the log is being recovered: all of it is synced, and what was replayed ends at the position. */
  public void flushRecovered(LongSupplier position) {
    rounds.lock();
    try {
      write(pending == null ? rotate(position, FOR_EVER, FOR_EVER) : pending, () -> false);
    } finally {
      rounds.unlock();
    }
  }

  /**
   * Nothing need be taken of what is appended meanwhile. The position is read after the slots were asked: what was appended below it is
   * in this round or was in one before, or its slot is dirty, and then the position is not behind the first of that slot's
   * effects. A slot that cannot be asked stays dirty, and first.
   */
  private FlushRound rotate(LongSupplier end, long most, long patienceNanos) {
    wanted = false;
    hurried = false;
    List<FlushRound.Part> parts = new ArrayList<>();
    List<DirtySlots.Queued> left = new ArrayList<>();
    long bytes = 0;
    long until = end.getAsLong();
    // At the very end is a slot whose append has failed.
    while (dirty.oldest() <= until && bytes < most) {
      DirtySlots.Queued queued = dirty.poll();
      if (queued == null) {
        break;
      }
      SlotState slot = queued.slot();
      if (!locks.tryLock(slot, patienceNanos)) {
        left.add(queued);
        continue;
      }
      try {
        if (slot.flushing() != null) {
          // Hurried back to the front while this round has its layer, which must be read until RocksDB has it.
          left.add(queued);
          continue;
        }
        FlushRound.Part part = rotate(slot);
        if (part != null) {
          engine.memtableFrozen(slot.prefix());
          parts.add(part);
          bytes += part.layer().toldBytes();
        }
      } finally {
        locks.unlock(slot);
      }
    }
    leaveDirty(left, end);
    List<FlushRound.Part> committed = gate.pass(parts);
    inRoundBytes = committed.stream().mapToLong(part -> part.layer().toldBytes()).sum();
    FlushRound round = new FlushRound(committed, Math.max(written, dirty.position(end)), inRoundBytes);
    pending = round;
    return round;
  }

  /** Under the slot's lock. Null: there is nothing. */
  private static FlushRound.@Nullable Part rotate(SlotState slot) {
    Memtable layer = slot.beginFlush();
    return layer == null ? null : new FlushRound.Part(slot, layer, slot.header(), slot.reads().moment());
  }

  private void leaveDirty(List<DirtySlots.Queued> left, LongSupplier end) {
    left.forEach(dirty::putFirst);
    incomplete = left.isEmpty() ? 0 : incomplete + 1;
    if (!left.isEmpty()) {
      patientUntil = end.getAsLong() + options.logLagBytes() / MOST_INCOMPLETE;
      patientUntilNanos = System.nanoTime() + options.flushInterval().toNanos();
    }
  }

  private void write(FlushRound round, BooleanSupplier canWait) {
    TombstoneDensity thinning = new TombstoneDensity();
    GarbageSampler sampler = new GarbageSampler(engine.maintenance());
    int at = 0;
    while (at < round.parts().size()) {
      int from = at;
      at = canWait.getAsBoolean()
          ? inBackground(() -> round.write(engine, from, SMALL_BATCH_BYTES, thinning, sampler))
          : round.write(engine, from, BATCH_BYTES, thinning, sampler);
      room.handedOn(round.bytes(from, at));
    }
    round.end(engine);
    compactor.offer(round.deletedRanges());
    compactor.offerThinned(thinning.end());
    sampler.bytesByTable().forEach(reclaimer::addGarbage);
    release(round);
  }

  /** On the thread with the low priority: a round is up to seconds of work, for which clients would wait in between. */
  private int inBackground(Supplier<Integer> step) {
    try {
      return CompletableFuture.supplyAsync(step, background).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  /** Slots that a long command holds come last: writers wait for the room. */
  private void release(FlushRound round) {
    List<FlushRound.Part> held = new ArrayList<>();
    for (FlushRound.Part part : round.parts()) {
      if (!release(part, 0)) {
        held.add(part);
      }
    }
    giveRoom(round);
    held.forEach(part -> release(part, FOR_EVER));
  }

  private boolean release(FlushRound.Part part, long patienceNanos) {
    SlotState slot = part.slot();
    if (!locks.tryLock(slot, patienceNanos)) {
      return false;
    }
    slot.endFlush(part.layer(), part.header().index());
    locks.unlock(slot);
    part.layer().close();
    return true;
  }

  private void giveRoom(FlushRound round) {
    pending = null;
    written = round.position();
    inRoundBytes = 0;
    flushes++;
    room.roundOver(round.bytes());
  }

  /** Flushes RocksDB and lets go of the log that it makes unnecessary. */
  public void makeDurable(NodeLog log) throws IOException {
    rounds.lock();
    try {
      flushEngine();
      trim(log, durable);
    } finally {
      rounds.unlock();
    }
  }

  /** Under the lock of rounds. What could have been trimmed since the time before goes with the first step. */
  private void flushEngine() {
    engine.flush();
    trimmed = Math.max(durable, written - 2 * options.logLagBytes());
    durable = written;
  }

  private void trim(NodeLog log, long below) throws IOException {
    log.trim(below);
    trimmed = below;
    forgetDrops(log.stats().startPosition());
  }

  /** A drop's position matters while there are records of the table from before it in the log. */
  private void forgetDrops(long startPosition) {
    try (EngineIterator drops = engine.iterate(Layout.DROPPED_FROM, Layout.DROPPED_TO);
        EngineBatch batch = engine.newBatch()) {
      for (drops.seek(Layout.DROPPED_FROM); drops.valid(); drops.next()) {
        if (Layout.position(drops.value()) <= startPosition) {
          batch.delete(drops.key());
        }
      }
      if (!batch.isEmpty()) {
        batch.commit();
      }
    }
  }

  /** Ends the thread; a round that runs is waited for. */
  public void stop() {
    waiting.lock();
    try {
      stopped = true;
      work.signalAll();
    } finally {
      waiting.unlock();
    }
    room.stop();
    Thread running = thread;
    if (running != null) {
      try {
        running.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    background.shutdown();
  }

  public long flushes() {
    return flushes;
  }

  public long failedFlushes() {
    return failedFlushes;
  }

  /** Why the last flush failed; null: it did not. */
  public @Nullable String trouble() {
    return trouble;
  }
}
