package io.pika.node.store;

import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Changes what a store has without a record of it, as a bug or a broken disk does. */
public final class BrokenDisk {
  private BrokenDisk() {}

  /** The key has another value from now on. */
  public static void replace(Store store, int table, int slot, String key, String value)
      throws RocksDBException {
    store.flush();
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(Layout.key(Layout.prefix(table, slot), Layout.meta(StoreBench.bytes(key))),
          Layout.encode(Entry.string(StoreBench.bytes(value), 0)));
      store.base().write(batch);
    }
  }
}
