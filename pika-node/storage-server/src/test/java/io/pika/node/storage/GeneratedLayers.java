package io.pika.node.storage;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.PackList;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.Cancellation;
import io.pika.node.storage.image.ImageEdit;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.storage.table.LayerWork;
import io.pika.node.storage.tree.Partitioning;
import io.pika.node.storage.tree.TreeWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Folds and merges of a table without data, whose keys are overwritten uniformly. The packs are empty objects. The trees, the pack lists
 * and the edits of the image are real.
 */
final class GeneratedLayers extends LayerWork {
  static final long FOLD_BYTES = 32 << 20;
  private static final byte[] EMPTY = {};
  private static final long KEYS = 1L << 50;

  long largestMergeBytes;
  long mergedBytes;
  private final FakeObjectStore store;
  private final long liveBytes;

  GeneratedLayers(FakeObjectStore store, long liveBytes) {
    super(Partitioning.DEFAULT);
    this.store = store;
    this.liveBytes = liveBytes;
  }

  /** The live data under ever smaller layers, which together hold a little more than it. */
  Image image(BlockStore blocks, Supplier<String> names) throws StorageException {
    List<Layer> layers = new ArrayList<>();
    for (long bytes = liveBytes; bytes > sizes().stepBytes(); bytes = bytes / 100 * 55) {
      layers.addFirst(new TreeWriter(blocks, names, sizes().fanOut()).append(Layer.getDefaultInstance(),
          packs(0, KEYS, bytes, names)));
    }
    return Image.newBuilder().addAllLayers(layers).setLiveBytes(liveBytes)
        .setRawBytes(layers.stream().mapToLong(Layer::getRawBytes).sum()).build();
  }

  @Override
  public ImageEdit fold(BlockStore blocks, Manifest source, SortedChanges changes, Supplier<String> names,
      Cancellation cancellation)
      throws StorageException {
    return Images.foldEdit(blocks, source, List.of(listedLayer(blocks, FOLD_BYTES, names)), liveBytes,
        Map.of());
  }

  @Override
  public ImageEdit merge(BlockStore blocks, LayerMerge merge, Supplier<String> names,
      Cancellation cancellation)
      throws StorageException {
    double inputBytes = 0;
    double untouched = 1;
    for (Layer layer : merge.sources()) {
      long bytes = layer.getRawBytes() + layer.getDroppedRawBytes();
      inputBytes += bytes;
      untouched *= Math.max(0, 1 - (double) bytes / liveBytes);
    }
    Layer first = merge.sources().getFirst();
    long from = first.hasFrom() ? first.getFrom().getKey().asReadOnlyByteBuffer().getLong() : 0;
    long to = merge.isStepwise(sizes())
        ? Math.min(KEYS, from + (long) (KEYS * (sizes().stepBytes() / inputBytes)))
        : KEYS;
    double share = (double) (to - from) / KEYS;
    long outputBytes = (long) (share * liveBytes * (1 - untouched));
    mergedBytes += outputBytes;
    ImageEdit edit = merge.isStepwise(sizes())
        ? merge.finishStep(blocks,
            new LayerMerge.Step(packs(from, to, outputBytes, names),
                to == KEYS ? null : SlotKey.of(0, key(to))),
            new TreeWriter(blocks, names, sizes().fanOut()))
        : merge.finishWhole(blocks, List.of(listedLayer(blocks, outputBytes, names)));
    largestMergeBytes = Math.max(largestMergeBytes, (long) (share * inputBytes));
    return edit;
  }

  private List<IndexPageRef> packs(long from, long to, long bytes, Supplier<String> names) {
    long count = Math.ceilDiv(bytes, sizes().packBytes());
    List<IndexPageRef> packs = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long first = from + (to - from) / count * i;
      packs.add(IndexPageRef.newBuilder().setBlock(BlockRef.newBuilder().setObject(emptyObject(names.get())))
          .setFirstKey(ByteString.copyFrom(key(first)))
          .setLastKey(ByteString.copyFrom(key(first + (to - from) / count - 1)))
          .setRawBytes(bytes / count).setObjectBytes(bytes / count).build());
    }
    return packs;
  }

  private Layer listedLayer(BlockStore blocks, long bytes, Supplier<String> names) throws StorageException {
    String last = names.get();
    PackList.Builder list = PackList.newBuilder().addPacks(Pack.newBuilder().setObject(last));
    for (IndexPageRef pack : packs(0, KEYS, bytes, names)) {
      list.addPacks(Pack.newBuilder().setObject(pack.getBlock().getObject()).setBytes(pack.getObjectBytes()));
    }
    try (Spool content = blocks.newSpool()) {
      BlockRef block = blocks.encode(Block.PACK_LIST, ByteBuffer.wrap(list.build().toByteArray()), last,
          content);
      blocks.upload(last, content.content());
      return Layer.newBuilder().setPackList(block).setRawBytes(bytes).setStoredBytes(bytes).build();
    }
  }

  private String emptyObject(String key) {
    store.objects.put(key, EMPTY);
    return key;
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }
}
