package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.Reference;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.TreeRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.tree.PackTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Records which objects are shared between prefixes. A reference, {@code OWNER/refs/ID.ref}, lists objects and trees of packs that their owner must keep. A
 * link, {@code HOLDER/links/ID.link}, names that reference. It is written before it and deleted after it, so a crash leaks no reference.
 */
final class References {

  private static final String REFERENCES = "refs/";
  private static final String LINKS = "links/";

  /**
   * The keys of a link and of its reference.
   *
   * @param hasTrees whether the reference names partitioned layers, whose pages may have another owner
   * @param manifest the number of the owner's manifest that has all the objects; 0 if that is unknown
   */
  record Link(String key, String reference, boolean hasTrees, long manifest) {
    String ownerPrefix() {
      return ObjectName.prefixOf(reference);
    }
  }

  private final BlockStore blocks;

  References(BlockStore blocks) {
    this.blocks = blocks;
  }

  /** Adds one reference under each prefix that owns some of the objects. */
  void acquire(String holder, Set<String> objects) throws StorageException {
    put(holder, byOwner(objects));
  }

  /** The same for the objects of a manifest, at a cost that does not grow with the table. Returns false if it has none. */
  boolean acquire(String holder, String sourcePrefix, Manifest content) throws StorageException {
    Map<String, Reference.Builder> byOwner = byOwner(ManifestContents.unpartitionedObjects(blocks, content));
    for (Layer layer : ManifestContents.partitionedLayers(content)) {
      layer.getOwnersList().forEach(
          owner -> byOwner.computeIfAbsent(owner, _ -> Reference.newBuilder()).addTrees(PackTree.ref(layer)));
    }
    byOwner.computeIfPresent(sourcePrefix, (_, reference) -> reference.setManifest(content.getNumber()));
    put(holder, byOwner);
    return !byOwner.isEmpty();
  }

  private static Map<String, Reference.Builder> byOwner(Set<String> objects) {
    Map<String, Reference.Builder> byOwner = new TreeMap<>();
    objects.forEach(key -> byOwner.computeIfAbsent(ObjectName.prefixOf(key), _ -> Reference.newBuilder())
        .addObjects(key));
    return byOwner;
  }

  private void put(String holder, Map<String, Reference.Builder> byOwner) throws StorageException {
    for (Map.Entry<String, Reference.Builder> owned : byOwner.entrySet()) {
      UUID id = UUID.randomUUID();
      String linkKey = holder + LINKS + id + ".link";
      String referenceKey = owned.getKey() + REFERENCES + id + ".ref";
      Reference reference = owned.getValue().setHolderPrefix(holder).build();
      Reference link = reference.toBuilder().clearObjects().addObjects(referenceKey).build();
      blocks.putUnencrypted(Block.REFERENCE, linkKey, link);
      blocks.putUnencrypted(Block.REFERENCE, referenceKey, reference);
      // A concurrent drop of the holder may have released the link before the reference existed.
      blocks.putUnencrypted(Block.REFERENCE, linkKey, link);
    }
  }

  /** The objects that a holder's references name one by one. */
  Set<String> heldBy(String holder) throws StorageException {
    Set<String> objects = new HashSet<>();
    for (Link link : links(holder)) {
      find(link.reference()).ifPresent(reference -> objects.addAll(reference.getObjectsList()));
    }
    return objects;
  }

  /** Does nothing if the key exists. */
  void put(String key, String holder, List<String> objects) throws StorageException {
    blocks.putUnencrypted(Block.REFERENCE, key,
        Reference.newBuilder().setHolderPrefix(holder).addAllObjects(objects).build());
  }

  Optional<Reference> find(String key) throws StorageException {
    return blocks.findMessage(Block.REFERENCE, key, Reference.parser());
  }

  List<Link> links(String holder) throws StorageException {
    List<Link> links = new ArrayList<>();
    for (String key : new Listing(blocks, holder + LINKS).toList()) {
      find(key).ifPresent(
          link -> links.add(new Link(key, link.getObjects(0), link.getTreesCount() > 0, link.getManifest())));
    }
    return links;
  }

  boolean exist(String owner) throws StorageException {
    return !blocks.listKeys(owner + REFERENCES, "", 1).isEmpty();
  }

  /**
   * Removes the objects that some holders, by prefix, use from a set of the owner's. Returns false if the references changed meanwhile: a
   * holder may have passed objects on to its own branch and released them.
   */
  boolean removeShared(String owner, Set<String> objects, Predicate<String> holders) throws StorageException {
    if (objects.isEmpty()) {
      return true;
    }
    List<String> keys = new Listing(blocks, owner + REFERENCES).toList();
    Set<TreeRef> trees = new HashSet<>();
    for (String key : keys) {
      find(key).filter(reference -> holders.test(reference.getHolderPrefix())).ifPresent(reference -> {
        reference.getObjectsList().forEach(objects::remove);
        trees.addAll(reference.getTreesList());
      });
    }
    for (TreeRef tree : trees) {
      new PackTree(this::readPage, tree).removeFrom(objects);
    }
    return keys.equals(new Listing(blocks, owner + REFERENCES).toList());
  }

  /** A branch that came too late has a reference to pages that are gone. Nothing can be reached through those. */
  private List<IndexPageRef> readPage(BlockRef page) throws StorageException {
    try {
      return PackTree.pagesIn(blocks).read(page);
    } catch (StorageException e) {
      if (e.kind() == StorageException.Kind.BROKEN
          && !ManifestContents.missing(blocks, Set.of(page.getObject())).isEmpty()) {
        return List.of();
      }
      throw e;
    }
  }
}
