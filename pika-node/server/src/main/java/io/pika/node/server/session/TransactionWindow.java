package io.pika.node.server.session;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cross-slot transactions that one connection has begun since its replies last caught up. Those without a common slot may
 * lock and prepare at the same time, but they commit in order. On the connection's event loop.
 */
public final class TransactionWindow {
  /** Bounds the threads that one connection takes, and how long it keeps its event loop. */
  private static final int MAX_TRANSACTIONS = 16;

  private final BitSet busySlots = new BitSet(0);
  private int room;
  private Place last = Place.NONE;

  /** A transaction's place in the order. Its reply completes {@code ended}. */
  public record Place(CompletableFuture<?> earlier, CompletableFuture<Boolean> ended) {
    public static final Place NONE = new Place(CompletableFuture.allOf(),
        CompletableFuture.completedFuture(true));
  }

  /** A transaction that fails may end before its turn, so each waits for all earlier ones. */
  public Place nextPlace() {
    last = new Place(CompletableFuture.allOf(last.earlier, last.ended), new CompletableFuture<>());
    return last;
  }

  /** Starts an empty window. */
  public void open() {
    busySlots.clear();
    last = Place.NONE;
    room = MAX_TRANSACTIONS;
  }

  /** Makes all further requests wait. */
  public void close() {
    room = 0;
  }

  public boolean hasRoom() {
    return room > 0;
  }

  /** The supplier returns null for a transaction that may use any slot. */
  public boolean admits(Supplier<@Nullable BitSet> slots) {
    if (busySlots.isEmpty()) {
      return true;
    }
    BitSet wanted = slots.get();
    return wanted != null && !wanted.intersects(busySlots);
  }

  /** A transaction was answered at once. */
  public void addFinished() {
    room--;
  }

  /** A transaction is in flight. With null, it may use any slot. */
  public void addRunning(@Nullable BitSet slots) {
    if (slots == null || slots.isEmpty()) {
      close();
    } else {
      busySlots.or(slots);
      room--;
    }
  }
}
