package io.pika.node.storage.image;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks the chunks of one layer in the direction of a scan, reading only index pages. One thread. */
final class IndexCursor {
  /** As a read-ahead: not even the rest of the chunk. */
  static final long ONLY_NEEDED_BLOCKS = -1;

  private record Frame(IndexNode node, int steps) {}

  private final LayerReader layer;
  private final Scan scan;
  /** From the root to the current chunk. */
  private final List<Frame> path = new ArrayList<>(3);

  IndexCursor(LayerReader layer, Scan scan) {
    this.layer = layer;
    this.scan = scan;
  }

  /** Moves to the first chunk that is not entirely behind a key. Null if there is none. */
  @Nullable
  IndexEntry seek(SlotKey target) throws StorageException {
    path.clear();
    IndexNode node = layer.root();
    while (true) {
      int steps = search(node, target);
      path.add(new Frame(node, steps));
      if (node.isLeaf() || steps == node.entries().size()) {
        return descend();
      }
      node = layer.page(node.get(steps, scan).block());
    }
  }

  @Nullable
  IndexEntry next() throws StorageException {
    step();
    return descend();
  }

  /** The caller closes the chunk. */
  Chunk read(Access access, long readAheadBytes) {
    Frame leaf = path.getLast();
    return layer.chunk(leaf.node().get(leaf.steps(), scan),
        readAheadBytes == ONLY_NEEDED_BLOCKS
            ? null
            : leaf.node().readAhead(leaf.steps(), scan, readAheadBytes),
        access);
  }

  private void step() {
    if (!path.isEmpty()) {
      Frame frame = path.removeLast();
      path.add(new Frame(frame.node(), frame.steps() + 1));
    }
  }

  /** Leaves finished pages, and extends the path to a chunk. */
  private @Nullable IndexEntry descend() throws StorageException {
    while (!path.isEmpty()) {
      Frame frame = path.getLast();
      if (frame.steps() == frame.node().entries().size()) {
        path.removeLast();
        step();
      } else if (frame.node().isLeaf()) {
        return frame.node().get(frame.steps(), scan);
      } else {
        path.add(new Frame(layer.page(frame.node().get(frame.steps(), scan).block()), 0));
      }
    }
    return null;
  }

  private int search(IndexNode node, SlotKey target) throws StorageException {
    if (scan.isForward() && Keys.isNeverAmbiguous(target.key())) {
      return node.fences().countBefore(target);
    }
    int low = 0;
    for (int high = node.entries().size(); low < high;) {
      int middle = (low + high) >>> 1;
      if (isBehind(node, middle, target)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Reads the whole key where its bound cannot decide, so a search among keys with a long common prefix stays logarithmic. */
  private boolean isBehind(IndexNode node, int steps, SlotKey target) throws StorageException {
    IndexEntry entry = node.get(steps, scan);
    SlotKey far = scan.far(entry);
    if (far.slot() != target.slot() || !Keys.isAmbiguous(target.key(), far.key())) {
      return scan.compare(far, target) < 0;
    }
    if (node.isLeaf()) {
      try (Chunk chunk = layer.chunkForSearch(entry)) {
        return chunk.stepsTo(target, scan) == chunk.size();
      }
    }
    IndexNode child = layer.page(entry.block());
    return isBehind(child, child.entries().size() - 1, target);
  }
}
