package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live entries of a scan. It starts before the first. Buffers start at position 0, must not be written to, and are valid until
 * {@link #next} or {@link #close}. After an error it can only be closed. One thread.
 */
public final class ImageCursor implements AutoCloseable {
  /** Opens the sources of a part of the scan, newest first. */
  interface Sources {
    List<? extends EntrySource> open(Scan part) throws StorageException;
  }

  private final Deque<Scan> laterParts = new ArrayDeque<>(0);
  private Sources laterSources = _ -> List.of();
  private MergingIterator entries;
  private Scan scan;
  private long remaining;
  private long stepsLeft = Long.MAX_VALUE;
  private @Nullable Entry entry;

  ImageCursor(List<? extends EntrySource> sources, Scan scan, long maxEntries) {
    this.entries = new MergingIterator(sources, scan);
    this.scan = scan;
    this.remaining = maxEntries;
  }

  /** Goes on with other parts of the scan, each of which is opened when it is reached. */
  ImageCursor followedBy(List<Scan> parts, Sources sources) {
    laterParts.addAll(parts);
    laterSources = sources;
    return this;
  }

  private boolean nextKey() throws StorageException {
    while (!entries.next()) {
      if (laterParts.isEmpty()) {
        return false;
      }
      entries.close();
      scan = laterParts.remove();
      entries = new MergingIterator(laterSources.open(scan), scan);
    }
    return true;
  }

  /** After so many entries and tombstones, {@link #next} throws a {@link WouldBlockException}. */
  ImageCursor passingAtMost(long steps) {
    stepsLeft = steps;
    return this;
  }

  public boolean next() throws StorageException {
    while (remaining > 0 && nextKey()) {
      if (--stepsLeft < 0) {
        throw new WouldBlockException();
      }
      // A reverse scan starts at its exclusive bound.
      if (scan.isForward() || entries.key().compareTo(scan.to()) < 0) {
        entry = entries.newest();
        if (entry.kind() == EntryKind.PUT) {
          remaining--;
          return true;
        }
      }
    }
    remaining = 0;
    entry = null;
    return false;
  }

  public int slot() {
    return requireNonNull(entry).key().slot();
  }

  public ByteBuffer key() {
    return requireNonNull(entry).key().key().duplicate();
  }

  public ByteBuffer value() {
    return requireNonNull(entry).value().duplicate();
  }

  /** More than {@link #value} has if the reader has asked for less. */
  public int valueLength() {
    return requireNonNull(entry).valueLength();
  }

  public byte[] keyBytes() {
    return Keys.copy(key());
  }

  public byte[] valueBytes() {
    return Keys.copy(value());
  }

  @Override
  public void close() {
    entries.close();
  }
}
