package io.pika.node.storage.read;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.TableUsage;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.ChangeRows;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.table.RecordChain;
import io.pika.node.storage.table.RetainedLog;
import io.pika.node.storage.table.StoredTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the reads of one table, on its owner or on a follower. It writes nothing durable. Thread-safe, and blocking unless a method says otherwise. */
public final class TableReader implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 3;
  private static final int PARALLEL_GETS = 8;
  /** A follower does not index a log that grows by more between two calls: a fold will replace it soon. */
  private static final long MAX_FOLLOWED_BYTES = 2 << 20;
  /** The data whose index a wake loads in advance. More would take long, and evict the pages of other tables. */
  private static final long MAX_WARMED_RAW_BYTES = 1 << 30;

  private interface Read<T> {
    T run(Manifest manifest) throws StorageException;
  }

  private interface RowRead {
    /** Returns whether it added all rows. */
    boolean run(SlotSnapshot snapshot) throws StorageException;
  }

  private final Supplier<StoredTable> table;
  private final BlockStore blocks;
  private final TableUsage usage;
  private final Tail tail;
  private final RecentManifests manifests = new RecentManifests();
  private final AtomicLong warmedOffset = new AtomicLong(Long.MAX_VALUE);

  /**
   * Does no I/O.
   *
   * @param table in its current storage generation. The reader outlives a takeover, so that it stays warm
   */
  public TableReader(int id, Supplier<StoredTable> table, BlockStore shared, TailBudget budget) {
    this.table = table;
    blocks = shared.forTable(id);
    usage = requireNonNull(shared.usage().get(id));
    tail = new Tail(blocks, budget);
  }

  /** The slots that have records before an offset. After a clean suspend, the manifest alone has them. */
  public List<SlotCheckpoint> checkpoints(long offset) throws StorageException {
    manifests.lookUp(table.get(), offset);
    return withManifest(offset, manifest -> {
      boolean uploaded = manifest.getWalEnd() <= offset;
      RecordChain chain = new RecordChain(
          uploaded ? manifest.getSlotsList() : manifest.getImage().getSlotsList());
      table.get().readRecords(manifest, uploaded ? manifest.getWalEnd() : manifest.getImage().getWalEnd(),
          offset,
          (start, records) -> chain.extend(records, "the log at offset " + start));
      return chain.checkpoints();
    });
  }

  /** Adds a row for each of the first keys, and returns whether those were all. After a miss it fetches the next keys in parallel. */
  public boolean get(At at, List<ByteBuffer> keys, RowSink rows) throws StorageException {
    return readRows(at, rows, snapshot -> {
      long misses = misses();
      int prefetched = 0;
      int next = 0;
      for (; next < keys.size() && !rows.isFull(); next++) {
        if (next >= prefetched && misses() > misses) {
          misses = misses();
          prefetched = Math.min(keys.size(), next + PARALLEL_GETS);
          prefetch(snapshot, keys.subList(next, prefetched));
        }
        snapshot.get(keys.get(next), rows);
      }
      return next == keys.size();
    });
  }

  private void prefetch(SlotSnapshot snapshot, List<ByteBuffer> keys) throws StorageException {
    List<Callable<?>> reads = new ArrayList<>();
    for (ByteBuffer key : keys) {
      reads.add(() -> {
        snapshot.prefetch(key);
        return key;
      });
    }
    blocks.prefetch(reads);
  }

  /** Adds the first rows of a range, and returns whether it reached the end. */
  public boolean scan(At at, KeyRange range, RowSink rows) throws StorageException {
    return readRows(at, rows, snapshot -> {
      try (SnapshotScan scan = new SnapshotScan(snapshot, range)) {
        return scan.run(rows);
      }
    });
  }

  /**
   * Like {@link #get}, but does not wait for the object store, the WAL, the manager or a disk. It runs {@code skip} in place of adding the
   * row of a key that would. Errors count as that too, so that a blocking read explains them.
   */
  public void getReady(At at, List<ByteBuffer> keys, ReadMode mode, RowSink rows, Runnable skip) {
    try (SlotSnapshot snapshot = openReady(at, mode, rows)) {
      for (ByteBuffer key : keys) {
        if (snapshot == null || rows.isFull() || !tryGet(snapshot, key, rows)) {
          skip.run();
        }
      }
    }
  }

  private static boolean tryGet(SlotSnapshot snapshot, ByteBuffer key, RowSink rows) {
    try {
      snapshot.get(key, rows);
      return true;
    } catch (WouldBlockException | StorageException notReady) {
      return false;
    }
  }

  /** Like {@link #scan}, but ends where it would have to wait. It may then have added no row. */
  public boolean scanReady(At at, KeyRange range, RowSink rows) {
    try (SlotSnapshot snapshot = openReady(at, ReadMode.IMMEDIATE, rows)) {
      if (snapshot == null) {
        return false;
      }
      try (SnapshotScan scan = new SnapshotScan(snapshot, range)) {
        return scan.run(rows);
      }
    } catch (WouldBlockException | StorageException notReady) {
      return false;
    }
  }

  private @Nullable SlotSnapshot openReady(At at, ReadMode mode, RowSink rows) {
    StoredTable stored = table.get();
    Manifest manifest = manifests.ifKnown(stored, at.walOffset());
    List<TailSegment> segments = manifest == null ? null : tail.tryAcquire(manifest, at.walOffset());
    return manifest == null || segments == null
        ? null
        : new SlotSnapshot(stored, manifest,
            new ImageReader(blocks.reading(mode), manifest.getImage()).wanting(rows.maxValueBytes()), mode,
            at, segments);
  }

  /** Adds one row whose value is the next uploaded records. */
  public void log(long offset, RowSink rows) throws StorageException {
    table.get().readDelta(offset, (_, records) -> rows.add(ByteBuffer.allocate(0), records, records.limit()));
  }

  /** Adds the first changes before a committed record boundary. */
  public void changes(ChangeRows.Start start, ChangeRows.Detail detail, long end, RowSink rows)
      throws StorageException {
    new ChangeScan(new RetainedLog(table.get()), detail, rows).run(start, end);
  }

  /** Fetches what reads of these keys would need. */
  public void warm(At at, List<ByteBuffer> keys) throws StorageException {
    boolean followsLog = at.walOffset() - warmedOffset.getAndSet(at.walOffset()) <= MAX_FOLLOWED_BYTES;
    withManifest(at.walOffset(), manifest -> {
      try (SlotSnapshot snapshot = open(manifest,
          followsLog ? at : new At(at.slot(), manifest.getImage().getWalEnd()), Integer.MAX_VALUE)) {
        for (ByteBuffer key : keys) {
          snapshot.prefetch(key);
        }
      }
      return manifest;
    });
  }

  /** Loads the index of the image's newest layers, so that a cold read downloads only its chunk. */
  public void warmIndex(long offset) throws StorageException {
    new ImageReader(blocks, newestLayers(manifests.at(table.get(), offset).getImage()))
        .warm();
  }

  /** Leaves out the layers that do not fit the limit. */
  static Image newestLayers(Image image) {
    Image.Builder newest = Image.newBuilder();
    for (Layer layer : Images.layers(image)) {
      if (newest.getRawBytes() + layer.getRawBytes() <= MAX_WARMED_RAW_BYTES) {
        newest.addLayers(layer).setRawBytes(newest.getRawBytes() + layer.getRawBytes());
      }
    }
    return newest.build();
  }

  /** Starts on the index of a large image, while the node that has attached prepares its first read. */
  public void warmLargeRoots(long offset) throws StorageException {
    new ImageReader(blocks, manifests.at(table.get(), offset).getImage()).warmLargeRoots();
  }

  /** A failure after the first row only ends the reply. The client meets it again if it needs the next row. */
  private boolean readRows(At at, RowSink rows, RowRead read) throws StorageException {
    return withManifest(at.walOffset(), manifest -> {
      try (SlotSnapshot snapshot = open(manifest, at, rows.maxValueBytes())) {
        return read.run(snapshot);
      } catch (StorageException e) {
        if (rows.isEmpty()) {
          throw e;
        }
        return false;
      }
    });
  }

  private SlotSnapshot open(Manifest manifest, At at, int maxValueBytes) throws StorageException {
    return new SlotSnapshot(table.get(), manifest,
        new ImageReader(blocks, manifest.getImage()).wanting(maxValueBytes), ReadMode.BLOCKING, at,
        tail.acquire(table.get(), manifest, at.walOffset()));
  }

  /** A pin protects an offset, not a manifest. If the manifest has expired, the read starts again with a newer one. */
  private <T> T withManifest(long offset, Read<T> read) throws StorageException {
    for (int attempt = 1;; attempt++) {
      StoredTable stored = table.get();
      Manifest manifest = manifests.at(stored, offset);
      try {
        return read.run(manifest);
      } catch (StorageException e) {
        StorageException failure = stored.diagnose(e, manifest.getNumber());
        // The diagnosis of an expired manifest, here or in the log reader, evicts the cached one.
        boolean expired = failure.kind() != e.kind() || stored.cachedManifest().isEmpty();
        if (!expired || attempt == MAX_ATTEMPTS) {
          throw failure;
        }
        manifests.clear();
      }
    }
  }

  /** How many of the table's chunks this server has downloaded for reads. */
  public long misses() {
    return usage.misses();
  }

  /** Frees unused parts of the tail. Call it about once a second. */
  public void sweep() {
    if (!tail.isEmpty()) {
      tail.sweep(table.get().cachedManifest().map(manifest -> manifest.getImage().getWalEnd()).orElse(0L));
    }
  }

  /** No read may be running. */
  @Override
  public void close() {
    tail.clear();
  }
}
