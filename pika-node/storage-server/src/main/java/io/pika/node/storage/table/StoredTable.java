package io.pika.node.storage.table;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.admission.AdmissionController;
import io.pika.node.encryption.WalRecords;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.history.ManifestContents;
import io.pika.node.storage.history.Manifests;
import io.pika.node.storage.image.Cancellation;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.wal.Wal;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A table's manifests and log, as any storage server reads them during one storage generation. Thread-safe. */
public final class StoredTable {
  /** What all tables of a server share. */
  public record Context(String clusterId, BlockStore blocks, ManifestCache manifests,
      AdmissionController admission) {}

  /** A manifest whose objects this server does not collect until it is closed. */
  public final class Snapshot implements AutoCloseable {
    private final Manifest manifest;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Snapshot(Manifest manifest) {
      this.manifest = manifest;
    }

    public Manifest manifest() {
      return manifest;
    }

    /** Throws a passing error if the table has left this server, whose successor may collect the objects. */
    public void checkHeld() throws StorageException {
      checkNotRetired();
    }

    @Override
    public void close() {
      if (!closed.getAndSet(true)) {
        snapshots.decrementAndGet();
      }
    }
  }

  final Table table;
  final Serverless.Storage storage;
  final BlockStore blocks;
  final ManifestCache manifests;
  final AdmissionController admission;
  final TableLog log;
  final Manifests history;
  /** Open snapshots. History expires only while there are none. */
  final AtomicInteger snapshots = new AtomicInteger();
  private final AtomicLong pin = new AtomicLong(-1);
  private volatile long suspendedEpoch = -1;
  private final String clusterId;
  private volatile boolean retired;

  public StoredTable(Context context, Table table, Wal wal) {
    this.admission = context.admission();
    this.table = table;
    storage = requireNonNull(table.serverless()).storage();
    blocks = context.blocks().forTable(table.id());
    history = new Manifests(blocks, storage.prefix());
    manifests = context.manifests();
    clusterId = context.clusterId();
    log = new TableLog(wal, table.id(), blocks);
  }

  public Serverless.Storage storage() {
    return storage;
  }

  /** See {@link BlockStore#isStoreNearlyFull}. */
  public boolean isStoreNearlyFull() {
    return blocks.isStoreNearlyFull();
  }

  /** The table was dropped or reassigned: running work stops at its next check. */
  public void retire() {
    retired = true;
    manifests.evict(storage);
  }

  public void checkNotRetired() throws StorageException {
    if (retired) {
      throw StorageException.unavailable("this storage server no longer holds the table");
    }
  }

  /** No compute node will read below this offset again. Until the first pin, no history expires. */
  public void pin(long offset) {
    pin.accumulateAndGet(offset, Math::max);
  }

  long pinnedOffset() {
    return pin.get();
  }

  /** No compute node of this or a lower epoch serves the table any more. */
  public void markSuspended(long epoch) {
    suspendedEpoch = epoch;
  }

  /** A later compute node starts reading after all records of earlier epochs, so this holds even if the topology is stale. */
  void pinIfSuspended(Manifest head) {
    if (ManifestContents.highestEpoch(head) <= suspendedEpoch) {
      pin(head.getWalEnd());
    }
  }

  public Snapshot snapshot() throws StorageException {
    snapshots.incrementAndGet();
    try {
      return new Snapshot(fetchManifest());
    } catch (StorageException | RuntimeException e) {
      snapshots.decrementAndGet();
      throw e;
    }
  }

  public Wal.Extent extent() throws StorageException {
    return log.extent();
  }

  String manifestKey(long number) {
    return ObjectName.manifest(storage.prefix(), number);
  }

  /** The newest manifest that this server has seen. */
  public Optional<Manifest> cachedManifest() {
    return manifests.get(storage);
  }

  /** A manifest whose image ends at or before a committed offset: the newest if possible. */
  public Manifest manifestAt(long offset) throws StorageException {
    Optional<Manifest> cached = cachedManifest();
    Manifest head = cached.isPresent() ? cached.get() : fetchManifest();
    if (offset == 0 || offset != head.getWalEnd()) {
      Wal.Extent extent = log.extent();
      checkWalReaches(head, extent);
      if (extent.end() < offset) {
        throw StorageException.broken(
            "the WAL has lost data: it ends at offset " + extent.end() + ", but had committed offset "
                + offset);
      }
      if (head.getWalEnd() < extent.start()) {
        head = fetchManifest();
      }
    }
    return history.atOffset(head, offset);
  }

  /** Reads the log between two committed record boundaries after the manifest's image, from deltas and the WAL. */
  public void readRecords(Manifest manifest, long from, long to, Deltas.Records sink)
      throws StorageException {
    Manifest covering = manifest;
    for (long at = from; at < to;) {
      try {
        Deltas.read(blocks, covering, at, to, sink);
      } catch (StorageException e) {
        throw diagnose(e, covering.getNumber());
      }
      at = readWal(Math.max(at, covering.getWalEnd()), to, sink);
      if (at < to) {
        covering = successor(covering, at);
      }
    }
  }

