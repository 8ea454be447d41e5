package io.pika.node.store;

import io.pika.node.store.api.Entry;
import io.pika.node.store.engine.EngineBatch;
import io.pika.node.store.format.Layout;

/** Changes what a store has without a record of it, as a bug or a broken disk does. */
public final class BrokenDisk {
  private BrokenDisk() {}

  /** The key has another value from now on. */
  public static void replace(Store store, int table, int slot, String key, String value) {
    store.flush();
    try (EngineBatch batch = store.engine().newBatch()) {
      batch.put(Layout.key(Layout.prefix(table, slot), Layout.meta(StoreBench.bytes(key))),
          Layout.encode(Entry.string(StoreBench.bytes(value), 0)));
      batch.commit();
    }
  }
}
