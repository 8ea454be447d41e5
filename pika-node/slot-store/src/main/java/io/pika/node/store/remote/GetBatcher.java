package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.api.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends the concurrent lookups of one slot in one request, as a group commit does: what arrives during a batch forms the next. A batch
 * returns only what the server has at hand. The other keys are then read one by one, so that a download delays only its own. Thread-safe.
 */
final class GetBatcher {
  private static final int MAX_KEYS = 256;
  private static final int MAX_KEY_BYTES = 512;
  private static final int ENOUGH_BYTES = 1 << 20;
  /** A lookup does not queue for longer behind a batch whose server is slow or down. */
  private static final long MAX_QUEUED_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private enum State {
    QUEUED, LEADS, SENT, DONE
  }

  private static final class Lookup {
    final Thread thread = Thread.currentThread();
    final TableReads.At at;
    final byte[] key;
    final int maxValueBytes;
    /** Publishes the two fields below. */
    volatile State state = State.QUEUED;
    TableReads.@Nullable Row row = TableReads.Row.NOT_READY;
    @Nullable StoreException failure;

    Lookup(TableReads.At at, byte[] key, int maxValueBytes) {
      this.at = at;
      this.key = key;
      this.maxValueBytes = maxValueBytes;
    }
  }

  private final MeteredReads storage;
  private final AtomicInteger callers = new AtomicInteger();
  /** The monitor guards these two. Each caller is a thread, which bounds the queue. */
  private final Deque<Lookup> queue = new ArrayDeque<>(0);
  private boolean hasLeader;

  GetBatcher(MeteredReads storage) {
    this.storage = storage;
  }

  /** Blocks. Null for an absent key. */
  TableReads.@Nullable Row get(TableReads.At at, byte[] key, int maxValueBytes) {
    boolean isAlone = callers.incrementAndGet() == 1;
    try {
      // A server in this process has just been asked for what it has at hand.
      TableReads.Row row = isAlone || key.length > MAX_KEY_BYTES || storage.isLocal()
          ? TableReads.Row.NOT_READY
          : getInBatch(new Lookup(at, key, maxValueBytes));
      return row == null || row.isReady() ? row : storage.get(at, List.of(key), 1, maxValueBytes).getFirst();
    } finally {
      callers.decrementAndGet();
    }
  }

  private TableReads.@Nullable Row getInBatch(Lookup own) {
    enqueue(own);
    long deadline = System.nanoTime() + MAX_QUEUED_NANOS;
    while (own.state != State.DONE) {
      if (own.state == State.LEADS) {
        send(takeBatch(own));
      } else if (own.state == State.QUEUED && System.nanoTime() - deadline > 0) {
        leave(own);
      } else {
        // A batch that was sent has its request's deadline.
        LockSupport.parkNanos(MAX_QUEUED_NANOS);
      }
    }
    if (own.failure != null) {
      throw own.failure;
    }
    return own.row;
  }

  private synchronized void enqueue(Lookup lookup) {
    if (hasLeader) {
      queue.add(lookup);
    } else {
      hasLeader = true;
      lookup.state = State.LEADS;
    }
  }

  private synchronized void leave(Lookup lookup) {
    if (lookup.state == State.QUEUED) {
      queue.remove(lookup);
      lookup.state = State.DONE;
    }
  }

  private synchronized List<Lookup> takeBatch(Lookup leader) {
    List<Lookup> batch = new ArrayList<>(List.of(leader));
    for (int left = queue.size(); left > 0; left--) {
      Lookup next = queue.remove();
      if (batch.size() < MAX_KEYS && next.at.equals(leader.at) && next.maxValueBytes == leader.maxValueBytes) {
        next.state = State.SENT;
        batch.add(next);
      } else {
        queue.add(next);
      }
    }
    return batch;
  }

  private void send(List<Lookup> batch) {
    Lookup leader = batch.getFirst();
    try {
      List<TableReads.@Nullable Row> rows = storage.getReady(leader.at, batch.stream().map(lookup -> lookup.key).toList(), ENOUGH_BYTES, leader.maxValueBytes);
      for (int i = 0; i < rows.size(); i++) {
        batch.get(i).row = rows.get(i);
      }
    } catch (StoreException e) {
      batch.forEach(lookup -> lookup.failure = e);
    } finally {
      appointLeader();
      for (Lookup lookup : batch) {
        lookup.state = State.DONE;
        LockSupport.unpark(lookup.thread);
      }
    }
  }

  private synchronized void appointLeader() {
    Lookup next = queue.poll();
    hasLeader = next != null;
    if (next != null) {
      next.state = State.LEADS;
      LockSupport.unpark(next.thread);
    }
  }
}
