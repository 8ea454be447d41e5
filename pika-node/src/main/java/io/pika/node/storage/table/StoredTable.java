package io.pika.node.storage.table;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.wal.Wal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** What the loader and the uploader of a table share during one storage generation. Thread-safe. */
public final class StoredTable {
  /** What all tables of a server share. */
  public record Context(String clusterId, BlockStore blocks, ManifestCache manifests) {}

  final Table table;
  final Serverless.Storage storage;
  final BlockStore blocks;
  final ManifestCache manifests;
  final TableLog log;
  /** Running loads. Superseded objects are deleted only when there are none. */
  final AtomicInteger loads = new AtomicInteger();
  /** Loads that still need the WAL. It is trimmed only when there are none. */
  final AtomicInteger walReaders = new AtomicInteger();
  private final String clusterId;
  private volatile boolean retired;

  public StoredTable(Context context, Table table, Wal wal) {
    this.table = table;
    storage = requireNonNull(table.serverless()).storage();
    blocks = context.blocks();
    manifests = context.manifests();
    clusterId = context.clusterId();
    log = new TableLog(wal, table.id());
  }

  public Serverless.Storage storage() {
    return storage;
  }

  /** The table was dropped or reassigned: running work stops at its next check. */
  public void retire() {
    retired = true;
    manifests.evict(storage);
  }

  void checkNotRetired() throws StorageException {
    if (retired) {
      throw StorageException.unavailable("this storage server no longer holds the table");
    }
  }

  List<ObjectName> list() throws StorageException {
    return blocks.list(storage.prefix());
  }

  String manifestKey(long number) {
    return ObjectName.manifest(storage.prefix(), number);
  }

  /** The highest manifest number in a listing, or 0. */
  static long newestNumber(List<ObjectName> listing) {
    return listing.stream().filter(ObjectName::isManifest).mapToLong(ObjectName::number).max().orElse(0);
  }

  /** Reads the newest manifest and checks that the WAL continues it. If nothing was ever uploaded, that is an empty one with number 0. */
  Manifest fetchManifest() throws StorageException {
    // The start is read before the manifest and the end after it, so that concurrent progress is not mistaken for data loss.
    Wal.Extent extent = log.extent();
    Manifest manifest = read(newestNumber(list()));
    if (manifest.getWalEnd() < extent.start()) {
      String found = manifest.getNumber() == 0
          ? "no manifest under " + storage.prefix()
          : "only the outdated manifest " + manifestKey(manifest.getNumber());
      throw StorageException.broken("object store " + blocks.location() + " has " + found
          + ", but the table was uploaded up to WAL offset "
          + extent.start() + ": wrong bucket or directory, or objects are missing");
    }
    if (manifest.getWalEnd() > extent.end()) {
      checkWalReaches(manifest, log.extent());
    }
    manifests.offer(storage, manifest);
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

  private Manifest read(long number) throws StorageException {
    if (number == 0) {
      return Manifest.newBuilder().setClusterId(clusterId).setTable(table.id()).setTableName(table.name())
          .setSlotCount(table.slots()).build();
    }
    Manifest manifest;
    try {
      manifest = blocks.readManifest(manifestKey(number));
    } catch (StorageException e) {
      throw diagnose(e, number);
    }
    if (!manifest.getClusterId().equals(clusterId) || manifest.getTable() != table.id()
        || manifest.getNumber() != number) {
      throw StorageException.broken(
          "object " + manifestKey(number) + " does not belong here: it is manifest " + manifest.getNumber()
              + " of table " + manifest.getTable() + " in cluster " + manifest.getClusterId());
    }
    return manifest;
  }

  /** An object that is missing because its manifest has been superseded needs a retry, not an operator. */
  StorageException diagnose(StorageException failure, long manifestNumber) throws StorageException {
    if (failure.kind() == StorageException.Kind.BROKEN && newestNumber(list()) > manifestNumber) {
      manifests.evict(storage);
      return StorageException.unavailable("manifest " + manifestKey(manifestNumber)
          + " was superseded during the read: " + failure.getMessage());
    }
    return failure;
  }

  /** Reads a manifest's deltas and verifies that they lead from its image to its positions and digests. */
  RecordChain readDeltas(Manifest manifest, SortedChanges changes) throws StorageException {
    RecordChain chain = new RecordChain(table.id(), manifest.getImage().getSlotsList());
    for (Delta delta : manifest.getDeltasList()) {
      checkNotRetired();
      try (Spool records = blocks.newSpool()) {
        blocks.read(Block.DELTA, delta.getBlock(), records);
        chain.extend(records.content(), "object " + delta.getBlock().getObject());
        changes.add(records.content());
      }
    }
    if (!chain.checkpoints().equals(manifest.getSlotsList())) {
      throw Block.damaged(manifestKey(manifest.getNumber()), "its slot digests do not match its deltas");
    }
    return chain;
  }
}
