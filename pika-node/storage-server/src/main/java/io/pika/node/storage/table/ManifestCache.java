package io.pika.node.storage.table;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Serverless;
import io.pika.core.rpc.StorageProto.Manifest;
import java.util.Optional;

/** The newest known manifest of recently used tables, so that a wake needs no object store request. Thread-safe. */
public final class ManifestCache {
  private static final int MAX_ENCODED_BYTES = 4 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final Cache<Serverless.Storage, Manifest> manifests = Caffeine.newBuilder().executor(Runnable::run)
      .maximumWeight(MAX_ENCODED_BYTES)
      .weigher((Serverless.Storage storage, Manifest manifest) -> ENTRY_OVERHEAD_BYTES
          + manifest.getSerializedSize())
      .build();

  public Optional<Manifest> get(Serverless.Storage storage) {
    return Optional.ofNullable(manifests.getIfPresent(storage));
  }

  void offer(Serverless.Storage storage, Manifest manifest) {
    manifests.asMap().merge(storage, manifest,
        (known, offered) -> known.getNumber() > offered.getNumber() ? known : offered);
  }

  void evict(Serverless.Storage storage) {
    manifests.invalidate(storage);
  }
}
