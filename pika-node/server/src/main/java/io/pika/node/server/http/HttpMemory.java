package io.pika.node.server.http;

import io.pika.core.memory.Charge;
import io.pika.core.memory.Holder;
import io.pika.core.memory.TenantMemory;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientMemory;
import io.pika.node.server.socket.ReadBuffers;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Charges what an HTTP request holds outside the RESP connection: its body while that is read and parsed, and its replies while they are
 * collected and converted. On the channel's event loop, except for the methods of {@link Holder}.
 */
final class HttpMemory implements Holder {
  /** A body is held as JSON, as arguments of at least 24 bytes each, and as RESP. */
  static final int PER_BODY_BYTE = 8;
  /** A reply is held as RESP, and twice as JSON. */
  static final int PER_REPLY_BYTE = 3;
  /** A response is large above this part of the budget, which every tenant may hold. */
  private static final int LARGE_RESPONSE_DIVISOR = 32;

  private final TenantMemory memory;
  private final ClientConnection connection;
  private final LongSupplier nanoTime;
  private final Runnable whenEvicted;
  private volatile @Nullable Charge charge;
  /** A worker has the bytes, so they stay charged even if the client leaves. */
  private volatile boolean isConverting;
  private boolean isReleaseDue;
  private volatile boolean awaitsBody;
  private volatile boolean isWaiting;
  private volatile long progressNanos;

  /** The task runs on the event loop. */
  HttpMemory(TenantMemory memory, ClientConnection connection, LongSupplier nanoTime, Runnable whenEvicted) {
    this.memory = memory;
    this.connection = connection;
    this.nanoTime = nanoTime;
    this.whenEvicted = whenEvicted;
  }

  /** If it returns false, the task runs on the event loop when the call should be repeated. */
  boolean reserve(long bytes, Runnable retry) {
    long wanted = capped(bytes);
    boolean granted = (wanted <= bytes() && !isWaiting) || charge().tryReserve(wanted, () -> onLoop(retry));
    if (granted || !isWaiting) {
      progressNanos = nanoTime.getAsLong();
    }
    isWaiting = !granted;
    return granted;
  }

  long reservationFor(RespClient replies) {
    return reservationFor(replies, memory.limitBytes());
  }

  /** A large response is reserved whole, because responses that grow side by side would fill the budget and wait for each other. */
  static long reservationFor(RespClient replies, long limitBytes) {
    long needed = PER_REPLY_BYTE * replies.replyBytes();
    return needed <= limitBytes / LARGE_RESPONSE_DIVISOR
        ? needed
        : PER_REPLY_BYTE * Math.min(replies.projectedReplyBytes(), Exchange.MAX_RESPONSE_BYTES);
  }

  boolean isWaiting() { return isWaiting; }

  /** Counts bytes that are already held, unless a reservation covers them. A hot path. */
  void holds(long bytes) {
    if (bytes > ReadBuffers.TINY_BYTES && capped(bytes) > bytes()) {
      charge().set(capped(bytes));
    }
  }

  /** The sizes are estimates for the worst case, which must not make a request impossible on a small node. */
  private long capped(long bytes) {
    return Math.min(bytes, memory.limitBytes() / 2);
  }

  /** The client has sent some of a reserved body, and owes more if the argument is true. */
  void awaitsBody(boolean more) {
    awaitsBody = more;
    progressNanos = nanoTime.getAsLong();
  }

  /** What the worker needs is held already, so the request waits for nothing more. */
  void beginConversion() {
    Charge current = charge;
    if (current != null && isWaiting) {
      isWaiting = false;
      current.stopWaiting();
    }
    isConverting = true;
  }

  void endConversion() {
    isConverting = false;
    if (isReleaseDue) {
      release();
    }
  }

  void release() {
    Charge current = charge;
    isReleaseDue = isConverting;
    if (current != null && !isConverting) {
      charge = null;
      isWaiting = false;
      awaitsBody = false;
      current.close();
    }
  }

  private Charge charge() {
    int account = ClientMemory.accountOf(connection.session());
    Charge current = charge;
    if (current == null || (current.tenant() != account && !current.isClosed())) {
      if (current != null) {
        current.close();
      }
      current = memory.open(account, this);
      charge = current;
    }
    return current;
  }

  private long bytes() {
    Charge current = charge;
    return current == null ? 0 : current.bytes();
  }

  private void onLoop(Runnable work) {
    try {
      connection.channel().eventLoop().execute(work);
    } catch (RejectedExecutionException stopping) {
      connection.cut();
    }
  }

  @Override
  public long evictableBytes() {
    return isConverting ? 0 : bytes();
  }

  @Override
  public long stalledMs() {
    boolean mayStall = isWaiting ? bytes() >= ClientMemory.BLOCKING_BYTES : awaitsBody;
    return mayStall ? TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - progressNanos) : 0;
  }

  @Override
  public void evict() {
    onLoop(whenEvicted);
  }
}
