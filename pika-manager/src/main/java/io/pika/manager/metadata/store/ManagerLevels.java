package io.pika.manager.metadata.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.core.model.FeatureLevel;
import java.util.List;

/**
 * The highest feature level of each running manager, in a key that ends with its election lease. A candidate without such a key supports
 * only level 1. Those managers skip the keys, because they begin like the election's.
 */
public final class ManagerLevels {
  private static final String PREFIX = Layout.ELECTION + "-level/";

  private ManagerLevels() {}

  /** Call it before campaigning with the lease. */
  public static void publish(MetadataStore store, Lease lease) {
    store.commit(new Transaction(List.of(),
        List.of(new Write.Put(key(lease.id()), Bytes.of(Integer.toString(FeatureLevel.MAX)), lease.id()))));
  }

  /** Names of the candidates that do not support this build's highest level. */
  public static List<String> tooOld(MetadataStore store) {
    return store.range(KeyRange.prefix(Bytes.of(Layout.ELECTION + "/")), 0).entries().stream()
        .filter(candidate -> level(store, candidate.lease()) < FeatureLevel.MAX)
        .map(candidate -> candidate.value().utf8()).toList();
  }

  private static int level(MetadataStore store, long lease) {
    return store.get(key(lease)).map(entry -> Integer.parseInt(entry.value().utf8()))
        .orElse(FeatureLevel.CLASSIC);
  }

  private static Bytes key(long lease) {
    return Bytes.of(PREFIX + Long.toHexString(lease));
  }
}
