package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.CopyName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * A standby's copies of the objects that one table shares with another cluster. The primary never sees the standby's references, and its
 * deletes can arrive before the objects that replace them, so only a copy keeps the table readable. Thread-safe.
 */
public final class ObjectCopies {
  private static final int PARALLEL_COPIES = 4;
  /** Well below the deadline of the manager's call, which is repeated until all objects are copied. */
  private static final Duration MAX_CALL_TIME = Duration.ofSeconds(20);

  private final BlockStore blocks;
  private final String cluster;

  /** For the table under the holder's prefix. */
  public ObjectCopies(BlockStore blocks, String holder) {
    this.blocks = blocks;
    this.cluster = clusterOf(holder);
  }

  private static String clusterOf(String key) {
    return key.substring(0, key.indexOf('/'));
  }

  boolean isForeign(String key) {
    return !clusterOf(key).equals(cluster);
  }

  /** Copies what is not copied yet, and checks that the other objects exist. The holder must have references to all that it shares. */
  public void complete(Manifest manifest) throws StorageException {
    NavigableMap<String, Long> sizes = ManifestContents.minSizes(blocks, manifest);
    NavigableSet<String> own = new TreeSet<>();
    NavigableSet<String> lacking = new TreeSet<>();
    sizes.keySet().forEach(key -> (isForeign(key) ? lacking : own).add(key));
    ManifestContents.checkExist(blocks, own);
    ManifestContents.removeCopied(blocks, lacking, copy -> copy.cluster().equals(cluster));
    long deadlineNanos = System.nanoTime() + MAX_CALL_TIME.toNanos();
    Set<String> copied = ConcurrentHashMap.newKeySet();
    for (List<String> batch : lacking.stream().gather(Gatherers.windowFixed(PARALLEL_COPIES)).toList()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw StorageException.unavailable(
            (lacking.size() - copied.size()) + " of " + sizes.size() + " objects are not copied yet");
      }
      blocks.prefetch(batch.stream().<Callable<?>>map(key -> () -> {
        copy(key, sizes);
        return copied.add(key);
      }).toList());
      for (String key : batch) {
        // A prefetch ignores damage. This attempt reports it.
        if (copied.add(key)) {
          copy(key, sizes);
        }
      }
    }
  }

  private void copy(String key, NavigableMap<String, Long> sizes) throws StorageException {
    blocks.copy(new CopyName(key, cluster), sizes.getOrDefault(key, 0L));
  }

  /**
   * The keys of the copies of an owner's objects that no reference needs. Empty if the references changed meanwhile. The tables of the
   * owner's cluster use only the originals. In a replica, all other clusters' references and copies come and go by replication.
   */
  Optional<List<String>> unused(String owner) throws StorageException {
    List<String> keys = new Listing(blocks, owner + CopyName.DIRECTORY).toList();
    if (keys.isEmpty()) {
      return Optional.of(keys);
    }
    boolean replica = blocks.isReplica();
    List<CopyName> copies = new ArrayList<>();
    keys.forEach(key -> CopyName.parse(key).filter(copy -> !replica || copy.cluster().equals(cluster))
        .ifPresent(copies::add));
    Set<String> unneeded = copies.stream().map(CopyName::original)
        .collect(Collectors.toCollection(HashSet::new));
    if (!new References(blocks).removeShared(owner, unneeded,
        holder -> replica ? !isForeign(holder) : !clusterOf(holder).equals(clusterOf(owner)))) {
      return Optional.empty();
    }
    return Optional.of(copies.stream().filter(copy -> unneeded.contains(copy.original())).map(CopyName::key)

        .toList());
  }
}
