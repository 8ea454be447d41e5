package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.ObjectName;
import java.util.Set;
import java.util.TreeSet;

/** Starts a prefix with a first manifest. Every call may be repeated: the manifest that is written first wins. Thread-safe. */
public final class Branches {
  private final BlockStore blocks;

  public Branches(BlockStore blocks) {
    this.blocks = blocks;
  }

  /**
   * Starts the target with the objects of one of the source's manifests, and returns the target's head.
   *
   * <p>This writes references and then checks that the manifest is retained. A collection gives up manifests and then reads the references.
   * So at least one of the two sees the other.
   *
   * @param content has the number of the source's manifest, and some or all of its objects
   */
  public Manifest share(String sourcePrefix, Manifest content, String targetPrefix) throws StorageException {
    if (new References(blocks).acquire(targetPrefix, sourcePrefix, content)) {

      new Manifests(blocks, sourcePrefix).checkRetained(content);
    }
    return start(targetPrefix, content.toBuilder().setOriginPrefix(sourcePrefix).build());
  }

  /**
   * Like {@link #share}, for a source whose cluster cannot see this store's references. The target starts only when its objects are copied,
   * which may take several calls.
   */
  public Manifest copy(String sourcePrefix, Manifest content, String targetPrefix) throws StorageException {
    References references = new References(blocks);
    Set<String> objects = ManifestContents.objects(blocks, content);
    Set<String> unreferenced = new TreeSet<>(objects);
    unreferenced.removeAll(references.heldBy(targetPrefix));
    references.acquire(targetPrefix, unreferenced);
    try {
      new ObjectCopies(blocks, targetPrefix).complete(content);
    } catch (StorageException e) {
      // A retry takes a newer manifest, and keeps the copies that were made.
      if (e.kind() == StorageException.Kind.BROKEN && !ManifestContents.missing(blocks, objects).isEmpty()) {
        throw StorageException.unavailable("objects under " + sourcePrefix + " were deleted during the copy");
      }
      throw e;
    }
    return start(targetPrefix, content.toBuilder().setOriginPrefix(sourcePrefix).build());
  }

  /** Starts a prefix with objects that it owns or has references to, and returns its head. */
  public Manifest start(String prefix, Manifest content) throws StorageException {
    blocks.putManifest(ObjectName.manifest(prefix, 1), content.toBuilder().setNumber(1).setGeneration(1)
        .clearPublisher().clearStagingFrom().clearHistoryFrom().clearRetiredBytes().clearExpiredBytes()
        .clearHistoryLimited().setImage(content.getImage().toBuilder().clearRetired())
        .setHistoryFromMs(Math.max(content.getOriginTimeMs(), content.getTimeMs())).build());
    return new Manifests(blocks, prefix).newest()
        .orElseThrow(() -> StorageException.unavailable(prefix + " was deleted while it was being created"));
  }
}
