package io.pika.manager.metadatabackup;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.MetadataStore;
import io.pika.manager.control.Term;
import io.pika.manager.control.encryption.Keyrings;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.plan.Alert;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the metadata backup current while this manager leads a cluster that has storage servers. */
public final class MetadataBackup implements Workers.Work<String>, Keyrings.Backup, MeterBinder {
  /** Below the deadline of a node's call for its keys. */
  private static final Duration KEY_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<@Nullable Term> terms;
  private final NodeChannels channels;
  private final BackupUploader uploader;

  public MetadataBackup(MetadataStore store, Supplier<@Nullable Term> terms, NodeChannels channels) {
    this.terms = terms;
    this.channels = channels;
    this.uploader = new BackupUploader(store, PendingChanges.DELAY);
  }

  /** A new master key starts a new series, and so does a new object store, which lacks the snapshot that the changes extend. */
  @Override
  public Set<String> due(Term term) {
    return Keyrings.Backup.isWritten(term.state().config())
        ? Set.of(term.keyrings().masterKey() + " " + term.state().config().objectStoreId())
        : Set.of();
  }

  @Override
  public void attempt(Term term, String item) throws InterruptedException {
    term.keyrings().backedUpBy(this);
    uploader.runSeries(new BackupUploader.Target(StorageObjects.of(term, channels), term.keyrings().masters(),
        () -> term.equals(terms.get())));
  }

  @Override
  public boolean awaitKeyring(String id) {
    try {
      return uploader.await(Bytes.of(Layout.KEYRING + id), KEY_TIMEOUT);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public String masterKey() {
    return uploader.masterKey();
  }

  public List<Alert> alerts(Term term) {
    String error = uploader.error();
    return error.isEmpty() || due(term).isEmpty()
        ? List.of()
        : List.of(new Alert(Alert.Code.METADATA_BACKUP_FAILING, "the metadata cannot be backed up: " + error,
            "check the object store, and that the manager can reach the service-port of the storage servers",
            0, Alert.NO_TABLE));
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika_metadata_backup_timestamp_seconds", () -> uploader.uploadedAtMs() / 1000.0)
        .description("When this manager last updated the metadata backup; 0 if it has not")
        .register(registry);
  }
}
