package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.TimelinePoint;
import io.pika.core.rpc.HistoryProto.Window;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import java.util.Map;
import java.util.TreeMap;

/** A table's write activity, from the names of its archived manifests and the deltas of its head. Reads no object. */
public final class Timeline {
  private static final int MAX_POINTS = 200;

  private final Window window;
  private final Map<Long, TimelinePoint.Builder> points = new TreeMap<>();
  /** Negative until the first point if the log before it belongs to a parent or has expired. */
  private long offset;

  private Timeline(Window window, long offset) {
    this.window = window;
    this.offset = offset;
  }

  /** Returns the window with its points. */
  public static Window fill(Window window, BlockStore blocks, String prefix, Manifest head)
      throws StorageException {
    Timeline timeline = new Timeline(window, head.getHistoryFromMs() == 0 ? 0 : -1);
    Image image = head.getImage();
    for (Listing keys = new Listing(blocks, prefix + ArchivedManifest.DIRECTORY); keys.hasNext();) {
      ArchivedManifest.parse(keys.next()).filter(archived -> archived.walEnd() < image.getWalEnd())
          .ifPresent(archived -> timeline.add(archived.timeMs(), archived.walEnd()));
    }
    timeline.add(image.getTimeMs(), image.getWalEnd());
    head.getDeltasList().forEach(delta -> timeline.add(delta.getTimeMs(), delta.getWalEnd()));
    Window.Builder filled = window.toBuilder();
    timeline.points.values().forEach(filled::addTimeline);
    return filled.build();
  }

  private void add(long timeMs, long walEnd) {
    if (offset >= 0 && walEnd > offset && timeMs >= window.getFromMs()) {
      long atMs = Math.min(timeMs, window.getToMs());
      long stepMs = (window.getToMs() - window.getFromMs()) / MAX_POINTS + 1;
      TimelinePoint.Builder point = points.computeIfAbsent((atMs - window.getFromMs()) / stepMs,
          _ -> TimelinePoint.newBuilder());
      point.setTimeMs(atMs).setWrittenBytes(point.getWrittenBytes() + walEnd - offset);
    }
    offset = walEnd;
  }
}
