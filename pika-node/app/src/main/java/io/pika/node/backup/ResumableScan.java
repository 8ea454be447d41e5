package io.pika.node.backup;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.BackupProto.ScanCheckpoint;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.image.ImageCursor;
import io.pika.node.storage.image.ImageReader;
import io.pika.node.storage.image.SortedChanges;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The live entries of an image, from its start or from a checkpoint. It starts before the first. One thread. */
final class ResumableScan implements AutoCloseable {
  private final ImageReader reader;
  /** The slots that the cursor does not cover. */
  private final Deque<Integer> laterSlots = new ArrayDeque<>();
  private ImageCursor cursor;

  /** The slots must be all of the image's, in ascending order. */
  ResumableScan(ImageReader reader, List<SlotCheckpoint> slots, ScanCheckpoint from) throws StorageException {
    this.reader = reader;
    if (from.getKey().isEmpty()) {
      cursor = reader.scanAll();
    } else {
      cursor = reader.scan(from.getSlot(), from.getKey().toByteArray(), null);
      slots.stream().map(SlotCheckpoint::getSlot).filter(slot -> slot > from.getSlot())
          .forEach(laterSlots::add);
    }
  }

  /** Also applies newer changes, which it consumes. */
  ResumableScan(ImageReader reader, SortedChanges newer) {
    this.reader = reader;
    cursor = reader.scanAll(newer);
  }

  boolean next() throws StorageException {
    while (!cursor.next()) {
      if (laterSlots.isEmpty()) {
        return false;
      }
      cursor.close();
      cursor = reader.scanSlot(laterSlots.remove());
    }
    return true;
  }

  /** At the current entry. */
  ImageCursor entry() {
    return cursor;
  }

  long entryBytes() {
    return (long) cursor.key().remaining() + cursor.valueLength();
  }

  /** A scan from this checkpoint starts with the current entry. */
  ScanCheckpoint.Builder checkpoint() {
    return ScanCheckpoint.newBuilder().setSlot(cursor.slot()).setKey(ByteString.copyFrom(cursor.key()));
  }

  @Override
  public void close() {
    cursor.close();
  }
}
