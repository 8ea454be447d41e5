package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.Reference;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records which objects are shared between prefixes. A reference, {@code OWNER/refs/ID.ref}, lists objects that their owner must keep. A
 * link, {@code HOLDER/links/ID.link}, names that reference. It is written before it and deleted after it, so a crash leaks no reference.
 */
final class References {
  private static final String REFERENCES = "refs/";
  private static final String LINKS = "links/";

  /** The keys of a link and of its reference. */
  record Link(String key, String reference) {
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
    Map<String, List<String>> byOwner = objects.stream()
        .collect(Collectors.groupingBy(ObjectName::prefixOf, TreeMap::new, Collectors.toList()));
    for (Map.Entry<String, List<String>> owned : byOwner.entrySet()) {
      UUID id = UUID.randomUUID();
      Link link = new Link(holder + LINKS + id + ".link", owned.getKey() + REFERENCES + id + ".ref");
      put(link.key(), holder, List.of(link.reference()));
      put(link.reference(), holder, owned.getValue());
      // A concurrent drop of the holder may have released the link before the reference existed.
      put(link.key(), holder, List.of(link.reference()));
    }
  }

  /** The objects to which a holder has references. */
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
      find(key).ifPresent(link -> links.add(new Link(key, link.getObjects(0))));
    }
    return links;
  }

  /**
   * The owner's objects that others use. Empty if the references changed meanwhile: a holder may have passed objects on to its own branch
   * and released them.
   */
  Optional<Set<String>> sharedObjects(String owner) throws StorageException {
    return sharedObjects(owner, _ -> true);
  }

  /** The same for some holders, by prefix. */
  Optional<Set<String>> sharedObjects(String owner, Predicate<String> holders) throws StorageException {
    List<String> keys = new Listing(blocks, owner + REFERENCES).toList();
    Set<String> objects = new HashSet<>();
    for (String key : keys) {
      find(key).filter(reference -> holders.test(reference.getHolderPrefix()))
          .ifPresent(reference -> objects.addAll(reference.getObjectsList()));
    }
    return keys.equals(new Listing(blocks, owner + REFERENCES).toList())
        ? Optional.of(objects)
        : Optional.empty();
  }
}
