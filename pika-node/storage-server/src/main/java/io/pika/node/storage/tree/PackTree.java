package io.pika.node.storage.tree;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.TreeRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads the objects of a partitioned layer. Its packs are counted in key order from 0. A walk holds one page for each level, and reads no
 * pack. Thread-safe.
 */
public final class PackTree {
  private static final int NAME_CHARS = 16;

  /** Returns the children of a page. */
  public interface Pages {
    List<IndexPageRef> read(BlockRef page) throws StorageException;
  }

  private interface Visitor {
    /** Gets a node and the number of packs up to its end. Returns whether to visit the children of a page. */
    boolean visit(IndexPageRef node, long end) throws StorageException;
  }

  /** The packs before some key. */
  public record Prefix(long packs, long rawBytes) {}

  private final Pages pages;
  private final TreeRef tree;

  public PackTree(Pages pages, TreeRef tree) {
    this.pages = pages;
    this.tree = tree;
  }

  public static PackTree of(BlockStore blocks, Layer layer) {
    return new PackTree(pagesIn(blocks), ref(layer));
  }

  public static boolean isPartitioned(Layer layer) {
    return layer.getPacks() > 0;
  }

  public static TreeRef ref(Layer layer) {
    return TreeRef.newBuilder().setRoot(layer.getRoot()).setDroppedPacks(layer.getDroppedPacks()).build();
  }

  public static Pages pagesIn(BlockStore blocks) {
    return page -> {
      try (Spool raw = blocks.newSpool()) {
        blocks.read(Block.INDEX, page, raw);
        return Block.INDEX.parse(ByteString.copyFrom(raw.content()), page.getObject(), IndexPage.parser())
            .getPagesList();
      }
    };
  }

  static boolean isPack(IndexPageRef node) {
    return node.getPacks() == 0;
  }

  static long packsOf(IndexPageRef node) {
    return Math.max(1, node.getPacks());
  }

  /** What a page records of the names below it. A data object's name starts with its number, so packs of one merge are close. */
  static String nameOf(String object) {
    int start = object.lastIndexOf('/') + 1;
    return object.substring(start, Math.min(object.length(), start + NAME_CHARS));
  }

  /** The first packs that are not dropped. */
  public List<IndexPageRef> firstPacks(int count) throws StorageException {
    List<IndexPageRef> packs = new ArrayList<>();
    walk(tree.getDroppedPacks() + count, (node, _) -> !isPack(node) || packs.add(node));
    return packs;
  }

  /** All packs and pages, with their sizes. */
  public Map<String, Long> objects() throws StorageException {
    Map<String, Long> objects = droppedUpTo(Long.MAX_VALUE);
    objects.put(tree.getRoot().getObject(), (long) tree.getRoot().getLength());
    return objects;
  }

  /** The packs and the pages below the root that go when so many packs are dropped in all, with their sizes. */
  public Map<String, Long> droppedUpTo(long packs) throws StorageException {
    Map<String, Long> objects = new HashMap<>();
    walk(packs, (node, end) -> {
      if (end <= packs) {
        objects.put(node.getBlock().getObject(), node.getObjectBytes());
      }
      return true;
    });
    return objects;
  }

  /** The packs below a key, including those that are dropped already. The key is no longer than those of the index. */
  public Prefix before(SlotKey key) throws StorageException {
    long packs = 0;
    long rawBytes = 0;
    for (BlockRef page = tree.getRoot(); page != null;) {
      List<IndexPageRef> children = pages.read(page);
      int passed = children.size();
      while (passed > 0 && key.compareTo(Bounds.last(children.get(passed - 1))) <= 0) {
        passed--;
      }
      for (IndexPageRef child : children.subList(0, passed)) {
        packs += packsOf(child);
        rawBytes += child.getRawBytes();
      }
      page = passed == children.size() || isPack(children.get(passed))
          ? null
          : children.get(passed).getBlock();
    }
    return new Prefix(packs, rawBytes);
  }

  /** Removes the tree's objects from a set. It reads only the pages that may have some of them. */
  public void removeFrom(Set<String> objects) throws StorageException {
    objects.remove(tree.getRoot().getObject());
    if (objects.isEmpty()) {
      return;
    }
    NavigableSet<String> names = objects.stream().map(PackTree::nameOf)
        .collect(Collectors.toCollection(TreeSet::new));
    walk(Long.MAX_VALUE, (node, _) -> {
      objects.remove(node.getBlock().getObject());
      String name = names.ceiling(node.getLowestName());
      return name != null && name.compareTo(node.getHighestName()) <= 0;
    });
  }

  /** Visits the nodes that are not dropped and start before a pack, in key order and parents first. */
  private void walk(long toPack, Visitor visitor) throws StorageException {
    walk(tree.getRoot(), 0, toPack, visitor);
  }

  private void walk(BlockRef page, long firstPack, long toPack, Visitor visitor) throws StorageException {
    long start = firstPack;
    for (IndexPageRef child : pages.read(page)) {
      long end = start + packsOf(child);
      if (start < toPack && end > tree.getDroppedPacks() && visitor.visit(child, end) && !isPack(child)) {
        walk(child.getBlock(), start, toPack, visitor);
      }
      start = end;
    }
  }
}
