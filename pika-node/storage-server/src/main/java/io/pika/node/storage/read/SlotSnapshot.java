package io.pika.node.storage.read;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.image.BloomFilter;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.table.StoredTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A slot at a WAL offset, for one read. It keeps its part of the tail until it is closed. */
final class SlotSnapshot implements AutoCloseable {
  private final StoredTable table;
  private final Manifest manifest;
  private final ImageReader image;
  private final ReadMode mode;
  private final At at;
  private long steps;
  private final List<TailSegment> segments;
  /** Newest first. */
  private final List<TailRun> runs = new ArrayList<>();

  SlotSnapshot(StoredTable table, Manifest manifest, ImageReader image, ReadMode mode, At at,
      List<TailSegment> segments) {
    this.mode = mode;
    this.table = table;
    this.manifest = manifest;
    this.image = image;
    this.at = at;
    this.segments = segments;
    for (int i = segments.size() - 1; i >= 0; i--) {
      List<TailRun> ofSegment = segments.get(i).runs;
      for (int run = ofSegment.size() - 1; run >= 0; run--) {
        runs.add(ofSegment.get(run));
      }
    }
  }

  void get(ByteBuffer key, RowSink rows) throws StorageException {
    TailEntry changed = newestChange(key);
    if (changed == null) {
      try (ImageCursor found = image.find(at.slot(), key)) {
        if (found.next()) {
          rows.add(key, found.value(), found.valueLength());
        } else {
          rows.addAbsent();
        }
      }
    } else if (changed.isDeleted()) {
      rows.addAbsent();
    } else {
      add(changed, rows);
    }
  }

  /** Brings what {@link #get} needs into the caches. From any thread. */
  void prefetch(ByteBuffer key) throws StorageException {
    if (newestChange(key) == null) {
      image.find(at.slot(), key).close();
    }
  }

  private @Nullable TailEntry newestChange(ByteBuffer key) {
    int hash = runs.isEmpty() ? 0 : BloomFilter.hash(key);
    for (TailRun run : runs) {
      TailEntry point = run.mayHavePoint(hash) ? run.find(at, key) : null;
      TailEntry range = run.covering(at, key);
      TailEntry newest = point != null && point.isNewerThan(range) ? point : range;
      if (newest != null) {
        return isAfterImage(newest) ? newest : null;
      }
    }
    return null;
  }

  /** The newest range delete after the image that covers a key. */
  @Nullable
  TailEntry rangeDelete(ByteBuffer key) {
    for (TailRun run : runs) {
      TailEntry range = run.covering(at, key);
      if (range != null) {
        return isAfterImage(range) ? range : null;
      }
    }
    return null;
  }

  /** Counts an entry that a scan has passed, which need not have become a row. */
  void step() {
    if (++steps > mode.maxSteps()) {
      throw new WouldBlockException();
    }
  }

  /** The oldest segment may start before the end of the image. */
  boolean isAfterImage(TailEntry entry) {
    return entry.recordOffset() >= manifest.getImage().getWalEnd();
  }

  List<TailRun.Cursor> scanTail(KeyRange range) {
    return runs.stream().map(run -> run.cursor(at, range)).toList();
  }

  ImageCursor scanImage(KeyRange range) throws StorageException {
    return range.direction() == Direction.FORWARD
        ? image.scan(at.slot(), range.from(), range.to())
        : image.scanReverse(at.slot(), range.from(), range.to());
  }

  /** Adds a put of the tail, from its record if the tail kept too little of the value. */
  void add(TailEntry put, RowSink rows) throws StorageException {
    if (put.value().limit() >= Math.min(put.valueLength(), rows.maxValueBytes())) {
      rows.add(put.key(), put.value(), put.valueLength());
      return;
    }
    if (mode != ReadMode.BLOCKING) {
      throw new WouldBlockException();
    }
    table.readRecords(manifest, put.recordOffset(), put.recordOffset() + put.recordBytes(),
        (offset, record) -> {
          List<TailEntry> found = new ArrayList<>(1);
          Consumer<TailEntry> match = effect -> {
            if (effect.sequence() == put.sequence()) {
              found.add(effect);
            }
          };
          new RecordEffects(match, match).replay(offset, record);
          rows.add(put.key(), found.getFirst().value(), put.valueLength());
        });
  }

  @Override
  public void close() {
    segments.forEach(TailSegment::release);
  }
}
