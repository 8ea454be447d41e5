package io.pika.node.store;

import org.rocksdb.RocksDB;

/** RocksDB's native library. Loaded as this class is: a second thread waits for the first one, and fails if that has failed. */
public final class RocksLibrary {
  static {
    RocksDB.loadLibrary();
  }

  private RocksLibrary() {}

  /** @throws LinkageError it cannot be unpacked, or is for another system */
  public static void load() {}
}