  /** The manifest with the records that follow an older one. If those have expired, the caller starts again from {@link #manifestAt}. */
  private Manifest successor(Manifest older, long offset) throws StorageException {
    Manifest cached = cachedManifest().orElse(older);
    Manifest head = cached.getWalEnd() > offset ? cached : fetchManifest();
    try {
      return history.atOffset(head, offset);
    } catch (StorageException e) {
      if (history.precedesHistory(older.getNumber())) {
        manifests.evict(storage);
      }
      throw e;
    }
  }

  /** Reads uploaded records, from a record boundary to the end of its delta. */
  public void readDelta(long from, Deltas.Records sink) throws StorageException {
    Optional<Manifest> cached = cachedManifest().filter(manifest -> manifest.getWalEnd() > from);
    Manifest covering = history.atOffset(cached.isPresent() ? cached.get() : fetchManifest(), from);
    long to = covering.getDeltasList().stream().filter(delta -> delta.getWalEnd() > from).findFirst()
        .orElseThrow(() -> StorageException.unavailable("WAL offset " + from + " is not uploaded yet"))
        .getWalEnd();
    readRecords(covering, from, to, sink);
  }

  /** Returns the offset reached, which is before the end if the WAL has been trimmed past it. */
  private long readWal(long from, long to, Deltas.Records sink) throws StorageException {
    for (WalRecords reader = log.read(from, to); reader.hasNext();) {
      long offset = reader.offset();
      if (!readWalSegment(reader, sink)) {
        return offset;
      }
    }
    return to;
  }

  /** Returns false if the WAL has been trimmed past the reader. */
  boolean readWalSegment(WalRecords reader, Deltas.Records sink) throws StorageException {
    long offset = reader.offset();
    try (Spool records = blocks.newSpool()) {
      try {
        reader.next(records);
      } catch (StorageException e) {
        if (reader.wasTrimmed()) {
          return false;
        }
        throw e;
      }
      sink.accept(offset, records.content());
      return true;
    }
  }

  /** Reads the newest manifest and checks that the WAL continues it. If nothing was ever uploaded, that is an empty one with number 0. */
  public Manifest fetchManifest() throws StorageException {
    // The start is read before the manifest and the end after it, so that concurrent progress is not mistaken for data loss.
    Wal.Extent extent = log.extent();
    Manifest manifest = readHeadReaching(extent);
    if (manifest.getWalEnd() > extent.end()) {
      checkWalReaches(manifest, log.extent());
    }
    manifests.offer(storage, manifest);
    return manifest;
  }

  /** The newest manifest, which must have all that the WAL has trimmed. */
  Manifest readHeadReaching(Wal.Extent extent) throws StorageException {
    Manifest manifest = readHead();
    if (manifest.getWalEnd() < extent.start()) {
      String found = manifest.getNumber() == 0
          ? "no manifest under " + storage.prefix()
          : "only the outdated manifest " + manifestKey(manifest.getNumber());
      throw StorageException.broken("object store " + blocks.location() + " has " + found
          + ", but the table was uploaded up to WAL offset "
          + extent.start() + ": wrong bucket or directory, or objects are missing");
    }
    return manifest;
  }

  /** The extent must have been read after the manifest. */
  void checkWalReaches(Manifest manifest, Wal.Extent extent) throws StorageException {
    if (manifest.getWalEnd() > extent.end()) {
      throw StorageException
          .broken("the WAL has lost data: it ends at offset " + extent.end() + ", but manifest "
              + manifestKey(manifest.getNumber()) + " reaches offset " + manifest.getWalEnd());
    }
  }

  private Manifest readHead() throws StorageException {
    cachedManifest().ifPresent(cached -> history.noteHead(cached.getNumber()));
    Manifest head = history.newest().orElseGet(() -> withIdentity(Manifest.getDefaultInstance()).build());
    if (!head.getClusterId().equals(clusterId) || head.getTable() != table.id()) {
      throw StorageException.broken("object " + manifestKey(head.getNumber())
          + " does not belong here: it is a manifest of table " + head.getTable() + " in cluster "
          + head.getClusterId());
    }
    return head;
  }

  Manifest.Builder withIdentity(Manifest content) {
    return content.toBuilder().setClusterId(clusterId).setTable(table.id()).setTableName(table.name())
        .setSlotCount(table.slots());
  }

  /** Turns a failure into a passing one if the manifest has expired. The caller then starts again from {@link #manifestAt}. */
  public StorageException diagnose(StorageException failure, long manifestNumber) throws StorageException {
    StorageException diagnosed = history.diagnose(failure, manifestNumber);
    if (diagnosed.kind() != failure.kind()) {
      manifests.evict(storage);
    }
    return diagnosed;
  }

  /** Reads a manifest's deltas and verifies that they lead from its image to its positions and digests. */
  RecordChain readDeltas(Manifest manifest, SortedChanges changes, Cancellation cancellation)
      throws StorageException {
    RecordChain chain = new RecordChain(manifest.getImage().getSlotsList());
    Deltas.read(blocks, manifest, 0, manifest.getWalEnd(), (offset, records) -> {
      cancellation.check();
      chain.extend(records.duplicate(),
          "the delta at offset " + offset + " of " + manifestKey(manifest.getNumber()));
      changes.add(records);
    });
    if (!chain.checkpoints().equals(manifest.getSlotsList())) {
      throw Block.damaged(manifestKey(manifest.getNumber()), "its slot digests do not match its deltas");
    }
    return chain;
  }
}
