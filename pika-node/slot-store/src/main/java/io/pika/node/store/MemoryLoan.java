package io.pika.node.store;

import io.pika.core.settings.NodeMemory;
import io.pika.node.store.cache.RowCache;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends to the store's read tier what clients' requests and replies do not need of their memory, which is nearly always nearly all, and what the heap has not
 * taken of its own. It is looked at a few times a second: for so long both may have it, and the process a little more than it should.
 *
 * <p>Writes make the heap grow, and nothing makes it shrink when they are over. So where reads are short of memory and little is written, the write
 * tier is flushed and the collector asked to give back what it can. See docs/internals/slot-store.md.
 */
public final class MemoryLoan implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryLoan.class);
  private static final long LOOK_MS = 250;
  /** While the read tier is far from using it. */
  private static final long UNUSED_LOOK_MS = 2_000;
  private static final long END_MS = 5_000;
  /** For so many looks reads must have been short of memory, and writes few. */
  static final int LOOKS_UNTIL_SHRINKING = 60;
  /** Few: less than this part of the heap. At that rate the write tier would not be full before its effects are old. */
  private static final int FEW_WRITES = 64;
  /** Each try is a pause: one that gains less than this part of the heap is the last. */
  private static final int LEAST_GAIN = 8;
  /** This part of the budget stays free for what the process allocates between two checks. */
  private static final int HEADROOM = 8;
  /** An excess below this part of the budget is not worth locking the allocator. */
  private static final int TRIM_THRESHOLD = 64;

  private final Store store;
  private final NodeMemory shares;
  private final Lender lender;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().name("memory-loan").daemon().unstarted(this::run);
  private int looks;
  /** When these looks began. */
  private long evictionsBefore;
  private long logBefore;
  /** With which the heap got hardly any smaller. It is left alone until it has grown. */
  private long leastHeapBytes;

  /** The rest of the process. */
  public interface Lender {
    /** Bytes that requests and replies take now. */
    long directBytes();

    /** Bytes that the heap has taken from the system, in use or not. */
    long heapBytes();

    /** Returns when the heap is not much larger than what lives in it. */
    void shrinkHeap();

    /** The resident set size, or 0 if it is unknown. */
    long rssBytes();

    /** Returns freed native memory to the operating system. */
    void trimNativeHeap();
  }

  public MemoryLoan(Store store, NodeMemory shares, Lender lender) {
    this.store = store;
    this.shares = shares;
    this.lender = lender;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      do {
        lookOrSay();
      } while (!closed.await(store.slots().rowCache().mayNeedLoan() ? LOOK_MS : UNUSED_LOOK_MS,
          TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Without this thread no loan would be called back. */
  private void lookOrSay() {
    try {
      look();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.warn("Cannot redistribute memory between the heap and the store; will retry", e);
    }
  }

  void look() {
    resizeLoan();
    if (++looks % LOOKS_UNTIL_SHRINKING != 0) {
      return;
    }
    long evictions = store.slots().rowCache().stats().evictions();
    long log = store.log().endPosition();
    long few = shares.heapBytes() / FEW_WRITES;
    if (evictions > evictionsBefore && log - logBefore < few && lender.heapBytes() > leastHeapBytes) {
      if (store.room().bytes() > few) {
        store.flusher().takeForOld(log);
      } else {
        shrinkHeap();
      }
    }
    evictionsBefore = evictions;
    logBefore = log;
  }

  /** The shares omit flush batches, oversized memtables and what the allocator retains, so the measured size caps the loan too. */
  private void resizeLoan() {
    RowCache cache = store.slots().rowCache();
    long room = roomAfterTrimming();
    long borrowed = cache.borrowedBytes();
    cache.keepLent(
        Math.clamp(borrowed + room, 0, shares.spareBytes(lender.heapBytes(), lender.directBytes())));
    if (borrowed > 0 && needsTrim(room)) {
      lender.trimNativeHeap();
    }
  }

  private long roomAfterTrimming() {
    long target = shares.budgetBytes() - shares.budgetBytes() / HEADROOM;
    long room = target - lender.rssBytes();
    if (!needsTrim(room)) {
      return room;
    }
    lender.trimNativeHeap();
    return target - lender.rssBytes();
  }

  private boolean needsTrim(long room) {
    return room < -shares.budgetBytes() / TRIM_THRESHOLD;
  }

  private void shrinkHeap() {
    long before = lender.heapBytes();
    store.slots().slabs().dropSpare();
    lender.shrinkHeap();
    leastHeapBytes = lender.heapBytes() < before - before / LEAST_GAIN ? 0 : before;
  }

  /** Returns when it does nothing to the store any more, or still waits for the collector: a store that is closed has nothing to lend to. */
  @Override
  public void close() throws InterruptedException {
    closed.countDown();
    thread.join(END_MS);
  }
}
