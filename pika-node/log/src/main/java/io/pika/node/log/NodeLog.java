package io.pika.node.log;

import io.pika.node.log.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's one log: what a write waits for, and the truth from which the store is made again after a crash.
 *
 * <p>It is a sequence of segment files, named after the position of their first frame. A position is a count of
 * frame bytes since the log's begin; what {@link #append} returns is the position behind the frame. Any thread
 * appends; one thread syncs, for everybody who waits at that time (group commit).
 *
 * <p>A failed write is taken back and the next one may succeed. A failed sync is for good: the operating system
 * may have dropped the pages and would call the next sync a success, so from then on nothing is written and nobody
 * is told that anything is safe (see the PostgreSQL "fsyncgate" of 2018).
 */
public final class NodeLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLog.class);
  private static final long EVERYSEC_NANOS = 1_000_000_000L - SyncDelay.LONGEST_NANOS;

  private final Disk disk;
  private final Path directory;
  private final SegmentFiles files;
  private final byte[] salt;
  private final long segmentBytes;
  private volatile FsyncMode mode;
  private volatile long keepBytes;
  private final LogHolds holds = new LogHolds();
  private final TableFrames.Index tableFrames = new TableFrames.Index();

  /** Guards the segments and the writing of frames; never held during a sync. */
  private final ReentrantLock appendLock = new ReentrantLock();
  /** All segments, oldest first; the last one is written to. */
  private final ConcurrentLinkedDeque<Segment> segments = new ConcurrentLinkedDeque<>();
  private final LogMarks marks;
  private volatile long end;
  /** A write failed and so did taking it back: the file is longer than the log. */
  private boolean tailDirty;
  private long appends;
  private long failedAppends;

  /** Held by whoever syncs. */
  final ReentrantLock syncLock = new ReentrantLock();
  private final AtomicLong synced = new AtomicLong();
  private volatile long syncs;
  private volatile long syncNanos;
  private final SyncDelay delay = new SyncDelay(this::endPosition);

  /** Guards the waiters, and wakes the thread that syncs for them. */
  private final ReentrantLock waitLock = new ReentrantLock();
  private final Condition work = waitLock.newCondition();
  private final LogSignal appended = new LogSignal();
  private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
  private volatile @Nullable LogException failure;
  private @Nullable Thread syncer;

  private record Waiter(long position, SafeCallback then) {}

  /** What opening returned. */
  public record Opened(NodeLog log, LogReport report) {}

  private NodeLog(Disk disk, Path directory, UUID storeId, LogOptions options) {
    this.disk = disk;
    this.directory = directory;
    this.files = new SegmentFiles(disk, directory, storeId, options.segmentBytes());
    this.salt = SegmentHeader.salt(storeId);
    this.segmentBytes = options.segmentBytes();
    this.marks = new LogMarks(segmentBytes);
    this.mode = options.fsync();
    this.keepBytes = options.keepBytes();
  }

  /**
   * Recovers and opens. Nothing is synced by itself before {@link #start}.
   *
   * @param from the position up to which the caller has everything on its disk; records of frames that end after
   *     it are handed to the consumer
   */
  public static Opened open(Disk disk, Path directory, UUID storeId, LogOptions options, long from,
      RecordConsumer consumer) throws IOException, DamagedLogException, LogException {
    LogRecovery.Recovered found = new LogRecovery(disk, directory, storeId, options.acceptDamage(), consumer)
        .run(from);
    NodeLog log = new NodeLog(disk, directory, storeId, options);
    log.end = found.end();
    log.synced.set(found.end());
    for (long start : found.starts()) {
      Path path = directory.resolve(SegmentHeader.fileName(start));
      boolean last = start == found.starts().getLast();
      Segment segment = new Segment(start, path, last ? disk.open(path) : null, true);
      segment.writtenEnd = found.end();
      log.segments.add(segment);
    }
    return new Opened(log, found.report());
  }

  /** Starts the thread that syncs. */
  public synchronized void start() {
    if (syncer == null && failure == null) {
      syncer = Thread.ofPlatform().name("node-log").daemon().start(this::syncUntilClosed);
    }
  }

  /**
   * Writes the records as one frame, all or nothing; the buffer stays as it is.
   *
   * @return the position behind the frame: what to wait for
   * @throws LogException the frame is not in the log
   */
  public long append(RecordBuffer records) throws LogException {
    appendLock.lock();
    try {
      refuseAfterFailure();
      try {
        Segment segment = lastSegment();
        long before = end;
        long after = before + Frame.HEADER_BYTES + records.size();
        if (tableFrames.hasMemoryFor(records)) {
          end = after;
          tableFrames.keep(records, before, after);
        } else {
          files.filled(before - segment.start, mode);
          segment.write(before, records.frame(salt, before, synced.get()), segmentBytes, mode);
          end = after;
          marks.offer(before);
          tableFrames.written(records, before, after);
        }
        appends++;
        if (before == synced.get()) {
          wake();
        }
        appended.tell();
        return after;
      } catch (IOException e) {
        failedAppends++;
        takeBack();
        throw LogException.failedWrite(e);
      }
    } finally {
      appendLock.unlock();
    }
  }

  /** The last segment, without leftovers behind its last frame; a new one when it is full. */
  private Segment lastSegment() throws IOException {
    Segment last = segments.peekLast();
    if (tailDirty && last != null) {
      last.cut(end);
    }
    tailDirty = false;
    if (last == null || end - last.start >= segmentBytes) {
      last = files.create(end);
      segments.add(last);
    }
    return last;
  }

  private void syncName(Segment segment) throws IOException {
    if (!segment.nameSynced) {
      disk.syncDirectory(directory);
      segment.nameSynced = true;
    }
  }

  /** Cuts off what a failed write may have left; if that fails too, the next append does it first. */
  private void takeBack() {
    tailDirty = true;
    Segment last = segments.peekLast();
    if (last == null) {
      return;
    }
    try {
      last.cut(end);
      tailDirty = false;
    } catch (IOException e) {
      LOG.warn("Cannot truncate a failed log write; will retry before the next write: {}", e.toString());
    }
  }

  private void refuseAfterFailure() throws LogException {
    LogException known = failure;
    if (known != null) {
      throw known;
    }
  }

  /** Null: appends are accepted. Otherwise why every one of them is refused, for good. */
  public @Nullable LogException failure() {
    return failure;
  }

  public long endPosition() {
    return end;
  }

  /** Up to here the log is known to be on the disk. */
  public long syncedPosition() {
    return synced.get();
  }

  /** Whether a write up to there may be answered: it is synced with {@code always}, otherwise written. */
  public boolean isSafe(long position) {
    return position <= (mode == FsyncMode.ALWAYS ? synced.get() : end);
  }

  public FsyncMode fsync() {
    return mode;
  }

  /** Holds for positions that are waited for from now on. */
  public void fsync(FsyncMode newMode) {
    mode = newMode;
    wake();
  }

  /** Calls back at once, on this thread, if the position is safe; otherwise on the log's thread when it is. */
  public void whenSafe(long position, SafeCallback then) {
    if (isSafe(position)) {
      then.settled(null);
      return;
    }
    waitLock.lock();
    try {
      if (failure == null && position > synced.get()) {
        waiters.add(new Waiter(position, then));
        work.signal();
        return;
      }
    } finally {
      waitLock.unlock();
    }
    then.settled(position <= synced.get() ? null : failure);
  }

  /**
   * Forces what has been appended to the disk, whatever the mode, on this thread.
   *
   * @throws LogException the log is broken, now or since before
   */
  public void sync() throws LogException {
    sync(Long.MAX_VALUE);
  }

  /**
   * The same for who has a tenth of a second: a busy log is left to grow first, and what comes meanwhile is not synced. Else its writers would wait
   * whenever the file system needs the disk while it has their piece locked; up to 125 ms were seen.
   */
  public void syncBehindWriters() throws LogException {
    long target = end;
    if (mode != FsyncMode.ALWAYS && target - synced.get() >= SyncDelay.PIECE_BYTES / 2) {
      delay.letWritersPass(target);
      sync(target);
    } else {
      sync();
    }
  }

  private void sync(long atMost) throws LogException {
    syncLock.lock();
    try {
      if (failure == null && synced.get() < Math.min(atMost, end)) {
        syncSegments(atMost);
      }
      refuseAfterFailure();
    } finally {
      syncLock.unlock();
    }
    settleWaiters();
  }

  private void syncSegments(long atMost) {
    List<Segment> open = new ArrayList<>();
    long known;
    appendLock.lock();
    try {
      known = end;
      segments.stream().filter(segment -> segment.file != null).forEach(open::add);
    } finally {
      appendLock.unlock();
    }
    long target = Math.min(atMost, known);
    long syncedBefore = synced.get();
    long before = System.nanoTime();
    try {
      for (Segment segment : open) {
        boolean isFull = segment != open.getLast();
        syncSegment(segment, isFull, isFull || target == known ? Long.MAX_VALUE : target);
      }
      synced.accumulateAndGet(target, Math::max);
    } catch (IOException e) {
      fail(LogException.failedSync(e));
    }
    long took = System.nanoTime() - before;
    syncs++;
    syncNanos += took;
    delay.synced(syncedBefore, took);
  }

  /** A segment that is full is closed when all of it is on the disk. */
  private void syncSegment(Segment segment, boolean isFull, long until) throws IOException {
    Disk.File file = segment.file;
    if (file == null || until <= segment.start) {
      return;
    }
    if (until == Long.MAX_VALUE) {
      file.sync();
    } else {
      file.sync(segment.offset(until));
    }
    syncName(segment);
    if (isFull) {
      appendLock.lock();
      try {
        segment.file = null;
      } finally {
        appendLock.unlock();
      }
      file.close();
    }
  }

  private void fail(LogException why) {
    if (why.kind() == LogException.Kind.BROKEN) {
      LOG.error("{}", why.getMessage(), why);
    }
    waitLock.lock();
    try {
      if (failure == null) {
        failure = why;
      }
    } finally {
      waitLock.unlock();
    }
    settleWaiters();
  }

  private void settleWaiters() {
    List<Waiter> ready = new ArrayList<>();
    LogException why;
    waitLock.lock();
    try {
      why = failure;
      for (Iterator<Waiter> each = waiters.iterator(); each.hasNext();) {
        Waiter waiter = each.next();
        if (why != null || waiter.position() <= synced.get()) {
          ready.add(waiter);
          each.remove();
        }
      }
    } finally {
      waitLock.unlock();
    }
    for (Waiter waiter : ready) {
      try {
        waiter.then().settled(waiter.position() <= synced.get() ? null : why);
      } catch (RuntimeException | Error e) {
        LOG.error("A log sync callback failed", e);
      }
    }
  }

  private void wake() {
    waitLock.lock();
    try {
      work.signal();
    } finally {
      waitLock.unlock();
    }
  }

  private void syncUntilClosed() {
    try {
      long begunNanos = System.nanoTime();
      while (awaitWork(begunNanos)) {
        if (mode == FsyncMode.ALWAYS) {
          delay.gather(synced.get());
        }
        begunNanos = System.nanoTime();
        syncBehindWriters();
      }
    } catch (LogException e) {
      LOG.info("The log thread is stopping: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns when somebody waits or a second has passed with something to sync; false: the log is closed.
   *
   * @param begunNanos when the last sync began: what it has left out may be as old as that
   */
  private boolean awaitWork(long begunNanos) throws InterruptedException {
    waitLock.lock();
    try {
      long dueNanos = begunNanos + EVERYSEC_NANOS;
      while (failure == null && waiters.isEmpty()) {
        if (mode != FsyncMode.EVERYSEC || synced.get() >= end) {
          work.await();
          dueNanos = System.nanoTime() + EVERYSEC_NANOS;
        } else if (work.awaitNanos(dueNanos - System.nanoTime()) <= 0) {
          return true;
        }
      }
      return failure == null;
    } finally {
      waitLock.unlock();
    }
  }

  /** So many bytes at the end of the log are not trimmed, for readers that come back. */
  public void keep(long bytes) {
    keepBytes = bytes;
  }

  /** From this position on nothing is trimmed for a reader, as far as {@link LogHolds} allows; {@link Long#MAX_VALUE}: it needs no more. */
  public void hold(Object reader, long position) {
    holds.put(reader, position);
  }

  /** Waits until it is true or the time is up; looks after each append and each {@link #wakeReaders}. */
  public void awaitAppend(BooleanSupplier enough, long nanos) throws InterruptedException {
    appended.await(enough, nanos);
  }

  /** Has those look again who wait for an append or for something else. */
  public void wakeReaders() {
    appended.tell();
  }

  /**
   * See {@link TableFrames.Index#follow}. Most frames then reach their readers in memory and leave gaps in the files, so such a log cannot be
   * recovered or read in sequence.
   */
  public TableFrames follow(int table) {
    return tableFrames.follow(table, end);
  }

  byte[] salt() {
    return salt;
  }

  /**
   * What can be read from a position on, of one segment.
   *
   * @param start of the segment
   * @param until whole frames are there from the position up to here; the position itself: nothing yet
   * @param file opened for the caller, who closes it; null: it is the segment that the caller has
   */
  record Readable(long start, long until, Disk.@Nullable File file) {}

  /**
   * Opened under the lock that trimming takes: a file that has been deleted would be made anew.
   *
   * @param openStart the segment that the caller has open; negative: none
   * @return null: that part of the log is gone
   */
  @Nullable
  Readable readable(long position, long openStart) throws IOException {
    appendLock.lock();
    try {
      Segment found = null;
      long until = end;
      for (Segment segment : segments) {
        if (segment.start > position) {
          until = segment.start;
          break;
        }
        found = segment;
      }
      if (found == null) {
        return segments.isEmpty() && position == end ? new Readable(position, position, null) : null;
      }
      until = Math.min(until, Math.max(position, found.writtenEnd));
      boolean needed = found.start != openStart && position < until;
      return new Readable(found.start, until, needed ? disk.open(found.path) : null);
    } finally {
      appendLock.unlock();
    }
  }

  /** Where a {@link LogCursor} may begin, ascending: at each segment, and near the end more often. */
  List<Long> entryPoints() {
    appendLock.lock();
    try {
      long first = segments.isEmpty() ? end : segments.getFirst().start;
      return Stream.concat(segments.stream().map(segment -> segment.start), marks.after(first))
          .sorted().distinct().toList();
    } finally {
      appendLock.unlock();
    }
  }

  /** Deletes segments that lie wholly below a position: the store has them on its disk. Some are kept, see {@link #keep}. */
  public void trim(long below) throws IOException {
    List<Segment> old = new ArrayList<>();
    appendLock.lock();
    try {
      long before = Math.min(Math.min(below, synced.get()), holds.from(end, keepBytes));
      // One that nobody has synced may be gone after a power loss: then the one before says where the log ends. Whoever synced it
      // has closed those before it.
      while (segments.size() > 1 && second().start <= before && second().nameSynced) {
        old.add(segments.removeFirst());
      }
    } finally {
      appendLock.unlock();
    }
    for (Segment segment : old) {
      disk.delete(segment.path);
    }
    if (!old.isEmpty()) {
      disk.syncDirectory(directory);
    }
  }

  private Segment second() {
    Iterator<Segment> each = segments.iterator();
    each.next();
    return each.next();
  }

  /** Takes no lock, so that heartbeats and metrics go on while an append waits for the disk. */
  public LogStats stats() {
    long safe = synced.get();
    long before = end;
    Segment first = segments.peekFirst();
    LogException known = failure;
    return new LogStats(end, safe, first == null ? before : first.start, segments.size(), appends,
        failedAppends, syncs, syncNanos, known != null && known.kind() == LogException.Kind.BROKEN);
  }

  public boolean isAppending() { return appendLock.isLocked(); }

  /** Syncs what there is and closes; who still waits after a failure hears of it. */
  @Override
  public void close() throws IOException {
    try {
      sync();
    } catch (LogException e) {
      LOG.warn("The log was closed without a final sync: {}", e.getMessage());
    }
    giveBackRoom();
    abandon();
  }

  /** What was taken ahead for frames that will not come; the next start would have to read it. */
  private void giveBackRoom() {
    appendLock.lock();
    try {
      Segment last = segments.peekLast();
      if (failure == null && last != null && last.hasPages) {
        last.cut(end);
      }
      files.close();
    } catch (IOException e) {
      LOG.info("Cannot release the log's preallocated space: {}", e.toString());
    } finally {
      appendLock.unlock();
    }
  }

  /** Closes without a last sync, as a crash would. */
  public void abandon() throws IOException {
    fail(new LogException(LogException.Kind.CLOSED, "the log is closed"));
    wake();
    appendLock.lock();
    try {
      files.awaitSpare();
      for (Segment segment : segments) {
        if (segment.file != null) {
          segment.file.close();
          segment.file = null;
        }
      }
    } finally {
      appendLock.unlock();
    }
  }
}
