package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Gathers the blocks of a new image into packs, and counts how much of each old and new pack the image uses. */
final class PackWriter implements AutoCloseable {
  private static final int PACK_BYTES = 8 << 20;
  private static final int SMALL_PACK_BYTES = 1 << 20;
  private static final int MAX_SMALL_PACKS = 16;

  private final BlockStore blocks;
  private final Supplier<String> names;
  /** The new packs, and the old ones that are worth keeping. */
  private final Map<String, Pack.Builder> packs = new TreeMap<>();
  private String name;
  private Spool content;

  PackWriter(BlockStore blocks, List<Pack> previous, Supplier<String> names) {
    this.blocks = blocks;
    this.names = names;
    name = names.get();
    content = blocks.newSpool();
    boolean keepSmall = previous.stream().filter(pack -> pack.getBytes() < SMALL_PACK_BYTES)
        .count() < MAX_SMALL_PACKS;
    for (Pack pack : previous) {
      if (2 * pack.getLiveBytes() >= pack.getBytes() && (keepSmall || pack.getBytes() >= SMALL_PACK_BYTES)) {
        packs.put(pack.getObject(), pack.toBuilder().clearLiveBytes());
      }
    }
  }

  /** False if the block must be written again, so that its sparse or small pack can be deleted. */
  boolean canReuse(BlockRef block) {
    return packs.containsKey(block.getObject());
  }

  void reuse(BlockRef block) {
    Pack.Builder pack = requireNonNull(packs.get(block.getObject()));
    pack.setLiveBytes(pack.getLiveBytes() + block.getLength());
  }

  BlockRef write(Block type, ByteBuffer raw) throws StorageException {
    BlockRef block = type.encode(raw, name, content);
    if (content.size() >= PACK_BYTES) {
      upload();
    }
    return block;
  }

  private void upload() throws StorageException {
    blocks.upload(name, content.content());
    packs.put(name, Pack.newBuilder().setObject(name).setBytes(content.size()).setLiveBytes(content.size()));
    content.close();
    content = blocks.newSpool();
    name = names.get();
  }

  List<Pack> finish() throws StorageException {
    if (content.size() > 0) {
      upload();
    }
    return packs.values().stream().filter(pack -> pack.getLiveBytes() > 0).map(Pack.Builder::build).toList();
  }

  @Override
  public void close() {
    content.close();
  }
}
