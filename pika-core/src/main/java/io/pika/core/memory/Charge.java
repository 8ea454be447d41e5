package io.pika.core.memory;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The bytes that one connection, reply or command holds of its tenant's account. Thread-safe. */
public final class Charge implements AutoCloseable {
  private final TenantMemory memory;
  final Account account;
  final Holder holder;
  private volatile long bytes;
  private volatile boolean closed;
  /** While it is in its account's queue: the size that it waits for. These three are guarded by the memory's lock. */
  long wantedBytes;
  @Nullable Runnable retry;
  boolean notified;

  Charge(TenantMemory memory, Account account, Holder holder) {
    this.memory = memory;
    this.account = account;
    this.holder = holder;
  }

  public int tenant() {
    return account.tenant;
  }

  public long bytes() {
    return bytes;
  }

  /** Whether it was closed or evicted. It then counts nothing, and gets no reservation. */
  public boolean isClosed() {
    return closed;
  }

  /** Counts memory that is already allocated, or was freed. Growth beyond the budget evicts holders. A hot path. */
  public void set(long newBytes) {
    if (newBytes != bytes) {
      memory.changed(this, update(newBytes));
    }
  }

  /**
   * Grows to a size before the memory is allocated, if the tenant may have that much now. Otherwise the charge joins its tenant's queue,
   * and stays there until a later call succeeds, or until {@link #stopWaiting} or {@link #close}.
   *
   * @param whenPossible runs on any thread when the call should be repeated, and must not block
   */
  public boolean tryReserve(long newBytes, Runnable whenPossible) {
    return memory.tryReserve(this, newBytes, whenPossible);
  }

  /** The same, but blocks until it succeeds. Returns false after the timeout or an interrupt. */
  public boolean reserve(long newBytes, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Semaphore possible = new Semaphore(0);
    try {
      do {
        if (tryReserve(newBytes, possible::release)) {
          return true;
        }
      } while (possible.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    stopWaiting();
    return false;
  }

  public void stopWaiting() {
    memory.stopWaiting(this);
  }

  /** See {@link TenantMemory#hasRoom}. A hot path. */
  public boolean hasRoom() {
    return memory.hasRoom(account);
  }

  /** Returns the difference. */
  synchronized long update(long newBytes) {
    long change = closed ? 0 : newBytes - bytes;
    bytes += change;
    memory.count(account, change);
    return change;
  }

  /** Returns false if it was closed already. */
  synchronized boolean clear() {
    boolean wasOpen = !closed;
    update(0);
    closed = true;
    return wasOpen;
  }

  @Override
  public void close() {
    memory.close(this);
  }
}
