package io.pika.node.store.compaction;

import io.pika.core.rate.WorkKind;
import io.pika.node.admission.AdmissionController;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.engine.EngineMaintenance.Compaction;
import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.Layout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the space of deleted ranges back to the disk. RocksDB itself forgets them when it happens to compact the files
 * that they lie in, which it may not do for days where little is written. So every deleted range that has gone to
 * RocksDB is offered here, and what is offered is compacted as soon as it holds enough together to be worth it.
 *
 * <p>So are ranges that were {@linkplain TombstoneDensity thinned}. What lives there is written anew, so each must have had deletes enough to pay for that, and they get a
 * twentieth of the time: where much is written, RocksDB comes to them by itself.
 *
 * <p>It also has the newest files compacted early when reads have paid for that.
 *
 * <p>One thread, one range at a time: compacting takes disk and processor from the clients. What is not yet compacted
 * when the node ends is left to RocksDB. Files are compacted and not just removed, although that would be faster: a
 * removed file could be the one that says that the rest of its range is deleted.
 */
public final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  /** More ranges than these are not kept in mind; the smallest are left to RocksDB. */
  private static final int MOST_RANGES = 1000;
  private static final int MOST_OFFERED = 100_000;
  /** Neighbours with no more than this between them are one range: a compaction rewrites the files at its ends. */
  private static final long BETWEEN_BYTES = 1 << 20;
  /** Neighbours are not joined beyond this: nothing else is compacted here meanwhile. */
  private static final long MOST_JOINED_BYTES = 256 << 20;
  /** What may be written anew for one key that was deleted. */
  private static final long BYTES_FOR_A_DELETE = 1 << 10;
  private static final int REST_PER_WORK = 19;
  private static final long SNAPSHOT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long SNAPSHOT_PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A range in which so many keys were deleted, one by one. */
  public record Thinned(EngineRange range, long deletes) {}

  private record Sized(EngineRange range, long bytes) {}

  private final EngineMaintenance maintenance;
  private final long worthBytes;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  /** Guarded by the lock, as the four below. */
  private List<EngineRange> offered = new ArrayList<>();
  private List<Thinned> offeredThinned = new ArrayList<>();
  private List<EngineRange> wanted = new ArrayList<>();
  private @Nullable Compaction running;
  /** The thread is at what was wanted. */
  private boolean isAsked;
  private volatile boolean stopped;
  private volatile boolean wasMuchRead;

  /** Those that are not worth it yet; of the thread, as the three below. */
  private List<EngineRange> pending = new ArrayList<>();
  private List<Thinned> pendingThinned = List.of();
  /** Some of these are worth it, and only wait for their turn. */
  private boolean hasMoreThinned;
  private long restsUntilNanos = System.nanoTime();
  private DoubleSupplier cores = () -> 1;
  private @Nullable Thread thread;
  private @Nullable SpaceReclaimer reclaimer;
  private long reclaimIntervalNanos;
  private long reclaimedAtNanos = System.nanoTime();

  /** @param worthBytes what is dead must be so much, as it lies in files, before anything is compacted */
  public Compactor(EngineMaintenance maintenance, long worthBytes) {
    this.maintenance = maintenance;
    this.worthBytes = worthBytes;
  }

  /** Call before {@link #start}. A requested compaction does not yield: an operator or a table's eviction is waiting for the space. */
  public void submitTo(AdmissionController admission) {
    admission.urgentWhile(WorkKind.COMPACTION, this::isRequested);
    cores = () -> admission.cores(WorkKind.COMPACTION);
  }

  private boolean isRequested() {
    lock.lock();
    try {
      return isAsked || !wanted.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the nanoseconds of work, less an estimate of the pauses that admission control has added. */
  private long compactTimed(EngineRange range) {
    double share = Math.min(1, cores.getAsDouble());
    long before = System.nanoTime();
    compact(range);
    return (long) ((System.nanoTime() - before) * Math.min(share, cores.getAsDouble()));
  }

  /** @param flush brings to RocksDB what was deleted until now, for who wants a compaction */
  public void start(Runnable flush) {
    maintenance.onManyReads(this::muchWasRead);
    thread = Thread.ofPlatform().name("store-compactor").daemon().start(() -> run(flush));
  }

  /** Call before {@link #start}. @param interval zero: never */
  public void schedule(SpaceReclaimer periodic, Duration interval) {
    reclaimer = interval.isZero() ? null : periodic;
    reclaimIntervalNanos = interval.toNanos();
  }

  private long nanosUntilReclaim() {
    return reclaimer == null ? Long.MAX_VALUE : reclaimIntervalNanos - (System.nanoTime() - reclaimedAtNanos);
  }

  /** On the compactor's thread: removes the deleted ranges that were too small to compact at once, if they add up to the given size. */
  List<EngineRange> takePending(long minBytes) {
    List<EngineRange> ranges = pending;
    if (ranges.stream().mapToLong(maintenance::fileBytes).sum() < minBytes) {
      return List.of();
    }
    pending = new ArrayList<>();
    return ranges;
  }

  /** On the compactor's thread. Returns the nanoseconds spent compacting. */
  long compactNow(List<EngineRange> ranges) throws InterruptedException {
    awaitOlderSnapshots();
    return ranges.stream().mapToLong(this::compactTimed).sum();
  }

  private void muchWasRead() {
    lock.lock();
    try {
      wasMuchRead = true;
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /** These ranges are deleted in RocksDB. Does nothing but take note. */
  public void offer(Collection<EngineRange> deleted) {
    if (deleted.isEmpty()) {
      return;
    }
    lock.lock();
    try {
      offered.addAll(deleted.stream().limit(MOST_OFFERED - offered.size()).toList());
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /** The deletes are in RocksDB. Does nothing but take note. */
  public void offerThinned(List<Thinned> thinned) {
    lock.lock();
    try {
      offeredThinned
          .addAll(thinned.subList(0, Math.min(thinned.size(), MOST_OFFERED - offeredThinned.size())));
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Somebody wants this range to be compacted, whatever is in it. False: too many wait already. */
  public boolean want(EngineRange range) {
    lock.lock();
    try {
      if (wanted.size() >= MOST_RANGES) {
        return false;
      }
      wanted.add(range);
      work.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  public boolean isBusy() {
    lock.lock();
    try {
      return running != null || isAsked || !wanted.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void run(Runnable flush) {
    while (!stopped) {
      try {
        List<EngineRange> next = awaitWork(flush);
        if (!next.isEmpty()) {
          awaitOlderSnapshots();
        }
        next.forEach(this::compact);
        compactThinned();
        if (reclaimer != null && nanosUntilReclaim() <= 0 && !stopped) {
          reclaimedAtNanos = System.nanoTime();
          reclaimer.run();
        }
        if (wasMuchRead && !stopped) {
          wasMuchRead = false;
          maintenance.compactForReads();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (StoreException e) {
        if (!stopped) {
          LOG.warn("Compaction failed, so deleted data still uses disk space: {}", e.getMessage());
        }
      }
    }
  }

  /** What is to be compacted now; may be nothing. */
  private List<EngineRange> awaitWork(Runnable flush) throws InterruptedException {
    List<EngineRange> asked;
    List<EngineRange> deleted = List.of();
    lock.lock();
    try {
      isAsked = false;
      while (!stopped && !wasMuchRead && offered.isEmpty() && wanted.isEmpty() && nanosUntilThinned() > 0
          && nanosUntilReclaim() > 0) {
        work.awaitNanos(Math.min(nanosUntilThinned(), nanosUntilReclaim()));
      }
      asked = wanted;
      wanted = new ArrayList<>();
      isAsked = !asked.isEmpty();
      if (!isAsked) {
        deleted = offered;
        offered = new ArrayList<>();
      }
    } finally {
      lock.unlock();
    }
    if (asked.isEmpty()) {
      return deleted.isEmpty() ? deleted : worthIt(deleted);
    }
    try {
      if (!stopped) {
        flush.run();
      }
    } catch (StoreException e) {
      LOG.warn("This compaction skips recent deletions: {}", e.getMessage());
    }
    return asked;
  }

  /** Under the lock. */
  private long nanosUntilThinned() {
    return offeredThinned.isEmpty() && !hasMoreThinned ? Long.MAX_VALUE : restsUntilNanos - System.nanoTime();
  }

  /** One range, if it is time: tables that are dropped, and who asks, do not wait for all of them. */
  private void compactThinned() throws InterruptedException {
    List<Thinned> known = new ArrayList<>(pendingThinned);
    lock.lock();
    try {
      if (nanosUntilThinned() > 0) {
        return;
      }
      known.addAll(offeredThinned);
      offeredThinned = new ArrayList<>();
      hasMoreThinned = false;
    } finally {
      lock.unlock();
    }
    Map<Boolean, List<Thinned>> byWorth = joined(known).stream()
        .sorted(Comparator.comparingLong(Thinned::deletes).reversed())
        .collect(Collectors.partitioningBy(this::isWorthIt));
    List<Thinned> worthy = byWorth.getOrDefault(true, List.of());
    pendingThinned = Stream.concat(worthy.stream().skip(1), byWorth.getOrDefault(false, List.of()).stream())
        .limit(MOST_RANGES).toList();
    if (worthy.isEmpty()) {
      return;
    }
    awaitOlderSnapshots();
    long workNanos = compactTimed(worthy.getFirst().range());
    restsUntilNanos = System.nanoTime() + REST_PER_WORK * workNanos;
    hasMoreThinned = worthy.size() > 1;
  }

  /** The files at both ends of a range are written anew too. */
  private boolean isWorthIt(Thinned thinned) {
    return thinned.deletes() > 0
        && thinned.deletes() * BYTES_FOR_A_DELETE >= maintenance.fileBytes(thinned.range()) + worthBytes;
  }

  /** What a snapshot still sees would only be written anew: those from before now are waited for, within reason. */
  private void awaitOlderSnapshots() throws InterruptedException {
    long now = maintenance.newestWrite();
    long deadline = System.nanoTime() + SNAPSHOT_PATIENCE_NANOS;
    while (maintenance.hasSnapshotBefore(now) && System.nanoTime() - deadline < 0) {
      lock.lock();
      try {
        if (stopped) {
          return;
        }
        long left = SNAPSHOT_POLL_NANOS;
        while (left > 0 && !stopped) {
          left = work.awaitNanos(left);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /** All that is pending with these, if it is worth it together. */
  private List<EngineRange> worthIt(List<EngineRange> deleted) {
    pending.addAll(deleted);
    // A range within one block has no apparent size, yet it may refer to large blobs.
    boolean hasBlobs = maintenance.blobBytes() > 0;
    List<Sized> sized = joined(pending.stream().map(range -> new Thinned(range, 0)).toList()).stream()
        .map(Thinned::range).map(range -> new Sized(range, maintenance.fileBytes(range)))
        .filter(each -> each.bytes() > 0 || hasBlobs)
        .sorted(Comparator.comparingLong(Sized::bytes).reversed())
        .limit(MOST_RANGES).toList();
    List<EngineRange> known = sized.stream().map(Sized::range).toList();
    boolean worth = sized.stream().mapToLong(Sized::bytes).sum() >= worthBytes;
    pending = worth ? new ArrayList<>() : new ArrayList<>(known);
    return worth ? known : List.of();
  }

  private List<Thinned> joined(List<Thinned> ranges) {
    List<Thinned> joined = new ArrayList<>();
    for (Thinned next : ranges.stream().sorted(Comparator.comparing(Thinned::range, EngineRange.BY_START))
        .toList()) {
      Thinned both = joined.isEmpty() ? null : joined(joined.getLast(), next);
      if (both == null) {
        joined.add(next);
      } else {
        joined.set(joined.size() - 1, both);
      }
    }
    return joined;
  }

  /** Null: they stay apart, for instance since one is worth it and would be lost in the other. */
  private @Nullable Thinned joined(Thinned last, Thinned next) {
    if (!isNear(last.range(), next.range())) {
      return null;
    }
    byte[] to = Layout.ORDER.compare(next.range().to(), last.range().to()) > 0
        ? next.range().to()
        : last.range().to();
    Thinned both = new Thinned(new EngineRange(last.range().from(), to), last.deletes() + next.deletes());
    boolean overlap = Layout.ORDER.compare(next.range().from(), last.range().to()) < 0;
    if (!overlap && maintenance.fileBytes(both.range()) > MOST_JOINED_BYTES) {
      return null;
    }
    return isWorthIt(both) || !isWorthIt(last) && !isWorthIt(next) ? both : null;
  }

  private boolean isNear(EngineRange last, EngineRange next) {
    return Layout.ORDER.compare(next.from(), last.to()) <= 0
        || maintenance.fileBytes(new EngineRange(last.to(), next.from())) <= BETWEEN_BYTES;
  }

  private void compact(EngineRange range) {
    try (Compaction compaction = maintenance.newCompaction(range)) {
      lock.lock();
      try {
        if (stopped) {
          return;
        }
        running = compaction;
      } finally {
        lock.unlock();
      }
      try {
        compaction.run();
      } finally {
        lock.lock();
        running = null;
        lock.unlock();
      }
    }
  }

  /** Ends the thread; a compaction that is under way is broken off. */
  public void stop() {
    lock.lock();
    try {
      stopped = true;
      work.signal();
      if (running != null) {
        running.cancel();
      }
    } finally {
      lock.unlock();
    }
    Thread started = thread;
    if (started != null) {
      try {
        started.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
