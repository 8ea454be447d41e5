package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.image.Cancellation;
import io.pika.node.storage.image.ImageEdit;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.tree.Partitioning;
import java.util.function.Supplier;

/** The part of a fold or merge that reads and writes entries. A simulation replaces it, to plan and collect tables that no test could hold. */
public class LayerWork {
  private final Partitioning sizes;

  public LayerWork(Partitioning sizes) {
    this.sizes = sizes;
  }

  public final Partitioning sizes() {
    return sizes;
  }

  public ImageEdit fold(BlockStore blocks, Manifest source, SortedChanges changes, Supplier<String> names,
      Cancellation cancellation)
      throws StorageException {
    return Images.fold(blocks, source, changes, names, cancellation);
  }

  public ImageEdit merge(BlockStore blocks, LayerMerge merge, Supplier<String> names,
      Cancellation cancellation)
      throws StorageException {
    return merge.run(blocks, names, sizes, cancellation);
  }
}
