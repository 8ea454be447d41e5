package io.pika.node.server.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Keeps a connection from dispatching for a while, and then resumes it. On the connection's event loop. */
final class DispatchPause {
  private final ClientConnection connection;
  private boolean isActive;
  private boolean isResumeScheduled;

  DispatchPause(ClientConnection connection) {
    this.connection = connection;
  }

  boolean isActive() { return isActive; }

  /** It ends earlier if a resume is scheduled already. */
  void forMs(long delayMs) {
    isActive = true;
    resumeAfterMs(delayMs);
  }

  void until(CompletableFuture<?> ready) {
    isActive = true;
    var _ = ready.thenRunAsync(() -> resumeAfterMs(0), connection.channel().eventLoop());
  }

  /** With a delay of 0, the loop serves its other connections first. */
  void resumeAfterMs(long delayMs) {
    if (!isResumeScheduled) {
      isResumeScheduled = true;
      var _ = connection.channel().eventLoop().schedule(() -> {
        isResumeScheduled = false;
        isActive = false;
        connection.progressed();
        connection.resume();
      }, delayMs, TimeUnit.MILLISECONDS);
    }
  }
}
