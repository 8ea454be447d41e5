package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import java.util.List;

/** When to fold deltas into a new image. A fold may rewrite the whole image, so the thresholds grow with its size. */
public enum FoldPolicy {
  /** Keeps write amplification low. */
  ACTIVE(8 << 20, 2, 32),
  /** Keeps the next wake short. */
  SUSPENDED(64 << 10, 8, 8);

  private static final int MAX_DELTAS = 1024;
  private static final int IMAGE_BYTES_PER_DELTA = 1 << 20;
  private static final int TOLERATED_WASTE_BYTES = 1 << 20;

  private final int minDeltaBytes;
  private final int imageToDeltaRatio;
  private final int minDeltas;

  FoldPolicy(int minDeltaBytes, int imageToDeltaRatio, int minDeltas) {
    this.minDeltaBytes = minDeltaBytes;
    this.imageToDeltaRatio = imageToDeltaRatio;
    this.minDeltas = minDeltas;
  }

  boolean isDue(Manifest manifest) {
    Image image = manifest.getImage();
    long liveBytes = image.getPacksList().stream().mapToLong(Pack::getLiveBytes).sum();
    long wastedBytes = image.getPacksList().stream().mapToLong(Pack::getBytes).sum() - liveBytes;
    return manifest.getWalEnd() - image.getWalEnd() >= Math.max(minDeltaBytes,
        image.getRawBytes() / imageToDeltaRatio)
        || manifest.getDeltasCount() >= Math.clamp(image.getRawBytes() / IMAGE_BYTES_PER_DELTA, minDeltas,
            MAX_DELTAS)
        || 2 * keys(manifest.getSlotsList()) < keys(image.getSlotsList())
        || wastedBytes > liveBytes + TOLERATED_WASTE_BYTES;
  }

  private static long keys(List<SlotCheckpoint> slots) {
    return slots.stream().mapToLong(SlotCheckpoint::getKeys).sum();
  }
}
