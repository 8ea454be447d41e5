package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Contents;
import io.pika.core.rpc.BackupProto.SeriesManifest;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.history.Deltas;
import io.pika.node.storage.image.SortedChanges;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Opens backups of either layout for reading. Thread-safe. */
final class BackupStore {
  /** Ends the key of a {@link SeriesManifest}. Earlier releases cannot take one for a manifest, because its block has another type. */
  static final String SERIES_MANIFEST = ".series-manifest";

  /**
   * A backup's image and deltas.
   *
   * @param blocks reads them
   * @param restores tells by a slot-relative key whether an entry belongs in a restored table
   */
  record Source(BlockStore blocks, Manifest manifest, Predicate<ByteBuffer> restores) {
    /** The caller closes the result. */
    SortedChanges tail() throws StorageException {
      SortedChanges tail = new SortedChanges(blocks);
      try {
        Deltas.read(blocks, manifest, manifest.getImage().getWalEnd(), manifest.getWalEnd(),
            (_, records) -> tail.add(records));
        return tail;
      } catch (StorageException | RuntimeException e) {
        tail.close();
        throw e;
      }
    }
  }

  private final ObjectStore objects;
  private final Function<ObjectStore, BlockStore> open;
  private final BlockStore blocks;

  BackupStore(ObjectStore objects, Function<ObjectStore, BlockStore> open) {
    this.objects = objects;
    this.open = open;
    blocks = open.apply(objects);
  }

  BlockStore blocks() {
    return blocks;
  }

  /** Stored replies are left out. */
  static boolean isData(ByteBuffer key) {
    return key.get(0) != Layout.INTERNAL || CommitStep.isRow(key);
  }

  /** Empty if the key is that of a rewritten image's manifest. */
  static Optional<SeriesManifest> seriesManifest(BlockStore blocks, String key) throws StorageException {
    return key.endsWith(SERIES_MANIFEST)
        ? Optional.of(blocks.readMessage(Block.BACKUP, key, SeriesManifest.parser()))
        : Optional.empty();
  }

  Source open(String manifest) throws StorageException {
    Optional<SeriesManifest> copied = seriesManifest(blocks, manifest);
    if (copied.isPresent()) {
      return open(copied.get());
    }
    Manifest stored = blocks.readManifest(manifest);
    return new Source(blocks, BackupImages.manifest(stored.getImage(), stored.getSlotCount()), _ -> true);
  }

  Source open(SeriesManifest copied) throws StorageException {
    Contents contents = copied.getContents();
    return new Source(open.apply(new CopiedObjects(objects, new Series(blocks, contents.getSeries()),
        new ContentsPages(blocks, contents))), copied.getManifest(), BackupStore::isData);
  }
}
