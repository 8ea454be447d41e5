package io.pika.node.storage.image;

import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Measures an image's stored replies during a fold, so that a large value that was just popped does not count toward the storage quota. */
final class ReplyBytes {
  /** Less is not worth a scan of the slot. */
  private static final int MIN_BYTES = 16 << 10;
  private static final byte[] FROM = {RecordView.INTERNAL_KEY_PREFIX};
  private static final byte[] TO = {RecordView.INTERNAL_KEY_PREFIX + 1};

  /** By slot whose replies the fold changes. */
  private final Map<Integer, Long> writtenBytes = new HashMap<>();

  void changed(int slot, ByteBuffer key, ByteBuffer value) {
    if (key.limit() > 0 && key.get(0) == RecordView.INTERNAL_KEY_PREFIX) {
      writtenBytes.merge(slot, (long) key.limit() + value.limit(), Long::sum);
    }
  }

  /** Updates the figures of the previous image. */
  Map<Integer, Long> measure(Map<Integer, Long> previous, ImageReader folded) throws StorageException {
    Map<Integer, Long> measured = new TreeMap<>(previous);
    for (Map.Entry<Integer, Long> slot : writtenBytes.entrySet()) {
      if (slot.getValue() >= MIN_BYTES || previous.containsKey(slot.getKey())) {
        measured.put(slot.getKey(), scan(folded, slot.getKey()));
      }
    }
    measured.values().removeIf(bytes -> bytes < MIN_BYTES);
    return measured;
  }

  private static long scan(ImageReader image, int slot) throws StorageException {
    long bytes = 0;
    try (ImageCursor replies = image.scan(slot, FROM, TO)) {
      while (replies.next()) {
        bytes += (long) replies.key().limit() + replies.value().limit();
      }
    } catch (StorageException error) {
      // A merge may have replaced the old layers meanwhile. That must not fail the fold.
      if (error.kind() != StorageException.Kind.BROKEN) {
        throw error;
      }
    }
    return bytes;
  }
}
