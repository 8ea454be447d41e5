package io.pika.manager.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.manager.control.TopologyFeed;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one node the topology at the pace it takes it: nothing is encoded or queued before the transport is ready
 * for it. One that takes nothing for too long is dropped; it comes back and resumes from what it has.
 */
final class TopologyWatcher implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyWatcher.class);
  private static final long WAIT_MS = 30_000;

  private final ServerCallStreamObserver<TopologyUpdate> out;
  private final Source feed;
  private final Semaphore ready = new Semaphore(0);
  private long sent;

  /** The topology as the node may see it. A StatusRuntimeException ends the stream. */
  interface Source {
    TopologyFeed.Next after(long known, long timeoutMs) throws InterruptedException;
  }

  /** Make it before the call's method returns. */
  TopologyWatcher(ServerCallStreamObserver<TopologyUpdate> out, Source feed, long fromVersion) {
    this.out = out;
    this.feed = feed;
    this.sent = fromVersion;
    out.setOnReadyHandler(ready::release);
    out.setOnCancelHandler(ready::release);
  }

  @Override
  public void run() {
    try {
      while (!out.isCancelled()) {
        TopologyFeed.Next next = feed.after(sent, WAIT_MS);
        switch (next) {
          case TopologyFeed.Next.Nothing nothing -> {
          }
          case TopologyFeed.Next.Over over -> {
            out.onError(
                Status.UNAVAILABLE.withDescription("this manager is no longer the leader").asException());
            return;
          }
          case TopologyFeed.Next.Changes changes -> {
            for (TopologyUpdate update : changes.updates()) {
              send(update);
              sent = update.getVersion();
            }
          }
          case TopologyFeed.Next.Snapshot snapshot -> {
            while (snapshot.chunks().hasNext()) {
              awaitReady();
              send(snapshot.chunks().next());
            }
            sent = snapshot.version();
          }
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } catch (TooSlow slow) {
      out.onError(Status.ABORTED
          .withDescription(
              "the node read no topology update for " + WAIT_MS + " ms; watch again from its current version")
          .asException());
    } catch (StatusRuntimeException refused) {
      out.onError(refused);
    } catch (RuntimeException hungUp) {
      LOG.debug("a node closed its topology stream: {}", hungUp.getMessage());
    }
  }

  private void send(TopologyUpdate update) throws InterruptedException, TooSlow {
    awaitReady();
    if (!out.isCancelled()) {
      out.onNext(update);
    }
  }

  private void awaitReady() throws InterruptedException, TooSlow {
    while (!out.isReady() && !out.isCancelled()) {
      if (!ready.tryAcquire(WAIT_MS, TimeUnit.MILLISECONDS)) {
        throw new TooSlow();
      }
    }
  }

  private static final class TooSlow extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
