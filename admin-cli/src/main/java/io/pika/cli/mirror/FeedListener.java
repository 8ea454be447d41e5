package io.pika.cli.mirror;

import io.pika.cli.feed.ChangeFeed;
import io.pika.core.bytes.Bytes;
import java.io.IOException;
import java.time.Duration;

/** Polls one source server's feed into the backlog, and reconnects it. */
final class FeedListener implements ChangeFeed.Listener {
  /** Changes gather meanwhile, which makes batches and merges the writes to one key. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final ChangeFeed feed;
  private final Server server;
  private final MirrorPlan plan;
  private final Backlog backlog;
  private final Findings findings;
  private boolean connected;
  private volatile long caughtUpAtNanos = System.nanoTime();

  FeedListener(ChangeFeed feed, Server server, MirrorPlan plan, Backlog backlog, Findings findings) {
    this.feed = feed;
    this.server = server;
    this.plan = plan;
    this.backlog = backlog;
    this.findings = findings;
  }

  void connect() throws IOException {
    feed.connect(this);
    connected = true;
  }

  /** Returns only by an exception. */
  void run() throws IOException, InterruptedException {
    while (true) {
      caughtUpAtNanos = Links.retrying(this::poll, () -> {
        connected = false;
        feed.disconnect();
      });
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private long poll() throws IOException {
    if (!connected) {
      connect();
    }
    long began = System.nanoTime();
    feed.poll(this);
    return began;
  }

  /** The backlog has every change that was acknowledged before this time. Thread-safe. */
  long caughtUpAtNanos() {
    return caughtUpAtNanos;
  }

  @Override
  public void changed(byte[] key) {
    if (plan.takes(server, key)) {
      backlog.changed(Bytes.of(key), caughtUpAtNanos);
    }
  }

  @Override
  public void gap(String reason) {
    backlog.gap(reason);
  }

  @Override
  public void unreliable(String reason) {
    findings.doubt(reason);
  }
}
