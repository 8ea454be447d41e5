package io.pika.manager.metadatabackup;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.WatchEvent;
import io.pika.core.meta.WatchListener;
import io.pika.core.meta.Write;
import io.pika.manager.metadata.store.Layout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Collects the changes that the backup lacks, one per key, and decides when to upload them. Thread-safe. */
final class PendingChanges implements WatchListener {
  /** A restore gets tables, tenants and users from the nodes, so most changes can wait. */
  static final Duration DELAY = Duration.ofMinutes(1);
  private static final Duration CREDENTIAL_DELAY = Duration.ofSeconds(1);
  private static final int UPLOAD_BYTES = 1 << 20;
  private static final int MAX_BYTES = 4 << 20;

  /** Everything up to a revision of the store. */
  record Batch(List<Write> writes, long revision) {}

  private final Duration delay;
  private final Map<Bytes, Write> writes = new TreeMap<>();
  private long bytes;
  private long revision;
  private long dueNanos;
  private boolean needsSnapshot;

  PendingChanges(Duration delay) {
    this.delay = delay;
  }

  @Override
  public synchronized void changed(long changedRevision, List<WatchEvent> events) {
    for (WatchEvent event : events) {
      String key = event.key().utf8();
      if (needsSnapshot || key.startsWith(Layout.ELECTION)) {
        continue;
      }
      Write write = event instanceof WatchEvent.Written written
          ? new Write.Put(event.key(), written.entry().value())
          : new Write.Delete(event.key());
      add(write, delayOf(key));
      // Earlier parts hold the wrapped keys of a deleted tenant, and must go.
      needsSnapshot = bytes > MAX_BYTES || (write instanceof Write.Delete && key.startsWith(Layout.KEYRING));
    }
    if (needsSnapshot) {
      writes.clear();
    }
    revision = changedRevision;
    notifyAll();
  }

  private Duration delayOf(String key) {
    if (key.startsWith(Layout.KEYRING) || bytes > UPLOAD_BYTES) {
      return Duration.ZERO;
    }
    return Layout.isCredential(key) ? CREDENTIAL_DELAY : delay;
  }

  private void add(Write write, Duration wait) {
    long due = System.nanoTime() + wait.toNanos();
    if (writes.isEmpty() || due - dueNanos < 0) {
      dueNanos = due;
    }
    Write replaced = writes.put(write.key(), write);
    bytes += size(write) - (replaced == null ? 0 : size(replaced));
  }

  private static long size(Write write) {
    return write.key().size() + (write instanceof Write.Put put ? put.value().size() : 0L);
  }

  @Override
  public synchronized void failed(MetadataException failure) {
    needsSnapshot = true;
    notifyAll();
  }

  synchronized boolean isDue() { return !writes.isEmpty() && dueNanos - System.nanoTime() <= 0; }

  /** Waits until an upload is due. Empty if only a new snapshot can bring the backup up to date. */
  synchronized Optional<Batch> take() throws InterruptedException {
    while (!needsSnapshot && !isDue()) {
      TimeUnit.NANOSECONDS.timedWait(this, writes.isEmpty() ? DELAY.toNanos() : dueNanos - System.nanoTime());
    }
    Batch batch = new Batch(List.copyOf(writes.values()), revision);
    writes.clear();
    bytes = 0;
    return needsSnapshot ? Optional.empty() : Optional.of(batch);
  }
}
