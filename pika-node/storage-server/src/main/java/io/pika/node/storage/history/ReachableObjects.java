package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.tree.PackTree;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells which objects a manifest reaches, without holding the names of its partitioned layers. One thread. */
final class ReachableObjects {
  private final BlockStore blocks;
  private final Manifests manifests;
  private final Manifest manifest;
  private final Set<String> unpartitioned;

  ReachableObjects(BlockStore blocks, Manifests manifests, Manifest manifest) throws StorageException {
    this.blocks = blocks;
    this.manifests = manifests;
    this.manifest = manifest;
    try {
      unpartitioned = ManifestContents.unpartitionedObjects(blocks, manifest);
    } catch (StorageException e) {
      throw manifests.diagnose(e, manifest.getNumber());
    }
  }

  void removeFrom(Set<String> objects) throws StorageException {
    objects.removeIf(unpartitioned::contains);
    try {
      for (Layer layer : ManifestContents.partitionedLayers(manifest)) {
        PackTree.of(blocks, layer).removeFrom(objects);
      }
    } catch (StorageException e) {
      throw manifests.diagnose(e, manifest.getNumber());
    }
  }

  /** The prefixes of the objects. */
  Set<String> owners() {
    return Stream.concat(unpartitioned.stream().map(ObjectName::prefixOf),
        ManifestContents.partitionedLayers(manifest).stream()
            .flatMap(layer -> layer.getOwnersList().stream()))
        .collect(Collectors.toSet());
  }
}
