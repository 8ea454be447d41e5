package io.pika.node.storage.tree;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Extends the tree of a partitioned layer. Each page is an object, named like a pack. One thread. */
public final class TreeWriter {
  private final BlockStore blocks;
  private final Supplier<String> names;
  private final int fanOut;
  private final Map<String, Long> replacedPages = new HashMap<>();
  private final List<IndexPageRef> writtenPages = new ArrayList<>();

  public TreeWriter(BlockStore blocks, Supplier<String> names, int fanOut) {
    this.blocks = blocks;
    this.names = names;
    this.fanOut = fanOut;
  }

  /** The pages that {@link #append} has written anew, with their sizes. */
  public Map<String, Long> replacedPages() {
    return replacedPages;
  }

  /**
   * Adds packs after all others, which writes the last page of each level again. Call it once.
   *
   * @param layer the default instance for a new layer
   * @param packs at least one
   */
  public Layer append(Layer layer, List<IndexPageRef> packs) throws StorageException {
    List<IndexPageRef> top = PackTree.isPartitioned(layer) ? append(layer.getRoot(), packs) : write(packs);
    while (top.size() > 1) {
      top = write(top);
    }
    IndexPageRef root = top.getFirst();
    List<IndexPageRef> added = Stream.concat(packs.stream(), writtenPages.stream()).toList();
    Set<String> owners = new TreeSet<>(layer.getOwnersList());
    added.forEach(node -> owners.add(ObjectName.prefixOf(node.getBlock().getObject())));
    return layer.toBuilder().setRoot(root.getBlock()).setPacks(root.getPacks())
        .setRawBytes(root.getRawBytes())
        .setStoredBytes(layer.getStoredBytes() + added.stream().mapToLong(IndexPageRef::getObjectBytes).sum()
            - replacedPages.values().stream().mapToLong(Long::longValue).sum())
        .setHasTombstones(layer.getHasTombstones() || packs.stream().anyMatch(IndexPageRef::getHasTombstones))
        .clearOwners().addAllOwners(owners).build();
  }

  private List<IndexPageRef> append(BlockRef page, List<IndexPageRef> packs) throws StorageException {
    List<IndexPageRef> children = new ArrayList<>(PackTree.pagesIn(blocks).read(page));
    replacedPages.put(page.getObject(), (long) page.getLength());
    children.addAll(
        PackTree.isPack(children.getLast()) ? packs : append(children.removeLast().getBlock(), packs));
    return write(children);
  }

  private List<IndexPageRef> write(List<IndexPageRef> nodes) throws StorageException {
    List<IndexPageRef> pages = new ArrayList<>();
    for (int from = 0; from < nodes.size(); from += fanOut) {
      pages.add(writePage(nodes.subList(from, Math.min(nodes.size(), from + fanOut))));
    }
    writtenPages.addAll(pages);
    return pages;
  }

  private IndexPageRef writePage(List<IndexPageRef> children) throws StorageException {
    NavigableSet<String> below = new TreeSet<>();
    for (IndexPageRef child : children) {
      below.add(PackTree.nameOf(child.getBlock().getObject()));
      if (!PackTree.isPack(child)) {
        below.addAll(List.of(child.getLowestName(), child.getHighestName()));
      }
    }
    try (Spool object = blocks.newSpool()) {
      BlockRef block = blocks.encode(Block.INDEX,
          ByteBuffer.wrap(IndexPage.newBuilder().addAllPages(children).build().toByteArray()), names.get(),
          object);
      blocks.upload(block.getObject(), object.content());
      return IndexPageRef.newBuilder().setBlock(block).setObjectBytes(block.getLength())
          .setSlot(children.getFirst().getSlot()).setFirstKey(children.getFirst().getFirstKey())
          .setLastSlot(children.getLast().getLastSlot()).setLastKey(children.getLast().getLastKey())
          .setRawBytes(children.stream().mapToLong(IndexPageRef::getRawBytes).sum())
          .setPacks(children.stream().mapToLong(PackTree::packsOf).sum())
          .setLowestName(below.getFirst()).setHighestName(below.getLast()).build();
    }
  }
}
