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

  /** The steps from {@code end} on lead to no entry. */
  private record Frame(IndexNode node, int steps, int end) {}

  private final LayerReader layer;
  private final Scan scan;
  private final @Nullable SlotKey lowerBound;
  /** From the root to the current chunk. */
  private final List<Frame> path = new ArrayList<>(3);

  IndexCursor(LayerReader layer, Scan scan) {
    this.layer = layer;
    this.scan = scan;
    this.lowerBound = layer.lowerBound();
  }

  /** Moves to the first chunk that is not entirely behind a key. Null if there is none. */
  @Nullable
  IndexEntry seek(SlotKey target) throws StorageException {
    path.clear();
    IndexNode node = layer.root();
    while (true) {
      Frame all = enter(node);
      int steps = search(all, target);
      path.add(new Frame(node, steps, all.end()));
      if (node.isLeaf() || steps == all.end()) {
        return descend();
      }
      node = layer.child(node, scan.index(steps, node.size()));
    }
  }

  @Nullable
  IndexEntry next() throws StorageException {
    step();
    return descend();
  }

  /** For a reverse scan that has passed the first chunk: whether a deleted gap reaches from there down to the layer's bound. */
  boolean endsInDeletedGap() throws StorageException {
    IndexEntry first = lowerBound == null || scan.isForward()
        ? null
        : new IndexCursor(layer, Scan.ALL).seek(SlotKey.MIN);
    return first != null && first.deletedBefore();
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
      path.add(new Frame(frame.node(), frame.steps() + 1, frame.end()));
    }
  }

  /** Leaves finished pages, and extends the path to a chunk. */
  private @Nullable IndexEntry descend() throws StorageException {
    while (!path.isEmpty()) {
      Frame frame = path.getLast();
      if (frame.steps() == frame.end()) {
        path.removeLast();
        step();
      } else if (frame.node().isLeaf()) {
        return frame.node().get(frame.steps(), scan);
      } else {
        path.add(enter(layer.child(frame.node(), scan.index(frame.steps(), frame.node().size()))));
      }
    }
    return null;
  }

  /** Leaves out the entries that are below the layer's bound. */
  private Frame enter(IndexNode node) {
    int hidden = lowerBound == null ? 0 : node.fences().countBefore(lowerBound);
    int size = node.entries().size();
    return scan.isForward() ? new Frame(node, hidden, size) : new Frame(node, 0, size - hidden);
  }

  private int search(Frame frame, SlotKey target) throws StorageException {
    IndexNode node = frame.node();
    if (scan.isForward() && Keys.isNeverAmbiguous(target.key())) {
      return Math.max(frame.steps(), node.fences().countBefore(target));
    }
    int low = frame.steps();
    for (int high = frame.end(); low < high;) {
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
    return isBehind(child, enter(child).end() - 1, target);
  }
}
