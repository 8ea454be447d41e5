package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.PackList;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gathers the blocks of a new layer into packs, and counts how much of each old and new pack the layer uses. */
final class PackWriter implements AutoCloseable {
  private static final int PACK_BYTES = 8 << 20;

  private final BlockStore blocks;
  private final Supplier<String> names;
  private final Map<String, Pack.Builder> packs = new TreeMap<>();
  private Pack.@Nullable Builder open;
  private Spool content;
  private int maxBytes = PACK_BYTES;

  /** @param reusable the old packs whose chunks may stay where they are */
  PackWriter(BlockStore blocks, List<Pack> reusable, Supplier<String> names) {
    this.blocks = blocks;
    this.names = names;
    content = blocks.newSpool();
    reusable.forEach(pack -> packs.put(pack.getObject(), pack.toBuilder().clearLiveBytes()));
  }

  /** Puts all blocks into one pack. */
  void neverSplit() {
    maxBytes = Integer.MAX_VALUE;
  }

  /** Uploads the only pack, without a pack list, and returns its size. */
  long finishAlone() throws StorageException {
    blocks.upload(requireNonNull(open).getObject(), content.content());
    return content.size();
  }

  boolean writesSections() {
    return blocks.writesSections();
  }

  boolean canReuse(BlockRef block) {
    return packs.containsKey(block.getObject());
  }

  void use(BlockRef block) {
    Pack.Builder pack = requireNonNull(packs.get(block.getObject()));
    pack.setLiveBytes(pack.getLiveBytes() + block.getLength());
  }

  BlockRef write(Block type, ByteBuffer raw) throws StorageException {
    if (open != null && content.size() >= maxBytes) {
      blocks.upload(open.getObject(), content.content());
      content.close();
      content = blocks.newSpool();
      content.expect(PACK_BYTES);
      open = null;
    }
    if (open == null) {
      open = Pack.newBuilder().setObject(names.get());
      packs.put(open.getObject(), open);
    }
    return append(type, raw);
  }

  /** Writes a block directly after the last one, however large the pack is. */
  BlockRef append(Block type, ByteBuffer raw) throws StorageException {
    Pack.Builder pack = requireNonNull(open);
    BlockRef block = blocks.encode(type, raw, pack.getObject(), content);
    pack.setBytes(content.size());
    use(block);
    return block;
  }

  /** Ends the last pack with the pack list, and returns the fields of the layer that describe its packs. */
  Layer.Builder finish() throws StorageException {
    List<Pack> used = packs.values().stream().filter(pack -> pack.getLiveBytes() > 0).map(Pack.Builder::build)
        .toList();
    BlockRef list = blocks.encode(Block.PACK_LIST,
        ByteBuffer.wrap(PackList.newBuilder().addAllPacks(used).build().toByteArray()),
        requireNonNull(open).getObject(), content);
    blocks.upload(list.getObject(), content.content());
    Layer.Builder layer = sizesOf(used).setPackList(list);
    return layer.setStoredBytes(layer.getStoredBytes() + list.getLength());
  }

  static Layer.Builder sizesOf(List<Pack> packs) {
    long storedBytes = packs.stream().mapToLong(Pack::getBytes).sum();
    return Layer.newBuilder().setStoredBytes(storedBytes)
        .setUnusedBytes(storedBytes - packs.stream().mapToLong(Pack::getLiveBytes).sum());
  }

  @Override
  public void close() {
    content.close();
  }
}
