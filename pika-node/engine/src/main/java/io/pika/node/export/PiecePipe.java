package io.pika.node.export;

import io.netty.buffer.Unpooled;
import io.pika.proxy.protocol.PieceSource;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A long reply that a blocking thread produces. It buffers nothing: {@link #send} waits until the consumer asks for a piece. */
public final class PiecePipe implements PieceSource {
  /** A consumer that waits this long gets an empty piece, so that a slow producer does not look like a dead peer. */
  private static final long HEARTBEAT_MS = 500;

  private final Duration idleTimeout;
  private @Nullable CompletableFuture<Piece> demand;
  private volatile boolean closed;

  PiecePipe(Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
  }

  @Override
  public void next(int protocol, Receiver receiver) {
    CompletableFuture<Piece> piece = new CompletableFuture<>();
    var _ = piece
        .completeOnTimeout(new Piece.Next(Unpooled.EMPTY_BUFFER), HEARTBEAT_MS, TimeUnit.MILLISECONDS)
        .thenAccept(receiver::take);
    if (!offer(piece)) {
      piece.complete(new Piece.Broken("the export was abandoned"));
    }
  }

  private synchronized boolean offer(CompletableFuture<Piece> piece) {
    demand = piece;
    notifyAll();
    return !closed;
  }

  /**
   * Hands a piece to the consumer. Its buffer must be unpooled.
   *
   * @throws CancellationException the consumer has gone or stopped asking, or the node is stopping
   */
  public void send(Piece piece) {
    boolean taken;
    do {
      taken = awaitDemand().complete(piece);
    } while (!taken);
  }

  private synchronized CompletableFuture<Piece> awaitDemand() {
    long deadline = System.nanoTime() + idleTimeout.toNanos();
    try {
      while (demand == null && !closed && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    CompletableFuture<Piece> taken = demand;
    demand = null;
    if (taken == null || closed) {
      throw new CancellationException();
    }
    return taken;
  }

  /** Throws {@link CancellationException} if the consumer has gone. */
  public void checkOpen() {
    if (closed) {
      throw new CancellationException();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
