package io.pika.node.storage.read;

import io.pika.node.storage.TableReads.Direction;
import io.pika.node.storage.entry.Keys;
import java.nio.ByteBuffer;

/** The keys in [from, to) of a scan, in buffers at position 0. */
public record KeyRange(ByteBuffer from, ByteBuffer to, Direction direction) {
  /** Negative if the scan reaches the left key first. */
  int compare(ByteBuffer left, ByteBuffer right) {
    return direction == Direction.FORWARD ? Keys.compare(left, right) : Keys.compare(right, left);
  }

  boolean isEmpty() { return Keys.compare(from, to) >= 0; }

  /** What is left after a range delete that the scan has entered. */
  KeyRange after(TailEntry deleted) {
    return direction == Direction.FORWARD
        ? new KeyRange(deleted.value(), to, direction)
        : new KeyRange(from, deleted.key(), direction);
  }
}
