package io.pika.node.server.connection;

import io.pika.node.settings.OutputLimit;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cuts a client that does not fetch what it has asked for. On the connection's event loop. */
final class OutputLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(OutputLimiter.class);
  /** A client that reads while it writes makes room sooner than this, and stays under backpressure. */
  private static final long STALL_MS = 100;

  private final ServerContext server;
  private final ClientConnection client;
  private final BooleanSupplier fetchHeldUp;
  /** Since when more than the soft limit has been waiting; 0: it is not. */
  private long overSoftSince;
  /** Since when the client has taken nothing more of a long reply; 0: it has just done so, or there is none. */
  private long heldUpSince;
  private @Nullable Future<?> stallTimer;
  private boolean stalled;

  /** @param fetchHeldUp whether a long reply waits for the client to take some of it */
  OutputLimiter(ServerContext server, ClientConnection client, BooleanSupplier fetchHeldUp) {
    this.server = server;
    this.client = client;
    this.fetchHeldUp = fetchHeldUp;
  }

  /** The client has taken enough to be written to again. */
  void taken() {
    overSoftSince = 0;
    heldUpSince = 0;
    stalled = false;
    if (stallTimer != null) {
      stallTimer.cancel(false);
      stallTimer = null;
    }
  }

  /** Whether the client has stopped reading replies. It may be blocked sending a pipeline, so the node must keep reading to avoid a deadlock. */
  boolean isStalled() {
    return stalled;
  }

  private void stall() {
    stalled = true;
    client.updateAutoRead();
  }

  /** Any thread. */
  void evict() {
    LOG.warn(
        "disconnecting client {}: it has {} bytes of unread replies, and its tenant's memory is full;"
            + " read replies sooner, request less at a time, or give the node more memory",
        client.address(), client.outputBytes());
    server.statistics().connectionsCut.increment();
    // Never within a write of this connection, which may be what has exceeded the budget.
    client.memory().later(() -> {
      client.cut();
      client.replies().close();
    });
  }

  /** Called when the channel is full, and each second. */
  void check() {
    if (stallTimer == null && !client.channel().isWritable()) {
      stallTimer = client.channel().eventLoop().schedule(this::stall, STALL_MS, TimeUnit.MILLISECONDS);
    }
    OutputLimit limit = client.session().isSubscriber()
        ? server.limits().messages()
        : server.limits().output();
    long waiting = client.outputBytes();
    long now = server.nanoTime().getAsLong();
    if (limit.softBytes() == 0 || waiting <= limit.softBytes()) {
      overSoftSince = 0;
    } else if (overSoftSince == 0) {
      overSoftSince = now;
    }
    boolean overSoft = overSoftSince != 0
        && now - overSoftSince > TimeUnit.SECONDS.toNanos(limit.softSeconds());
    if (limit.hardBytes() > 0 && waiting > limit.hardBytes() || overSoft) {
      cutSlow(waiting);
    } else {
      checkFetch(now);
    }
  }

  /** Any thread. @param waiting bytes that the client has not taken */
  void cutSlow(long waiting) {
    LOG.warn("disconnecting client {}: {} bytes of unread replies (client-output-buffer-limit)",
        client.address(), waiting);
    server.statistics().connectionsCut.increment();
    client.cut();
  }

  /** A long reply keeps a snapshot open: who does not fetch it must go. */
  private void checkFetch(long now) {
    if (!fetchHeldUp.getAsBoolean()) {
      heldUpSince = 0;
    } else if (heldUpSince == 0) {
      heldUpSince = now;
    } else if (now - heldUpSince > server.limits().longReply().toNanos()) {
      LOG.warn("disconnecting client {}: it stopped reading a long reply (long-reply-timeout)",
          client.address());
      server.statistics().connectionsCut.increment();
      server.statistics().longRepliesNotFetched.increment();
      client.cut();
    }
  }
}
