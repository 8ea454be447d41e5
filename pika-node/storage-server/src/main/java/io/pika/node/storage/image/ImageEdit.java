package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.Image;

/** The result of a fold or merge. Jobs that ran concurrently may be applied in any order, each once. */
public interface ImageEdit {
  /**
   * Does no I/O.
   *
   * @throws IllegalStateException if another job has replaced this job's input
   */
  Image applyTo(Image current);

  /** The size of the packs and tree pages that the image no longer uses afterwards. */
  default long retiredBytes() {
    return 0;
  }
}
