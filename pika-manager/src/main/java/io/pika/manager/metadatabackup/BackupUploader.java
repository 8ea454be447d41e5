package io.pika.manager.metadatabackup;

import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Entry;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Write;
import io.pika.manager.jobs.objects.ManagerObjects;
import io.pika.manager.metadata.store.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Copies a metadata store to the object store, and then its changes. One thread uploads, and any may ask for the progress. */
final class BackupUploader {
  /** Bounds the requests of a restore. */
  private static final int MAX_CHANGE_PARTS = 500;
  static final int DELETES_PER_UPLOAD = 8;
  private static final int MIN_CHANGE_BYTES = 1 << 20;

  /** What one term provides. */
  record Target(ManagerObjects objects, MasterKeys masters, BooleanSupplier leads) {}

  private final MetadataStore store;
  private final Duration delay;
  private long uploadedRevision;
  private long uploadedAtMs;
  private String error = "";
  private volatile String masterKey = "";

  /** @param delay how long a change that is not urgent waits for others */
  BackupUploader(MetadataStore store, Duration delay) {
    this.store = store;
    this.delay = delay;
  }

  /** Writes one series. Returns when it has failed, or when a new snapshot is needed. */
  void runSeries(Target target) throws InterruptedException {
    try {
      BackupSeries series = BackupSeries.begin(target.objects(), target.masters(), target.leads());
      long revision = store.scan(Layout.EVERY_LAYOUT, entry -> addToSnapshot(series, entry));
      PendingChanges pending = new PendingChanges(delay);
      try (MetadataStore.Watch _ = store.watch(Layout.EVERY_LAYOUT, revision + 1, pending)) {
        commit(series, revision);
        deleteOlderSeries(series, pending);
        masterKey = target.masters().fingerprint();
        follow(series, pending);
      }
    } catch (IOException | UncheckedIOException | MetadataException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      failed(e);
    }
  }

  /** An older series can have hundreds of parts. Uploads go on meanwhile, because a new tenant cannot write until its key is uploaded. */
  private void deleteOlderSeries(BackupSeries series, PendingChanges pending)
      throws IOException, InterruptedException {
    int deleted = 0;
    for (String name : series.olderObjects()) {
      series.delete(name);
      if (++deleted % DELETES_PER_UPLOAD == 0 && pending.isDue()) {
        boolean _ = uploadNext(series, pending);
      }
    }
  }

  private static void addToSnapshot(BackupSeries series, Entry entry) {
    if (entry.lease() == 0) {
      try {
        series.add(new Write.Put(entry.key(), entry.value()));
      } catch (IOException e) {
        throw new UncheckedIOException(e.getMessage(), e);
      }
    }
  }

  private void follow(BackupSeries series, PendingChanges pending)
      throws IOException, InterruptedException {
    int maxParts = series.parts() + MAX_CHANGE_PARTS;
    long maxBytes = series.bytes() + Math.max(series.bytes(), MIN_CHANGE_BYTES);
    for (boolean continues = true; continues && series.parts() < maxParts && series.bytes() < maxBytes;) {
      continues = uploadNext(series, pending);
    }
  }

  /** Waits for changes. Returns false if a new snapshot is needed instead. */
  private boolean uploadNext(BackupSeries series, PendingChanges pending)
      throws IOException, InterruptedException {
    Optional<PendingChanges.Batch> batch = pending.take();
    if (batch.isPresent()) {
      for (Write write : batch.get().writes()) {
        series.add(write);
      }
      commit(series, batch.get().revision());
    }
    return batch.isPresent();
  }

  private void commit(BackupSeries series, long revision) throws IOException {
    long nowMs = System.currentTimeMillis();
    series.commit(nowMs);
    synchronized (this) {
      uploadedRevision = revision;
      uploadedAtMs = nowMs;
      error = "";
      notifyAll();
    }
  }

  private synchronized void failed(Exception cause) {
    error = String.valueOf(cause.getMessage());
    notifyAll();
  }

  /** The fingerprint of the master key of the newest series, once the older ones are deleted. */
  String masterKey() {
    return masterKey;
  }

  /** Why the last upload failed; empty if it did not. */
  synchronized String error() {
    return error;
  }

  /** 0 before this process's first upload. */
  synchronized long uploadedAtMs() {
    return uploadedAtMs;
  }

  /** Returns whether the backup has the key's present value. Does not wait while uploads fail. */
  boolean await(Bytes key, Duration timeout) throws InterruptedException {
    long revision = store.get(key).map(Entry::modRevision).orElse(0L);
    long deadline = System.nanoTime() + timeout.toNanos();
    synchronized (this) {
      while (uploadedRevision < revision && error.isEmpty() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
      return uploadedRevision >= revision;
    }
  }
}
